import {GENERATED_CALLS} from '../../base/contracts/workload-names.ts'
import {slug} from '../../base/slug.ts'
import {describeCpuShare} from '../../base/units.ts'
import {meaningOf} from '../../checks/definitions/index.ts'
import {errorsOf, kindsOf, RULES_CHECK} from '../../checks/failure-kinds.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {CATCHES_UP, HANDS_OVER, incidentStepId} from '../../lab/schedule/model.ts'
import {failuresIn} from '../../report/findings.ts'
import {type Report, verdictsOf} from '../../report/report.ts'
import {checkNameOf} from '../../workloads/calls/workload-check.ts'
import {shortened} from './describe.ts'

/** One way in which a run failed. Runs that share a key have the same finding. */
export interface Symptom {
  /** Also the name of the lab file. */
  key: string
  text: string
  kind: (typeof KINDS)[number]
  /** The first incident after which it was seen, from 0. Undefined: only at the end of the run. */
  incident?: number
  /** The workload whose check found it. */
  workload?: string
  kindOfAnomaly?: string
  verdict: NumberedVerdict
  /** The run's other symptoms count as its consequences. */
  isCause?: boolean
}

type Kind = Omit<Symptom, 'verdict'>

/** By severity. `node`: the state or the files of a node. `timeout`: a slow machine can cause that too. */
const KINDS = ['loss', 'crash', 'client', 'node', 'timeout'] as const

const KEY_WORDS_MAX = 10

const WORKLOAD = checkNameOf('')

/** A cause first, then data loss, and timeouts last. */
export function symptomsOf(report: Report): Symptom[] {
  // The recovery check measures for itself how busy the machine was during its wait.
  const wasBusy = describeCpuShare(report.tookMs, report.machine.withheldMs ?? 0) !== undefined
  const failures = failuresIn(verdictsOf(report))
    .flat()
    .filter(v => v.result === 'fail' && !(wasBusy && meaningOf(v) === 'lag'))
  const all = failures
    .flatMap(verdict => {
      const symptoms = verdict.check.startsWith(WORKLOAD) ? workloadSymptoms(verdict) : [symptomOf(verdict, report)]
      const isOfRapid = verdict.faults?.isRapid && !verdict.check.startsWith(WORKLOAD)
      const isCause = isOfRapid || verdict.check === RULES_CHECK
      return symptoms.map(symptom => ({...symptom, verdict, isCause, incident: incidentOf(verdict, report)}))
    })
    .sort((a, b) => Number(b.isCause) - Number(a.isCause) || KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind))
  const distinct = all.filter((symptom, at) => all.findIndex(other => other.key === symptom.key) === at)
  // Generated calls show only that the replicas differ. Another workload's anomaly is likely to say why.
  const hasOtherWorkload = distinct.some(({workload = GENERATED_CALLS}) => workload !== GENERATED_CALLS)
  return distinct.filter(({workload}) => !hasOtherWorkload || workload !== GENERATED_CALLS)
}

/** Groups the symptoms of a run by their likely cause. Workloads share no data, but a loss or a crash affects all. */
export function byCause(symptoms: readonly Symptom[]): Symptom[][] {
  if (symptoms.some(({kind, isCause}) => isCause || kind === 'loss' || kind === 'crash')) return [[...symptoms]]
  const workloads = new Set(symptoms.map(symptom => symptom.workload))
  return [...workloads].map(workload => symptoms.filter(symptom => symptom.workload === workload))
}

/** Those that may become findings. A cause or a loss stands for all, and the first check of a kind for the rest. */
export function leading(symptoms: readonly Symptom[]): Symptom[] {
  if (symptoms[0].isCause || symptoms[0].kind === 'loss') return [symptoms[0]]
  return symptoms.filter(({kind, workload}, at) => workload !== undefined || kind !== symptoms[at - 1]?.kind)
}

/** One for each kind of anomaly. */
function workloadSymptoms({anomalies, check, seen}: NumberedVerdict): Kind[] {
  const workload = check.slice(WORKLOAD.length)
  return (anomalies ?? [{kind: 'check', text: seen}]).map(({kind, text}) => ({
    // One diverged replica differs in many fields.
    key: slug(`fails ${workload} ${workload === GENERATED_CALLS ? '' : kind}`),
    text: `${workload}: ${shortened(text)}`,
    kind: 'client',
    workload,
    kindOfAnomaly: kind,
  }))
}

/** Exits with different errors are different bugs. */
function exitKeyOf(verdict: NumberedVerdict): string {
  const [error = ''] = errorsOf(verdict)
  return slug(`node crash ${error}`).split('-').slice(0, KEY_WORDS_MAX).join('-')
}

function incidentOf(verdict: NumberedVerdict, {steps}: Report): number | undefined {
  const {id} = steps.find(step => step.checks.includes(verdict)) ?? {}
  return [...steps.keys()].find(incident => incidentStepId(incident) === id)
}

function symptomOf(verdict: NumberedVerdict, {records}: Report): Kind {
  const {check, loss, seen, title} = verdict
  const text = `${title}: ${shortened(seen)}`
  if (check === RULES_CHECK) return {key: slug(`fails ${check} ${kindsOf(verdict)}`), text, kind: 'loss'}
  if (loss) {
    const lost = records?.lost ? `${records.lost} of ${records.acknowledged} acknowledged records lost` : loss.summary
    return {key: 'lost-records', text: lost, kind: 'loss'}
  }
  const ofCheck = {key: `fails-${check}`, text}
  // The cluster did serve, and the machine was not busy, so these two are no mere timeouts.
  if (title === CATCHES_UP) return {key: 'stuck-replica', text, kind: 'node'}
  if (title === HANDS_OVER) return {key: 'no-transfer', text, kind: 'node'}
  // The only other assertion of a schedule that can fail is that the cluster recovers.
  switch (meaningOf({check}) ?? 'unavailability') {
    case 'unavailability':
      return {key: 'no-recovery', text, kind: 'timeout'}
    case 'lag':
      return {...ofCheck, kind: 'timeout'}
    case 'divergence':
      return {key: 'replicas-diverge', text, kind: 'loss'}
    case 'data loss':
      return {...ofCheck, kind: 'loss'}
    case 'crash':
      return {key: exitKeyOf(verdict), text: shortened(seen), kind: 'crash'}
    case 'client anomaly':
      return {...ofCheck, kind: 'client'}
    case 'broken invariant':
    case 'missed fault':
      return {...ofCheck, kind: 'node'}
  }
}
