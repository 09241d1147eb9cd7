// The part of `migrateReport` for failures. Up to 0.7.0, a verdict had its anomalies and its excuse only in words.
import {basename} from 'node:path'
import type {AnomalyHarm, DescribedAnomaly, Excuse} from '../base/contracts/anomaly.ts'
import type {Finding} from '../base/contracts/finding.ts'
import {BROKEN_RULE} from '../base/contracts/raft-story.ts'
import {exitErrorKind} from '../base/exit-error.ts'
import {regressionTestOf} from '../base/finding/folder.ts'
import {slug} from '../base/slug.ts'
import {described} from '../checks/anomalies/index.ts'
import {ASSERTION} from '../checks/timeouts.ts'
import {crashOf, isViolation, linesWith} from '../checks/verdict.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import {anomaliesOf} from '../search/crash/finding/anomalies.ts'
import {checkNameOf, harmOfWorkload} from '../workloads/calls/workload-check.ts'
import {verdictsOf} from './report.ts'
import {withFindings} from './run-findings.ts'
import type {StoredReport, StoredVerdict} from './stored-form.ts'

/** How the reason of an excused verdict ended. */
const EXCUSE_ENDINGS: ReadonlyArray<[string, Excuse]> = [
  ['and was not waited for again', 'stalled'],
  ['the run was interrupted before this was decided', 'interrupted'],
  ['single writes were acknowledged while it was paused', 'overloaded'],
  ['had exited unexpectedly', 'node exited'],
]

/** A check that could find timeouts and other anomalies alike is not listed, so none of its failures is excused. */
const CHECKS_BY_HARM: Partial<Record<AnomalyHarm, readonly string[]>> = {
  loss: [
    'acknowledged-on-quorum',
    'acknowledged-by-leader-on-disk',
    'persisted-state-kept',
    'newest-value-stays',
    'group-offsets-kept',
  ],
  divergence: ['replicas-agree', 'logs-match', 'same-state'],
  crash: ['no-unexpected-exit'],
  timeout: ['writes-resume', 'no-transaction-hangs'],
}

/** Their steps did not say that they follow such faults. */
const WITH_RANDOM_FAULTS: readonly string[] = ['chaos', 'session']

export function findingOfStored({
  crash,
  restart,
  faults,
  finding,
}: Pick<StoredVerdict, 'crash' | 'restart' | 'faults' | 'finding'>): Finding | undefined {
  const {dir} = crash ?? restart ?? faults ?? {}
  const common = {dir, test: dir && regressionTestOf(dir), consequences: faults?.consequences ?? []}
  if (crash) {
    const {dir: _, ...details} = crash
    const name = slug(`${details.cause ?? details.harm ?? 'crash'} ${details.file ?? ''}`)
    return {name, ...common, ...finding, of: 'crash', details}
  }
  if (restart) {
    const {dir: _, ...details} = restart
    return {name: slug(`restart ${details.kind}`), ...common, ...finding, of: 'restart', details}
  }
  if (faults)
    return {name: basename(dir ?? 'faults'), ...common, ...finding, of: 'faults', details: {isRapid: faults.isRapid}}
  return finding && {...finding, of: 'run'}
}

export function withAnomalies(verdict: NumberedVerdict): NumberedVerdict {
  const {anomalies, because, cause = because, reason, result} = verdict
  const excuse = result === 'unknown' && !reason && EXCUSE_ENDINGS.find(([ending]) => cause.endsWith(ending))
  if (excuse) return {...verdict, reason: excuse[1]}
  const hasHarms = anomalies?.every(({harm}) => harm !== undefined) ?? false
  return hasHarms || !(anomalies || isViolation(verdict)) ? verdict : {...verdict, anomalies: impliedAnomalies(verdict)}
}

function impliedAnomalies(verdict: NumberedVerdict): DescribedAnomaly[] {
  const {anomalies, check, lines, loss, nodes, seen, story, title} = verdict
  const crash = crashOf(verdict)
  if (crash) return anomaliesOf({harm: crash.harm ?? 'wrong-data', nodes, output: linesWith('log', lines)[0]}, seen)
  const facts = {workload: check.slice(checkNameOf('').length)}
  if (anomalies)
    return anomalies.map(({kind, text, undone}) =>
      described(kind, harmOfWorkload(kind), text, {nodes, facts, identity: [kind], undone}),
    )
  if (story?.broken) {
    const {atMs, rule} = story.broken
    return [described(BROKEN_RULE, 'wrong result', seen, {nodes, atMs, facts: {rule}, identity: [rule]})]
  }
  const text = `${title}: ${seen}`
  if (check === 'lab-assertion')
    return [described(ASSERTION, loss ? 'loss' : 'wrong result', text, {identity: [title]})]
  const listed = Object.entries(CHECKS_BY_HARM).find(([, checks]) => checks.includes(check))?.[0] as
    | AnomalyHarm
    | undefined
  const harm = loss ? 'loss' : (listed ?? 'wrong result')
  const [error] =
    harm === 'crash'
      ? linesWith(
          'error',
          lines.filter(line => !line.context),
        )
      : []
  return [described(check, harm, text, {nodes, identity: error && [exitErrorKind(error)]})]
}

/** Up to 0.7.0, only a search and random faults had findings. The others get no regression test. */
export function withMissingFindings(steps: StepReport[], stored: StoredReport): StepReport[] {
  const {cluster, request, seed, suite} = stored
  const verdicts = verdictsOf({steps})
  const isOfCluster = !cluster?.program && !cluster?.directories && !cluster?.command
  const hasOwn = verdicts.some(({finding}) => finding?.of === 'run' || finding?.of === 'faults')
  const hasExpiredEntry = verdicts.some(({anomalies}) => anomalies?.[0]?.kind === 'entry-expired')
  if (hasOwn || hasExpiredEntry) return steps
  // The check of Raft's rules gave each of its failures a signature.
  const unsigned = steps.map(step => ({
    ...step,
    ...(WITH_RANDOM_FAULTS.includes(suite) && {followsRandomFaults: true as const}),
    checks: step.checks.map(verdict => (verdict.story?.broken ? {...verdict, signature: undefined} : verdict)),
  }))
  return withFindings(unsigned, {suite, seed, request, mayAccept: isOfCluster})
}
