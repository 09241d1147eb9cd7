import type {NodeId} from '../base/ids.ts'
import type {FirstMembers} from './first-members.ts'
import type {Layout} from './layout.ts'
import type {ClusterSecurity} from './security.ts'

/** Every port listens here, unless the user opens the client ports with `--host`. */
export const LOOPBACK = '127.0.0.1'

/**
 * How a node is started: a JSON file (mode 0600) whose path is the program's only argument. The lab writes it before
 * each start; the node never does.
 */
export interface NodeConfig extends FirstMembers, Layout {
  formatVersion: 1
  clusterId: string
  clusterName: string
  node: NodeId
  dataDir: string
  /** The directory id that the lab expects; the node itself relies on its `node.json`. */
  directoryId?: string
  /** Where the node records what it has not synced, outside of `dataDir` (`--disk lossy`). Absent: a plain disk. */
  unsyncedDir?: string
  /** The address that Kafka clients are told. */
  kafka: {host: string; port: number}
  /** The address on which the proxy of `kafka` listens. Absent: `kafka.host`. */
  listenHost?: string
  /** Where the node listens for Kafka clients when there is a relay at `kafka`. Absent: at `kafka` itself. */
  kafkaListen?: {path: string}
  raft: {host: string; port: number}
  /** Absent: no doors stand at its addresses. */
  doors?: SharedProxies
  /** Peers prove with it that they belong to this cluster; hex. */
  secret: string
  /** How the Kafka port is guarded. Absent: not at all. */
  security?: ClusterSecurity
  /** Unix socket of the control protocol. */
  controlPath: string
  /**
   * All *other* members: where to reach the Raft port of each (a relay, or the node itself), and the address that its
   * Kafka clients are told.
   */
  peers: Array<{
    node: NodeId
    raft: {host: string; port: number} | {path: string}
    kafka: {host: string; port: number}
    /** Its directory id, as far as the lab knows; the cluster's metadata knows better. */
    directoryId?: string
  }>
  /**
   * The file descriptor for one JSON line that says whether the node is ready or refuses to start (`ReadyLine`).
   * Absent: no such line.
   */
  readyFd?: number
  /** The named point at which it crashes, which may be during recovery. Absent: none. */
  dieAt?: string
  /** Exit when standard input closes (the supervisor died). */
  exitOnStdinEnd: boolean
  settings: NodeSettings
}

/** Settings of engine and topics for `--set K=V`, under the names that users type. */
export interface NodeSettings {
  /** `normal`, or `calm`: 5 times as slow. */
  timing: 'normal' | 'calm'
  /**
   * `relay`: all connections go through the supervisor, which can cut and shape them. `direct`: they do not, for
   * benchmarks.
   */
  links: 'relay' | 'direct'
  /**
   * Access control lists on a cluster without `--security acl`. `kept`: clients may create and read them, and they
   * refuse nobody. `enforced`: they decide about the resources that they name, and all others are open. Absent in
   * clusters of earlier versions.
   */
  acls?: 'off' | 'kept' | 'enforced'
  /** How much one write and sync may gather: entries, bytes and time (docs/formats.md). */
  'wal.profile': 'low' | 'medium' | 'high' | 'ultra'
  'segment.bytes': number
  /** A segment that is older is closed, and a new one begins. */
  'segment.ms': number
  /** Defaults of topics; -1: no limit. */
  'retention.ms': number
  'retention.bytes': number
  'log.retention.check.interval.ms': number
  /** After how many applied entries a snapshot shortens the logs of the metadata group and `__consumer_offsets`. */
  'snapshot.interval.entries': number
  'min.insync.replicas': number
  'default.replication.factor': number
  'num.partitions': number
  'auto.create.topics.enable': boolean
  'replica.lag.time.max.ms': number
  'message.max.bytes': number
  /** How long a login lasts; 0: as long as its connection. Absent in clusters of earlier versions. */
  'connections.max.reauth.ms'?: number
}

export const DEFAULT_SETTINGS: NodeSettings = {
  timing: 'normal',
  links: 'relay',
  acls: 'off',
  'wal.profile': 'low',
  'segment.bytes': 250_000_000,
  'segment.ms': 1_800_000,
  'retention.ms': 604_800_000,
  'retention.bytes': -1,
  'log.retention.check.interval.ms': 30_000,
  'snapshot.interval.entries': 1_000,
  'min.insync.replicas': 2,
  'default.replication.factor': 3,
  'num.partitions': 3,
  'auto.create.topics.enable': true,
  'replica.lag.time.max.ms': 1_500,
  'message.max.bytes': 1_048_588,
  'connections.max.reauth.ms': 0,
}

/** What a node writes once to `readyFd` when it starts. */
export type ReadyLine =
  | {ready: {pid: number; incarnation: string; kafkaPort: number; raftPort: number; controlPath: string}}
  | {failed: {code: string; message: string; exitCode: number}}

/**
 * The last line that a node writes when its supervisor has died. The command line looks for it to say when that was.
 */
export const SUPERVISOR_GONE = 'The supervisor is gone: this node ends.'

/**
 * `node.json` in a data directory says which node it belongs to. The lab makes it before the first start; a broker
 * never does.
 */
export interface NodeIdentity {
  formatVersion: 1
  clusterId: string
  node: NodeId
  /** 16 random bytes, hex. */
  directoryId: string
}

/**
 * Some brokers tell everybody the same addresses of theirs. A door of the lab stands at each, and looks who dials; the
 * node itself listens behind it.
 */
export interface SharedProxies {
  /** How far above each door the node listens. */
  listensAbove: number
  /** Absent: unknown. */
  peerProtocol?: 'kafka' | 'http2'
  /** The client port does not speak Kafka's protocol. */
  opaqueClients?: boolean
  /** Doors besides those of Kafka and Raft, relative to the Kafka port. */
  more: number[]
}
