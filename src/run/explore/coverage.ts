import {rapidWorkOf} from '../../base/contracts/rapid-faults.ts'
import {BUILT_IN_WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import {type DataLoss, worstLoss} from '../../checks/verdict.ts'
import {isFault} from '../../lab/schedule/model.ts'
import {verdictsOf} from '../../report/report.ts'
import {checkNameOf} from '../../workloads/calls/workload-check.ts'
import {hasPassedChecks} from './claims.ts'
import {kindOf} from './fault-kinds.ts'
import {type Feature, featuresOf} from './features.ts'
import type {RunResult} from './runner.ts'
import type {TestCase} from './test-case.ts'

type Counts = Record<string, number>

const REASONS_MAX = 20

/** What the runs of a search have done and seen. */
export class Coverage {
  /** A schedule counts once, with its repeats. `repeated`: it has passed only when it was repeated. */
  readonly runs = {total: 0, passed: 0, repeated: 0, failed: 0, inconclusive: 0, permittedLoss: 0}
  /** The worst of all runs. */
  loss: DataLoss | undefined
  /** Those that began. */
  incidents = 0
  /** Those under rapid faults. */
  leaderChanges = 0
  /** The same, or what stands for them on an engine that shows no leader. */
  rapidWork = 0
  readonly states = new Set<string>()
  /** Faults that took effect, triggers that fired, and runs by workload. */
  readonly faults: Counts = {}
  readonly triggers: Counts = {}
  readonly workloads: Counts = {}
  /** The features of the runs that have a verdict, and their numbers of nodes. */
  readonly features = new Set<Feature>()
  readonly sizes = new Set<number>()
  /** The faults of those runs, by the names that their reports have for them. */
  readonly reportedFaults = new Set<string>()
  /** Why runs were inconclusive, or had to be repeated. */
  readonly reasons: Counts = {}

  /** `last`: the run that decides the schedule, which is `first` or a repeat. */
  add(testCase: TestCase, first: RunResult, last: RunResult): void {
    const {incidents} = testCase
    const outcome = last.failures.length > 0 ? 'failed' : hasPassedChecks(last.report) ? 'passed' : 'inconclusive'
    const {report, states, steps} = outcome === 'passed' ? last : first
    this.runs.total++
    this.runs[outcome]++
    if (report.loss?.permitted && outcome === 'passed') this.runs.permittedLoss++
    this.loss = worstLoss([this, report])
    this.incidents += new Set(steps.map(step => step.incident)).size
    if (outcome !== 'inconclusive') this.#addDecided(testCase, {report, steps})
    for (const {state} of states) this.states.add(state)
    for (const result of steps) {
      const step = incidents[result.incident][result.step]
      if (step.on && result.timedOutMs === undefined) count(this.triggers, step.on)
      const faults = step.do === 'rapid' ? report.rapidFaults?.faults : 1
      if (isFault(step) && result.skipped === undefined) count(this.faults, kindOf(step, result.nodes.length), faults)
    }
    const verdicts = verdictsOf(report)
    // A workload that the broker does not support is left out, and its check is then not applicable.
    for (const [name, check] of Object.entries({
      writes: 'no-lost-write',
      groups: 'group-offsets-kept',
      compaction: 'newest-value-stays',
      transactions: 'transactions-atomic',
      background: 'topics-as-requested',
      ...Object.fromEntries(BUILT_IN_WORKLOAD_NAMES.map(name => [name, checkNameOf(name)])),
    }))
      if (verdicts.some(v => v.check === check && !v.lacks)) count(this.workloads, name)
    if (outcome === 'failed' || hasPassedChecks(first.report)) return
    if (outcome === 'passed') this.runs.repeated++
    this.#addReason(first)
  }

  #addDecided(testCase: TestCase, {report, steps}: Pick<RunResult, 'report' | 'steps'>): void {
    const {cluster, rapidFaults} = report
    this.leaderChanges += rapidFaults?.leaderChanges ?? 0
    this.rapidWork += rapidFaults ? rapidWorkOf(rapidFaults) : 0
    for (const kind of report.faults ?? []) this.reportedFaults.add(kind)
    if (cluster) this.sizes.add(cluster.nodes - (cluster.controllers ?? 0))
    const applied = steps.flatMap(({incident, skipped, step}) => (skipped ? [] : testCase.incidents[incident][step]))
    const begun = applied.map(step => (step.do === 'rapid' ? {...step, patterns: rapidFaults?.patterns ?? []} : step))
    for (const feature of featuresOf({...testCase, incidents: [begun]})) this.features.add(feature)
  }

  #addReason({report}: RunResult): void {
    const verdicts = verdictsOf(report)
    const open = verdicts.find(v => v.result === 'fail') ?? verdicts.find(v => v.result === 'unknown')
    const reason =
      report.error?.message ?? `${open?.result === 'fail' ? 'unconfirmed timeout' : 'unknown'}: ${open?.title}`
    count(this.reasons, reason in this.reasons || Object.keys(this.reasons).length < REASONS_MAX ? reason : 'other')
  }
}

function count(counts: Counts, key: string, times = 1): void {
  counts[key] = (counts[key] ?? 0) + times
}
