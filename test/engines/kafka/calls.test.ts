import {readdirSync, readFileSync} from 'node:fs'
import zlib from 'node:zlib'
import {describe, expect, it} from 'vitest'
import {sourceOfModule} from '../../../src/base/module-source.ts'
import type {ArgumentSchema} from '../../../src/engines/api.ts'
import {callsOf} from '../../../src/engines/kafka/calls/apis.ts'
import {valuesOf} from '../../../src/engines/kafka/calls/configs.ts'
import * as protocol from '../../../src/engines/kafka/calls/protocol.ts'
import {make, nothingLearned} from '../../../src/engines/kafka/calls/requests.ts'
import {errorIn, type Session} from '../../../src/engines/kafka/calls/session.ts'
import {batchesIn, normalized} from '../../../src/engines/kafka/calls/state.ts'
import {BROKER, TOPIC} from '../../../src/protocol/kafka/config-resources.ts'
import {APIS_BY_KEY} from '../../../src/protocol/kafka/generated/apis.ts'
import {checkBatch, iterateRecords} from '../../../src/protocol/kafka/record-batch.ts'
import {WireReader, WireWriter} from '../../../src/protocol/kafka/wire.ts'
import {simplificationsOf} from '../../../src/workloads/generated/arguments.ts'

const FOLDER = new URL('../../../src/protocol/kafka/schemas/', import.meta.url)
const schemas: protocol.Schemas = {}
const versions: Session['versions'] = {}
for (const file of readdirSync(FOLDER).filter(name => /(Request|Response)\.json$/.test(name))) {
  const schema: protocol.Schema = JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8').replace(/^\s*\/\/.*$/gm, ''))
  protocol.linkStructs(schema.fields, schema.commonStructs ?? [])
  schemas[schema.name] = schema
  const [oldest, newest = oldest] = schema.validVersions.split('-').map(Number)
  versions[schema.name.replace(/Re(quest|sponse)$/, '')] = [oldest, newest]
}

/** A message in which every field has a value. */
function filled(fields: readonly protocol.Field[]): protocol.Body {
  const values: protocol.Body = {
    string: 'é',
    bool: true,
    uuid: '01'.repeat(16),
    bytes: '0a',
    records: '0b',
    float64: 1.5,
  }
  const one = ({type, fields: inner}: protocol.Field) => (inner ? filled(inner) : (values[type.replace('[]', '')] ?? 7))
  return Object.fromEntries(fields.map(field => [field.name, field.type.startsWith('[]') ? [one(field)] : one(field)]))
}

describe("the codec of Kafka's generated calls", () => {
  it("agrees with chronik's generated codecs on every version of every message, also in the copy for scripts", () => {
    const copy: typeof protocol = new Function(`return ${sourceOfModule(protocol)}`)()
    for (const schema of Object.values(schemas)) {
      const api = APIS_BY_KEY.get(schema.apiKey) ?? expect.fail(schema.name)
      const {first, last, flexible} = api
      const codec = schema.name.endsWith('Request')
        ? {read: api.readRequest, write: api.writeRequest}
        : {read: api.readResponse, write: api.writeResponse}
      for (let version = first; version <= last; version++) {
        const isFlexible = version >= flexible
        const bytes = protocol.encodeStruct(schema.fields, filled(schema.fields), version, isFlexible)
        const again = new WireWriter()
        codec.write(again, codec.read(new WireReader(bytes), version), version)
        const header = Buffer.alloc(isFlexible && schema.name !== 'ApiVersionsResponse' ? 5 : 4)
        const decoded = copy.decodeResponse(schema, version, Buffer.concat([header, again.written()]))
        expect(copy.encodeStruct(schema.fields, decoded, version, isFlexible), `${schema.name} v${version}`).toEqual(
          bytes,
        )
      }
    }
  })

  it('encodes valid batches, and shows a changed record in the state', () => {
    const batch = protocol.encodeBatch({count: 2, valueBytes: null, header: 'h'}, undefined, zlib)
    expect(checkBatch(batch)).toBeUndefined()
    expect([...iterateRecords(batch)].map(({offset, value}) => [offset, value])).toEqual([
      [0, undefined],
      [1, undefined],
    ])
    const [whole] = batchesIn({protocol}, Buffer.concat([batch, batch.subarray(0, 70)]))
    expect(whole).toMatchObject({first: 0, last: 1})
    expect(batchesIn({protocol}, Buffer.from(batch).fill(9, batch.length - 1))[0].text).not.toBe(whole.text)
  })
})

describe("Kafka's generated calls", () => {
  const configs = new Map([TOPIC, BROKER].map(type => [type, new Map([[`setting.${type}`, ['1']]])]))
  const broker = {schemas, versions, running: [1], configs, features: ['share.version']}
  const calls = callsOf(broker)
  const valuesIn = (schema: ArgumentSchema = {}): unknown[] => [
    ...(schema.enum ?? []),
    ...[
      ...Object.values(schema.properties ?? {}),
      ...(schema.oneOf ?? []),
      ...(schema.items ? [schema.items] : []),
    ].flatMap(valuesIn),
  ]

  it('names a scope in every call that is not server-wide', () => {
    const unscoped = calls.filter(call => !call.serverWide && !valuesIn(call.arguments).join().includes('{scope}'))
    expect(unscoped).toEqual([])
    const ofBrokers = calls.filter(call => valuesIn(call.arguments).includes(`setting.${BROKER}`))
    expect(ofBrokers.map(call => call.serverWide)).toEqual([true, true, true, true])
  })

  it('shrinks the value of a setting to another value of the same setting', () => {
    const values = new Map(Object.entries({'segment.ms': ['9'], 'segment.bytes': ['1', '2']}))
    const create = callsOf({...broker, configs: new Map([[TOPIC, values]])}).find(call => call.name === 'CreateTopics')
    const config = create?.arguments?.properties?.Topics.items?.properties?.Configs.items ?? {}
    expect(simplificationsOf(config, {Name: 'segment.bytes', Value: '2'})).toMatchObject([
      {path: ['Value'], value: '1'},
    ])
  })

  it('generates an API that it has never seen, for the owner of the server', () => {
    const NovelRequest = {
      ...schemas.EndTxnRequest,
      fields: [{name: 'Flag', type: 'bool', versions: '0+', default: false}],
    }
    const novel = callsOf({...broker, schemas: {...schemas, NovelRequest}, versions: {...versions, Novel: [0, 0]}})
    expect(novel.find(call => call.name === 'Novel')).toMatchObject({
      serverWide: true,
      arguments: {properties: {Flag: {type: 'boolean'}}, required: []},
    })
  })

  it.each([
    ['retention.ms', 5, '604800000', TOPIC, ['86400000', '604800000']],
    ['retention.bytes', 5, '-1', TOPIC, ['-1', '1073741824']],
    ['flush.messages', 5, '9223372036854775807', TOPIC, ['1']],
    ['cleanup.policy', 7, 'delete', TOPIC, ['delete', 'compact', 'delete,compact', '']],
    ['index.interval.bytes', 3, '4096', TOPIC, ['4096', '8192', '1', '64', '1048576']],
    ['max.decompressed.message.bytes', 3, '2147483639', TOPIC, ['2147483639', '1048576']],
    ['max.message.bytes', 3, '1048588', TOPIC, ['1048588', '2097176', '1', '64', '1048576']],
    ['num.io.threads', 3, '2', BROKER, ['2', '4']],
  ])('tries values of %s that keep the state quiet', (Name, ConfigType, Value, resource, values) => {
    expect(valuesOf({Name, ConfigType, Value, Documentation: 'Or "compact".'}, resource)).toEqual(values)
  })

  it('fills in the ids, epochs and sequence numbers that the broker has given', async () => {
    const produced: protocol.Body[] = []
    const responses: protocol.Body = {
      Metadata: {Topics: [{Name: 't', TopicId: 'ab'}]},
      InitProducerId: {ProducerId: 5, ProducerEpoch: 2},
    }
    const send: Session['send'] = async (api, body) => {
      if (api === 'Produce') produced.push(body.TopicData[0])
      return responses[api] ?? {}
    }
    const session = {...broker, protocol, zlib, errorIn, send} as unknown as Session
    const learned = nothingLearned()
    const produce = {TransactionalId: 'x', TopicData: [{Name: 't', PartitionData: [{Index: 0, Records: {count: 3}}]}]}
    await make(session, learned, 'InitProducerId', {TransactionalId: 'x'})
    await make(session, learned, 'Produce', produce)
    await make(session, learned, 'Produce', produce)
    const {TopicId, PartitionData} = produced[1]
    const batch: Buffer = PartitionData[0].Records
    expect([TopicId, batch.readBigInt64BE(43), batch.readInt16BE(51), batch.readInt32BE(53)]).toEqual(['ab', 5n, 2, 3])
  })
})

describe("Kafka's state", () => {
  it('does not depend on the order of lists, but keeps duplicates and the order of replicas', () => {
    const members = [
      {MemberId: 'b', Topics: ['y', 'x']},
      {MemberId: 'a', ReplicaNodes: [2, 1]},
      {MemberId: 'a', Topics: []},
    ]
    expect(normalized(members)).toEqual({b: {Topics: ['x', 'y']}, a: {ReplicaNodes: [2, 1]}, 'a again': {Topics: {}}})
  })
})
