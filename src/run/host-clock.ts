import {everyRealMs, realMs} from '../base/io/node/real-time.ts'
import {beginSkipping, hasSkipped, skippedMs, whyRealTime} from '../base/io/node/shared-clock.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {emit} from './hosting.ts'
import type {Skipping} from './run-clock.ts'

const REPORT_MS = 1_000
/** Less idle time than this is not worth a change of the user's files. */
const IDLE_MS_MIN = 3_000

/** Lets the clock of a suite host skip idle time, and keeps reporting how it has run, in case the host dies. */
export class HostClock {
  readonly #stopReporting = everyRealMs(REPORT_MS, () => this.#report())
  readonly #beganMs = realMs()
  #skipping: Skipping = {skips: false}

  begin(skipping: Skipping): void {
    this.#skipping = skipping
    if (skipping.skips) beginSkipping()
  }

  end(): void {
    this.#stopReporting()
    this.#report()
  }

  #report(): void {
    const {skips, isOptedIn, undecidedFiles: files} = this.#skipping
    const {idleMs, withheldMs} = timeoutClock
    const isMostlyIdle = idleMs > Math.max(IDLE_MS_MIN, (realMs() - this.#beganMs) / 2)
    const obstacle = whyRealTime()
    emit({
      say: 'clock',
      withheldMs: Math.round(withheldMs),
      skippedMs: Math.round(skippedMs()),
      whyRealTime: skips ? obstacle : undefined,
      ...(isOptedIn && hasSkipped() && {skippedByOptIn: true}),
      ...(files && isMostlyIdle && !obstacle && {mostlyIdle: {files}}),
    })
  }
}
