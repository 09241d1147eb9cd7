import type {Check} from '../check.ts'
import {
  disagreements,
  eachOnce,
  lastAcknowledged,
  notCarriedOut,
  unchangedTopics,
  type WrongTopic,
} from '../topic-orders.ts'
import {fail, type Judgement, pass, unknown} from '../verdict.ts'
import {count, nodeWords, some} from '../words.ts'
import {distinct} from './disk.ts'
import {newestMetadata} from './newest-metadata.ts'

export const metadataEqual: Check = {
  id: 'L9',
  title: 'topics exist on every node, and are the same',
  needs: ['metadata'],
  judge: ({metadata, topicOrders}, about) => {
    const expected = `the same topics with the same ids and partitions on ${nodeWords(about.nodes)}`
    const asked = newestMetadata(metadata, about.nodes, expected)
    if ('missing' in asked) return asked.missing
    const answers = [...asked.newest.values()]
    const names = unchangedTopics(topicOrders, answers)
    if (names.length === 0)
      return unknown({expected, seen: 'no topic on any node', because: 'there is nothing to compare'})
    const wrong = disagreements(topicOrders, answers)
    if (wrong.length > 0) return failed(wrong, {expected})
    const nodes = answers.map(m => m.node).sort((a, b) => a - b)
    return pass({expected, seen: `${count(names.length, 'topic')} on ${nodeWords(nodes)}`})
  },
}

export const topicsAsOrdered: Check = {
  id: 'L9a',
  title: 'topics that were created are on every node, deleted ones on none',
  needs: ['metadata', 'topicOrders'],
  judge: ({metadata, topicOrders}, about) => {
    const expected = `each topic whose creation was acknowledged is on ${nodeWords(about.nodes)} with its partitions, each that was deleted on none`
    const asked = newestMetadata(metadata, about.nodes, expected)
    if ('missing' in asked) return asked.missing
    const answers = [...asked.newest.values()]
    const sure = lastAcknowledged(topicOrders, answers)
    if (sure.length === 0)
      return unknown({expected, seen: 'no order about topics was acknowledged', because: 'there is nothing to compare'})
    const wrong = notCarriedOut(topicOrders, answers)
    if (wrong.length > 0) return failed(wrong, {expected, because: 'a client was told that it is done'})
    const open = eachOnce(topicOrders).filter(o => o.result === 'info' || o.result === 'open').length
    const there = sure.filter(o => o.do !== 'delete').length
    return pass({
      expected,
      seen: `${count(there, 'topic')} there, ${sure.length - there} gone${open > 0 ? `; ${count(open, 'order')} without an answer may have happened` : ''}`,
    })
  },
}

function failed(wrong: readonly WrongTopic[], words: {expected: string; because?: string}): Judgement {
  return fail({
    ...words,
    seen: some(wrong.map(w => w.text)),
    nodes: distinct(wrong.map(w => w.node)),
    lines: wrong.slice(0, 5).map(w => ({label: 'node', text: w.text})),
  })
}
