// Starts a cluster from a crash state, and looks for harm.

import {setTimeout} from 'node:timers/promises'
import type {NodeId} from '../../../../base/ids.ts'
import {formatCount, formatDuration} from '../../../../base/units.ts'
import {describeAnomaly} from '../../../../checks/anomalies/index.ts'
import {runCheck} from '../../../../checks/check.ts'
import {conclude} from '../../../../checks/conclusion.ts'
import {replicasAgree} from '../../../../checks/definitions/all.ts'
import type {AnomalyKind} from '../../../../checks/history/anomaly.ts'
import {asKnownAnomaly} from '../../../../checks/history/as-known.ts'
import {readHistory} from '../../../../checks/history.ts'
import {assess, reasonsOf} from '../../../../checks/promise/assess.ts'
import {type Judgement, pass, unknown, type Verdict} from '../../../../checks/verdict.ts'
import {workOf} from '../../../../checks/work-of-verdicts.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {contractOf} from '../../../../engines/index.ts'
import {ReplicaComparison} from '../../../../lab/replicas/comparison.ts'
import {kafkaNodeFetcher} from '../../../../workloads/clients/node-reader.ts'
import {type CheckOptions, type CheckOutcome, Untraceable, type Violation} from '../../subject.ts'
import {isCleanStop} from '../../trace/timeline.ts'
import {idOfValue} from './cluster-timeline.ts'
import {evidenceWith, faultsBefore, permissionsAfter} from './crash-faults.ts'
import {electAmong} from './events/correlated-crash.ts'
import {placementsOf} from './one-replica.ts'
import type {ReusedNodes} from './reused-nodes.ts'
import type {Script} from './scenario.ts'
import {type Session, Violated} from './session.ts'
import {checkTerm} from './term-check.ts'
import {checkWorkloads} from './workloads.ts'

const WRITES = 3
const LOSSES: readonly AnomalyKind[] = ['lost-write', 'unseen']
const WRONG_DATA: readonly AnomalyKind[] = [
  'phantom-read',
  'duplicate',
  'aborted-read',
  'inconsistent-offsets',
  'vanished',
]

/** What a recovery does, for replaying it with a fault. */
export const recoveryScript: Script = async session => {
  session.phase('recovery')
  await session.start()
  await resume(session, WRITES)
}

/**
 * Restarts, writes, reads, lets background work run, perhaps kills and restarts again, and reads every replica.
 * With `reused`, the nodes run in those processes.
 */
export async function recover(session: Session, options: CheckOptions, reused?: ReusedNodes): Promise<CheckOutcome> {
  const {timeline, cluster} = session
  const beganMs = monotonicMs()
  try {
    reused?.beginRun()
    session.phase('recovery')
    // The restart after a clean stop keeps its real syncs, so that one traced recovery has the program's own timing.
    if (timeline.origin && !isCleanStop(timeline.origin) && !session.options.noShortcuts)
      cluster.setTracking('trace-only')
    await checkTerm(session)
    const firstLeader = options.startsFirst && (await electAmong(session, options.startsFirst))
    await session.start()
    reused?.noteProcesses()
    const last = await resume(session, options.writes ?? WRITES)
    const startMs = monotonicMs() - beganMs
    // A new process is so slow that its background work runs during these requests.
    if (reused) await setTimeout(reused.backgroundMs)
    else cluster.recoveriesMs.push(startMs)
    const ofFirstStart = cluster.lab.has('repeatable-reads') ? await checkRecords(session, last) : undefined
    await session.settle(Math.min(200, startMs / 20), Math.min(1_000, startMs / 4))
    session.requireNoExit()
    const recoveredAtMs = monotonicMs()
    const endTrace = async (): Promise<boolean> => {
      const killedAtMs = monotonicMs()
      await session.end()
      const whole = {disks: timeline.disks}
      if (reused) {
        // The trace decides whether a new process is needed for second crashes, and gives the disks of the kill.
        const why = cluster.whyIncomplete(whole)
        if (why !== undefined) throw new Untraceable(why)
        timeline.endAt(killedAtMs)
      }
      // A final read may consume what it reads, so no second crash follows one.
      if (options.startsOnce) timeline.endAt(recoveredAtMs)
      return options.wantsTrace?.(timeline) === true && cluster.whyIncomplete(whole) === undefined
    }
    let isTraced = false
    if (!options.startsOnce) {
      isTraced = await endTrace()
      if (reused) reused.rewindTo(timeline)
      else cluster.setTracking('none')
      await session.start()
      reused?.noteProcesses()
    }
    const ofRecords = options.startsOnce
      ? (ofFirstStart ?? (await checkRecords(session, last)))
      : await checkRecords(session, await session.write(1))
    await session.requireNoRefusal()
    const ofSample =
      options.keys === 'once' && cluster.forgetMostKeys(timeline) ? [await checkRecords(session, last)] : []
    const ofReplicas = [...ofSample, ...(await checkReplicas(session))]
    const ofWorkloads = [...(await checkWorkloads(session, options.skipped))]
    session.requireNoExit()
    const named = ofWorkloads.map(([name, verdict]) => ({...verdict, because: `${name}: ${verdict.because}`}))
    const all = [ofRecords, ...ofReplicas, ...named]
    const {result} = conclude(workOf(all))
    if (result === 'pass' && options.startsOnce) isTraced = await endTrace()
    if (result === 'pass') return {result, recovery: isTraced ? timeline : undefined, firstLeader}
    if (result === 'fail') return session.failed(ofWorkloads.flatMap(([name, verdict]) => violationsIn(name, verdict)))
    return {result: 'unknown', because: all.find(one => one.result === 'unknown')?.because ?? ''}
  } catch (error) {
    if (reused && error instanceof Untraceable) return {result: 'unknown', because: error.message}
    if (!(error instanceof Violated)) throw error
    const {violation} = error
    return session.failed([
      violation.harm === 'exit' && options.isThorough ? await afterNextStart(session, violation) : violation,
    ])
  } finally {
    await session.kill()
  }
}

function violationsIn(workload: string, {result, seen, nodes, anomalies = []}: Verdict): Violation[] {
  const kinds = anomalies.flatMap(({kind, undone}) => undone?.map(method => `${kind} after ${method}`) ?? kind)
  const harm = kinds.includes('lost')
    ? 'loss'
    : kinds.every(kind => kind === 'unavailable')
      ? 'unavailable'
      : 'wrong-data'
  return result === 'fail' ? [{harm, message: `${workload}: ${seen}`, workload, anomalies: kinds, nodes}] : []
}

/** A start that fails may have repaired the disk, which makes the bug less serious. */
async function afterNextStart(session: Session, violation: Violation): Promise<Violation> {
  try {
    await session.kill()
    await session.start()
    await resume(session, WRITES)
    await session.requireNoRefusal()
    return {...violation, message: `${violation.message}, but its next start succeeds`}
  } catch (error) {
    if (!(error instanceof Violated)) throw error
    return {...violation, message: `${violation.message}, and cannot recover at its next start`}
  }
}

async function resume(session: Session, writes: number): Promise<number> {
  const {timeline, options} = session
  // If the topic is gone, the check of its records decides whether that is permitted.
  const createdAtMs = timeline.topicCreatedAtMs
  if (createdAtMs === Infinity || permissionsAfter(timeline, options.about).mayLackTopic(createdAtMs))
    await session.createTopic()
  await session.write(1)
  session.phase('writes after recovery')
  return session.write(writes - 1)
}

/** Throws for an anomaly that the crashes do not permit. */
export async function checkRecords(session: Session, lastOffset: number): Promise<Judgement> {
  await session.readAll(lastOffset)
  const {timeline, options} = session
  const evidence = evidenceWith({
    readings: await placementsOf(session),
    history: [...timeline.history.operations],
    faults: faultsBefore(timeline, 'main workload'),
  })
  const [lost, wrong] = [LOSSES, WRONG_DATA].map(kinds => assess(evidence, options.about, kinds))
  if (lost.violation.count > 0) throw lossIn(session, lost.violation.count)
  if (wrong.violation.count > 0)
    throw new Violated(
      'wrong-data',
      describeAnomaly(asKnownAnomaly(wrong.violation.examples[0], evidence.history, session.cluster.lab.lacks)),
    )
  const undecided = [lost.undecided, wrong.undecided].find(({count}) => count > 0)
  const parts = {expected: 'every acknowledged record', seen: ''}
  if (undecided) return unknown({reason: 'undecided', ...parts, because: reasonsOf(undecided)})
  return pass({...parts, occasions: readHistory(evidence.history).compared.writes})
}

function lossIn({timeline, terms}: Session, count: number): Violated {
  const {operations} = timeline.history
  const lastRead = operations.slice(operations.findLastIndex(o => o.reassigned))
  const read = new Set(lastRead.flatMap(o => o.records?.map(record => record.value) ?? []))
  const lost = timeline.acknowledgedBy(Infinity).filter(send => !read.has(send.value ?? ''))
  const before = new Set(timeline.acknowledgedBy(timeline.origin?.atMs ?? Infinity))
  const of = lost.every(send => before.has(send))
    ? `${formatCount(before.size)} acknowledged ${terms.item}s`
    : `the ${terms.item}s acknowledged before or after it`
  return new Violated('loss', `${formatCount(count)} of ${of} lost`, {lost: lost.map(send => idOfValue(send.value))})
}

/** Reads each replica from its node or its disk. Failovers would take too long. */
export async function checkReplicas({cluster, timeline, options}: Session): Promise<Judgement[]> {
  const {lab} = cluster
  const now = (): number => performance.now()
  const faults = faultsBefore(timeline, 'main workload')
  const evidence = evidenceWith({history: [...timeline.history.operations], faults})
  const addressOf = (id: NodeId) => lab.snapshot().nodes.filter(node => node.id === id)[0].kafka
  const comparison = new ReplicaComparison({
    cluster: lab,
    signal: options.signal,
    now,
    evidence,
    fetcher: node =>
      cluster.hasOwnClient ? cluster.clients.open(node) : kafkaNodeFetcher(cluster.access, addressOf(node), 'replica'),
    replicationFactor: () => options.about.replicas,
    readsLocally: !cluster.hasOwnClient || contractOf(lab.snapshot()).rules.localReads === true,
    storeCopies: cluster.storeCopies,
    diskRecords: () => lab.nodeDisks.records,
  })
  if (comparison.pending().length === 0) return []
  // The history and the faults are on the clock of the trace.
  const replicas = (await comparison.read()).map(reading => ({...reading, atMs: monotonicMs()}))
  const verdict = runCheck(replicasAgree, {...evidence, replicas}, options.about, '')
  if (verdict.result === 'fail')
    throw new Violated('wrong-data', describeReplicas(verdict, timeline), {nodes: verdict.nodes})
  return [verdict]
}

/** The times of a trace mean nothing to users, so the write that the verdict names is dated by the crash. */
function describeReplicas({seen, cites: [cite]}: Verdict, {history, origin}: Session['timeline']): string {
  const atMs = cite?.kind === 'operation' ? history.operations[cite.operation - 1].endedAtMs : undefined
  if (atMs === undefined) return seen
  const event = origin && (isCleanStop(origin) ? 'the stop' : 'the crash')
  const beforeMs = (origin?.atMs ?? monotonicMs()) - atMs
  const when = beforeMs < 0 ? `after ${event}` : `${formatDuration(beforeMs)} before ${event ?? 'this read'}`
  return `${seen}; the write was acknowledged ${when}`
}
