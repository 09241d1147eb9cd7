import {expect, it} from 'vitest'
import {UsageError} from '../../../src/base/errors.ts'
import {kafkaError} from '../../../src/cluster/faults/errors/error-names.ts'
import {errorRule, type RequestFailure} from '../../../src/cluster/faults/errors/error-rule.ts'
import {layoutOf} from '../../../src/cluster/faults/errors/layouts.ts'
import {topicNamesRule} from '../../../src/cluster/faults/errors/topic-names.ts'
import {Interceptor} from '../../../src/cluster/faults/interceptor.ts'
import {kafkaApi} from '../../../src/protocol/kafka/api-names.ts'
import {decodeFrame, encodeFrame, type Struct} from '../../../src/protocol/kafka/frames.ts'
import {API_KEYS} from '../../../src/protocol/kafka/generated/api-keys.ts'
import {APIS_BY_KEY} from '../../../src/protocol/kafka/generated/apis.ts'

const [PRODUCE, FETCH, METADATA] = [0, 1, 3]
const ORDERS = {name: 'orders', topic: 'orders', topicId: 'ab'.repeat(16)}

/** Returns a function that sends a request and the broker's response through the rules. */
function connection(...failures: RequestFailure[]) {
  const names = new Map<string, string>()
  const sent: Buffer[] = []
  const flow = {send: (frame: Buffer) => sent.push(frame), isCut: () => false, pause() {}, resume() {}}
  const rules = new Set([topicNamesRule(names), ...failures.map(failure => errorRule(failure, names))])
  const interceptor = new Interceptor(rules, {request: flow, response: flow}, () => undefined)
  const exchange = (key: number, version: number, request: Struct, response: Struct) => {
    const header = {key, version, correlation: 7, clientId: 'a'}
    interceptor.fromClient(encodeFrame('request', header, request))
    interceptor.fromNode(encodeFrame('response', header, response))
    const [toBroker, toClient] = sent.splice(0)
    const broker =
      toBroker.readInt16BE(4) === API_KEYS.ApiVersions ? undefined : decodeFrame('request', header, toBroker)
    return {broker, client: decodeFrame('response', header, toClient), bytes: toClient.length}
  }
  exchange(METADATA, 12, {}, {topics: [ORDERS]})
  return exchange
}

const write = (acks: number, ...partitions: number[]) => ({
  acks,
  topicData: [{...ORDERS, partitionData: partitions.map(index => ({index, records: Buffer.of(index)}))}],
})
const results = (...codes: number[]) => codes.map((errorCode, index) => ({index, errorCode}))
const written = (...codes: number[]) => ({responses: [{...ORDERS, partitionResponses: results(...codes)}]})
const TOO_LARGE = {api: 'Produce', error: 'message_too_large', topic: 'orders'}

it.each([3, 9, 13])('Produce v%i: the broker gets only the partitions that do not fail', version => {
  const exchange = connection({...TOO_LARGE, partition: 2}, {...TOO_LARGE, error: '87', partition: 1})
  const {broker, client, bytes} = exchange(PRODUCE, version, write(-1, 0, 1, 2), written(0))
  expect(broker).toMatchObject({topicData: [{partitionData: [{index: 0}]}]})
  expect(client).toMatchObject({responses: [{partitionResponses: results(0, 87, 10)}]})
  // No tagged fields were added.
  expect(bytes).toBe(connection()(PRODUCE, version, {}, written(0, 87, 10)).bytes)
})

it.each<[string, Partial<RequestFailure>, number, number]>([
  ['another topic', {topic: 'other'}, -1, 0],
  ['acks=0', {}, 0, 0],
  ['a request that is not taken', {takes: () => false}, -1, 0],
  ['an item that is not selected', {selects: ({records}) => records?.[0] !== 0}, -1, 0],
  ['a failed response', {response: true}, -1, 10],
])('the broker gets the write: %s', (_, more, acks, code) => {
  const {broker, client} = connection({...TOO_LARGE, ...more})(PRODUCE, 13, write(acks, 0), written(0))
  expect(broker).toMatchObject({topicData: [{partitionData: [{index: 0}]}]})
  expect(client).toMatchObject({responses: [{partitionResponses: results(code)}]})
})

it('a failed partition of a fetch has no records, and the session continues', () => {
  const partitions = [0, 1].map(partitionIndex => ({partitionIndex, records: Buffer.of(1)}))
  const exchange = connection({api: 'Fetch', error: 'CORRUPT_MESSAGE', topic: 'orders', partition: 1})
  expect(exchange(FETCH, 16, {}, {sessionId: 5, responses: [{...ORDERS, partitions}]}).client).toMatchObject({
    sessionId: 5,
    responses: [
      {
        partitions: [
          {errorCode: 0, records: {length: 1}},
          {errorCode: 2, records: {length: 0}},
        ],
      },
    ],
  })
})

it('every version of every supported API returns the error', () => {
  const nested = (path: string[], item: unknown) =>
    path.reduceRight((inner, field) => ({[field]: [inner]}), item) as Struct
  for (const [key, {first, last}] of APIS_BY_KEY)
    for (let version = first; version <= last; version++) {
      const api = kafkaApi(String(key)).name
      const layout = layoutOf(api, {version, code: 44, scope: undefined})
      if (!layout) continue
      const item = layout.id ? (layout.scope === 'partition' ? 1 : 'a') : {}
      const request = {...nested(layout.request ?? [], item), acks: 1}
      const {broker, client} = connection({api, error: '44'})(key, version, request, nested(layout.response, {}))
      expect(JSON.stringify(client), `${api} v${version}`).toMatch(/errorCode":44/i)
      expect(broker === undefined).toBe(layout.request !== undefined)
    }
})

it.each([
  {error: 'NONE'},
  {error: 'TOO_BIG'},
  {api: 'Vote'},
  {api: 'Heartbeat'},
  {api: 'CreateTopics', partition: 0},
  {topic: undefined, partition: 0},
])('refuses %j', more => {
  expect(() => errorRule({...TOO_LARGE, ...more}, new Map())).toThrow(UsageError)
})

const ADD_PARTITIONS = 24
const added = (...codes: number[]) =>
  ['orders', 'other'].map((name, at) => ({name, resultsByPartition: [{partitionErrorCode: codes[at]}]}))
const toAdd = (...names: string[]) => names.map(name => ({name, partitions: [0]}))

it.each([
  ['TOPIC_AUTHORIZATION_FAILED', [29, 55]],
  ['UNKNOWN_TOPIC_OR_PARTITION', [3, 55]],
  ['CONCURRENT_TRANSACTIONS', [51, 51]],
])('AddPartitionsToTxn: with %s for one topic, no partition is added', (error, codes) => {
  for (const response of [false, true]) {
    const exchange = connection({api: 'AddPartitionsToTxn', error, topic: 'orders', response})
    const request = {v3AndBelowTopics: toAdd('orders', 'other')}
    const {broker, client} = exchange(ADD_PARTITIONS, 3, request, {resultsByTopicV3AndBelow: added(0, 0)})
    expect(broker !== undefined).toBe(response)
    expect(client).toMatchObject({resultsByTopicV3AndBelow: added(...codes)})
  }
})

it('AddPartitionsToTxn: the other transactions of a request are not affected', () => {
  const exchange = connection({api: 'AddPartitionsToTxn', error: '29', topic: 'orders'})
  const transactions = [
    {transactionalId: 'a', topics: toAdd('orders', 'other')},
    {transactionalId: 'b', topics: toAdd('other')},
  ]
  const {broker, client} = exchange(ADD_PARTITIONS, 4, {transactions}, {resultsByTransaction: [{transactionalId: 'b'}]})
  expect(broker).toMatchObject({transactions: [transactions[1]]})
  expect(client).toMatchObject({resultsByTransaction: [{}, {transactionalId: 'a', topicResults: added(29, 55)}]})
})

it('knows the errors that Kafka 4.4 added', () => {
  const names = ['GROUP_DELETION_FAILED', 'STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED', 'CONTROLLER_ID_NOT_REGISTERED']
  expect(names.map(name => kafkaError(name).code)).toEqual([134, 135, 136])
})
