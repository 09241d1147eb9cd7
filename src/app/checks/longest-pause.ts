/** The longest gap between consecutive times; 0 if there is only one. */
export function longestPauseMs(momentsMs: readonly number[]): number {
  let longest = 0
  for (let i = 1; i < momentsMs.length; i++) longest = Math.max(longest, momentsMs[i] - momentsMs[i - 1])
  return longest
}
