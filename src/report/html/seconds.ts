/** A time on the run's axis. */
export function inSeconds(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`
}
