/** The size of a seeded sweep: a sample, or all of it in the long part `properties`. */
export function sweep({sample, full}: {sample: number; full: number}): number {
  return process.env.CHRONIK_FULL_SWEEPS ? full : sample
}
