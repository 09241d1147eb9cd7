import {lookup} from 'node:dns/promises'
import {type AttachedOptions, nodeOfBroker, type Runs} from '../../base/contracts/attached.ts'
import {LOOPBACK} from '../../base/contracts/node-config.ts'
import type {Credentials} from '../../base/credentials.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {clientPorts} from '../../base/io/node/client-ports.ts'
import type {Address} from '../../base/io/ports.ts'
import {oneLine} from '../../base/one-line.ts'
import {DESCRIBE_CONFIGS} from '../../protocol/client/admin.ts'
import {brokerConfigs} from '../../protocol/client/broker-configs.ts'
import type {ClientPorts} from '../../protocol/client/connection.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import {describeQuorum, type Quorum} from '../../protocol/client/quorum.ts'
import {registeredBrokers} from '../../protocol/client/registered-brokers.ts'
import type {Versions} from '../../protocol/client/versions.ts'
import {API_KEYS} from '../../protocol/kafka/generated/api-keys.ts'
import {isHost} from './command.ts'
import {diagnose} from './diagnose.ts'

/** Brokers in KRaft mode support this API. The embedded broker does not, because its members change in another way. */
const UNREGISTER_BROKER = 64
const BROKER_MAX = 9_998
const CLUSTER_AUTHORIZATION_FAILED = 31
/** A running voter fetches at least every 500 ms. */
const VOTER_SILENT_MS = 2_000

export type Discovered = Pick<AttachedOptions, 'nodes' | 'runs' | 'shift' | 'separateControllers' | 'quorumDenied'>

export interface BootstrapAddress extends Address {
  /** The id of the broker at this address, if the user gave it. */
  broker?: number
}

/** Tries the bootstrap addresses in turn, and returns the cluster's brokers and supported APIs. */
export async function discover(
  bootstrap: readonly BootstrapAddress[],
  withinMs: number,
  credentials: Credentials = {},
): Promise<Discovered> {
  const ports = clientPorts({...credentials})
  const cluster = new KafkaCluster(ports, bootstrap, 'chronik')
  const silent: string[] = []
  try {
    for (const at of bootstrap) {
      let apis: Versions | undefined
      try {
        apis = await cluster.to(at).versions(withinMs)
        if (apis.has(API_KEYS.Metadata) || !apis.has(API_KEYS.DescribeQuorum))
          return await describe(cluster, ports, at, bootstrap, withinMs)
        silent.push(`${at.host}:${at.port} is a controller listener: give the address of a broker`)
      } catch (error) {
        if (error instanceof ChronikError) throw error
        silent.push(`${at.host}:${at.port} ${await diagnose(at, error, credentials, apis !== undefined)}`)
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

async function describe(
  cluster: KafkaCluster,
  ports: ClientPorts,
  at: Address,
  bootstrap: readonly BootstrapAddress[],
  withinMs: number,
): Promise<Discovered> {
  const topics = await cluster.refresh(undefined, withinMs, cluster.to(at))
  if (cluster.brokers.size === 0) throw refuse('The Metadata response lists no brokers.')
  const apis = await cluster.to(at).versions(withinMs)
  const runs = runsOf(apis, cluster.clusterId)
  const registered =
    runs === 'kafka' ? await registeredBrokers(cluster.to(at), withinMs).catch(() => undefined) : undefined
  const quorum = runs && (await describeQuorum(cluster.to(at), withinMs).catch(() => undefined))
  // Metadata lists only the brokers that are up. Later sources of an address replace earlier ones.
  const brokers = new Map<number, Address | undefined>()
  for (const {replicas} of topics.flatMap(topic => topic.partitions))
    for (const id of replicas) if (id >= 0) brokers.set(id, undefined)
  if (typeof quorum === 'object' && !registered)
    for (const id of combinedNodesDown(quorum, cluster.brokers)) brokers.set(id, undefined)
  // The embedded broker names its client listeners there; Kafka names those of its controllers.
  if (typeof quorum === 'object' && runs === 'embedded')
    for (const {node, listeners} of quorum.nodes) brokers.set(node, listeners[0])
  for (const {broker, host, port} of bootstrap) if (broker !== undefined) brokers.set(broker, {host, port})
  for (const [id, address] of [...(registered ?? []), ...cluster.brokers]) brokers.set(id, address)
  const voters = runs === 'kafka' && typeof quorum === 'object' ? quorum.voters : undefined
  const isSeparate = voters
    ? voters.length !== brokers.size || voters.some(v => !brokers.has(v.node))
    : runs === 'kafka' && apis.has(DESCRIBE_CONFIGS.key) && (await isOnlyBroker(ports, at))
  return {
    ...nodesOf(brokers),
    runs,
    separateControllers: isSeparate || undefined,
    quorumDenied: quorum === CLUSTER_AUTHORIZATION_FAILED || undefined,
  }
}

/** For a cluster whose controllers do not respond. */
async function isOnlyBroker(ports: ClientPorts, at: Address): Promise<boolean> {
  const configs = await brokerConfigs(ports, [at])
  return configs?.find(config => config.name === 'process.roles')?.value === 'broker'
}

/** Where brokers are voters, a voter that has stopped fetching is taken for a broker that is down. */
function combinedNodesDown({voters, leader}: Quorum, up: ReadonlyMap<number, Address>): number[] {
  if (!voters.some(v => up.has(v.node))) return []
  const nowMs = Math.max(...voters.map(v => v.lastFetchMs))
  return voters.filter(v => v.node !== leader && nowMs - v.lastFetchMs > VOTER_SILENT_MS).map(v => v.node)
}

function refuse(message: string): ChronikError {
  return new ChronikError('CHRONIK_NOT_ATTACHED', EXIT.environment, message)
}

/**
 * Clients connect to the advertised addresses. Returns a message for each that this machine cannot resolve, such as the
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

/** Identifies the broker by its supported APIs and the form of its cluster id. */
function runsOf(apis: ReadonlyMap<number, unknown>, clusterId: string | undefined): Runs | undefined {
  if (!apis.has(API_KEYS.DescribeQuorum)) return undefined
  if (apis.has(UNREGISTER_BROKER)) return 'kafka'
  return /^[0-9a-f]{32}$/.test(clusterId ?? '') ? 'embedded' : undefined
}

function nodesOf(brokers: ReadonlyMap<number, Address | undefined>): Pick<Discovered, 'nodes' | 'shift'> {
  const shift = brokers.has(0) ? 1 : undefined
  const nodes = [...brokers]
    .map(([broker, address]) => {
      const {host, port} = address ?? {host: LOOPBACK, port: 0}
      if (!isHost(host))
        throw refuse(`Broker ${broker} advertises "${oneLine(host).slice(0, 80)}", which is not a valid host name.`)
      if (broker < 0 || broker > BROKER_MAX)
        throw refuse(`Broker id ${broker} is outside the supported range, 0 to ${BROKER_MAX}.`)
      if (address && (port < 1 || port > 65_535)) throw refuse(`Broker ${broker} advertises the invalid port ${port}.`)
      return {node: nodeOfBroker(broker, shift), host, port}
    })
    .sort((a, b) => a.node - b.node)
  return {nodes, shift}
}
