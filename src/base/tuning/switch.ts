// This folder holds all run-time tuning of Node.js, V8 and glibc. Each measure has to gain a tenth of a wait or of
// memory (docs/internals/speed.md). None is needed for correctness.

/** Any non-empty value of this environment variable turns all tuning off. Child processes inherit it. */
export const NO_TUNING = 'CHRONIK_NO_TUNING'

export function isTuned(): boolean {
  return !process.env[NO_TUNING]
}
