import {brokersOf} from '../../../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import {clientPorts} from '../../../base/io/node/client-ports.ts'
import {KafkaCluster} from '../../../protocol/client/metadata.ts'
import type {TopicNames} from '../../faults/errors/topic-names.ts'
import {accessTo} from '../access.ts'
import {PROBE_CLIENT_ID} from '../links/probe.ts'

const RESPONSE_MS = 5_000

/** Clients that already know a topic's id may never name the topic again. Empty if it does not exist. */
export async function lookUpTopic(snapshot: ClusterSnapshot, topic: string): Promise<TopicNames> {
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
