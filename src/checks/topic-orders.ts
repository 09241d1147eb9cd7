// What topic administration requests require of the nodes' metadata. Requests may be concurrent with metadata reads.

import type {GroupName} from '../base/ids.ts'
import {anomaly, type KnownAnomaly} from './anomalies/index.ts'
import type {MetadataReading, TopicOrder} from './evidence.ts'

/** One record for each request: its result, or `open` if it has none. */
export function eachOnce(orders: readonly TopicOrder[]): TopicOrder[] {
  const once = new Map<string, TopicOrder>()
  for (const o of orders)
    once.set(`${o.do} ${o.name} ${o.through} ${o.atMs}`, o.result === 'open' ? {...o, endedAtMs: Infinity} : o)
  return [...once.values()]
}

/** Was the deletion of this group's topic requested, and not rejected? Then it may be gone, or replaced. */
export function wasDeleted(group: GroupName, orders: readonly TopicOrder[]): boolean {
  return eachOnce(orders.filter(o => o.do === 'delete' && group.startsWith(`${o.name}/`))).some(
    o => o.result !== 'fail',
  )
}

/** Does a defined workload delete this group's topic or its replicas? */
export function isChangedByWorkload(group: GroupName, orders: readonly TopicOrder[]): boolean {
  return orders.some(o => o.through === 0 && group.startsWith(`${o.name}/`))
}

/** From the first request for these responses to the last response. */
function spanOf(responses: readonly MetadataReading[]): {askedMs: number; answeredMs: number} {
  return {
    askedMs: Math.min(...responses.map(m => m.askedAtMs ?? m.atMs)),
    answeredMs: Math.max(...responses.map(m => m.atMs)),
  }
}

/** The last request for each topic, if it was acknowledged before the metadata was read. Every node must reflect it. */
export function lastAcknowledged(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): TopicOrder[] {
  const {askedMs, answeredMs} = spanOf(responses)
  const given = eachOnce(orders).filter(o => o.atMs < answeredMs && o.result !== 'fail')
  const last = new Map(given.sort((a, b) => a.endedAtMs - b.endedAtMs || 0).map(o => [o.name, o]))
  return [...last.values()].filter(o => o.result === 'ok' && o.endedAtMs <= askedMs)
}

/** Acknowledged requests that a node's metadata does not reflect. One that no node reflects is lost. */
export function notCarriedOut(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): KnownAnomaly[] {
  const {askedMs: atMs} = spanOf(responses)
  return lastAcknowledged(orders, responses).flatMap(
    ({do: request, name: topic, partitions, through}): KnownAnomaly[] => {
      const wrong = responses
        .map(({node, topics}) => ({node, listed: topics[topic]?.partitions}))
        .filter(({listed}) => listed !== (request === 'delete' ? undefined : partitions))
      const facts = {topic, request, through, partitions}
      if (wrong.length > 0 && wrong.length === responses.length)
        return [
          anomaly(
            'topic-request-lost',
            {nodes: wrong.map(({node}) => node), atMs},
            {...facts, listed: wrong[0].listed},
          ),
        ]
      return wrong.map(({node, listed}) => anomaly('topic-request-late', {nodes: [node], atMs}, {...facts, listed}))
    },
  )
}

/** The topics that the nodes report, except those that were being changed during the reads. */
export function unchangedTopics(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): string[] {
  const {askedMs, answeredMs} = spanOf(responses)
  const changing = new Set(eachOnce(orders).flatMap(o => (o.atMs < answeredMs && o.endedAtMs > askedMs ? o.name : [])))
  const reported = new Set(responses.flatMap(m => Object.keys(m.topics)))
  return [...reported].filter(name => !changing.has(name)).sort()
}

/** Unchanged topics on which a node disagrees with the first node that knows them. */
export function disagreements(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): KnownAnomaly[] {
  return unchangedTopics(orders, responses).flatMap(topic => {
    const first = responses.find(m => m.topics[topic])?.topics[topic]
    const hasOneId = orders.some(o => o.name === topic) && !wasDeleted(`${topic}/0`, orders)
    return responses.flatMap(({atMs, node, topics}): KnownAnomaly[] => {
      const listed = topics[topic]
      const where = {nodes: [node], atMs}
      if (listed && first && listed.id !== first.id && hasOneId)
        return [anomaly('topic-ids-differ', where, {topic, id: listed.id, otherId: first.id})]
      const isSame = listed && listed.id === first?.id && listed.partitions === first.partitions
      return isSame ? [] : [anomaly('topic-late', where, {topic, ...listed})]
    })
  })
}
