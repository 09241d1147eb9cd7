import type {CrashAdapter, CrashCommand, CrashProgram, CrashSelector} from '../base/contracts/crash-search.ts'

export type {CrashAdapter, CrashCommand, CrashProgram, CrashSelector}

/** Crashes the broker at its file operations, on clusters of its own with the same engine and settings. */
export interface CrashStates {
  /** Present if it crashes a command instead. The lab then has no cluster. */
  readonly command: CrashProgram | undefined
  /** Traces the broker from its first start to a clean stop. False if its file operations cannot be traced. */
  trace(): Promise<boolean>
  /**
   * Recovers the broker from each crash state, and records a failure for each bug. With a selector, it ends at the
   * first one. It traces first if `trace` was not called.
   */
  check(only?: CrashSelector): Promise<void>
}
