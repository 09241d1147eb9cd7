import {afterEach, describe, expect, it} from 'vitest'
import {fromUtf8, utf8} from '../../../src/base/bytes.ts'
import {crc32} from '../../../src/base/crc32.ts'
import {nodeClock} from '../../../src/base/io/node/clock.ts'
import {nodeNetwork} from '../../../src/base/io/node/network.ts'
import {KafkaCluster} from '../../../src/protocol/client/metadata.ts'
import {TopicReader, type Unreadable} from '../../../src/protocol/client/topic-reader.ts'
import {openOldMessage} from '../../../src/protocol/kafka/old-messages.ts'
import {encodeBatch, stampBatch} from '../../../src/protocol/kafka/record-batch.ts'
import {encodeMarker} from '../../../src/protocol/kafka/transaction-marker.ts'
import {batchHolding, PACK, type Packer, packedBatch} from '../../helpers/compressed-batch.ts'
import {type Answers, type FakeBroker, fakeBroker} from '../../helpers/fake-broker.ts'

const brokers: FakeBroker[] = []
afterEach(() => {
  for (const broker of brokers.splice(0)) broker.close()
})

const CODECS = Object.keys(PACK) as Packer[]

/** One that leads t/0, whose log is these batches. */
function leaderOf(batches: readonly Uint8Array[], more: Answers = {}): Answers {
  let shown = false
  return {
    Metadata: ({host, port}) => ({
      brokers: [{nodeId: 1, host, port}],
      topics: [{name: 't', partitions: [{partitionIndex: 0, leaderId: 1, leaderEpoch: 1}]}],
    }),
    ListOffsets: () => ({topics: [{name: 't', partitions: [{partitionIndex: 0, offset: 0}]}]}),
    Fetch: async () => {
      if (shown) await new Promise(done => setTimeout(done, 20))
      const records = shown ? [] : batches
      shown = true
      return {responses: [{topic: 't', partitions: [{partitionIndex: 0, highWatermark: 99, records}]}]}
    },
    ...more,
  }
}

/** Reads until so many records and unreadable batches have come. */
async function read(responses: Answers, count: number): Promise<{values: string[]; unreadable: Unreadable[]}> {
  const broker = await fakeBroker(responses)
  brokers.push(broker)
  const cluster = new KafkaCluster({clock: nodeClock, network: nodeNetwork}, [broker.at], 'test', {asksAll: true})
  const values: string[] = []
  const unreadable: Unreadable[] = []
  const seen = (): void => {
    if (values.length + unreadable.length === count) reader.stop()
  }
  const reader: TopicReader = new TopicReader(cluster, {
    topic: 't',
    partitions: [0],
    fromBeginning: true,
    withinMs: 1_000,
    record: (_partition, {offset, value}) => {
      values.push(`${offset} ${fromUtf8(value ?? new Uint8Array(0))}`)
      seen()
    },
    oldMessage: openOldMessage,
    unreadable: batch => {
      unreadable.push(batch)
      seen()
    },
  })
  await reader.run()
  cluster.close()
  return {values, unreadable}
}

describe('reading a topic', () => {
  it('records are read in every codec of Kafka', async () => {
    const batches = CODECS.map((codec, i) => {
      const batch = packedBatch(codec, [`${codec} a`, `${codec} b`])
      stampBatch(batch, 2 * i, 1)
      return batch
    })
    const {values, unreadable} = await read(leaderOf(batches), 8)
    expect(unreadable).toEqual([])
    expect(values).toEqual(CODECS.flatMap((codec, i) => [`${2 * i} ${codec} a`, `${2 * i + 1} ${codec} b`]))
  })

  it('a batch that cannot be unpacked is named, and what is behind it is read', async () => {
    const bad = batchHolding('gzip', Buffer.from('no gzip at all'), 3)
    const good = packedBatch('gzip', ['behind it'])
    stampBatch(good, 3, 1)
    const {values, unreadable} = await read(leaderOf([bad, good]), 2)
    expect(values).toEqual(['3 behind it'])
    expect(unreadable).toMatchObject([{partition: 0, firstOffset: 0, lastOffset: 2}])
    expect(unreadable[0].why).toMatch(/gzip/)
  })

  it('a topic may begin with messages from before Kafka 0.11', async () => {
    const old = Buffer.alloc(27)
    old.writeInt32BE(15, 8)
    old.writeInt32BE(-1, 18)
    old.writeInt32BE(1, 22)
    old.write('a', 26)
    old.writeUInt32BE(crc32(old.subarray(16)), 12)
    const batch = packedBatch('gzip', ['b'])
    stampBatch(batch, 1, 1)
    expect(await read(leaderOf([Buffer.concat([old, batch])]), 2)).toEqual({values: ['0 a', '1 b'], unreadable: []})
  })

  it('records of aborted transactions and markers are left out, and committed is what is asked for', async () => {
    let offset = 0
    const next = (batch: Uint8Array): Uint8Array => {
      stampBatch(batch, offset++, 1)
      return batch
    }
    const write = (producerId: number, value: string, transactional = true) =>
      next(encodeBatch({records: [{value: utf8(value), timestamp: 1}], producerId, producerEpoch: 0, transactional}))
    const end = (producerId: number, committed: boolean) =>
      next(encodeMarker({producerId, producerEpoch: 0, committed, coordinatorEpoch: 1}, 1))
    const batches = [
      write(7, 'a'),
      end(7, true),
      write(7, 'aborted'),
      write(8, 'b'),
      write(9, 'aborted'),
      end(7, false),
      write(7, 'c'),
      end(9, false),
      end(8, true),
      end(7, true),
      write(-1, 'd', false),
    ]
    const levels: unknown[] = []
    const abortedTransactions = [
      {producerId: 9, firstOffset: 4},
      {producerId: 7, firstOffset: 2},
    ]
    const {values} = await read(
      leaderOf(batches, {
        Fetch: async (_at, {isolationLevel}) => {
          levels.push(isolationLevel)
          const partitions = [{partitionIndex: 0, highWatermark: 11, abortedTransactions, records: batches}]
          return {responses: [{topic: 't', partitions}]}
        },
      }),
      4,
    )
    expect(values).toEqual(['0 a', '3 b', '6 c', '10 d'])
    expect(levels[0]).toBe(1)
  })

  it('a leader that is not known yet is waited for', async () => {
    const responses = leaderOf([packedBatch('lz4', ['x'])])
    let asked = 0
    const later: Answers = {
      ...responses,
      Metadata: async (at, request) => {
        asked++
        const told = await (responses.Metadata as NonNullable<Answers['Metadata']>)(at, request)
        const partitions = [{partitionIndex: 0, leaderId: -1, errorCode: 5}]
        return asked > 2 ? told : {...told, topics: [{name: 't', partitions}]}
      },
    }
    expect((await read(later, 1)).values).toEqual(['0 x'])
    expect(asked).toBe(3)
  })
})
