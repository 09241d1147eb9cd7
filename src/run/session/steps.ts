// The steps of `verify session`. They only read: none of them requests an action.
import {distinct, some} from '../../base/lists.ts'
import {nodeNames} from '../../base/node-names.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {HISTORY_CHECKS} from '../../checks/check-groups.ts'
import type {Evidence} from '../../checks/evidence.ts'
import {readHistory} from '../../checks/history.ts'
import {wasSeenDeleted} from '../../checks/topics-gone.ts'
import {pass, unknown} from '../../checks/verdict.ts'
import type {ClusterPlace} from '../../cluster/supervisor/registry.ts'
import type {SessionStart} from '../../cluster/supervisor/session/files.ts'
import {RECORDED_WRITES_MAX} from '../../cluster/supervisor/session/load-record.ts'
import {PRODUCED_WRITES_MAX} from '../../cluster/supervisor/session/produce-record.ts'
import {labHistory} from '../../lab/history-verdict.ts'
import {ALWAYS_HOLD} from '../../lab/implied-checks.ts'
import type {SessionClock} from '../../lab/session/clock.ts'
import {type Compaction, compactionOf} from '../../lab/session/compaction.ts'
import {eventsOf, hasProduced, observationsOf, producedOf, recordedLoadsOf} from '../../lab/session/files.ts'
import {readBack} from '../../lab/session/final-read.ts'
import {replayHistory, type Written} from '../../lab/session/history.ts'
import {type Obstacle, obstaclesIn} from '../../lab/session/obstacles.ts'
import {type Produced, withoutSuperseded} from '../../lab/session/produced.ts'
import {RecordNames} from '../../lab/session/record-names.ts'
import {type ReplayedSession, replaySession} from '../../lab/session/replay.ts'
import {judgeRestarts} from '../../lab/session/restarts.ts'
import type {LabParts} from '../cluster-host/parts.ts'
import {observeCluster} from '../cluster-host/run-lab.ts'
import {sessionReplicas} from './replicas.ts'

const READ_WITHIN_MS = 8_000
const POLL_MS = 10
const RESTARTS = 'each restarted node has recovered the HardState on its disk'
/** These need unique values. A line of `produce` is recognised only at its acknowledged offset. */
const CHECKS_OF_LOADS: ReadonlySet<string> = new Set(['no-duplicate', 'no-aborted-read'])

export interface Session {
  place: ClusterPlace
  start: SessionStart
  clock: SessionClock
}

export class SessionSteps {
  replayed: ReplayedSession = {restarts: [], actions: [], injected: 0, actionsInProgress: 0, lastActionMs: -Infinity}
  /** The disks may hold lines of `produce`. They may be secrets, so the disks are no evidence of the run. */
  hasUserLines = false
  readonly #parts: LabParts
  readonly #session: Session
  #obstacles: Obstacle[] = []
  #written: Written = {names: new RecordNames([], {writes: [], isIncomplete: false}), logs: []}
  #compaction: Compaction = new Map()
  #hasLoad = false
  #isHistoryIncomplete = false
  #isProducedIncomplete = false
  /** The topics of `produce` that were deleted without `topic delete`. */
  #deletedByOthers: string[] = []
  #hasCaughtUp = false
  /** The number of events that had been journalled when the run began. */
  #eventsBefore = 0

  constructor(parts: LabParts, session: Session) {
    this.#parts = parts
    this.#session = session
  }

  async run(): Promise<void> {
    const {context} = this.#parts
    const step = (id: string, title: string, run: () => Promise<void>): Promise<void> =>
      context.step({id, title, needsLeader: false}, run)
    const {clock, start} = this.#session
    // The first step begins with the session, so that the report lists the faults in it.
    await clock.at(start.atMs, () => step('faults', 'faults and restarts so far', () => this.#judgeFaults()))
    await step('writes', 'every acknowledged write', () => this.#judgeWrites())
    if (this.#hasCaughtUp && !this.#wasDisturbed) await this.#compareReplicas()
    if (this.#wasDisturbed)
      this.#lacks(
        'no fault is injected during the check',
        'a fault was injected',
        'repeat the check after the last fault',
      )
  }

  get #evidence(): Evidence {
    return this.#parts.opened.book.evidence
  }

  /** Has another command injected a fault since the run began? */
  get #wasDisturbed(): boolean {
    return this.#evidence.events.slice(this.#eventsBefore).some(({kind}) => kind === 'fault')
  }

  /** A step's checks see the faults that are entered during that step. */
  async #judgeFaults(): Promise<void> {
    const {context, opened} = this.#parts
    const {book, cluster} = opened
    await this.#replay()
    const {injected} = this.replayed
    const {faults, starts} = this.#evidence
    if (injected + faults.length === 0)
      this.#lacks('a fault was injected', 'no fault so far', this.#advice('inject one', 'chronik kill --leader'))
    if (faults.length > 0) await context.check('fault-happened')
    await this.#judgeRecovery()
    const restarts = cluster.whyNot('disk-reader') ?? cluster.whyNot('recovered-state')
    if (restarts === undefined) context.found(RESTARTS, judgeRestarts(this.replayed.restarts, book.evidence))
    else context.check.notApplicable(RESTARTS, restarts)
    const hasElection = hasLeaderChange(this.#evidence)
    await context.check(...ALWAYS_HOLD.filter(name => hasElection || name !== 'leader-has-committed'))
    context.reportFailures(context.findFailures(['same-state']))
    context.note(`${count(injected, 'fault')}, ${count(starts.length, 'restart')}`)
  }

  /** The history is read first, so that every fault before its last operation is known. */
  async #replay(): Promise<void> {
    const {book, cluster, history} = this.#parts.opened
    const {place, start, clock} = this.#session
    const {operations, isIncomplete} = recordedLoadsOf(place.dir)
    this.#isHistoryIncomplete = isIncomplete
    this.#hasLoad = operations.length > 0
    const recorded = producedOf(place.dir)
    this.#isProducedIncomplete = recorded.isIncomplete
    this.hasUserLines = hasProduced(place.dir)
    // It would take the elections of the whole session for a storm at this moment.
    book.onChange = undefined
    this.replayed = replaySession(book, clock, {observations: observationsOf(place), events: eventsOf(place, start)})
    this.#eventsBefore = this.#evidence.events.length
    await observeCluster(this.#parts)
    const produced = await this.#stillExpected(recorded)
    const isStore = !cluster.has('offsets') && cluster.has('repeatable-reads')
    this.#written = replayHistory(history, clock, {loads: operations, produced}, {isStore})
  }

  /** Leaves out the writes whose topic another client has deleted, and those that compaction may remove. */
  async #stillExpected({writes: all, isIncomplete}: Produced): Promise<Produced> {
    const readings = this.#evidence.readings.filter(({live}) => !live?.topicsUnknown)
    const ids = distinct(all.map(({topicId}) => topicId))
    const deleted = new Set(ids.filter(topicId => wasSeenDeleted({topicId}, readings)))
    this.#deletedByOthers = distinct(all.filter(({topicId}) => deleted.has(topicId)).map(({topic}) => topic))
    const writes = all.filter(({topicId}) => !deleted.has(topicId))
    const keyed = distinct(writes.filter(({keyDigest}) => keyDigest !== undefined).map(({topic}) => topic))
    if (keyed.length > 0) this.#compaction = await compactionOf(this.#parts.opened.clients, keyed)
    return {writes: withoutSuperseded(writes, topic => this.#compaction.get(topic) === 'compacted'), isIncomplete}
  }

  async #judgeRecovery(): Promise<void> {
    const {context, opened} = this.#parts
    const {cluster} = opened
    const title = 'the cluster has recovered'
    this.#obstacles = obstaclesIn(cluster.snapshot(), this.replayed.actionsInProgress)
    for (const {seen, next} of this.#obstacles) this.#lacks(title, seen, this.#advice('to continue', next))
    if (this.#obstacles.length > 0) return
    const within = {withinMs: cluster.failoverTimeoutMs}
    const states = await Promise.all(cluster.nodes.map(node => cluster.seen(node.caughtUp, within)))
    const behind = cluster.nodes.filter((_, at) => !states[at]).map(({id}) => id)
    this.#hasCaughtUp = behind.length === 0
    if (this.#hasCaughtUp)
      context.found(
        title,
        pass({expected: title, seen: 'all nodes are up and have caught up', occasions: cluster.nodes.length}),
      )
    else if (cluster.snapshot().health === 'NO LEADER' && !this.#wasDisturbed)
      context.check.that('the cluster has a leader', false, {
        expected: 'a leader',
        seen: 'none, without any fault',
        harm: 'timeout',
      })
    else this.#lacks(title, `${nodeNames(behind)} did not catch up in time`, this.#advice('wait', 'chronik status'))
  }

  async #judgeWrites(): Promise<void> {
    const {context, opened} = this.#parts
    const {clients, cluster, history} = opened
    const title = 'a write was acknowledged before or during a fault'
    this.#judgeRecord()
    const first = history.operations.find(({result, acks}) => result === 'ok' && acks !== undefined && acks !== 0)
    const load = this.#advice('start a load, and then inject a fault', 'chronik load')
    if (!first) return this.#lacks(title, 'no acknowledged write so far', load)
    const {lastActionMs} = this.replayed
    if (lastActionMs > 0 && first.invokedAtMs > lastActionMs)
      this.#lacks(title, 'the writes began after the last fault', load)
    const {health} = cluster.snapshot()
    const isServing = health === 'HEALTHY' || health === 'DEGRADED'
    const [obstacle] = this.#obstacles.filter(({preventsReads}) => preventsReads || !isServing)
    if (obstacle)
      return this.#lacks('the writes are read back', obstacle.seen, this.#advice('to continue', obstacle.next))
    // A queue delivers each message once, and the load has received them.
    if (cluster.has('repeatable-reads')) await this.#readBack()
    // The disks show where a lost record still is.
    if (readHistory(history.operations).lost > 0 && !this.hasUserLines) cluster.nodeDisks.search()
    await context.check(...HISTORY_CHECKS.filter(name => this.#hasLoad || !CHECKS_OF_LOADS.has(name)))
    context.note(labHistory(first.topic, history.operations, clients.unsupported).summary)
  }

  /** Does the history have every write that chronik has made? */
  #judgeRecord(): void {
    const title = 'every write is recorded'
    if (this.#isHistoryIncomplete) {
      const why = `a load records at most ${formatCount(RECORDED_WRITES_MAX)} writes, and needs disk space for them`
      this.#lacks(title, 'the later writes of a load are missing', why)
    }
    if (this.#isProducedIncomplete) {
      const why = `a session records at most ${formatCount(PRODUCED_WRITES_MAX)} lines, and needs disk space for them`
      this.#lacks(title, 'some writes of produce are missing', why)
    }
    if (this.#deletedByOthers.length > 0)
      this.#lacks(
        'no topic was deleted by another client',
        `${some(this.#deletedByOthers)} disappeared from a running node`,
        'another client may have deleted it, so its records cannot be checked',
      )
  }

  async #compareReplicas(): Promise<void> {
    const {context, opened} = this.#parts
    const replicas = sessionReplicas(this.#parts, this.#written.names, this.#compaction)
    if (replicas.pending().length === 0) return
    await context.step(
      {id: 'replicas', title: 'replicas compared', needsLeader: false, isFinalRead: true},
      async () => {
        opened.book.evidence.replicas.push(...(await replicas.read()))
        const [verdict] = await context.check('replicas-agree')
        if (verdict?.result === 'pass') context.note(verdict.seen)
      },
    )
  }

  /** A new fault ends the read. */
  async #readBack(): Promise<void> {
    const {clients, cluster, history} = this.#parts.opened
    const stop = new AbortController()
    const poll = setInterval(() => (this.#wasDisturbed || this.#parts.signal.aborted) && stop.abort(), POLL_MS)
    const withinMs = Math.max(READ_WITHIN_MS, cluster.failoverTimeoutMs)
    const settledAtMs = history.operations.reduce((ms, o) => Math.max(ms, o.endedAtMs ?? 0), this.replayed.lastActionMs)
    const context = {clients, history, now: this.#session.clock.now, signal: stop.signal, withinMs, settledAtMs}
    const truncated = await readBack({...context, compaction: this.#compaction}, this.#written).finally(() =>
      clearInterval(poll),
    )
    if (truncated.length > 0)
      this.#lacks(
        'no acknowledged record was deleted',
        `records of ${some(truncated)} are deleted`,
        'retention, compaction or another client may have deleted those records, so they cannot be checked',
      )
  }

  #lacks(title: string, seen: string, because: string): void {
    this.#parts.context.found(title, unknown({reason: 'not exercised', expected: title, seen, because}))
  }

  #advice(words: string, command: string): string {
    return `${words}: ${command}${this.#session.place.here ?? ''}`
  }
}

/** Has a group had a leader in a later term than one of its commits? */
function hasLeaderChange({changes}: Evidence): boolean {
  const firstTerms = new Map<string, number>()
  for (const {group, term, commit} of changes) if (commit > 0 && !firstTerms.has(group)) firstTerms.set(group, term)
  return changes.some(({group, role, term}) => role === 'leader' && term > (firstTerms.get(group) ?? Infinity))
}
