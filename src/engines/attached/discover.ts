import {lookup} from 'node:dns/promises'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {KafkaCluster} from '../../client/metadata.ts'
import {DESCRIBE_QUORUM, describeQuorum} from '../../client/quorum.ts'
import {type AttachedNode, nodeOfBroker, type Runs} from '../../contracts/attached.ts'
import {nodeClock} from '../../io/node/clock.ts'
import {nodeNetwork} from '../../io/node/network.ts'
import type {Address} from '../../io/ports.ts'
import {isHost} from './command.ts'

const PORTS = {clock: nodeClock, network: nodeNetwork, foreign: {}}
/** Brokers in KRaft mode support this API. The embedded broker does not, because its members change in another way. */
const UNREGISTER_BROKER = 64
const BROKER_MAX = 9_998

export interface Discovered {
  nodes: AttachedNode[]
  runs?: Runs
  shift?: 1
  separateControllers?: true
}

/** Asks the brokers of a cluster who they are and what they support, one after the other until one answers. */
export async function discover(bootstrap: readonly Address[], withinMs: number): Promise<Discovered> {
  const cluster = new KafkaCluster(PORTS, bootstrap, 'chronik')
  const silent: string[] = []
  try {
    for (const at of bootstrap) {
      try {
        await cluster.refresh([], withinMs, cluster.to(at))
        const apis = await cluster.to(at).versions(withinMs)
        const runs = runsOf(apis, cluster.clusterId)
        const quorum = runs === 'kafka' && (await describeQuorum(cluster.to(at), withinMs).catch(() => undefined))
        const isSeparate = typeof quorum === 'object' && quorum.voters.some(v => !cluster.brokers.has(v.node))
        return {...nodesOf(cluster.brokers), runs, separateControllers: isSeparate || undefined}
      } catch (error) {
        if (error instanceof ChronikError) throw error
        silent.push(`${at.host}:${at.port} ${messageOf(error)}`)
      }
    }
  } finally {
    cluster.close()
  }
  throw new ChronikError(
    'CHRONIK_NO_BROKER',
    EXIT.environment,
    `No broker responds: ${silent.map(s => oneLine(s)).join('; ')}.`,
  )
}

/**
 * Clients go on to the addresses that brokers advertise. A sentence for each that this machine cannot resolve, as the
 * name of a container.
 */
export async function unresolvable(
  {nodes, shift}: Discovered,
  resolve: (host: string) => Promise<unknown> = lookup,
): Promise<string[]> {
  const found = await Promise.allSettled(nodes.map(({host}) => resolve(host)))
  return nodes
    .filter((_, i) => found[i].status === 'rejected')
    .map(({node, host, port}) => `Broker ${node - (shift ?? 0)} advertises ${host}:${port}`)
    .map(who => `${who}, which this machine cannot resolve (advertised.listeners).`)
}

/** What the brokers run, by the APIs that they support and by the form of their cluster's id. */
function runsOf(apis: ReadonlyMap<number, unknown>, clusterId: string | undefined): Runs | undefined {
  if (!apis.has(DESCRIBE_QUORUM)) return undefined
  if (apis.has(UNREGISTER_BROKER)) return 'kafka'
  return /^[0-9a-f]{32}$/.test(clusterId ?? '') ? 'embedded' : undefined
}

function nodesOf(brokers: ReadonlyMap<number, Address>): Pick<Discovered, 'nodes' | 'shift'> {
  const refuse = (message: string): ChronikError => new ChronikError('CHRONIK_NOT_ATTACHED', EXIT.environment, message)
  if (brokers.size === 0) throw refuse('The Metadata response lists no brokers.')
  const shift = brokers.has(0) ? 1 : undefined
  const nodes = [...brokers]
    .map(([broker, {host, port}]) => {
      if (!isHost(host))
        throw refuse(`Broker ${broker} advertises "${oneLine(host).slice(0, 80)}", which is not a valid host name.`)
      if (broker < 0 || broker > BROKER_MAX)
        throw refuse(`Broker id ${broker} is outside the supported range, 0 to ${BROKER_MAX}.`)
      if (port < 1 || port > 65_535) throw refuse(`Broker ${broker} advertises the invalid port ${port}.`)
      return {node: nodeOfBroker(broker, shift), host, port}
    })
    .sort((a, b) => a.node - b.node)
  return {nodes, shift}
}
