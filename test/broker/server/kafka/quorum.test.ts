import {expect, it} from 'vitest'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const NOBODY = '0'.repeat(32)

it('DescribeQuorum: the leader tells how far each voter is and when it was heard; others refuse', async () => {
  const backend = new FakeBackend()
  const client = new KafkaClient(backend)
  const ask = async (topicName = '__cluster_metadata', partitionIndex = 0, version?: number) => {
    const response = await client.ask(
      'DescribeQuorum',
      {topics: [{topicName, partitions: [{partitionIndex}]}]},
      version,
    )
    return {...response.topics[0].partitions[0], nodes: response.nodes}
  }
  expect((await ask()).errorCode).toBe(E.NOT_LEADER_OR_FOLLOWER)
  backend.quorum = {
    leader: 1,
    epoch: 4,
    highWatermark: 60,
    voters: [
      {node: 1, directoryId: 'a'.repeat(32), end: 61, heardAgoMs: 0, caughtUpAgoMs: 0},
      {node: 2, directoryId: 'b'.repeat(32), end: 60, heardAgoMs: 20, caughtUpAgoMs: 500},
      {node: 3, directoryId: NOBODY, end: 1},
    ],
    observers: [{node: 4, directoryId: NOBODY, end: 58}],
  }
  const now = backend.clock.wallMs()
  const seen = await ask()
  expect([seen.errorCode, seen.leaderId, seen.leaderEpoch, seen.highWatermark]).toEqual([0, 1, 4, 60])
  expect(
    seen.currentVoters.map(v => [
      v.replicaId,
      v.replicaDirectoryId,
      v.logEndOffset,
      v.lastFetchTimestamp,
      v.lastCaughtUpTimestamp,
    ]),
  ).toEqual([
    [1, 'a'.repeat(32), 61, now, now],
    [2, 'b'.repeat(32), 60, now - 20, now - 500],
    [3, NOBODY, 1, -1, -1],
  ])
  expect(seen.observers.map(o => [o.replicaId, o.logEndOffset])).toEqual([[4, 58]])
  expect(seen.nodes.map(n => [n.nodeId, n.listeners[0].port])).toEqual([
    [1, 9_091],
    [2, 9_092],
    [3, 9_093],
  ])
  expect((await ask('__cluster_metadata', 0, 0)).currentVoters[1].lastFetchTimestamp).toBe(-1)
  expect((await ask('orders')).errorCode).toBe(E.UNKNOWN_TOPIC_OR_PARTITION)
  expect((await ask('__cluster_metadata', 1)).errorCode).toBe(E.UNKNOWN_TOPIC_OR_PARTITION)
})

it('DescribeQuorum: another broker passes the question on to the leader, and gives its answer', async () => {
  const backend = new FakeBackend()
  backend.controller = 2
  const client = new KafkaClient(backend)
  const body = {topics: [{topicName: '__cluster_metadata', partitions: [{partitionIndex: 0}]}]}
  const asked = client.begin('DescribeQuorum', body)
  await client.settled()
  const [leader] = backend.net.dialled
  leader.opened()
  // What the leader would say to this request, which came over the wire.
  const there = new FakeBackend()
  there.quorum = {leader: 2, epoch: 9, highWatermark: 60, voters: [], observers: []}
  const response = await new KafkaClient(there).raw(leader.answers()[0])
  leader.send(response.bytes ?? new Uint8Array(0))
  await asked.done
  expect(asked.answer?.topics[0].partitions[0]).toMatchObject({errorCode: 0, leaderId: 2, leaderEpoch: 9})
  expect(leader.ended).toBeDefined()
})

it('DescribeQuorum: the answer of the leader may come byte by byte', async () => {
  const backend = new FakeBackend()
  backend.controller = 2
  const client = new KafkaClient(backend)
  const asked = client.begin('DescribeQuorum', {
    topics: [{topicName: '__cluster_metadata', partitions: [{partitionIndex: 0}]}],
  })
  await client.settled()
  const [leader] = backend.net.dialled
  leader.opened()
  const there = new FakeBackend()
  there.quorum = {leader: 2, epoch: 9, highWatermark: 60, voters: [], observers: []}
  const {bytes} = await new KafkaClient(there).raw(leader.answers()[0])
  for (const byte of bytes ?? []) leader.send(Uint8Array.of(byte))
  await client.settled()
  expect(asked.answer?.topics[0].partitions[0]).toMatchObject({errorCode: 0, leaderId: 2, leaderEpoch: 9})
})

it('DescribeQuorum: a request that was passed on is not passed on again, and nobody waits for ever', async () => {
  const backend = new FakeBackend()
  backend.controller = 2
  const client = new KafkaClient(backend)
  const body = {topics: [{topicName: '__cluster_metadata', partitions: [{partitionIndex: 0}]}]}
  const again = await client.ask('DescribeQuorum', body, undefined, 'chronik-passed-on')
  expect(again.topics[0].partitions[0].errorCode).toBe(E.NOT_LEADER_OR_FOLLOWER)
  expect(backend.net.dialled).toEqual([])
  const asked = client.begin('DescribeQuorum', body)
  for (let i = 0; i < 5; i++) await backend.clock.advance(1_000)
  await asked.done
  expect(asked.answer?.topics[0].partitions[0].errorCode).toBe(E.NOT_LEADER_OR_FOLLOWER)
})
