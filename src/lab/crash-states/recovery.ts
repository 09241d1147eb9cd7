// Starts a cluster from a crash state, and looks for harm.
import type {NodeId} from '../../base/ids.ts'
import {formatCount} from '../../base/units.ts'
import {contractOf} from '../../engines/index.ts'
import {EvidenceBook} from '../../evidence/evidence-book.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import {given} from '../../io/node/given-time.ts'
import {runCheck} from '../../judge/check.ts'
import {replicasAgree} from '../../judge/checks/all.ts'
import type {About} from '../../judge/evidence.ts'
import type {AnomalyKind} from '../../judge/history/anomaly.ts'
import {readHistory} from '../../judge/history.ts'
import {kafkaNodeFetcher} from '../../workload/clients/node-reader.ts'
import {ReplicaComparison} from '../replicas/comparison.ts'
import type {Script} from './scenario.ts'
import {Harm, Session, type SessionOptions} from './session.ts'
import type {CrashState, Timeline} from './timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'
import {checkWorkloads} from './workloads.ts'

export interface RecoveryOptions extends SessionOptions {
  about: About
  /** The engine fsyncs before it acknowledges. Otherwise a power loss may remove records. */
  fsyncs: boolean
}

export interface Recovery {
  harm?: Harm
  /** The first restart and the writes after it. */
  timeline: Timeline
  /** How long the nodes took to start and acknowledge a write. */
  startMs?: number
}

const WRITES = 3
const WRONG_DATA: readonly AnomalyKind[] = ['phantom-read', 'duplicate', 'aborted-read']
/** A loss that is permitted causes these too. */
const MOVED_DATA: readonly AnomalyKind[] = ['inconsistent-offsets', 'vanished']

/** What a recovery does, for replaying it with a fault. */
export const recoveryScript: Script = async session => {
  session.phase('recovery')
  await session.start()
  await resume(session, WRITES)
}

/** Restarts, writes, reads, lets background work run, kills, restarts again, and reads every replica. */
export async function recover(
  cluster: TracedCluster,
  state: CrashState,
  options: RecoveryOptions,
  writes = WRITES,
): Promise<Recovery> {
  const session = new Session(cluster, state, options)
  const {timeline} = session
  const mayLose = !options.fsyncs && hasLostPower(state)
  if (mayLose) timeline.topicCreatedAtMs = Infinity
  const beganMs = monotonicMs()
  try {
    session.phase('recovery')
    if (!mayLose) await checkTerm(session, state.node)
    await session.start()
    const last = await resume(session, writes)
    const startMs = monotonicMs() - beganMs
    if (cluster.lab.has('repeatable-reads')) await checkRecords(session, last, mayLose)
    await session.settle(Math.min(200, startMs / 20), Math.min(1_000, startMs / 4))
    session.requireNoExit()
    await session.end()
    await session.start()
    await checkRecords(session, await session.write(1), mayLose)
    await session.requireNoRefusal()
    if (!mayLose) await checkReplicas(session, options.about)
    // After the end of the timeline, because a final read may consume what it reads.
    if (!mayLose) await checkWorkloads(session, options.about)
    session.requireNoExit()
    return {timeline, startMs}
  } catch (error) {
    if (error instanceof Harm) return {timeline, harm: error}
    throw error
  } finally {
    await session.kill()
  }
}

function hasLostPower(state: CrashState | undefined): boolean {
  return state !== undefined && (state.losses.size > 0 || hasLostPower(state.timeline.origin))
}

async function resume(session: Session, writes: number): Promise<number> {
  if (session.timeline.topicCreatedAtMs === Infinity) await session.createTopic()
  await session.write(1)
  session.phase('writes after recovery')
  return session.write(writes - 1)
}

/** Starts one node alone, before its peers can tell it the term again. */
async function checkTerm(session: Session, node: NodeId): Promise<void> {
  const {lab} = session.cluster
  const persisted = session.timeline.terms.findLast(term => term.node === node)
  const {rules} = contractOf(lab.snapshot())
  // A broker with an ISR becomes ready only when the controllers have a quorum.
  if (!persisted || rules.acksFromIsr) return
  await session.start([node])
  const {live} = await lab.node(node).state()
  const state = live?.groups.find(({group}) => group === lab.snapshot().group)
  if (!state) return
  const changedVote = state.term === persisted.term && state.vote !== undefined && !rules.winnerForgetsItsVote
  const had = `had term ${persisted.term}${persisted.vote ? ` and a vote for n${persisted.vote}` : ''}`
  if (state.term < persisted.term || (changedVote && state.vote !== (persisted.vote ?? state.vote))) {
    const has = `term ${state.term}${state.vote ? ` and a vote for n${state.vote}` : ' and no vote'}`
    throw new Harm('forgotten vote', `n${node} ${had}, and restarts with ${has}`, {nodes: [node]})
  }
}

async function checkRecords(session: Session, lastOffset: number, mayLose: boolean): Promise<void> {
  await session.readAll(lastOffset)
  const {operations} = session.timeline.history
  const {anomalies, lost} = readHistory([...operations])
  if (lost > 0 && !mayLose) throw lossIn(session.timeline, lost)
  const wrong = anomalies.find(({kind}) => WRONG_DATA.includes(kind) || (!mayLose && MOVED_DATA.includes(kind)))
  if (wrong) throw new Harm('wrong data', wrong.text)
}

function lossIn(timeline: Timeline, count: number): Harm {
  const {operations} = timeline.history
  const lastRead = operations.slice(operations.findLastIndex(o => o.reassigned))
  const read = new Set(lastRead.flatMap(o => o.records?.map(record => record.value) ?? []))
  const lost = timeline.acknowledgedBy(Infinity).filter(send => !read.has(send.value ?? ''))
  const before = timeline.acknowledgedBy(timeline.origin?.atMs ?? Infinity)
  const isOld = lost.every(send => before.includes(send))
  const of = isOld
    ? `${formatCount(before.length)} acknowledged records`
    : 'the records acknowledged before or after it'
  return new Harm('loss', `${formatCount(count)} of ${of} lost`, {lost})
}

/** Reads each replica from its node or its disk. Failovers would take too long. */
async function checkReplicas({cluster, timeline, options}: Session, about: About): Promise<void> {
  const {lab} = cluster
  const now = (): number => given.now()
  const evidence = {...new EvidenceBook(now).evidence, history: [...timeline.history.operations]}
  const addressOf = (id: NodeId) => lab.snapshot().nodes.filter(node => node.id === id)[0].kafka
  const comparison = new ReplicaComparison({
    cluster: lab,
    signal: options.signal,
    now,
    evidence,
    fetcher: node =>
      cluster.hasOwnClient ? cluster.clients.open(node) : kafkaNodeFetcher(cluster.access, addressOf(node), 'replica'),
    replicationFactor: () => options.replicas,
    readsLocally: !cluster.hasOwnClient || contractOf(lab.snapshot()).rules.localReads === true,
    diskRecords: () => lab.nodeDisks.records,
  })
  if (comparison.pending().length === 0) return
  const {result, seen, nodes} = runCheck(replicasAgree, {...evidence, replicas: await comparison.read()}, about, '')
  if (result === 'fail') throw new Harm('wrong data', seen, {nodes})
}
