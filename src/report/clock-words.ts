// What a report says about the clock of its run (docs/internals/clock.md).
import type {Report} from './report.ts'
import {seconds} from './text.ts'

/** Less skipped time than both of these is not worth a line. */
const SKIPPED_MIN = {ms: 5_000, share: 1 / 4}

/** How the cluster's clock has run, and what the user can do about that. Empty if it has stayed near real time. */
export function clockWords(report: Report): string[] {
  return [howClockRan(report), clockAdvice(report)].filter(words => words !== undefined)
}

function howClockRan({skippedMs = 0, tookMs, whyRealTime}: Report): string | undefined {
  const isNotable = skippedMs >= Math.max(SKIPPED_MIN.ms, SKIPPED_MIN.share * tookMs)
  const skipped = isNotable && `${seconds(tookMs + skippedMs)} on the run's clock, which skips idle time`
  if (whyRealTime === undefined) return skipped || undefined
  if (skipped) return `${skipped}, except while ${whyRealTime}`
  return `${skippedMs > 0 ? 'little' : 'no'} idle time was skipped, because ${whyRealTime}`
}

/** The same text for each run of a search, so that it can be shown once. */
export function clockAdvice({mostlyIdle, result, skippedByOptIn}: Report): string | undefined {
  if (skippedByOptIn && result === 'fail')
    return 'The clock skipped idle time, as `skipsIdleTime` permits. The times of files, and processes that chronik has not started, do not follow that clock. To rule it out as the cause, repeat the run with --no-shortcuts.'
  return (
    mostlyIdle &&
    `The run was mostly idle. To skip that time, set \`skipsIdleTime: true\` in ${mostlyIdle.files.join(' and ')}, unless your code reads the times of files or waits for a process that chronik has not started.`
  )
}
