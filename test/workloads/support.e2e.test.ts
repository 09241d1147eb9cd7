import {gzipSync} from 'node:zlib'
import {describe, expect, it, onTestFinished} from 'vitest'
import {clientPorts} from '../../src/base/io/node/client-ports.ts'
import {MalformedResponses} from '../../src/lab/malformed-responses.ts'
import {BATCH_HEADER_BYTES, stampBatch} from '../../src/protocol/kafka/record-batch.ts'
import {operationTypesOf} from '../../src/workloads/background/background.ts'
import {kafkaLogClient} from '../../src/workloads/clients/kafka-log-client.ts'
import {supportOf} from '../../src/workloads/support.ts'
import {fakeBroker} from '../helpers/fake-broker.ts'

const BASIC = [0, 1, 2, 3, 18, 19]
const offering = (keys: number[], last = 12) => new Map(keys.map(key => [key, [0, last] as [number, number]]))

describe('the workloads that a broker supports', () => {
  it('are all of them if it offers every API', () => {
    const all = offering(Array.from({length: 100}, (_, key) => key))
    expect(supportOf(all)).toEqual({unsupported: {}, kafkajs: true, platformatic: true})
    expect(supportOf(all.set(1, [12, 12]))).toMatchObject({
      kafkajs: false,
      unsupported: {groups: expect.stringMatching(/Fetch v0\D+11/)},
    })
  })

  it('leave out what needs a missing API or a newer version', () => {
    const {kafkajs, platformatic, unsupported} = supportOf(offering([...BASIC, 20], 4))
    expect([kafkajs, platformatic]).toEqual([true, false])
    expect(unsupported.idempotence).toContain('InitProducerId')
    expect(operationTypesOf(unsupported)).toEqual(['record', 'batch', 'topic', 'deletion'])
  })

  it('are found, with a finding, if every ApiVersions response has the layout of v3', async () => {
    const broker = await fakeBroker({}, BASIC, undefined, 3)
    onTestFinished(() => void broker.close())
    const malformed = new MalformedResponses()
    const support = await malformed.tryApiVersions(clientPorts({}), broker.at)
    expect([support?.kafkajs, support?.unsupported['create-topics']]).toEqual([false, undefined])
    expect(malformed.findings[0]).toContain('ApiVersions v0')
  })
})

it('the Kafka log client needs only Metadata, Produce and Fetch, and reads what the broker has compressed', async () => {
  const batches: Uint8Array[] = []
  let exists = false
  const broker = await fakeBroker({
    Metadata(at, {allowAutoTopicCreation}) {
      exists ||= allowAutoTopicCreation
      const topic = exists ? {partitions: [{partitionIndex: 0, leaderId: 1}]} : {errorCode: 3}
      return {brokers: [{nodeId: 1, ...at}], topics: [{name: 't', ...topic}]}
    },
    Produce(_at, {topicData}) {
      const plain = topicData[0].partitionData[0].records as Uint8Array
      const batch = Buffer.concat([plain.subarray(0, BATCH_HEADER_BYTES), gzipSync(plain.subarray(BATCH_HEADER_BYTES))])
      batch.writeInt32BE(batch.length - 12, 8)
      batch.writeInt16BE(1, 21)
      stampBatch(batch, batches.length, 1)
      return {responses: [{name: 't', partitionResponses: [{index: 0, baseOffset: batches.push(batch) - 1}]}]}
    },
    Fetch: () => ({responses: [{topic: 't', partitions: [{highWatermark: batches.length, records: batches}]}]}),
  })
  const client = await kafkaLogClient()([{id: 1, ...broker.at}])
  onTestFinished(() => {
    client.close()
    broker.close()
  })
  const [log, options] = [{topic: 't', partition: 0}, {signal: AbortSignal.timeout(60_000)}]
  expect(await client.read(log, 0, options)).toEqual({missing: true})
  await client.create('t', {partitions: 1, replicas: 1, ...options})
  for (const offset of [0, 1]) expect(await client.append(log, `v${offset}`, options)).toEqual({offset})
  expect(await client.read(log, 1, options)).toEqual({records: [{offset: 1, value: 'v1'}], end: 2})
})
