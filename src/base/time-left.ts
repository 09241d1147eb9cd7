/** `12 s left`, `4 min left`. It is an estimate, so it has no decimals. */
export function timeLeftWords(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1_000))
  return seconds < 100 ? `${seconds} s left` : `${Math.round(seconds / 60)} min left`
}
