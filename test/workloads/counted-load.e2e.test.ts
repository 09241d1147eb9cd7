import {describe, expect, it} from 'vitest'
import {nodeClock} from '../../src/base/io/node/clock.ts'
import {nodeNetwork} from '../../src/base/io/node/network.ts'
import {judgeLoad, type LoadTotals} from '../../src/checks/numbered-writes.ts'
import {KafkaCluster} from '../../src/protocol/client/metadata.ts'
import {readBatchHeader, stampBatch} from '../../src/protocol/kafka/record-batch.ts'
import {CountedLoad} from '../../src/workloads/continuous/counted-load.ts'
import {overKafka} from '../../src/workloads/continuous/partition-client.ts'
import {Workloads} from '../../src/workloads/workload.ts'
import {type Answers, type FakeBroker, fakeBroker} from '../helpers/fake-broker.ts'
import {until} from '../helpers/nodes.ts'

const UNKNOWN_SERVER_ERROR = -1
const OFFSET_OUT_OF_RANGE = 1
const NOT_ENOUGH_REPLICAS = 19

interface Behaviour {
  refusesWrites?(): boolean
  /** Appends every batch twice. */
  duplicates?: true
  /** How many batches an answer holds, and whether its high watermark ends behind them. */
  shows?(from: number): {batches: number; noMore: boolean} | undefined
  /** The first offset that is still there. */
  begins?(): number
}

/**
 * Leads t/0, and knows a batch again by its producer's sequence, as Kafka does. The first one it appends, and answers
 * with an error.
 */
async function forgetfulBroker(how: Behaviour = {}): Promise<FakeBroker & {appended: Uint8Array[]; readTo(): number}> {
  const appended: Uint8Array[] = []
  let readTo = 0
  const known = new Map<string, number>()
  let end = 0
  let producers = 0
  const partitions = [{partitionIndex: 0, leaderId: 1}]
  const responses: Answers = {
    Metadata: ({host, port}) => ({
      brokers: [{nodeId: 1, host, port}],
      controllerId: 1,
      topics: [{name: 't', partitions}],
    }),
    CreateTopics: () => ({topics: [{name: 't', errorCode: 36}]}),
    InitProducerId: () => ({producerId: ++producers, producerEpoch: 0}),
    Produce: (_at, request) => {
      if (how.refusesWrites?.())
        return {responses: [{name: 't', partitionResponses: [{index: 0, errorCode: NOT_ENOUGH_REPLICAS}]}]}
      const batch = new Uint8Array(request.topicData[0].partitionData[0].records as Uint8Array)
      const {producerId, baseSequence, recordCount} = readBatchHeader(batch)
      const key = `${producerId} ${baseSequence}`
      let baseOffset = known.get(key)
      const fresh = baseOffset === undefined
      if (baseOffset === undefined) {
        baseOffset = end
        stampBatch(batch, end, 1)
        known.set(key, end)
        appended.push(batch)
        end += recordCount
      }
      if (how.duplicates) {
        const again = batch.slice()
        stampBatch(again, end, 1)
        appended.push(again)
        end += recordCount
      }
      const errorCode = fresh && appended.length === 1 ? UNKNOWN_SERVER_ERROR : 0
      return {responses: [{name: 't', partitionResponses: [{index: 0, errorCode, baseOffset}]}]}
    },
    ListOffsets: () => ({
      topics: [{name: 't', partitions: [{partitionIndex: 0, timestamp: -1, offset: how.begins?.() ?? 0}]}],
    }),
    Fetch: async (_at, request) => {
      const from = request.topics[0].partitions[0].fetchOffset
      readTo = Math.max(readTo, from)
      if (from < (how.begins?.() ?? 0))
        return {responses: [{topic: 't', partitions: [{partitionIndex: 0, errorCode: OFFSET_OUT_OF_RANGE}]}]}
      const records = appended.filter(batch => {
        const {baseOffset, lastOffsetDelta} = readBatchHeader(batch)
        return baseOffset + lastOffsetDelta >= from
      })
      const shown = how.shows?.(from)
      const seen = records.slice(0, shown?.batches)
      const last = seen.at(-1)
      const {baseOffset, lastOffsetDelta} = last ? readBatchHeader(last) : {baseOffset: from, lastOffsetDelta: -1}
      const highWatermark = shown?.noMore ? baseOffset + lastOffsetDelta + 1 : end
      if (seen.length === 0) await new Promise(done => setTimeout(done, 5))
      return {responses: [{topic: 't', partitions: [{partitionIndex: 0, highWatermark, records: seen}]}]}
    },
  }
  return {...(await fakeBroker(responses)), appended, readTo: () => readTo}
}

/** A load of one partition, of which this broker is the leader. */
function loadOn(broker: FakeBroker) {
  const cluster = () => new KafkaCluster({clock: nodeClock, network: nodeNetwork}, [broker.at], 'test', {asksAll: true})
  const load = new CountedLoad({
    partitions: async () => [{topic: 't', partition: 0}],
    rate: 200,
    acks: -1,
    tag: 'load-1',
    now: () => performance.now(),
    client: log => overKafka(cluster(), log, {acks: -1, idempotent: true}),
  })
  const workloads = new Workloads()
  return {
    start: () => workloads.start(load),
    close: () => workloads.close(),
    async stop(withinMs: number): Promise<LoadTotals> {
      await workloads.stop(load, 1_000)
      await workloads.finalRead(withinMs)
      return load.totals as LoadTotals
    },
  }
}

describe('a counted load', {timeout: 60_000}, () => {
  it('fails a broker that appends a batch of the idempotent producer twice', async () => {
    const broker = await forgetfulBroker({duplicates: true})
    const load = loadOn(broker)
    try {
      await load.start()
      await until(async () => broker.appended.length >= 10 || undefined, {what: 'five writes', withinMs: 20_000})
      const totals = await load.stop(30_000)
      expect([totals, {...totals, twice: 0}].map(t => judgeLoad(t, {awaitsAcks: true}))).toEqual(['fail', 'pass'])
    } finally {
      load.close()
      broker.close()
    }
  })

  it('accuses nobody after a write that was appended and not acknowledged', async () => {
    const broker = await forgetfulBroker()
    const load = loadOn(broker)
    try {
      await load.start()
      await until(async () => broker.appended.length >= 10 || undefined, {what: 'ten writes', withinMs: 20_000})
      const {acked, missing, unanswered, whole} = await load.stop(30_000)
      expect({missing, whole}).toEqual({missing: [], whole: true})
      expect([acked > 0, unanswered > 0]).toEqual([true, true])
    } finally {
      load.close()
      broker.close()
    }
  })

  /** Ten writes and their reader, then this, told of an offset in their middle; what came of all of them. */
  async function stopped(how: Behaviour, before: (middle: number) => unknown) {
    const broker = await forgetfulBroker(how)
    const load = loadOn(broker)
    try {
      await load.start()
      const middle = await until(
        async () => {
          const at = broker.appended.length < 10 ? 0 : readBatchHeader(broker.appended[5]).baseOffset
          return at > 0 && broker.readTo() > at ? at : undefined
        },
        {what: 'ten writes that are read', withinMs: 20_000},
      )
      await before(middle)
      const {acked, deleted, readBack, missing, whole} = await load.stop(30_000)
      return {isAllRead: acked === readBack + deleted, isDeleted: deleted > 0, missing, whole}
    } finally {
      load.close()
      broker.close()
    }
  }

  it('reads on behind a leader that does not know yet how far its log is committed', async () => {
    let middle = 0
    const shows = (from: number) => (from < middle ? {batches: 1, noMore: true} : undefined)
    const ended = await stopped({shows}, at => {
      middle = at
    })
    expect(ended).toEqual({isAllRead: true, isDeleted: false, missing: [], whole: true})
  })

  it('misses no write that is acknowledged while everything is read back', async () => {
    let middle = 0
    let refused = 0
    let isRead = false
    const ended = await stopped(
      {
        refusesWrites: () => middle > 0 && !isRead && ++refused > 0,
        shows(from) {
          isRead ||= from < middle
          return from < middle ? {batches: 1, noMore: false} : undefined
        },
      },
      at => {
        middle = at
        return until(async () => refused || undefined, {what: 'a write that has to wait', withinMs: 20_000})
      },
    )
    expect(ended).toEqual({isAllRead: true, isDeleted: false, missing: [], whole: true})
    expect(isRead).toBe(true)
  })

  it('does not miss what was deleted since: the log begins behind it', async () => {
    let middle = 0
    const ended = await stopped({begins: () => middle}, at => {
      middle = at
    })
    expect(ended).toEqual({isAllRead: true, isDeleted: true, missing: [], whole: true})
  })
})
