import type {RestartCase} from '../../base/contracts/restart-case.ts'

/** Compares a broker's state across restarts, on servers of its own. Only for a lab that needs `generated-calls`. */
export interface Restarts {
  /** Generates sequences of calls, and records a failure for each bug. */
  search(): Promise<void>
  /** Runs one case, as the test of a finding does. */
  check(one: RestartCase): Promise<void>
}
