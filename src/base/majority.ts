/** The size of the smallest majority. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1
}
