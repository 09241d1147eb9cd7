import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchCrcOk,
  encodeBatch,
  iterateRecords,
  readBatchHeader,
} from '../../../../src/protocol/kafka/record-batch.ts'
import {packedBatch} from '../../../helpers/compressed-batch.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const TOPIC = 2
const BROKER = 4

/** What ordinary programs set: Kafka Streams, Kafka Connect, and people. */
const ORDINARY = {
  'message.timestamp.type': 'CreateTime',
  'compression.type': 'lz4',
  'min.cleanable.dirty.ratio': '0.1',
  'delete.retention.ms': '1000',
  'max.compaction.lag.ms': '9223372036854775807',
  'segment.index.bytes': '1048576',
  'unclean.leader.election.enable': 'false',
  'flush.messages': '1',
  'cleanup.policy': 'compact,delete',
}

describe('configurations of topics', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(() => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
  })

  const create = async (configs: Record<string, string | null>) => {
    const named = Object.entries(configs).map(([name, value]) => ({name, value}))
    const topics = [{name: 'orders', numPartitions: 1, replicationFactor: 1, configs: named}]
    return (await client.ask('CreateTopics', {topics, timeoutMs: 1_000})).topics[0]
  }
  const describeConfigs = async (over: object = {}, resourceType = TOPIC, resourceName = 'orders') => {
    const response = await client.ask('DescribeConfigs', {resources: [{resourceType, resourceName}], ...over})
    return new Map(response.results[0].configs.map(c => [c.name, c]))
  }

  it('what ordinary programs set is taken, kept and shown', async () => {
    expect(await create(ORDINARY)).toMatchObject({errorCode: 0})
    const shown = await describeConfigs()
    for (const [name, value] of Object.entries(ORDINARY))
      expect(shown.get(name)).toMatchObject({value, configSource: 1})
    expect(shown.get('retention.ms')).toMatchObject({value: '604800000', configSource: 5, readOnly: false})
  })

  it.each([
    ['no.such.config', '1'],
    ['retention.ms', 'soon'],
    ['retention.ms', null],
    ['compression.type', 'zip'],
    ['min.cleanable.dirty.ratio', '1.5'],
    ['cleanup.policy', 'delete,forget'],
    ['remote.storage.enable', 'true'],
    ['constructor', '1'],
  ])('%s cannot be %s', async (name, value) => {
    expect((await create({[name]: value})).errorCode).toBe(E.INVALID_CONFIG)
    expect(backend.created).toEqual([])
  })

  it('values are parsed as in Kafka', async () => {
    await create({preallocate: 'True', 'retention.ms': ' +5', 'compression.type': 'gzip '})
    const shown = await describeConfigs()
    expect(['preallocate', 'retention.ms', 'compression.type'].map(name => shown.get(name)?.value)).toEqual([
      'true',
      '5',
      'gzip',
    ])
  })

  it('the minimum compaction lag cannot exceed the maximum', async () => {
    const lags = (max: string) => ({'min.compaction.lag.ms': '10', 'max.compaction.lag.ms': max})
    expect([(await create(lags('9'))).errorCode, (await create(lags('10'))).errorCode]).toEqual([E.INVALID_CONFIG, 0])
    const resources = [
      {resourceType: TOPIC, resourceName: 'orders', configs: [{name: 'max.compaction.lag.ms', value: '9'}]},
    ]
    expect((await client.ask('IncrementalAlterConfigs', {resources})).responses[0].errorCode).toBe(E.INVALID_CONFIG)
  })

  it('types, documentation and synonyms are shown, the last two to those who ask for them', async () => {
    await create({'retention.ms': '5'})
    const plain = await describeConfigs()
    expect(plain.get('retention.ms')).toMatchObject({configType: 5, documentation: null, synonyms: []})
    const shown = await describeConfigs({includeSynonyms: true, includeDocumentation: true})
    expect(shown.get('retention.ms')?.synonyms).toEqual([
      {name: 'retention.ms', value: '5', source: 1},
      {name: 'log.retention.ms', value: '604800000', source: 5},
    ])
    for (const {configType, documentation, name} of shown.values()) {
      expect(configType, name).toBeGreaterThan(0)
      expect(documentation, name).toMatch(/\.$|\?$/)
    }
  })

  it('an empty list of names gives all; a broker shows its settings and the defaults of its topics', async () => {
    await create({})
    const all = [...(await describeConfigs()).keys()]
    const ask = (configurationKeys: string[]) =>
      describeConfigs({resources: [{resourceType: TOPIC, resourceName: 'orders', configurationKeys}]})
    expect([...(await ask([])).keys()]).toEqual(all)
    expect([...(await ask(['segment.ms'])).keys()]).toEqual(['segment.ms'])
    const broker = await describeConfigs({}, BROKER, '1')
    expect(broker.get('num.partitions')).toMatchObject({value: '3', readOnly: true, configSource: 4})
    expect(broker.get('log.cleanup.policy')).toMatchObject({value: 'delete', readOnly: false, configSource: 5})
  })

  describe('in force', () => {
    const produce = async (configs: Record<string, string>, records: Uint8Array) => {
      backend.topic('orders', 1, configs)
      const topicData = [{name: 'orders', partitionData: [{index: 0, records}]}]
      const response = await client.ask('Produce', {acks: -1, timeoutMs: 1_000, topicData}, 9)
      return {...response.responses[0].partitionResponses[0], stored: backend.replica('orders').batches[0]}
    }
    const at = (...timestamps: number[]) => encodeBatch({records: timestamps.map(timestamp => ({timestamp}))})

    it.each([
      ['1048576', E.RECORD_LIST_TOO_LARGE],
      ['2000000', 0],
      ['1024', 0],
    ])('a batch of over 1 MiB with segment.bytes=%s gets error %i', async (bytes, error) => {
      const batch = encodeBatch({records: [{timestamp: 1, value: new Uint8Array(1 << 20)}]})
      expect((await produce({'segment.bytes': bytes, 'max.message.bytes': '5000000'}, batch)).errorCode).toBe(error)
    })

    it('LogAppendTime: all records get the time of their leader, and the answer says which', async () => {
      const now = Math.round(backend.clock.wallMs())
      const {errorCode, logAppendTimeMs, stored} = await produce({'message.timestamp.type': 'LogAppendTime'}, at(5, 9))
      expect([errorCode, logAppendTimeMs, batchCrcOk(stored)]).toEqual([0, now, true])
      expect([...iterateRecords(stored)].map(r => r.timestamp)).toEqual([now, now])
    })

    it('a batch that is refused for some of its records names each of them (KIP-467)', async () => {
      const named = async (configs: Record<string, string>, batch: Uint8Array) =>
        (await produce(configs, batch)).recordErrors.map(e => e.batchIndex)
      const records = [undefined, utf8('k'), undefined].map(key => ({key, timestamp: 1}))
      expect(await named({'cleanup.policy': 'compact'}, encodeBatch({records}))).toEqual([0, 2])
      const now = backend.clock.wallMs()
      expect(await named({'message.timestamp.after.max.ms': '1000'}, at(now, now + 2_000))).toEqual([1])
    })

    it('a timestamp too far from the clock of the leader is refused; without a limit each is taken', async () => {
      const now = backend.clock.wallMs()
      const after = {'message.timestamp.after.max.ms': '1000'}
      const before = {'message.timestamp.before.max.ms': '1000'}
      expect((await produce(after, at(now, now + 2_000))).errorCode).toBe(E.INVALID_TIMESTAMP)
      expect((await produce(after, at(0, now + 500))).errorCode).toBe(0)
      expect((await produce(before, at(now, now - 2_000))).errorCode).toBe(E.INVALID_TIMESTAMP)
      expect((await produce({}, at(0, 2 * now))).errorCode).toBe(0)
    })

    it.each([
      'gzip',
      'snappy',
      'lz4',
      'zstd',
      'uncompressed',
    ])('compression.type=%s: so the log has it, whatever came', async type => {
      const values = ['one', 'two', 'three'.repeat(10_000)]
      const plain = encodeBatch({records: values.map(value => ({value: utf8(value), timestamp: 0}))})
      for (const sent of [plain, packedBatch('gzip', values)]) {
        const {errorCode, stored} = await produce({'compression.type': type}, sent.slice())
        const {compression = 'none', recordCount} = readBatchHeader(stored)
        expect([errorCode, recordCount, batchCrcOk(stored)]).toEqual([0, 3, true])
        expect(compression).toBe(type === 'uncompressed' ? 'none' : type)
        const unpacked = await backend.io.decompress(compression, stored.subarray(BATCH_HEADER_BYTES), 1_000_000)
        expect(Buffer.from(unpacked ?? []).equals(plain.subarray(BATCH_HEADER_BYTES))).toBe(true)
      }
    })
  })
})
