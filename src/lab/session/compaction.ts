// Asks the brokers which topics they compact.
import {clientPorts} from '../../base/io/node/client-ports.ts'
import {topicConfig} from '../../protocol/client/admin.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import type {LabClients} from '../clients.ts'

const REQUEST_MS = 2_000

/** The topics that are compacted, and those for which no broker tells. */
export type Compaction = ReadonlyMap<string, 'compacted' | 'unknown'>

export async function compactionOf(
  clients: Pick<LabClients, 'access' | 'brokers' | 'isUp'>,
  topics: readonly string[],
): Promise<Compaction> {
  const found = new Map<string, 'compacted' | 'unknown'>()
  const brokers = clients.brokers().filter(({id}) => clients.isUp(id))
  const cluster = new KafkaCluster(clientPorts(clients.access), brokers, 'chronik')
  const ask = async (topic: string): Promise<void> => {
    // Each request goes to the next broker.
    const responses = brokers.map(async () => {
      return (await topicConfig(cluster, topic, 'cleanup.policy', REQUEST_MS)) ?? Promise.reject(new Error('no policy'))
    })
    const policy = await Promise.any(responses).catch(() => undefined)
    if (policy === undefined) found.set(topic, 'unknown')
    else if (policy.includes('compact')) found.set(topic, 'compacted')
  }
  await Promise.all(topics.map(ask))
  cluster.close()
  return found
}
