import type {Credentials} from '../credentials.ts'
import type {NodeId} from '../ids.ts'

/** What the user's own commands can do to a node of an attached cluster. */
export const EXEC_VERBS = ['kill', 'stop', 'start', 'pause', 'resume', 'fetch'] as const

export type ExecVerb = (typeof EXEC_VERBS)[number]

/** The node id for a broker id. A negative one means "no broker", and becomes 0. */
export function nodeOfBroker(broker: number, shift = 0): NodeId {
  return broker < 0 ? broker : broker + shift
}

/** What the nodes of an attached cluster may run. */
export type Runs = 'embedded' | 'kafka' | 'chronik-server'

/** The options of `cluster attach`, stored with the cluster. */
export interface AttachedOptions {
  /** The broker, as identified from its responses. Absent: one whose rules chronik does not know. */
  runs?: Runs
  /** Added to a broker id to get the node id: there may be a broker 0, while node 0 means "none". */
  shift?: 1
  /** The voters of the metadata quorum are not the same nodes as the brokers. */
  separateControllers?: true
  /** The user is not authorised to send DescribeQuorum. */
  quorumDenied?: true
  /** From `--command-config`. */
  credentials?: Credentials
  /** The variables that selected the target of `exec` when the cluster was attached, such as DOCKER_HOST. */
  targets?: Record<string, string>
  nodes: AttachedNode[]
  /** A shell command for each verb, with placeholders for the node. */
  exec: Partial<Record<ExecVerb, string>>
  /** The working directory of those commands. */
  cwd: string
}

/**
 * Elections cannot be observed, and only partitions show the brokers' state: they do not serve DescribeQuorum (Kafka
 * with ZooKeeper, Redpanda, a missing ACL), or the quorum runs on other nodes.
 */
export function hidesQuorum(
  attached: Pick<AttachedOptions, 'runs' | 'separateControllers' | 'quorumDenied'> | undefined,
): boolean {
  return attached !== undefined && Boolean(!attached.runs || attached.separateControllers || attached.quorumDenied)
}

export interface AttachedNode {
  node: NodeId
  /** The advertised address. Port 0: the broker was down, and no other one knew its address. */
  host: string
  port: number
  /** Its data directory, if this machine can read it while the node is down. */
  dataDir?: string
  /** Its log file, if this machine can read it. */
  logFile?: string
}
