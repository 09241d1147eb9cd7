import {describe, expect, it} from 'vitest'
import {agreedTopics, type TopicSeen} from '../../../src/protocol/client/agreed-topics.ts'

const topic = (name: string, leader: number, epoch: number, id = name): TopicSeen => ({
  name,
  id,
  partitions: [{partition: 0, leader, error: 0, epoch, replicas: [1, 2, 3], isr: []}],
})
const leaders = (topics: readonly TopicSeen[]) => topics.map(t => [t.name, t.partitions[0].leader])

describe('what several brokers say together', () => {
  it('one that is cut off has neither what is new nor the newest leader, and changes nothing', () => {
    const now = [topic('old', 2, 5), topic('new', 3, 1)]
    const cutOff = [topic('old', 1, 4), topic('gone', 1, 9)]
    for (const responses of [
      [now, now, cutOff],
      [cutOff, now, now],
    ])
      expect(leaders(agreedTopics(responses)).sort()).toEqual([
        ['new', 3],
        ['old', 2],
      ])
  })

  it('a name that was used again is the topic of most, however high the epoch of the other', () => {
    const again = [topic('t', 2, 1, 'second')]
    expect(leaders(agreedTopics([[topic('t', 1, 7, 'first')], again, again]))).toEqual([['t', 2]])
  })

  it('a leader counts more than none in the same epoch; of one answer everything counts', () => {
    expect(leaders(agreedTopics([[topic('t', -1, 3)], [topic('t', 2, 3)]]))).toEqual([['t', 2]])
    expect(leaders(agreedTopics([[topic('t', -1, 3)]]))).toEqual([['t', -1]])
  })
})
