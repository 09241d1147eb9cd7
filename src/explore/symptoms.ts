import {describeCpuShare} from '../base/units.ts'
import {CHECK_IDS} from '../judge/checks/index.ts'
import {incidentStepId} from '../lab/schedule/model.ts'
import {failuresIn} from '../report/findings.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import type {NumberedVerdict} from '../report/results.ts'
import {checkIdOf} from '../workload/calls/workload-check.ts'
import {shortened} from './describe.ts'

/** One way in which a run failed. Runs that share a key have the same finding. */
export interface Symptom {
  /** Also the name of the lab file. */
  key: string
  text: string
  kind: (typeof KINDS)[number]
  /** The first incident after which it was seen, from 0. Undefined: only at the end of the run. */
  incident?: number
}

/** By severity. `node`: the state or the files of a node. `timeout`: a slow machine can cause that too. */
const KINDS = ['loss', 'crash', 'client', 'node', 'timeout'] as const

const WORKLOAD = checkIdOf('')
const LOSS: ReadonlySet<string> = new Set(['H', 'H1', 'H2', 'H7'])
/** E: the only assertion of a schedule that can fail is that the cluster recovers. */
const RECOVERY: ReadonlySet<string> = new Set(['E', 'L8', 'L8r', 'L8w'])
const CONVERGENCE: ReadonlySet<string> = new Set(['L9', 'L9a', 'H14'])

/** Data loss first, timeouts last. */
export function symptomsOf(report: Report): Symptom[] {
  // The recovery check measures for itself how busy the machine was during its wait.
  const wasBusy = describeCpuShare(report.tookMs, report.machine.withheldMs ?? 0) !== undefined
  const failures = failuresIn(verdictsOf(report))
    .flat()
    .filter(v => !(wasBusy && CONVERGENCE.has(v.check)))
  const all = failures
    .map(verdict => ({...symptomOf(verdict, report), incident: incidentOf(verdict, report)}))
    .sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind))
  return all.filter((symptom, at) => all.findIndex(other => other.key === symptom.key) === at)
}

function incidentOf(verdict: NumberedVerdict, {steps}: Report): number | undefined {
  const {id} = steps.find(step => step.checks.includes(verdict)) ?? {}
  return [...steps.keys()].find(incident => incidentStepId(incident) === id)
}

function symptomOf({check, loss, seen, title}: NumberedVerdict, {records}: Report): Symptom {
  const text = `${title}: ${shortened(seen)}`
  if (loss && LOSS.has(check)) {
    const lost = records?.lost ? `${records.lost} of ${records.acknowledged} acknowledged records lost` : loss.summary
    return {key: 'lost-records', text: lost, kind: 'loss'}
  }
  if (RECOVERY.has(check)) return {key: 'no-recovery', text, kind: 'timeout'}
  if (check === CHECK_IDS['replicas-agree']) return {key: 'replicas-diverge', text, kind: 'loss'}
  if (check === 'P5') return {key: 'node-crash', text: shortened(seen), kind: 'crash'}
  if (check.startsWith(WORKLOAD)) return {key: `fails-${check.slice(WORKLOAD.length)}`, text, kind: 'client'}
  const [name] = Object.entries(CHECK_IDS).find(([, id]) => id === check) ?? ['history']
  return {
    key: `fails-${name}`,
    text: `${check} ${text}`,
    kind: CONVERGENCE.has(check) ? 'timeout' : check.startsWith('H') ? 'client' : 'node',
  }
}
