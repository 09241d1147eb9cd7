// chronik formats a static controller quorum, so only brokers come and go. A broker registers itself when it starts.

import {nodeClock} from '../../base/io/node/clock.ts'
import {nodeNetwork} from '../../base/io/node/network.ts'
import {LIST_REASSIGNMENTS, reassign} from '../../protocol/client/admin.ts'
import {KafkaCluster, METADATA} from '../../protocol/client/metadata.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {unregisterBroker} from '../../protocol/client/registered-brokers.ts'
import type {Membership, MembershipCall} from '../api.ts'

const REQUEST_MS = 4_000

export const membership: Membership = {
  staticQuorum: true,
  // Metadata lists a broker once it is unfenced.
  list: call =>
    withClient(call, async client => {
      const {brokers} = await client.any().ask(METADATA, {topics: [], allowAutoTopicCreation: false}, REQUEST_MS)
      return brokers.map(({nodeId}) => nodeId)
    }),
  remove: (node, call) =>
    withClient(call, async client => throwOnError(await unregisterBroker(client.any(), node.number, REQUEST_MS))),
  move: ({topic, partition, from, to}, call) =>
    withClient(call, async client => {
      const wanted = {topics: [{name: topic, partitionIndexes: [partition]}], timeoutMs: REQUEST_MS}
      const ongoing = await client.any().ask(LIST_REASSIGNMENTS, wanted, REQUEST_MS)
      throwOnError(ongoing.errorCode)
      if (ongoing.topics.some(({partitions}) => partitions.length > 0)) return
      const [seen] = await client.refresh([topic], REQUEST_MS)
      const current = seen?.partitions.find(p => p.partition === partition)?.replicas ?? []
      if (!current.includes(from.number) || current.includes(to.number)) return
      const replicas = current.map(node => (node === from.number ? to.number : node))
      throwOnError(await reassign(client, {topic, partition, replicas}, REQUEST_MS))
    }),
}

async function withClient<T>({via}: MembershipCall, run: (client: KafkaCluster) => Promise<T>): Promise<T> {
  const client = new KafkaCluster(
    {clock: nodeClock, network: nodeNetwork, negotiation: {}},
    [via.listen.client],
    'chronik',
  )
  return run(client).finally(() => client.close())
}

function throwOnError(code: number): void {
  if (code !== 0) throw new Error(nameOf(code))
}
