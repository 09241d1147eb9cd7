import {brokersOf} from '../../../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import {clientPorts} from '../../../base/io/node/client-ports.ts'
import {KafkaCluster} from '../../../protocol/client/metadata.ts'
import type {TopicNames} from '../../faults/errors/topic-names.ts'
import {accessTo} from '../access.ts'
import {PROBE_CLIENT_ID} from '../links/probe.ts'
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

const RESPONSE_MS = 5_000

/** Clients that already know a topic's id may never name the topic again. Empty if it does not exist. */
async function lookUpTopic(snapshot: ClusterSnapshot, topic: string): Promise<TopicNames> {
  const addresses = brokersOf(snapshot).map(node => node.kafka)
  const kafka = new KafkaCluster(clientPorts(accessTo(snapshot)), addresses, PROBE_CLIENT_ID)
  try {
    const topics = await kafka.refreshFromAll([topic], RESPONSE_MS)
    return new Map(topics.map(({id, name}) => [id, name]))
  } catch (error) {
    throw new ChronikError('CHRONIK_NOT_SEEN', EXIT.labState, `Cannot look up the topic's id: ${messageOf(error)}`)
  } finally {
    kafka.close()
  }
}
