/** How the unsynced writes of an external broker are seen: by a tracer beside it, or by a library in its process. */
export type Mechanism = 'ptrace' | 'preload'

/** The environment variable that overrides the automatic choice. */
export const WRITE_TRACKING = 'CHRONIK_WRITE_TRACKING'
