// The stages of the scripts that are traced: each makes the cluster use other files.

import {setTimeout} from 'node:timers/promises'
import {utf8} from '../../../../base/bytes.ts'
import {brokersOf} from '../../../../base/contracts/layout.ts'
import {clientPorts} from '../../../../base/io/node/client-ports.ts'
import {nameOfSite} from '../../../../disk/power-loss/states/power-loss.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {contractOf} from '../../../../engines/index.ts'
import {leaderOf} from '../../../../lab/leaders.ts'
import {makeTopic, removeTopic} from '../../../../protocol/client/admin.ts'
import {KafkaCluster} from '../../../../protocol/client/metadata.ts'
import {Producer} from '../../../../protocol/client/producer.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import {LOG, type Session} from './session.ts'
import type {TracedNode} from './traced-cluster.ts'

export type Script = (session: Session) => Promise<void>
/** A part of a script. `source`: the run that is being repeated. */
export type Stage = (session: Session, source?: ClusterTimeline) => Promise<void>

const BATCH = 50
const FEW_WRITES = 5
/** The limits of the main write phase. Within them it ends when no site is new. */
const WRITES = {min: 1_100, max: 2_500}
/** The phase lasts at least so long, which gives background work its time. */
const WRITES_MS_MIN = 2_500
/**
 * Once the phase has taken this long, several clients share the remaining writes. A clock never lowers their number.
 */
const SLOW_WRITES = {afterMs: 5_000, writers: 10}
const SLOW_DISK = {slot: 13, ms: 20, writes: 12, writesWithOneFast: 6}
/** Segments roll by time. A slow machine would get one in each round, and each makes the tracer slower still. */
const MAINTENANCE = {rounds: 70, roundMs: 50, segmentMs: 300, segmentsMax: 24}
const REQUEST_MS = 5_000
const AT_ONCE = {'segment.ms': `${MAINTENANCE.segmentMs}`, 'file.delete.delay.ms': '200'}
const MAINTAINED_TOPICS = {
  expiring: {...AT_ONCE, 'retention.ms': '1000'},
  compacted: {...AT_ONCE, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01'},
}

export async function firstStart(session: Session): Promise<void> {
  session.phase('first start')
  await session.start()
}

export async function createTopic(session: Session): Promise<void> {
  session.phase(`${session.terms.container} creation`)
  await session.createTopic()
}

export async function writeFew(session: Session): Promise<void> {
  session.phase('writes')
  await session.write(FEW_WRITES)
  await observeTerms(session)
}

/** A replay writes as many records as its source, so that it reaches the same operations. */
export async function writeMany(session: Session, source?: ClusterTimeline): Promise<void> {
  session.phase('writes')
  await writeWhileSitesAreNew(session, source)
  await observeTerms(session)
  await session.write(BATCH, {writers: 3})
}

export function removeData(session: Session): Promise<void> {
  return session.cluster.hasOwnClient ? deleteTopic(session) : maintainTopics(session)
}

export async function finishBackgroundWork(session: Session): Promise<void> {
  await session.settle(100, 1_000)
  session.requireNoExit()
}

/**
 * The leader stops last, or it would wait for a follower that is stopping to take over. A broker with an ISR needs the
 * quorum for its own shutdown, so such nodes stop together.
 */
export async function stopCleanly(session: Session): Promise<void> {
  const {lab} = session.cluster
  session.phase('clean stop')
  const isOrdered = lab.has('failover') && lab.has('raft-state') && !contractOf(lab.snapshot()).rules.acksFromIsr
  const leader = isOrdered && (await lab.seen(seen => leaderOf(seen.readings, lab.snapshot().group), {withinMs: 0}))
  if (leader) await lab.act({do: 'stop', who: {nodes: lab.nodes.flatMap(({id}) => (id === leader ? [] : id))}})
  await session.skipper.during(lab.act({do: 'stop', who: {role: 'all'}}))
}

/** The number of sites that the run has had so far. */
export function countSites({cluster, timeline}: Session): number {
  cluster.collect(timeline)
  const sites = new Set<string>()
  for (const disk of timeline.disks.values()) for (const step of disk.steps) sites.add(nameOfSite(step))
  return sites.size
}

/** Rolls and merges come after many writes, and background work after some time. */
async function writeWhileSitesAreNew(session: Session, source: ClusterTimeline | undefined): Promise<void> {
  const beganMs = monotonicMs()
  let wanted = source?.mainWrites ?? WRITES.min
  let sites = 0
  for (let writes = BATCH; writes <= wanted; writes += BATCH) {
    // A node's exit may end the trace within this batch.
    session.timeline.mainWrites = writes
    const isSlow = monotonicMs() - beganMs > SLOW_WRITES.afterMs
    await session.write(BATCH, {writers: isSlow ? SLOW_WRITES.writers : 1})
    if (source) continue
    const known = sites
    sites = countSites(session)
    if (sites > known) wanted = Math.min(Math.max(wanted, 2 * writes), WRITES.max)
  }
  if (!source) await setTimeout(Math.max(0, beganMs + WRITES_MS_MIN - monotonicMs()))
}

/**
 * Widens the gap between a write and its fsync, so that an acknowledgement that comes too early is seen. A slow disk on
 * the leader, or on the node that responds, would hide that of a follower. So each node in turn also has the only fast
 * disk, and gets the writes.
 */
export async function writeToSlowDisk(session: Session): Promise<void> {
  const {nodes} = session.cluster
  session.phase('writes to a slow disk')
  await whileSlow(session, nodes, () => session.write(SLOW_DISK.writes))
  for (const fast of nodes.length > 1 ? nodes : []) {
    const others = nodes.filter(node => node !== fast)
    await whileSlow(session, others, () => writeThrough(session, fast, SLOW_DISK.writesWithOneFast))
  }
}

/** A node that does not lead may refuse writes, and the usual client then makes them. */
async function writeThrough(session: Session, {id}: TracedNode, writes: number): Promise<void> {
  let left = writes
  if (session.cluster.lab.brokers.some(broker => broker.id === id)) {
    const client = session.cluster.clients.open(id)
    try {
      while (left > 0 && (await session.append({client})).result === 'ok') left--
    } finally {
      await client.close()
    }
  }
  await session.write(left)
}

async function whileSlow(session: Session, nodes: readonly TracedNode[], write: () => Promise<unknown>): Promise<void> {
  const rule = {action: 'delay', kinds: ['write', 'fsync', 'fdatasync', 'msync'], value: SLOW_DISK.ms} as const
  for (const {control} of nodes) control.setRule(SLOW_DISK.slot, rule)
  try {
    await session.skipper.withoutSkipping(write)
    await session.settle(3 * SLOW_DISK.ms, 500)
  } finally {
    for (const {control} of nodes) control.setRule(SLOW_DISK.slot, undefined)
  }
}

async function deleteTopic(session: Session): Promise<void> {
  const log = {...LOG, topic: `deleted-${session.timeline.tag}`}
  const client = session.client()
  session.phase(`${session.terms.container} creation`)
  await client.create(log.topic, {partitions: 1, replicas: session.options.about.replicas}, REQUEST_MS)
  await client.append(log, 'deleted')
  session.phase(`${session.terms.container} deletion`)
  await client.delete(log.topic, 1)
  await session.write(2)
}

/** The records of these topics are not checked. A crash in their files must not harm the node or the main topic. */
async function maintainTopics(session: Session): Promise<void> {
  const {access, lab} = session.cluster
  const addresses = brokersOf(lab.snapshot()).map(node => node.kafka)
  const kafka = new KafkaCluster(clientPorts(access), addresses, 'chronik')
  const producer = new Producer(kafka, {acks: -1, idempotent: false, requestMs: REQUEST_MS, deliveryMs: REQUEST_MS})
  const topics: string[] = []
  try {
    session.phase('topic creation')
    for (const [word, settings] of Object.entries(MAINTAINED_TOPICS)) {
      const name = `${word}-${session.timeline.tag}`
      const configs = Object.entries(settings).map(([name, value]) => ({name, value}))
      const topic = {name, numPartitions: 1, replicationFactor: session.options.about.replicas, configs}
      const created = await makeTopic(kafka, topic, REQUEST_MS).catch(() => undefined)
      if (created?.errorCode === 0) topics.push(name)
    }
    if (topics.length === 0) return
    session.phase('retention and compaction')
    for (let n = 0, segments = 0; n < MAINTENANCE.rounds && segments < MAINTENANCE.segmentsMax; n++) {
      const beganMs = monotonicMs()
      const record = {key: utf8(`key-${n % 3}`), value: utf8(`value-${n}`.padEnd(500, '.'))}
      await Promise.all([
        ...topics.map(topic => producer.sendAll(topic, 0, [record])),
        session.write(1),
        setTimeout(MAINTENANCE.roundMs),
      ])
      segments += Math.min(1, (monotonicMs() - beganMs) / MAINTENANCE.segmentMs)
    }
    session.phase('topic deletion')
    for (const topic of topics) await removeTopic(kafka, topic, REQUEST_MS).catch(() => undefined)
    await session.settle(500, 1_500)
  } finally {
    kafka.close()
  }
}

/** The leader leaves, another is elected, and the old one catches up. */
export async function catchUp(session: Session): Promise<void> {
  const {lab} = session.cluster
  if (!lab.has('failover') || session.timeline.replicas === 1) return
  session.phase('an election')
  const leader = await lab.leader()
  await leader.stop()
  await session.write(BATCH)
  session.phase('catch-up')
  await session.start([leader.id])
  await session.write(5)
  await session.awaitCatchUp(leader.id)
  await session.write(5)
  await observeTerms(session)
}

/** Only its progress between several polls shows that a follower has acted in its term. */
async function observeTerms(session: Session): Promise<void> {
  const {lab} = session.cluster
  for (let left = lab.has('raft-state') ? FEW_WRITES : 0; left > 0; left--) {
    await session.write(1)
    await Promise.all(lab.nodes.map(node => node.state()))
  }
}
