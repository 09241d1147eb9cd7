// What topic administration requests require of the nodes' metadata. Requests may be concurrent with metadata reads.
import type {GroupName, NodeId} from '../base/ids.ts'
import type {MetadataReading, TopicOrder} from './evidence.ts'

/** An incorrect report of a node about a topic. */
export interface WrongTopic {
  node: NodeId
  text: string
}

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

/** Acknowledged requests that a node's metadata does not reflect. */
export function notCarriedOut(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): WrongTopic[] {
  return lastAcknowledged(orders, responses).flatMap(order =>
    responses.flatMap(({node, topics}) => {
      const text = whyNotCarriedOut(order, topics[order.name]?.partitions)
      return text === undefined ? [] : {node, text: `n${node} ${text}`}
    }),
  )
}

/** `has`: the partition count that the node reports; undefined: it has no such topic. */
function whyNotCarriedOut(order: TopicOrder, has: number | undefined): string | undefined {
  const {do: what, name, partitions, through} = order
  if (what === 'delete') return has === undefined ? undefined : `still has ${name}, deleted through n${through}`
  const [done, to] = what === 'create' ? ['created', 'with'] : ['enlarged', 'to']
  if (has === undefined) return `does not list ${name}, ${done} through n${through}`
  return has === partitions ? undefined : `has ${name} with ${has} partitions, ${done} ${to} ${partitions}`
}

/** The topics that the nodes report, except those that were being changed during the reads. */
export function unchangedTopics(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): string[] {
  const {askedMs, answeredMs} = spanOf(responses)
  const changing = new Set(eachOnce(orders).flatMap(o => (o.atMs < answeredMs && o.endedAtMs > askedMs ? o.name : [])))
  const reported = new Set(responses.flatMap(m => Object.keys(m.topics)))
  return [...reported].filter(name => !changing.has(name)).sort()
}

/** Unchanged topics on which a node disagrees with the first node that knows them. */
export function disagreements(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): WrongTopic[] {
  return unchangedTopics(orders, responses).flatMap(name => {
    const first = responses.find(m => m.topics[name])?.topics[name]
    return responses.flatMap(({node, topics}) => {
      const topic = topics[name]
      if (!topic) return {node, text: `n${node} does not list ${name}`}
      if (topic.id === first?.id && topic.partitions === first.partitions) return []
      return {node, text: `n${node} has ${name} as ${topic.id} with ${topic.partitions} partitions`}
    })
  })
}
