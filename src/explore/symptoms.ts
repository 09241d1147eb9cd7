import {busyWords} from '../base/units.ts'
import {CHECK_IDS} from '../judge/check-ids.ts'
import {failuresIn} from '../verify/report/findings.ts'
import {type Report, verdictsOf} from '../verify/report/report.ts'
import type {NumberedVerdict} from '../verify/run/host-protocol.ts'

/** One way in which a run failed. Runs that share a key have the same finding. */
export interface Symptom {
  /** Also the name of the lab file. */
  key: string
  text: string
  /** Something did not happen in time, which a slow machine can cause too. */
  isTimeout: boolean
}

const LOSS: ReadonlySet<string> = new Set(['H', 'H1', 'H2', 'H7'])
/** E: the only assertion of a schedule that can fail is that the cluster recovers. */
const RECOVERY: ReadonlySet<string> = new Set(['E', 'L8', 'L8r', 'L8w'])
const CONVERGENCE: ReadonlySet<string> = new Set(['L9', 'L9a', 'H14'])

/** Data loss first, timeouts last. */
export function symptomsOf(report: Report): Symptom[] {
  // The recovery check measures for itself how busy the machine was during its wait.
  const wasBusy = busyWords(report.tookMs, report.machine.withheldMs ?? 0) !== undefined
  const failures = failuresIn(verdictsOf(report))
    .flat()
    .filter(v => !(wasBusy && CONVERGENCE.has(v.check)))
  const rank = ({isTimeout, key}: Symptom): number => (key === 'lost-records' ? 0 : isTimeout ? 2 : 1)
  const all = failures.map(verdict => symptomOf(verdict, report)).sort((a, b) => rank(a) - rank(b))
  return all.filter((symptom, at) => all.findIndex(other => other.key === symptom.key) === at)
}

function symptomOf({check, loss, seen, title}: NumberedVerdict, {records}: Report): Symptom {
  const text = `${title}: ${seen}`
  if (loss && LOSS.has(check)) {
    const lost = records?.lost ? `${records.lost} of ${records.acknowledged} acknowledged records lost` : loss.summary
    return {key: 'lost-records', text: lost, isTimeout: false}
  }
  if (RECOVERY.has(check)) return {key: 'no-recovery', text, isTimeout: true}
  const [name] = Object.entries(CHECK_IDS).find(([, id]) => id === check) ?? ['history']
  return {
    key: check === 'P5' ? 'node-crash' : `fails-${name}`,
    text: `${check} ${text}`,
    isTimeout: CONVERGENCE.has(check),
  }
}
