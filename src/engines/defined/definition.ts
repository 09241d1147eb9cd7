import type {EngineContract} from '../../base/contracts/engine.ts'
import type {LoneRunner} from '../../base/contracts/lone-node.ts'
import type {Program, ReusableProcess} from '../../base/contracts/reusable-process.ts'
import type {EngineDefinition, EngineNode} from '../api.ts'

/** An engine file, or a built-in engine. Only a built-in one can have these further fields. */
export interface Definition<Port extends string = string> extends EngineDefinition<Port> {
  quirks?: Quirks
  /** The folder of the broker's files within a node's directory, where stored clusters do not have them in `data`. */
  dataFolder?: string
  /** Why the source lines of its file operations cannot be found. */
  whyNoSourceLines?: string
  /** How often `state` and `partitions` are polled while the node is quiet, and nothing asks. Default: 100. */
  pollMs?: number
  /** Neither the nodes nor this definition, apart from its clients, connect to an advertised client port. */
  exclusiveClientPort?: boolean
  /** `engines/deployment` reads the file of `--config`, so `configure` gets its settings as part of `set`. */
  readsDeployments?: boolean
  /** Every setting that the broker gets, by its own names, apart from those that identify the node. */
  sharedSettings?(node: EngineNode<Port>): Record<string, string>
  /** In place of `alone`, for a broker whose lone nodes share a process. Undefined: this machine cannot run that. */
  loneRunner?(node: EngineNode<Port>): Promise<LoneRunner<EngineNode<Port>> | undefined>
  /**
   * For a broker whose runtime starts slowly: a process that can run a node repeatedly, each time with new objects.
   * The crash search checks states in it. `start` gets the words of `command`, with the node's write tracking.
   */
  reusable?: {
    command(node: EngineNode<Port>): string[]
    start(program: Program, node: EngineNode<Port>): Promise<ReusableProcess>
    /** The period of the background work that could harm a recovered disk, with a margin. */
    backgroundMs: number
  }
  /** Before `repair`, for a broker that lists its groups in a file. Undefined: that file needs no repair. */
  repairListing?(node: EngineNode<Port>, context: ListingRepair): Promise<Relisted | undefined>
  /** What else an existing cluster needs for a change to take effect, a sentence each. */
  furtherSteps?(change: Change): string[]
}

export interface ListingRepair {
  /** The path of a backup, without the name of the file. */
  backupPrefix: string
  /** All topics, and the groups that other nodes hold with this one as a voter; or why those are not known. */
  askOthers(): Promise<{topics: ReadonlySet<string>; shared: ReadonlySet<string>} | {why: string}>
}

export interface Relisted {
  /** Absent: the file was intact, but listed the `deleted` groups. */
  damage?: {at: number; why: string}
  deleted: string[]
  /** How many groups it lists now, and how many of those have no log. */
  groups: number
  lost: number
  backup: string
}

/** The names of changed settings, and the releases before and after an upgrade. */
export interface Change {
  names: string[]
  from?: string
  to?: string
}

/** What one broker needs beyond the public fields. Each value replaces the one that chronik derives. */
export type Quirks = Partial<
  Pick<EngineContract, 'acknowledged' | 'cannot' | 'lacks' | 'damage' | 'maintenanceAddsFsyncs' | 'isCpuBound'>
>

/** False: its brokers speak Kafka's protocol. */
export function hasOwnClient({client, workloads}: Definition): boolean {
  return (client ?? workloads?.kv ?? workloads?.queue) !== undefined
}
