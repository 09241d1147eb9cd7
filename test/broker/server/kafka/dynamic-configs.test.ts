import {beforeEach, describe, expect, it} from 'vitest'
import {fromUtf8} from '../../../../src/base/bytes.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {encodeBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {
  type Configurable,
  decodeMetadataCommand,
  encodeMetadataCommand,
} from '../../../../src/protocol/wal/metadata-command.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

const ORDERS = {resourceType: 2, resourceName: 'orders'}
const THIS_BROKER = {resourceType: 4, resourceName: '1'}
const ALL_BROKERS = {resourceType: 4, resourceName: ''}
const GROUP = {resourceType: 32, resourceName: 'g'}
const [SET, DELETE, APPEND] = [0, 1, 2]

describe('configurations of brokers and groups', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(() => {
    backend = new FakeBackend()
    client = new KafkaClient(backend)
    backend.topic('orders')
  })

  const alter = async (resource: typeof ORDERS, name: string, value: string | null, configOperation = SET) => {
    const resources = [{...resource, configs: [{name, value, configOperation}]}]
    return (await client.ask('IncrementalAlterConfigs', {resources})).responses[0].errorCode
  }
  const shown = async (resource: typeof ORDERS, name: string) => {
    const resources = [{...resource, configurationKeys: [name]}]
    return (await client.ask('DescribeConfigs', {resources, includeSynonyms: true})).results[0].configs[0]
  }

  it('the topic goes before its broker, and that before all brokers: in force, and shown so', async () => {
    const produce = async (): Promise<number> => {
      const records = encodeBatch({records: [{timestamp: 1, value: new Uint8Array(500)}]})
      const topicData = [{name: 'orders', partitionData: [{index: 0, records}]}]
      const {responses} = await client.ask('Produce', {acks: -1, timeoutMs: 1_000, topicData}, 9)
      return responses[0].partitionResponses[0].errorCode
    }
    await alter({...THIS_BROKER, resourceName: '2'}, 'message.max.bytes', '100')
    expect(await produce()).toBe(0)
    await alter(ALL_BROKERS, 'message.max.bytes', '200')
    expect(await produce()).toBe(E.MESSAGE_TOO_LARGE)
    await alter(THIS_BROKER, 'message.max.bytes', '2000')
    expect(await produce()).toBe(0)
    await alter(ORDERS, 'max.message.bytes', '300')
    expect(await produce()).toBe(E.MESSAGE_TOO_LARGE)
    const {synonyms} = await shown(ORDERS, 'max.message.bytes')
    expect(synonyms.map(s => `${s.value} of ${s.source}`)).toEqual([
      '300 of 1',
      '2000 of 2',
      '200 of 3',
      '1048588 of 5',
    ])
    await alter(THIS_BROKER, 'message.max.bytes', null, DELETE)
    expect(await shown(THIS_BROKER, 'message.max.bytes')).toMatchObject({
      value: '200',
      configSource: 3,
      readOnly: false,
    })
  })

  it('a list grows from what held before; internal topics take no default', async () => {
    await alter(ALL_BROKERS, 'log.cleanup.policy', 'compact', APPEND)
    expect((await shown(ORDERS, 'cleanup.policy')).value).toBe('delete,compact')
    expect(backend.configs.ofTopic({name: '__consumer_offsets', configs: {}}, 1)).toEqual({})
  })

  it('a broker shows its address, and hides the value of a name that it does not know', async () => {
    const value = expect.stringMatching(/^PLAINTEXT:\/\/.+:\d+$/)
    expect(await shown(THIS_BROKER, 'advertised.listeners')).toMatchObject({value, readOnly: true})
    expect(await alter(THIS_BROKER, 'of.a.plugin', 'x')).toBe(0)
    const hidden = {value: null, isSensitive: true, synonyms: [{value: null}]}
    expect(await shown(THIS_BROKER, 'of.a.plugin')).toMatchObject(hidden)
  })

  it.each([
    ['log.retention.ms', THIS_BROKER, 'soon', E.INVALID_CONFIG],
    ['node.id', THIS_BROKER, '7', E.INVALID_REQUEST],
    ['ssl.key.password', THIS_BROKER, 'x', E.INVALID_REQUEST],
    ['too.long', THIS_BROKER, 'x'.repeat(70_000), E.INVALID_CONFIG],
    ['num.io.threads', {...THIS_BROKER, resourceName: '9'}, '1', E.INVALID_REQUEST],
    ['no.such', GROUP, '1', E.INVALID_CONFIG],
    ['consumer.session.timeout.ms', GROUP, '1000', E.INVALID_CONFIG],
  ])('%s of %o is refused, and nothing is kept', async (name, resource, value, error) => {
    expect([await alter(resource, name, value), backend.configs.all]).toEqual([error, []])
  })

  it('a group is configured before it exists, and listed from then on', async () => {
    expect(await alter(GROUP, 'consumer.session.timeout.ms', '5000')).toBe(0)
    expect(await shown(GROUP, 'consumer.session.timeout.ms')).toMatchObject({value: '5000', configSource: 8})
    expect((await client.ask('ListConfigResources', {resourceTypes: [32]})).configResources).toEqual([GROUP])
  })

  it('are in the metadata: the same bytes whatever came first, and no change undoes another', () => {
    const command = (of: Configurable, name: string, configs = {}, was = {}) =>
      decodeMetadataCommand(encodeMetadataCommand({id: 'x', do: 'configure', of, name, was, configs})) ??
      expect.fail('no command')
    const named = [
      ['broker', '2'],
      ['group', '2'],
      ['broker', ''],
    ] as const
    const [one, other, back] = [new MetadataImage([1]), new MetadataImage([1]), new MetadataImage([1])]
    for (const [of, name] of named) one.apply(command(of, name, {a: '1', b: '2'}))
    for (const [of, name] of [...named].reverse()) other.apply(command(of, name, {b: '2', a: '1'}))
    expect(other.apply(command('group', '2', {a: 'late'}))).toEqual({done: false, why: 'changed'})
    back.restore(one.canonical())
    expect([other.hash(), back.hash()]).toEqual([one.hash(), one.hash()])
    expect(JSON.parse(fromUtf8(one.canonical())).formatVersion).toBe(4)
    for (const [of, name] of named) back.apply(command(of, name, {}, {a: '1', b: '2'}))
    expect(back.hash()).toBe(new MetadataImage([1]).hash())
  })
})
