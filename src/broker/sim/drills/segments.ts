// The cost of multi-segment logs at startup and for readers, and how they are shortened.
import {utf8} from '../../../base/bytes.ts'
import {groupName, METADATA_GROUP, type NodeId} from '../../../base/ids.ts'
import {TOPIC} from '../../../protocol/kafka/config-resources.ts'
import {encodeBatch} from '../../../protocol/kafka/record-batch.ts'
import {decodeCompactionOrder} from '../../../protocol/wal/compaction.ts'
import type {Entry} from '../../../protocol/wal/eraftpb.ts'
import {CONTEXT_COMPACTION} from '../../../protocol/wal/metadata-command.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {Log} from '../../../workloads/conformance/records.ts'
import {untilRecovered} from '../../../workloads/conformance/restart.ts'
import {createTopic} from '../../../workloads/conformance/topics.ts'
import {PARTITION, TransactionFixture} from '../../../workloads/conformance/transaction-fixture.ts'
import {MessageType} from '../../raft/types.ts'
import {type Drill, type DrillContext, range} from './drill.ts'

const RECORDS = 24
/** This many are written at once, so most of them share one WAL batch. */
const TOGETHER = 6
/** A head and three batches, each of which takes a sector. */
const SMALL_SEGMENTS = {'segment.bytes': 2_048}
/** Sidecars are written, and segments removed, within this time. */
const TIDY_MS = 100
/** By then a node has checked the sealed segments that its start did not read. */
const CHECKED_MS = 1_200

export const SIDECARS: Drill = {
  name: 'a start goes on from its sidecars',
  configs: SMALL_SEGMENTS,
  async play(on) {
    const {leader, followers} = await on.roles()
    const [node] = followers
    // The first segment has only this entry.
    await on.write(leader, 1, {bytes: 1_200})
    await on.write(leader, RECORDS - TOGETHER - 1, {bytes: 100})
    on.setSyncs([leader, ...followers], 2 * TOGETHER)
    await on.writeTogether(leader, TOGETHER)
    on.setSyncs([leader, ...followers])
    await on.asleep([leader, ...followers])
    const segments = on.replica(node).log.segments()
    const sidecars = range(0, segments.length - 1).map(number => `${on.folder}/wal_0_${number}.idx`)
    const {disk} = on.cluster.machine(node)
    const lacking = (): string[] => sidecars.filter(path => disk.file(path)?.unsynced !== false)
    on.client.expectEqual(`sidecars that n${node} has not synced`, lacking(), [])
    // From a segment without a sidecar on, the entries are applied again.
    for (const lost of [undefined, 2]) {
      await on.nodes.kill(node)
      if (lost !== undefined) disk.drop(sidecars[lost])
      await on.start(node)
      const {first} = segments[lost ?? segments.length - 1]
      on.client.expectEqual(
        `the entry after which n${node} goes on`,
        [on.replica(node).log.resumed?.index],
        [first - 1],
      )
      await on.until(`n${node} has all sidecars`, () => lacking().length === 0, TIDY_MS)
    }
    await readFromDisk(on, [leader, ...followers])
    await deleteSegments(on, [leader, ...followers])
  },
}

/** Adjacent entries are read together, and no more of them than a client requests. */
async function readFromDisk(on: DrillContext, replicas: NodeId[]): Promise<void> {
  for (const node of replicas) await on.nodes.kill(node)
  await on.start(...replicas)
  const {leader} = await on.roles()
  const to = on.client.to(leader)
  await on.pause(CHECKED_MS)
  const meter = await on.measure(async () => {
    on.client.expectEqual('all records, from the disk', await on.log.read(0, {to}), range(0, RECORDS).join())
  })
  const segments = on.replica(leader).log.segments().length
  on.atMost(`reads for ${segments} segments`, meter.events(leader, 'read', on.folder), segments)
  on.client.expectEqual('one record, from the disk', await on.log.read(1, {to, bytes: 1}), '1')
}

/** A segment is removed with its last record. */
async function deleteSegments(on: DrillContext, replicas: NodeId[]): Promise<void> {
  const {leader} = await on.roles()
  const {first} = on.replica(leader).log.segments()[3]
  // The first entry has offset 0.
  on.client.expectEqual(
    'a deletion up to the end of a segment',
    await on.log.deleteBefore(first - 1),
    `at ${first - 1}`,
  )
  const {disk} = on.cluster.machine(leader)
  const isGone = (): boolean => !disk.file(`${on.folder}/wal_0_2.log`)
  await on.until(`n${leader} has removed three segments`, isGone, TIDY_MS)
  await on.asleep(replicas)
}

/** How often the nodes look for something to compact. */
const POLL_MS = 100

export const COMPACTION: Drill = {
  name: 'a compacted topic keeps the newest record of each key',
  configs: {...SMALL_SEGMENTS, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0},
  async play(on) {
    const {client: checkingClient, cluster, topic} = on
    for (const {config} of cluster.machines) config.settings['log.retention.check.interval.ms'] = POLL_MS
    await on.nodes.restartAll()
    await untilRecovered(checkingClient)
    const group = groupName(topic, PARTITION)
    const table = new Table(on)
    for (const key of 'abcabcabc') await table.put(key)
    const producer = await new TransactionFixture(checkingClient, topic).begin()
    for (const [sequence, isCommitted] of [false, true].entries()) {
      checkingClient.expectEqual('a partition of a transaction', await producer.addPartition(), 0)
      const offset = await table.put(isCommitted ? 'a' : 'b', {producer, sequence, counts: isCommitted})
      const meter = await on.measure(() => table.fillSegments().then(() => on.pause(3 * POLL_MS)))
      // What an open transaction has written may yet be aborted.
      const commands = meter.sent(group, MessageType.MsgApp).flatMap(({entries}) => entries.filter(isCommand))
      const beyond = commands.map(({data}) => decodeCompactionOrder(data).offset).filter(end => end > offset)
      checkingClient.expectEqual(`ends of compactions beyond the open transaction at ${offset}`, beyond, [])
      checkingClient.expectEqual(
        'the first record of an open transaction',
        await table.log.read(offset, {bytes: 1}),
        `${offset}`,
      )
      checkingClient.expectEqual('the end of a transaction', await producer.end(isCommitted), 0)
    }
    const {leader, followers} = await on.roles(group)
    const {lastIndex} = on.replica(leader, group).raft
    await table.fillSegments()
    for (const node of [leader, ...followers])
      await on.until(
        `n${node} has compacted ${group}`,
        () => on.replica(node, group).log.firstIndex() > lastIndex,
        5 * POLL_MS,
      )
    checkingClient.expectEqual('what is left', await table.records(), table.newest())
    const {leader: unused} = await on.roles()
    checkingClient.expectEqual(
      `the first entry of ${on.group}, which has no record`,
      [on.replica(unused).log.firstIndex()],
      [1],
    )
  },
}

function isCommand({context}: Entry): boolean {
  return context[0] === CONTEXT_COMPACTION[0]
}

/** Writes to the keys of a partition, and knows what a compaction has to leave. */
class Table {
  readonly log: Log
  readonly #on: DrillContext
  readonly #offsets = new Map<string, number>()
  readonly #written = new Set<number>()

  constructor(on: DrillContext) {
    this.#on = on
    this.log = new Log(on.client, on.topic, PARTITION)
  }

  /** Returns the offset. `counts`: its transaction will be committed. */
  async put(key: string, within?: {producer: TransactionFixture; sequence: number; counts: boolean}): Promise<number> {
    const {client: checkingClient} = this.#on
    const records = [{key: utf8(key), value: new Uint8Array(300), timestamp: checkingClient.kafka.clock.wallMs()}]
    const {id, producerEpoch, producerId} = within?.producer ?? {}
    const about = within && {producerId, producerEpoch, baseSequence: within.sequence, transactional: true}
    const response = await this.log.write(encodeBatch({records, ...about}), {id})
    checkingClient.expectEqual(`a write of key ${key}`, typeof response === 'string' ? 0 : response, 0)
    const offset = Number(String(response).slice('at '.length))
    this.#written.add(offset)
    if (within?.counts ?? true) this.#offsets.set(key, offset)
    return offset
  }

  /** The segment that is written to is not compacted, so new keys fill it and the next one. */
  async fillSegments(): Promise<void> {
    for (let n = 0; n < 7; n++) await this.put(`new-${this.#offsets.size}`)
  }

  /** The offsets of the records that a reader gets; the marker of a transaction may stay or not. */
  async records(): Promise<number[]> {
    const offsets = `${await this.log.read(0)}`.split(',').map(Number)
    return offsets.filter(offset => this.#written.has(offset))
  }

  newest(): number[] {
    return [...this.#offsets.values()].sort((a, b) => a - b)
  }
}

export const METADATA_SNAPSHOTS: Drill = {
  name: 'the metadata log is shortened as often as configured',
  async play(on) {
    const {leader, followers} = await on.roles(METADATA_GROUP)
    // It will learn of the deletion from a snapshot, if the log is shortened.
    const away = (await on.roles()).followers.find(node => followers.includes(node))
    const gone = `${on.topic}-gone`
    await createTopic(on.client, gone)
    if (away) await on.nodes.kill(away)
    const deletion = await on.client.ask(CALLS.DeleteTopics, {topicNames: [gone], timeoutMs: 200}, on.client.to(leader))
    on.client.expectEqual(`deletion of ${gone}`, deletion.responses[0].errorCode, 0)
    const interval = on.cluster.machine(leader).config.settings['snapshot.interval.entries']
    const starts = new Set<number>()
    for (const value of range(1, 4 * Math.min(interval, 10))) {
      const configs = [{name: 'max.message.bytes', value: `${1_000 + value}`}]
      const resources = [{resourceType: TOPIC, resourceName: on.topic, configs}]
      const {responses} = await on.client.ask(CALLS.IncrementalAlterConfigs, {resources}, on.client.to(leader))
      on.client.expectEqual('a change of the metadata', responses[0].errorCode, 0)
      await on.pause(10)
      starts.add(on.replica(leader, METADATA_GROUP).log.firstIndex())
    }
    // The first snapshot may have been taken when many entries were applied at once.
    const [, ...own] = starts
    const steps = own.slice(1).map((start, n) => start - own[n])
    on.client.expectEqual(
      'entries between two snapshots',
      steps,
      steps.map(() => interval),
    )
    if (interval <= 10) on.client.expectEqual('the log was shortened twice', own.length >= 2, true)
    if (away) await on.start(away)
    const isAside = (): boolean => on.cluster.machines.every(({disk}) => !disk.folder(`wal/${gone}`))
    await on.until(`all have put ${gone} aside`, isAside, 500)
  },
}
