import {lookUpTopic} from '../faults/topic-ids.ts'
import type {Verb} from './verb.ts'

/** A fault without probes does not queue, so that it can overlap the slow start of a node. */
function isImmediate({skipProbes}: {skipProbes?: boolean}): boolean {
  return skipProbes === true
}

/** Cuts nodes off from others, or from clients. */
export const partition: Verb<'partition'> = {
  waits: isImmediate,
  async run(action, cluster, {by}) {
    const who = action.who ? await cluster.chosen(action.who) : []
    return cluster.network.partition(
      action,
      who.map(n => n.config.node),
      by,
    )
  },
}

/** Adds latency, loss or a rate limit to links. */
export const link: Verb<'link'> = {
  waits: isImmediate,
  async run(action, cluster, {by}) {
    const who = action.who ? await cluster.chosen(action.who) : []
    return cluster.network.shape(
      action,
      who.map(n => n.config.node),
      by,
    )
  },
}

/** Arms a fault on matching Kafka requests or responses. */
export const request: Verb<'request'> = {
  async run(action, cluster, {by}) {
    // Throws for an unknown node.
    if (typeof action.from === 'number') cluster.node(action.from)
    const who = action.who ? await cluster.chosen(action.who) : cluster.nodes
    return cluster.network.requests.arm(
      action,
      who.map(n => n.config.node),
      {by, random: cluster.random, lookUp: topic => lookUpTopic(cluster.snapshot(), topic)},
    )
  },
}
