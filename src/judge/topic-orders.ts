// What orders about topics demand of the nodes, and what they leave open. Orders may be given while nodes are asked.
import type {GroupName, NodeId} from '../base/ids.ts'
import type {MetadataReading, TopicOrder} from './evidence.ts'

/** Something that a node says of a topic and should not. */
export interface WrongTopic {
  node: NodeId
  text: string
}

/** One record for each order: how it ended, or, for one that is under way, that it never did. */
export function eachOnce(orders: readonly TopicOrder[]): TopicOrder[] {
  const once = new Map<string, TopicOrder>()
  for (const o of orders)
    once.set(`${o.do} ${o.name} ${o.through} ${o.atMs}`, o.result === 'open' ? {...o, endedAtMs: Infinity} : o)
  return [...once.values()]
}

/**
 * Was the deletion of this group's topic ordered, and not refused? Then it may be gone, and another one may have its
 * name since.
 */
export function wasDeleted(group: GroupName, orders: readonly TopicOrder[]): boolean {
  return eachOnce(orders.filter(o => o.do === 'delete' && group.startsWith(`${o.name}/`))).some(
    o => o.result !== 'fail',
  )
}

/** From the first question for these answers to the last answer. */
function spanOf(responses: readonly MetadataReading[]): {askedMs: number; answeredMs: number} {
  return {
    askedMs: Math.min(...responses.map(m => m.askedAtMs ?? m.atMs)),
    answeredMs: Math.max(...responses.map(m => m.atMs)),
  }
}

/** The last order about each topic, if it was acknowledged before the nodes were asked. All of them have to show it. */
export function lastAcknowledged(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): TopicOrder[] {
  const {askedMs, answeredMs} = spanOf(responses)
  const given = eachOnce(orders).filter(o => o.atMs < answeredMs && o.result !== 'fail')
  const last = new Map(given.sort((a, b) => a.endedAtMs - b.endedAtMs || 0).map(o => [o.name, o]))
  return [...last.values()].filter(o => o.result === 'ok' && o.endedAtMs <= askedMs)
}

/** Where a node does not show what was acknowledged. */
export function notCarriedOut(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): WrongTopic[] {
  return lastAcknowledged(orders, responses).flatMap(order =>
    responses.flatMap(({node, topics}) => {
      const text = whyNotCarriedOut(order, topics[order.name]?.partitions)
      return text === undefined ? [] : {node, text: `n${node} ${text}`}
    }),
  )
}

/** `has`: how many partitions the node says that the topic has; undefined: it has no such topic. */
function whyNotCarriedOut(order: TopicOrder, has: number | undefined): string | undefined {
  const {do: what, name, partitions, through} = order
  if (what === 'delete') return has === undefined ? undefined : `still has ${name}, deleted through n${through}`
  const [done, to] = what === 'create' ? ['created', 'with'] : ['enlarged', 'to']
  if (has === undefined) return `does not list ${name}, ${done} through n${through}`
  return has === partitions ? undefined : `has ${name} with ${has} partitions, ${done} ${to} ${partitions}`
}

/** The topics that the nodes tell of, without those that were being changed while they were asked. */
export function unchangedTopics(orders: readonly TopicOrder[], responses: readonly MetadataReading[]): string[] {
  const {askedMs, answeredMs} = spanOf(responses)
  const changing = new Set(eachOnce(orders).flatMap(o => (o.atMs < answeredMs && o.endedAtMs > askedMs ? o.name : [])))
  const told = new Set(responses.flatMap(m => Object.keys(m.topics)))
  return [...told].filter(name => !changing.has(name)).sort()
}

/** Where a node says something else of an unchanged topic than the first node that knows it. */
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
