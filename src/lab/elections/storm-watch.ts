// Lowers the load during an election storm, and finds out whether the load is what stalls the cluster.

import type {GroupChange} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {countedBetween, startOfLimit} from '../../base/cpu-waits.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {lastingDamage} from '../../checks/damage.ts'
import type {Evidence} from '../../checks/evidence.ts'
import {excused, isExcusable, NOT_SEEN} from '../../checks/timeouts.ts'
import {type Judgement, unknown, type Verdict} from '../../checks/verdict.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import {describeStorm, LONGER_TIMEOUTS, type Storm, TermRises} from './storm.ts'

/** How far back elections count, unless a failover may take longer. */
const WINDOW_MS = 10_000
/** The requests that are in flight at a pause have ended after this time. */
const DRAIN_MS = 3_000
const POLL_MS = 50

const AWAITED_BY_CHECK: Partial<Record<string, 'writes' | 'a stable leader'>> = {
  'writes-resume': 'writes',
  'lab-assertion': 'writes',
  'leader-elected': 'a stable leader',
  'rejoined-and-caught-up': 'a stable leader',
}
const NEED_STABLE_LEADER: readonly string[] = [
  'no-leader',
  'late-leader',
  'not-caught-up',
  'outside-isr',
  'group-not-running',
  NOT_SEEN,
]

export interface StormContext {
  snapshot(): ClusterSnapshot
  evidence: Evidence
  failoverTimeoutMs: number
  throttle: Throttle
  /** The number of partitions that the load writes to. 0: it does not run, or has clients that cannot be paused. */
  pausablePartitions(): number
  signal: AbortSignal
  now(): number
  clock?: Pick<typeof timeoutClock, 'cpuWaits' | 'until'>
}

/** What happened without the load, after a wait had timed out. */
interface Trial {
  storm: Storm | undefined
  /** Every partition acknowledged a single write. */
  isServed: boolean
  /** The elections stopped. */
  isQuiet: boolean
}

export class StormWatch {
  readonly #context: StormContext
  readonly #clock: NonNullable<StormContext['clock']>
  readonly #rises = new TermRises()
  /** The nodes and faults during the recorded rises. */
  #situation: string | undefined
  #first: Storm | undefined
  #trying: Promise<void> | undefined
  /** Since the end of the last step. */
  #trials: Trial[] = []
  #isJudged = false

  constructor(context: StormContext) {
    this.#context = context
    this.#clock = context.clock ?? timeoutClock
  }

  /** For the report. */
  get findings(): string[] {
    if (!this.#first) return []
    const lowered = this.#context.throttle.isLowered ? ', so chronik lowered its load for the rest of the run' : ''
    const storm = `With a quorum running and no fault in force, ${describeStorm(this.#first)}`
    return [`${storm}. chronik's load or proxies, or a busy machine, can cause that${lowered}. ${LONGER_TIMEOUTS}`]
  }

  observe({group, term}: Pick<GroupChange, 'group' | 'term'>): void {
    if (group !== this.#context.snapshot().group) return
    this.#rises.observe(term, this.#context.now())
    const storm = this.#storm()
    this.#first ??= storm
    if (storm && this.#context.pausablePartitions() > 0) this.#context.throttle.lower()
  }

  /**
   * A wait has timed out. In a storm, this pauses the load and makes single writes. `wasSlow`: some writes were
   * acknowledged, so the lowered rate may be why there were too few.
   */
  async timedOut({wasSlow = false} = {}): Promise<void> {
    const {throttle, pausablePartitions, signal} = this.#context
    const storm = this.#storm()
    if (signal.aborted || pausablePartitions() === 0 || !(storm || (wasSlow && throttle.isLowered))) return
    this.#trying ??= this.#tryWithoutLoad(storm).finally(() => {
      this.#trying = undefined
    })
    await this.#trying
  }

  /** Names the storm in a verdict of a wait. A failure is unknown if the cluster worked without the load. */
  explain(verdict: Verdict): Verdict {
    const waitsFor = awaitedBy(verdict)
    if (!waitsFor || (verdict.result !== 'fail' && verdict.result !== 'unknown')) return verdict
    const trials = this.#trials
    const storm = trials.find(trial => trial.storm)?.storm ?? this.#storm()
    if (!storm && trials.length === 0) return verdict
    const isOfLoad = trials.length > 0 && trials.every(t => t.isServed && (waitsFor === 'writes' || t.isQuiet))
    const without = trials.length === 0 || isOfLoad ? '' : ', and it went on while the load was paused'
    const text = storm ? `${describeStorm(storm)}${without}. ${LONGER_TIMEOUTS}` : 'the load was lowered after a storm'
    const lines = [...verdict.lines, {label: 'terms', text, context: true as const}]
    this.#isJudged = true
    return isOfLoad ? excused({...verdict, lines}, 'overloaded') : {...verdict, lines}
  }

  /**
   * Returns a verdict if a wait timed out and none has said so: the cluster may have recovered in the pause, so that
   * the step's checks pass.
   */
  stepEnds(): Judgement | undefined {
    const trials = this.#trials.splice(0)
    if (this.#isJudged || trials.length === 0) return undefined
    const because = 'the load was then paused, so later checks do not show that the cluster recovers under load'
    return unknown({reason: 'overloaded', expected: 'every wait ends in time', seen: 'one timed out', because})
  }

  async #tryWithoutLoad(storm: Storm | undefined): Promise<void> {
    const {throttle, failoverTimeoutMs, pausablePartitions, signal} = this.#context
    const [clock, partitions, quietMs] = [this.#clock, pausablePartitions(), storm?.quietMs ?? 0]
    const trial = {storm, isServed: false, isQuiet: false}
    throttle.lower()
    await throttle.paused(served => {
      const isOver = (): boolean => {
        trial.isServed = served.size >= partitions
        trial.isQuiet =
          storm !== undefined && countedBetween(clock.cpuWaits(), this.#rises.lastAtMs, this.#context.now()) >= quietMs
        return (trial.isServed && (trial.isQuiet || !storm)) || signal.aborted
      }
      return clock.until(isOver, {withinMs: DRAIN_MS + failoverTimeoutMs + quietMs, everyMs: POLL_MS})
    })
    this.#trials.push(trial)
    this.#isJudged = false
  }

  #storm(): Storm | undefined {
    const situation = calmSituation(this.#context.snapshot(), this.#context.evidence)
    if (situation === undefined || situation !== this.#situation) this.#rises.forget()
    this.#situation = situation
    const [waits, nowMs] = [this.#clock.cpuWaits(), this.#context.now()]
    const fromMs = startOfLimit(waits, nowMs, Math.max(WINDOW_MS, this.#context.failoverTimeoutMs))
    return this.#rises.storm(fromMs, nowMs, waits)
  }
}

/** A text that changes with every fault and start. Undefined: a fault is in force, or no quorum runs. */
function calmSituation({nodes, faults = [], quorum}: ClusterSnapshot, evidence: Evidence): string | undefined {
  const up = nodes.filter(({state}) => state === 'up')
  const isDisturbed =
    faults.some(({kind}) => kind !== 'kill' && kind !== 'stop') ||
    up.some(({id}) => lastingDamage(evidence, id).some(({what}) => what !== 'wipe'))
  if (isDisturbed || up.filter(({observer}) => !observer).length < quorum) return undefined
  return `${evidence.faults.length} ${up.map(({id, pid}) => `${id}:${pid}`)}`
}

/** What a verdict has waited for. Undefined for all that are about data or about Raft's invariants. */
function awaitedBy(verdict: Verdict): 'writes' | 'a stable leader' | undefined {
  const {anomalies = [], check, result} = verdict
  if (result === 'unknown') return AWAITED_BY_CHECK[check]
  if (!isExcusable(verdict, 'overloaded')) return undefined
  if (anomalies.every(({kind}) => kind === 'no-writes')) return 'writes'
  return anomalies.every(({kind}) => NEED_STABLE_LEADER.includes(kind)) ? 'a stable leader' : undefined
}
