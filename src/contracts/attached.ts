import type {Credentials} from '../base/credentials.ts'
import type {NodeId} from '../base/ids.ts'

/** What the user's own commands can do to a node of an attached cluster. */
export const EXEC_VERBS = ['kill', 'stop', 'start', 'pause', 'resume', 'fetch'] as const

export type ExecVerb = (typeof EXEC_VERBS)[number]

/** The node for a broker's number. A negative number means "no broker", and becomes "no node". */
export function nodeOfBroker(broker: number, shift = 0): NodeId {
  return broker < 0 ? broker : broker + shift
}

/** What the nodes of an attached cluster may run. */
export type Runs = 'embedded' | 'kafka' | 'chronik-server'

/** A cluster that the lab did not start, as `cluster attach` was told; stored with the cluster. */
export interface AttachedOptions {
  /** What its nodes run, as their answers show. Absent: nothing that chronik knows the rules of. */
  runs?: Runs
  /** Added to a broker's number to get its node's: there may be a broker 0, while node 0 means "none". */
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
  /** The folder in which those commands run. */
  cwd: string
}

/**
 * Elections cannot be observed, and only partitions show how the brokers are: they answer no DescribeQuorum (Kafka with
 * ZooKeeper, Redpanda, a missing ACL), or the quorum runs on other nodes.
 */
export function hidesQuorum(
  attached: Pick<AttachedOptions, 'runs' | 'separateControllers' | 'quorumDenied'> | undefined,
): boolean {
  return attached !== undefined && Boolean(!attached.runs || attached.separateControllers || attached.quorumDenied)
}

export interface AttachedNode {
  node: NodeId
  /** The address that its broker gives to clients. Port 0: the broker was down, and no other one knew it. */
  host: string
  port: number
  /** Its data directory, if this machine can read it while the node is down. */
  dataDir?: string
  /** Its log file, if this machine can read it. */
  logFile?: string
}
