import type {Method, WorkloadClient} from '../calls/definition.ts'
import type {TopicReader} from '../calls/whole-reads.ts'

/** Nodes are named by their numbers, or by the broker's own ids if `available` is reported. */
export interface ReplicaSet {
  replicas: number[]
  /** Without a leader, none is. */
  inSync: number[]
  /** The broker has accepted a change, and does not report it complete. */
  isChanging: boolean
  /** The nodes that are online. Report them if the broker promises not to complete a change by counting on others. */
  available?: number[]
}

/** Changes the replicas of topics with one partition. Each change is one attempt, and returns once it is accepted. */
export interface MembershipClient extends WorkloadClient, TopicReader {
  /** Succeeds if the topic exists. It must accept writes with a single replica, too. */
  create: Method<{topic: string; replicas: number}>
  append: Method<{topic: string; value: string}, {offset: number}>
  /** Makes these nodes the replicas. If the client has `scale`, their number stays the same. */
  assign: Method<{topic: string; nodes: number[]}>
  /** Changes the number of replicas. The broker chooses the nodes. */
  scale?: Method<{topic: string; replicas: number}>
  /** Removes one replica. The broker chooses another node for it. */
  replace?: Method<{topic: string; node: number}>
  /** Successive results of one client must not go back in time. `null`: no such topic. */
  describe: Method<{topic: string}, ReplicaSet | null>
}

/** A call of a method that the client lacks fails. */
export type MembershipCalls = Required<MembershipClient>
