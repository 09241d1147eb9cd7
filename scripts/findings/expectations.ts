// What the long part `findings` requires of a finding's runs and of its control.
import type {Control, Rate} from './finding.ts'

/** A finding that shows in half of its runs misses this many in a row in 3% of the cases. */
export const TRIES = 5

/** Whether an intermittent finding is known to show often enough to be required within `TRIES` runs. */
export function isFrequent(rate: Rate | undefined): boolean {
  return rate !== undefined && 2 * rate.shown >= rate.runs
}

/** The failed checks in the output of a control that exited 1, except those that `mayFail` allows. */
export function unexpectedFailures({mayFail}: Control, stdout: string): string[] {
  // `explore` lists no checks.
  const failures = stdout.match(/^FAIL +\d+\.\d+ .*(\n .*)*/gm) ?? [stdout]
  return failures.filter(failure => !mayFail?.test(failure))
}
