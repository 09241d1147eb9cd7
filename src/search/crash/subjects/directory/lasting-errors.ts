// Ends an injected error that lasts, so that a program which retries until the call succeeds is not kept waiting.
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import type {FaultRule, TraceControl} from '../../../../disk/tracer/control.ts'
import type {FileOperation} from '../../../../disk/tracer/records.ts'
import {isLasting} from '../../plan/injections.ts'

/** The usual time is enough for three attempts with a second between them. */
const LASTS_MS = {usually: 3_000, onceOutlasted: 250}
const POLL_MS = 25

/** The error of one run. */
export interface LastingError {
  /** How much longer than usual the run may take. */
  lastsMs: number
  /** The calls succeed again. */
  end(): void
  /** Takes the records of the run. */
  learnFrom(operations: readonly FileOperation[]): void
}

export class LastingErrors {
  /** The sites at which the program has retried for long, and until the error had ended. */
  readonly #outlasted = new Set<string>()
  readonly #noShortcuts: boolean

  constructor(noShortcuts = false) {
    this.#noShortcuts = noShortcuts
  }

  /** Limits the time from the first failure of the rule in this slot. Returns undefined unless its error lasts. */
  watch(control: TraceControl, slot: number, rule: FaultRule | undefined): LastingError | undefined {
    if (!rule || !isLasting(rule)) return undefined
    const site = `${rule.kinds} ${rule.pattern}`
    const lastsMs = this.#outlasted.has(site) ? LASTS_MS.onceOutlasted : LASTS_MS.usually
    let beganMs: number | undefined
    const end = (): void => {
      clearInterval(polling)
      control.setRule(slot, undefined)
    }
    const polling = setInterval(() => {
      if (control.fired(slot) > 0) beganMs ??= performance.now()
      if (beganMs !== undefined && timeoutClock.countedSince(beganMs) >= lastsMs) end()
    }, POLL_MS).unref()
    const learnFrom = (operations: readonly FileOperation[]): void => {
      if (!this.#noShortcuts && hasOutlasted(operations)) this.#outlasted.add(site)
    }
    return {lastsMs, end, learnFrom}
  }
}

/** Says whether the program has waited for the failed call to succeed, before it printed anything. */
function hasOutlasted(operations: readonly FileOperation[]): boolean {
  const at = operations.findIndex(({isInjected}) => isInjected)
  if (at < 0) return false
  const failed = operations[at]
  const isRetry = ({kind, path, to}: FileOperation): boolean =>
    kind === failed.kind && (to || path) === (failed.to || failed.path)
  const next = operations.slice(at).find(one => one.kind === 'print' || (isRetry(one) && !one.error))
  return next !== undefined && next.kind !== 'print' && next.endedMs - failed.endedMs > LASTS_MS.onceOutlasted
}
