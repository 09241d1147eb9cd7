import {describe, expect, it} from 'vitest'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import {KafkaError as E} from '../../../../src/protocol/kafka/errors.ts'
import {decodeMetadataCommand, encodeMetadataCommand} from '../../../../src/protocol/wal/metadata-command.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import type {RequestOf} from '../../../helpers/kafka-apis.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

type Named = Record<string, string | null>
const entityOf = (named: Named) => Object.entries(named).map(([entityType, entityName]) => ({entityType, entityName}))

describe('quotas', () => {
  const client = new KafkaClient(new FakeBackend())

  async function set(named: Named, key: string, value?: number, validateOnly = false): Promise<number> {
    const ops = [value === undefined ? {key, remove: true} : {key, value}]
    const asked = {entries: [{entity: entityOf(named), ops}], validateOnly}
    return (await client.ask('AlterClientQuotas', asked)).entries[0].errorCode
  }

  async function shown(components: RequestOf<'DescribeClientQuotas'>['components'], strict = false): Promise<string[]> {
    const {entries} = await client.ask('DescribeClientQuotas', {components, strict})
    return (entries ?? []).map(({entity, values}) =>
      [...entity.map(e => `${e.entityType}=${e.entityName}`), ...values.map(v => `${v.key}:${v.value}`)].join(' '),
    )
  }

  it('are set, found as Kafka finds them, and removed', async () => {
    expect(await set({'client-id': 'a'}, 'producer_byte_rate', 1024)).toBe(0)
    expect(await set({'client-id': 'a'}, 'consumer_byte_rate', 2048)).toBe(0)
    expect(await set({'client-id': null}, 'request_percentage', 12.5)).toBe(0)
    expect(await set({user: 'u', 'client-id': 'a'}, 'producer_byte_rate', 1)).toBe(0)
    expect(await set({ip: '127.0.0.1'}, 'connection_creation_rate', 5, true)).toBe(0)
    const both = 'client-id=a user=u producer_byte_rate:1'
    const own = 'client-id=a consumer_byte_rate:2048 producer_byte_rate:1024'
    const others = 'client-id=null request_percentage:12.5'
    expect((await shown([])).sort()).toEqual([own, both, others].sort())
    expect((await shown([{entityType: 'client-id', matchType: 0, match: 'a'}])).sort()).toEqual([own, both].sort())
    expect(await shown([{entityType: 'client-id', matchType: 0, match: 'a'}], true)).toEqual([own])
    expect(await shown([{entityType: 'client-id', matchType: 1}])).toEqual([others])
    expect(await shown([{entityType: 'user', matchType: 2}])).toEqual([both])
    expect(await set({'client-id': null}, 'request_percentage')).toBe(0)
    expect(await shown([{entityType: 'client-id', matchType: 1}])).toEqual([])
  })

  it('the values of an entity come in the order that Kafka has', async () => {
    for (const key of ['producer_byte_rate', 'request_percentage', 'consumer_byte_rate']) await set({user: 'v'}, key, 1)
    expect(await shown([{entityType: 'user', matchType: 0, match: 'v'}])).toEqual([
      'user=v consumer_byte_rate:1 request_percentage:1 producer_byte_rate:1',
    ])
  })

  it('an answer names the client before the user, as those of Kafka do', async () => {
    const {entries} = await client.ask('AlterClientQuotas', {
      entries: [{entity: entityOf({user: 'u', 'client-id': 'a'})}],
    })
    expect(entries[0].entity.map(e => e.entityType)).toEqual(['client-id', 'user'])
  })

  it('are refused for nobody, for unknown kinds, and with values that cannot be', async () => {
    expect(await set({}, 'producer_byte_rate', 1)).toBe(E.INVALID_REQUEST)
    expect(await set({planet: 'x'}, 'producer_byte_rate', 1)).toBe(E.INVALID_REQUEST)
    expect(await set({user: ''}, 'producer_byte_rate', 1)).toBe(E.INVALID_REQUEST)
    expect(await set({user: 'u', ip: '127.0.0.1'}, 'producer_byte_rate', 1)).toBe(E.INVALID_REQUEST)
    expect(await set({user: 'u'}, 'connection_creation_rate', 1)).toBe(E.INVALID_REQUEST)
    for (const value of [0.5, -1, Number.NaN]) expect(await set({user: 'u'}, 'producer_byte_rate', value)).toBe(42)
    const unknown = await client.ask('DescribeClientQuotas', {components: [{entityType: 'planet', matchType: 2}]})
    expect(unknown.errorCode).toBe(E.UNSUPPORTED_VERSION)
  })

  it('are in the metadata: the same bytes whatever came first, and back from them', () => {
    const rate = (name: string | null, key: string, value?: number) => {
      const changes = [{entity: [{type: 'user', name}], key, value}]
      const command = decodeMetadataCommand(encodeMetadataCommand({id: 'x', do: 'change-quotas', changes}))
      return command ?? expect.fail('no command')
    }
    const changes = [rate('a', 'producer_byte_rate', 1), rate('a', 'consumer_byte_rate', 2), rate(null, 'x', 3)]
    const [one, other, back] = [new MetadataImage([1]), new MetadataImage([1]), new MetadataImage([1])]
    for (const change of changes) one.apply(change)
    for (const change of [...changes].reverse()) other.apply(change)
    expect(other.hash()).toBe(one.hash())
    back.restore(one.canonical())
    expect([back.hash(), back.quotas.all.length]).toEqual([one.hash(), 2])
    for (const {key, name} of [
      {key: 'producer_byte_rate', name: 'a'},
      {key: 'consumer_byte_rate', name: 'a'},
      {key: 'x', name: null},
    ])
      back.apply(rate(name, key))
    expect(back.hash()).toBe(new MetadataImage([1]).hash())
  })
})
