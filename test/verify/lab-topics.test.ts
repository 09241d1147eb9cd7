import {afterEach, describe, expect, it} from 'vitest'
import {KafkaError} from '../../src/formats/kafka/errors.ts'
import type {TopicOrder} from '../../src/judge/evidence.ts'
import type {NodeHandle} from '../../src/verify/api.ts'
import {LabTopics} from '../../src/verify/lab-topics.ts'
import {type Answers, type FakeBroker, fakeBroker} from '../helpers/fake-broker.ts'

const node = (id: number): NodeHandle => ({id}) as NodeHandle

function topicsAt({at}: FakeBroker, own: Partial<ConstructorParameters<typeof LabTopics>[0]>): LabTopics {
  return new LabTopics({
    access: {},
    nodes: () => [1],
    addressOf: () => at,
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
    const answers: Answers = {
      CreateTopics: () => ({topics: [{name: 't', errorCode: codes.shift()}]}),
      DeleteTopics: () => ({responses: [{name: 't', errorCode: UNKNOWN_TOPIC_OR_PARTITION}]}),
    }
    broker = await fakeBroker(answers)
    const kept: TopicOrder[] = []
    const topics = topicsAt(broker, {keep: order => kept.push(order)})
    const through = node(1)
    for (let n = 0; n < 3; n++) await topics.create('t', through)
    await topics.remove('t', through)
    expect(kept.map(o => `${o.do} ${o.result}`)).toEqual(['create info', 'create fail', 'create ok', 'delete info'])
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
