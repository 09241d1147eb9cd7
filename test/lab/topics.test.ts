import {afterEach, describe, expect, it} from 'vitest'
import type {TopicOrder} from '../../src/checks/evidence.ts'
import type {NodeHandle} from '../../src/lab/api.ts'
import {LabTopics} from '../../src/lab/topics.ts'
import {KafkaError} from '../../src/protocol/kafka/errors.ts'
import {type Answers, type FakeBroker, fakeBroker} from '../helpers/fake-broker.ts'

const node = (id: number): NodeHandle => ({id}) as NodeHandle

const ends = (orders: readonly TopicOrder[]): string[] =>
  orders.flatMap(o => (o.result === 'open' ? [] : `${o.do} ${o.result}`))

function topicsAt({at}: FakeBroker, own: Partial<ConstructorParameters<typeof LabTopics>[0]>): LabTopics {
  return new LabTopics({
    clients: {access: {}, unsupported: {}, addressOf: () => at, driver: () => undefined} as never,
    history: {} as never,
    signal: new AbortController().signal,
    brokers: () => [],
    nodes: () => [1],
    replicas: () => 1,
    now: () => 0,
    creates: () => undefined,
    keep: () => undefined,
    ...own,
  })
}

describe('orders about topics', () => {
  let broker: FakeBroker | undefined
  afterEach(() => broker?.close())

  it('a broker that repeats an order may answer that it was done before: by itself, so it is open', async () => {
    const {INVALID_TOPIC, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION} = KafkaError
    const codes = [TOPIC_ALREADY_EXISTS, INVALID_TOPIC, 0]
    const responses: Answers = {
      CreateTopics: () => ({topics: [{name: 't', errorCode: codes.shift()}]}),
      DeleteTopics: () => ({responses: [{name: 't', errorCode: UNKNOWN_TOPIC_OR_PARTITION}]}),
    }
    broker = await fakeBroker(responses)
    const kept: TopicOrder[] = []
    const topics = topicsAt(broker, {keep: order => kept.push(order)})
    const through = node(1)
    for (let n = 0; n < 3; n++) await topics.create('t', through)
    await topics.remove('t', through)
    expect(ends(kept)).toEqual(['create info', 'create fail', 'create ok', 'delete info'])
  })

  it('partitions that are there already may have been added by this order; to an unknown topic none were', async () => {
    const codes = [KafkaError.INVALID_PARTITIONS, KafkaError.UNKNOWN_TOPIC_OR_PARTITION, 0]
    broker = await fakeBroker({CreatePartitions: () => ({results: [{name: 't', errorCode: codes.shift()}]})})
    const kept: TopicOrder[] = []
    const topics = topicsAt(broker, {keep: order => kept.push(order)})
    for (let n = 0; n < 3; n++) await topics.addPartitions('t', node(1), 2)
    expect(ends(kept)).toEqual(['enlarge info', 'enlarge fail', 'enlarge ok'])
  })

  it('a deletion counts as asked for whatever the answer was, and only for its own topic', async () => {
    broker = await fakeBroker({DeleteTopics: () => ({responses: [{name: 't', errorCode: KafkaError.INVALID_TOPIC}]})})
    const topics = topicsAt(broker, {})
    expect(await topics.remove('t', node(1))).toBe(false)
    expect(['t', 'other'].filter(name => topics.wasAskedToRemove(name))).toEqual(['t'])
  })

  it('an order is on record before the broker hears of it', async () => {
    const kept: TopicOrder[] = []
    let then: string[] = []
    broker = await fakeBroker({
      DeleteTopics: () => {
        then = kept.map(o => o.result)
        return {responses: [{name: 't', errorCode: 0}]}
      },
    })
    await topicsAt(broker, {keep: order => kept.push(order)}).remove('t', node(1))
    expect([then, kept.map(o => o.result)]).toEqual([['open'], ['open', 'ok']])
  })

  it('a topic that is to lie on a node gets that node and the next ones that are up', async () => {
    const asked: unknown[] = []
    broker = await fakeBroker({
      CreateTopics: (_at, request) => {
        asked.push(request)
        return {topics: [{name: 't', errorCode: 0}]}
      },
    })
    await topicsAt(broker, {nodes: () => [1, 2, 3, 4, 6], replicas: () => 3}).create('t', node(2), {on: node(4)})
    expect(asked).toMatchObject([{topics: [{numPartitions: -1, assignments: [{brokerIds: [1, 4, 6]}]}]}])
  })
})
