// The clients that a cluster's engine supplies, bound to that cluster's ports and options.
import type {Broker, ClientFactory, LogClientFactory} from '../base/contracts/log-client.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {readSpec} from '../cluster/supervisor/files/spec.ts'
import type {EngineClientFactory} from '../engines/api.ts'
import {portsFrom} from '../engines/defined/node.ts'
import {ATTACHED, engineOf} from '../engines/index.ts'
import type {WorkloadClients} from '../workloads/client-interfaces.ts'
import type {StoreCopies} from '../workloads/set/store-copies.ts'
import {ValueSets} from '../workloads/set/value-set.ts'

export interface EngineClients {
  /** For the basic workload. Absent: the brokers speak Kafka's protocol. */
  log?: LogClientFactory
  /** What `log` has written, if the engine has no log. */
  sets?: ValueSets
  /** Present if those values are in a key-value store. */
  storeCopies?(brokers: () => readonly Broker[]): StoreCopies
  workloads: WorkloadClients
}

export async function engineClientsOf(cluster: ClusterSnapshot): Promise<EngineClients> {
  const definition = cluster.engine === ATTACHED ? undefined : (await engineOf(cluster)).definition
  if (!definition) return {workloads: {}}
  const options = readSpec(cluster.dir)?.engineOptions ?? {}
  const withPorts = (broker: Broker) => ({...broker, ports: portsFrom(definition, broker.port)})
  const bound = <Client>(open: EngineClientFactory<Client, string>): ClientFactory<Client> => {
    return brokers => open(brokers.map(withPorts), {options})
  }
  const workloads: WorkloadClients = Object.fromEntries(
    Object.entries(definition.workloads ?? {}).map(([name, open]) => [name, open && bound<unknown>(open)]),
  )
  return {workloads, ...(definition.client ? {log: bound(definition.client)} : await setClients(workloads))}
}

async function setClients({kv, queue}: WorkloadClients): Promise<Omit<EngineClients, 'workloads'>> {
  const sets = new ValueSets()
  if (kv) {
    const {setsInStore} = await import('../workloads/set/in-store.ts')
    const {StoreCopies} = await import('../workloads/set/store-copies.ts')
    return {
      sets,
      log: async brokers => setsInStore(await kv(brokers), sets, async () => kv(brokers)),
      storeCopies: brokers => new StoreCopies(kv, brokers, sets),
    }
  }
  if (!queue) return {}
  const {setsInQueue} = await import('../workloads/set/in-queue.ts')
  return {sets, log: async brokers => setsInQueue(await queue(brokers), sets)}
}
