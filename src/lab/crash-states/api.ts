import type {CrashFault} from '../../contracts/crash-search.ts'

/** In a run folder: the labs and disks of its findings. */
export const CRASH_STATES_DIR = 'crash-states'

/** Selects crash states. An absent field matches all. */
export interface CrashSelector {
  /** As `chronik fault points` prints it, such as `rename` or `open(O_TRUNC)`. */
  call?: string
  /** The pattern of the site's files, such as `*.log`. */
  file?: string
  /** The phase of the trace, such as `writes` or `recovery`. */
  during?: string
  fault?: CrashFault
}

/** Crashes the broker at its file operations, on clusters of its own with the same engine and settings. */
export interface CrashStates {
  /** Traces the broker from its first start to a clean stop. False if its file operations cannot be traced. */
  trace(): Promise<boolean>
  /**
   * Recovers the broker from each crash state, and records a failure for each bug. With a selector, it ends at the
   * first one. It traces first if `trace` was not called.
   */
  check(only?: CrashSelector): Promise<void>
}
