import type {Step} from './event-loop.ts'

/**
 * One line per event, in columns: simulated time in seconds, number of the event, owner, what happens, to what, and a
 * number (bytes or ms).
 */
export function traceLine(step: Step): string {
  const at = (step.at / 1_000_000).toFixed(6).padStart(10)
  const about = step.about === '' ? '' : ` ${step.about}`
  const figure = step.figure === 0 ? '' : ` ${step.figure}`
  return `${at} ${String(step.order).padStart(8)} ${(step.owner?.name ?? '').padEnd(7)} ${step.kind.padEnd(12)}${about}${figure}`.trimEnd()
}
