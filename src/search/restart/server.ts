// What the search needs from a temporary cluster.
import type {Restart, ServerPlan} from '../../base/contracts/restart-case.ts'
import type {EngineCalls} from '../../workloads/generated/catalogue.ts'

export type {EngineCalls}

/** A node has exited by itself, or does not start again. */
export interface Exit {
  message: string
  output: string[]
  /** A segmentation fault or a runtime error, which no circumstance excuses. */
  isCrash: boolean
}

/** How to run a node without chronik. `dir` stands for any directory. */
export interface NodeLaunch {
  dir: string
  command: string[]
  cwd?: string
  env: Record<string, string>
  /** By their paths in `dir`. */
  files: Record<string, string>
  dataDir: string
  client: {host: string; port: number}
}

/** Its nodes are running, on empty disks. */
export interface Server {
  /** For `GeneratedCalls.connect`. */
  readonly nodes: readonly unknown[]
  /** `absence` stops the last node, and the others end all nodes. */
  end(how: Restart): Promise<void>
  /** Starts the nodes that are down. `exit` reports one that fails. */
  start(): Promise<void>
  exit(): Promise<Exit | undefined>
  /** What each node has printed. */
  output(): string[]
  /** Ends the nodes, and writes their formatted data directories into `dir`. */
  export(dir: string): Promise<NodeLaunch[]>
  close(): Promise<void>
}

export interface Servers {
  readonly calls: EngineCalls
  /** The numbers of nodes that a plan may have. */
  readonly sizes: readonly number[]
  /** Why no plan may have a power loss. */
  readonly whyNoPowerLoss?: string
  /** How long a running node may take to serve. */
  readonly servesWithinMs: number
  /** A control waits as long as the restart has taken, and at least this long, for changes that only need time. */
  readonly controlMinMs: number
  open(plan: ServerPlan, signal: AbortSignal): Promise<Server>
}
