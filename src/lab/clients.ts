import {KAFKA_FEATURES, unmetNeed} from '../base/contracts/capabilities.ts'
import {brokersOf, isBroker} from '../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {GENERATED_CALLS, WORKLOAD_NAMES} from '../base/contracts/workload-names.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import type {Address} from '../base/io/ports.ts'
import type {Operation} from '../checks/evidence.ts'
import {type Judgement, unknown} from '../checks/verdict.ts'
import {accessTo} from '../cluster/supervisor/access.ts'
import {contractOf} from '../engines/index.ts'
import {type CheckedClient, LogClientSource, TOPIC_MISSING} from '../workloads/clients/checked-client.ts'
import type {LogDriver} from '../workloads/clients/driver.ts'
import {KafkaDriver} from '../workloads/clients/kafka-driver.ts'
import {kafkaLogClient} from '../workloads/clients/kafka-log-client.ts'
import {LogClientDriver} from '../workloads/clients/log-client-driver.ts'
import {kafkaNodeFetcher, type NodeFetcher} from '../workloads/clients/node-reader.ts'
import type {Availability} from '../workloads/drain.ts'
import type {StoreCopies} from '../workloads/set/store-copies.ts'
import type {ValueSets} from '../workloads/set/value-set.ts'
import {FULL_SUPPORT, OWN_CLIENT_SUPPORT, type Support} from '../workloads/support.ts'
import {callTargetOf} from './call-target.ts'
import type {LabCluster} from './cluster.ts'
import {engineClientsOf} from './engine-clients.ts'
import {MalformedResponses} from './malformed-responses.ts'
import type {WorkloadAccess} from './workloads.ts'

const CREATE_MS = 10_000
/** A metadata leader gets this long to apply its log, and to find a topic in it. */
const MISSING_MS = 10_000

/** How a lab's workloads reach the cluster, and what they can do there. */
export interface LabClients extends Support, WorkloadAccess {
  /** The broker takes a `segment.bytes` of a few KiB. */
  hasSmallSegments: boolean
  isUp(node: NodeId): boolean
  /** A new set of clients. It is a `KafkaDriver` if `kafkajs` is true. */
  driver(): LogDriver
  /** A new set of clients that are given only this node's address. The caller spaces their calls. */
  driverOf(node: NodeId): LogDriver
  /** Opens the engine's own client. Absent if it has none. */
  openOwn?(): CheckedClient
  nodeFetcher(node: NodeId, name: string): NodeFetcher
  storeCopies?: StoreCopies
  /** What the clients have written, if the engine has no log. */
  sets?: ValueSets
  addressOf(node: NodeId): Address
  /** The addresses of the nodes that serve clients and are not paused. */
  bootstrap(): string[]
  isTopicMissing(topic: string): Promise<boolean>
  missingForMs?: number
  availability?: Availability
  /** Present if the log client has broken its contract. The run must then not pass. */
  violation(): Judgement | undefined
  /** Observations for the report that are no verdicts. */
  findings(history: readonly Operation[]): string[]
}

/** Chooses the engine's own client if it has one, else kafkajs if the broker supports it, else chronik's client. */
export async function labClients(cluster: LabCluster): Promise<LabClients> {
  const snapshot = cluster.snapshot()
  const malformed = new MalformedResponses()
  const access = accessTo(snapshot, {malformed: malformed.add})
  const {log: own, workloads: ownClients, storeCopies, sets} = await engineClientsOf(snapshot)
  const support = own ? OWN_CLIENT_SUPPORT : await probe(snapshot, access, malformed)
  const brokers = () => brokersOf(cluster.snapshot()).map(({id, kafka}) => ({id, ...kafka}))
  const source = support.kafkajs ? undefined : new LogClientSource(own ?? kafkaLogClient(access), brokers)
  // A paused node accepts a connection and never responds, and kafkajs would not try another.
  const bootstrap = (): string[] => {
    const {bootstrap: served, nodes} = cluster.snapshot()
    const paused = nodes.flatMap(n => (n.state === 'paused' ? [`${n.kafka.host}:${n.kafka.port}`] : []))
    return served.filter(address => !paused.includes(address))
  }
  const addressOf = (node: NodeId): Address => {
    if (!isBroker(snapshot, node))
      throw new ChronikError(
        'CHRONIK_LAB',
        EXIT.usage,
        `n${node} is a controller and serves no clients: use cluster.brokers`,
      )
    return cluster.snapshot().nodes.find(n => n.id === node)?.kafka ?? {host: '127.0.0.1', port: 0}
  }
  const background = support.unsupported.background ?? whyNoBackground(cluster)
  const workloads = WORKLOAD_NAMES.map(name => [
    name,
    cluster.whyNot(name) ?? (ownClients[name] ? undefined : support.unsupported[name]),
  ])
  const whyNoGenerated =
    cluster.whyNot(GENERATED_CALLS) ??
    (cluster.isTemporary ? undefined : 'generated calls run only on a temporary cluster')
  return {
    ownClients,
    generated: whyNoGenerated === undefined ? callTargetOf(() => cluster.snapshot()) : undefined,
    brokers,
    kafkajs: support.kafkajs,
    // An engine that is limited to acks=1 implements too little of the protocol for a second library.
    platformatic: support.kafkajs && support.platformatic && cluster.acks === 'all',
    unsupported: {
      ...declaredUnsupported(snapshot),
      ...support.unsupported,
      ...(background && {background}),
      ...Object.fromEntries(workloads),
      [GENERATED_CALLS]: whyNoGenerated,
    },
    access,
    hasSmallSegments: cluster.differsFromKafka.includes('small-segments'),
    bootstrap,
    addressOf,
    isUp: node => cluster.snapshot().nodes.some(({id, state}) => id === node && state === 'up'),
    openOwn: own && source && (() => source.open()),
    nodeFetcher: (node, name) => (own && source ? source.open(node) : kafkaNodeFetcher(access, addressOf(node), name)),
    storeCopies: storeCopies?.(brokers),
    sets,
    driver: () =>
      source
        ? new LogClientDriver(source, Math.max(CREATE_MS, cluster.failoverTimeoutMs))
        : new KafkaDriver(bootstrap, access),
    driverOf: node => {
      const ofNode = source ?? new LogClientSource(kafkaLogClient(access), brokers)
      return new LogClientDriver({open: () => ofNode.open(node, {isPaced: true})}, CREATE_MS)
    },
    // With an own client there is no second source, so its report counts if a quorum is running without faults.
    isTopicMissing: async topic => (own ? isServing(cluster.snapshot()) : cluster.isTopicMissing(topic)),
    missingForMs: own && (cluster.has('raft-state') ? MISSING_MS : cluster.failoverTimeoutMs),
    availability: {
      isHealed: () => cluster.isHealed && source?.violation === undefined,
      withinMs: cluster.failoverTimeoutMs,
    },
    violation: () =>
      source?.violation === undefined
        ? undefined
        : unknown({
            reason: 'error',
            expected: 'results as the LogClient interface defines them',
            seen: source.violation,
            because: `the history cannot be trusted: ${source.violation}`,
          }),
    findings: history => {
      malformed.addFrom(history)
      return [...malformed.findings, ...(source ? failedFinalRead(history) : [])]
    },
  }
}

function declaredUnsupported(snapshot: ClusterSnapshot): Support['unsupported'] {
  const {lacks} = contractOf(snapshot)
  const reasons = [...KAFKA_FEATURES, 'offsets' as const].map(feature => [feature, unmetNeed(lacks, [feature])?.reason])
  return Object.fromEntries(reasons.filter(([, reason]) => reason !== undefined))
}

/** If no node responds, everything is attempted, and the workloads report the errors. */
async function probe(snapshot: ClusterSnapshot, access: Access, malformed: MalformedResponses): Promise<Support> {
  for (const node of brokersOf(snapshot).filter(n => n.state === 'up')) {
    const support = await malformed.tryApiVersions(clientPorts(access), node.kafka)
    if (support) return support
  }
  return FULL_SUPPORT
}

function whyNoBackground({acks, isTemporary, syncsOnlyWith}: LabCluster): string | undefined {
  if (!isTemporary) return 'the background workload runs only on a temporary cluster'
  if (acks !== 'all') return 'the engine supports only acks=1'
  if (syncsOnlyWith !== undefined) return `without ${syncsOnlyWith}, the engine may lose any data in a power loss`
  return undefined
}

function isServing({health, nodes, quorum}: ClusterSnapshot): boolean {
  const up = nodes.filter(n => n.state === 'up')
  if (health === 'NO LEADER') return false
  return up.filter(n => !n.observer).length >= quorum && up.every(n => n.faults.length === 0)
}

function failedFinalRead(history: readonly Operation[]): string[] {
  const last = new Map(history.filter(o => o.final).map(o => [`${o.topic}/${o.partition}`, o.error]))
  const failed = [...last].find(([, error]) => error !== undefined)
  if (!failed) return []
  const [log, error] = failed
  return [`The final read of ${log} failed: ${error === TOPIC_MISSING ? 'the topic was not found' : error}.`]
}
