import type {NodeId} from '../ids.ts'
import type {FirstMembers} from './first-members.ts'
import type {Layout} from './layout.ts'
import type {ClusterSecurity} from './security.ts'

/** Every port listens here, unless the user opens the client ports with `--host`. */
export const LOOPBACK = '127.0.0.1'

/**
 * The configuration of a node: a JSON file (mode 0600) whose path is the program's only argument. The supervisor writes
 * it before each start.
 */
export interface NodeConfig extends FirstMembers, Layout {
  formatVersion: 1
  clusterId: string
  node: NodeId
  dataDir: string
  /** The directory id that the supervisor expects; the node itself relies on its `node.json`. */
  directoryId?: string
  /** Its disk comes from `cluster add` or `replace`. */
  isAdded?: true
  /** Where the node records what it has not synced, outside of `dataDir` (`--disk lossy`). Absent: a plain disk. */
  unsyncedDir?: string
  /** The address that is advertised to clients. */
  kafka: {host: string; port: number}
  /** The address on which the proxy of `kafka` listens. Absent: `kafka.host`. */
  listenHost?: string
  /** Where the node listens for Kafka clients when there is a relay at `kafka`. Absent: at `kafka` itself. */
  kafkaListen?: {path: string}
  raft: {host: string; port: number}
  /** Absent: the node has no shared proxies. */
  doors?: SharedProxies
  /** The shared secret with which peers authenticate; hex. */
  secret: string
  /** The security of the Kafka port. Absent: none. */
  security?: ClusterSecurity
  /** Unix socket of the control protocol. */
  controlPath: string
  /**
   * All *other* members: the address of each one's Raft port (or of a relay to it), and its advertised client address.
   */
  peers: Array<{
    node: NodeId
    raft: {host: string; port: number} | {path: string}
    kafka: {host: string; port: number}
    /** The directory id that the supervisor knows; the cluster's metadata is authoritative. */
    directoryId?: string
  }>
  /** The file descriptor to which the node writes its `ReadyLine`. Absent: it writes none. */
  readyFd?: number
  /** The crash point at which it exits, which may be during recovery. */
  dieAt?: string
  /** Exit when standard input closes (the supervisor died). */
  exitOnStdinEnd: boolean
  settings: NodeSettings
}

/** chronik's settings, under the names that `--set K=V` takes. */
export interface NodeSettings {
  /** `calm` makes all timeouts five times as long. */
  timing: 'normal' | 'calm'
  /**
   * `relay`: all connections go through the supervisor, which can cut and shape them. `direct`: they do not, for
   * benchmarks.
   */
  links: 'relay' | 'direct'
  /**
   * ACLs on a cluster without `--security acl`. `kept`: they are stored, but deny nothing. `enforced`: they apply to
   * the resources that they name, and all others are open.
   */
  acls: 'off' | 'kept' | 'enforced'
  /** The limits of one group commit: entries, bytes and time (docs/internals/formats.md). */
  'wal.profile': 'low' | 'medium' | 'high' | 'ultra'
  'segment.bytes': number
  /** A segment rolls at this age. */
  'segment.ms': number
  /** Defaults of topics; -1: no limit. */
  'retention.ms': number
  'retention.bytes': number
  'log.retention.check.interval.ms': number
  /** The number of applied entries between snapshots of the metadata group and `__consumer_offsets`. */
  'snapshot.interval.entries': number
  'min.insync.replicas': number
  'default.replication.factor': number
  'num.partitions': number
  'auto.create.topics.enable': boolean
  'replica.lag.time.max.ms': number
  'message.max.bytes': number
  /** The lifetime of a SASL session; 0: that of its connection. */
  'connections.max.reauth.ms': number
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

/** The last line that a node logs when its supervisor has died. The CLI reads the time of death from it. */
export const SUPERVISOR_GONE = 'The supervisor is gone: this node ends.'

/**
 * `node.json` identifies the node that a data directory belongs to. The supervisor writes it before the first start.
 */
export interface NodeIdentity {
  formatVersion: 1
  clusterId: string
  node: NodeId
  /** 16 random bytes, hex. */
  directoryId: string
}

/**
 * For brokers that advertise the same addresses to all peers and clients. A proxy listens at each, and identifies the
 * connecting process; the node listens behind it.
 */
export interface SharedProxies {
  /** The node's listening port minus that of its proxy. */
  listensAbove: number
  /** Absent: unknown. */
  peerProtocol?: 'kafka' | 'http2'
  /** The client port does not speak Kafka's protocol. */
  opaqueClients?: boolean
  /** Only clients connect to the client port, so the origin of its connections is not looked up. */
  exclusiveClientPort?: boolean
  /** Proxied ports other than the client and Raft ports, relative to the client port. */
  more: number[]
}
