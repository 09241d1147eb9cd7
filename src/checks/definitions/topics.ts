import {brokersOf} from '../../base/contracts/layout.ts'
import type {NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import {defineCheck, nothingToCheck} from '../check.ts'
import type {MetadataReading} from '../evidence.ts'
import {disagreements, eachOnce, lastAcknowledged, notCarriedOut, unchangedTopics} from '../topic-orders.ts'
import {fail, type Judgement, pass, unknown} from '../verdict.ts'
import {nodeWords} from '../words.ts'

export const sameTopics = defineCheck({
  name: 'same-topics',
  followsWait: true,
  title: 'all nodes have the same topics',
  description: 'All nodes list the same topics, apart from concurrent changes.',
  source: 'client history',
  needs: ['kafka-protocol'],
  evidence: ['metadata'],
  judge: ({metadata, topicOrders}, about) => {
    const expected = `the same topics with the same ids and partitions on ${nodeWords(brokersOf(about))}`
    const asked = newestMetadata(metadata, brokersOf(about), expected)
    if ('missing' in asked) return asked.missing
    const responses = [...asked.newest.values()]
    const names = unchangedTopics(topicOrders, responses)
    if (names.length === 0)
      return unknown({
        reason: 'not exercised',
        expected,
        seen: 'no topic on any node',
        because: 'there is nothing to compare',
      })
    const wrong = disagreements(topicOrders, responses)
    if (wrong.length > 0) return fail({expected, anomalies: wrong})
    const nodes = responses.map(m => m.node).sort((a, b) => a - b)
    return pass({
      expected,
      seen: `${count(names.length, 'topic')} on ${nodeWords(nodes)}`,
      occasions: nodes.length > 1 ? names.length : 0,
    })
  },
})

export const topicsAsRequested = defineCheck({
  name: 'topics-as-requested',
  followsWait: true,
  title: 'topic creations and deletions reach every node',
  description:
    'Topics whose creation was acknowledged exist on every node with their partitions. Deleted topics exist on none.',
  source: 'client history',
  needs: ['kafka-protocol'],
  evidence: ['metadata', 'topicOrders'],
  judge: ({metadata, topicOrders}, about) => {
    const expected = `each topic whose creation was acknowledged exists on ${nodeWords(brokersOf(about))} with all its partitions, and no deleted topic exists`
    const asked = newestMetadata(metadata, brokersOf(about), expected)
    if ('missing' in asked) return asked.missing
    const responses = [...asked.newest.values()]
    const sure = lastAcknowledged(topicOrders, responses)
    if (sure.length === 0)
      return nothingToCheck(
        {expected, seen: 'no topic request was acknowledged', because: 'there is nothing to compare'},
        about,
      )
    const wrong = notCarriedOut(topicOrders, responses)
    if (wrong.length > 0) return fail({expected, anomalies: wrong, because: 'the broker acknowledged the request'})
    const open = eachOnce(topicOrders).filter(
      o => o.through !== 0 && (o.result === 'info' || o.result === 'open'),
    ).length
    const there = sure.filter(o => o.do !== 'delete').length
    return pass({
      expected,
      seen: `${count(there, 'topic')} present, ${sure.length - there} deleted${open > 0 ? `; ${count(open, 'request')} without a response may have taken effect` : ''}`,
      occasions: sure.length,
    })
  },
})

/**
 * The topic metadata of all nodes from the last round of requests. The result is unknown if a node did not respond in
 * that round, because its older response is not comparable.
 */
function newestMetadata(
  metadata: readonly MetadataReading[],
  nodes: readonly NodeId[],
  expected: string,
): {newest: Map<NodeId, MetadataReading>} | {missing: Judgement} {
  const askedAtMs = metadata.at(-1)?.askedAtMs
  const newest = new Map(metadata.filter(m => m.askedAtMs === askedAtMs).map(m => [m.node, m]))
  const missing = nodes.filter(n => !newest.has(n))
  if (missing.length === 0) return {newest}
  const seen = `no response from ${nodeWords(missing)}`
  return {
    missing: unknown({
      reason: 'no evidence',
      expected,
      seen,
      because: 'this check needs a response from every node',
      nodes: missing,
    }),
  }
}
