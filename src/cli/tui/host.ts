import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import type {DecodedEntry, GroupLogs} from '../../cluster/replica-logs/model.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import type {HostLine} from '../../lab/run-events.ts'
import type {Tone} from './lines.ts'
import type {MenuItem, MenuName} from './menu.ts'
import type {RowContent} from './model.ts'

/** Returns the rows that were added since the last call. A costly feed reads nothing while its pane is hidden. */
export type Feed = (isShown: boolean) => RowContent[]

/** The logs of one group's replicas. */
export interface ReplicaFeed {
  /** A costly log is read less often. */
  isDue(): boolean
  /** Undefined while a long log is being read. Throws if the engine's logs cannot be read. */
  read(snapshot: ClusterSnapshot): Promise<GroupLogs | undefined>
  entry(node: NodeView, index: Index): Promise<DecodedEntry | undefined>
  close(): void
}

/** A child process of the dashboard. */
export interface Running {
  pid: number | undefined
  done: Promise<{ok: boolean; last: string}>
  end(): void
}

export interface RunningVerify {
  runPath: string
  done: Promise<{end: string; tone: Tone}>
  interrupt(): void
}

/** What the dashboard shows when a menu opens. */
export interface MenuContext {
  snapshot: ClusterSnapshot
  group: GroupName
  selected: NodeId
}

/** The dashboard's I/O other than the terminal. `cli/dashboard-host.ts` implements it. */
export interface Host {
  /** Throws if no supervisor is running. */
  connect(): Promise<SupervisorClient>
  /** `LOST`: the supervisor died. `none`: the cluster does not exist. */
  clusterState(): 'starting' | 'up' | 'stopped' | 'LOST' | 'none'
  walFeed(group: string): Feed
  replicaFeed(group: GroupName): ReplicaFeed
  logFeed(node: NodeId): Feed
  /** Runs a chronik command on this cluster. */
  run(words: readonly string[], onLine: (text: string) => void): Running
  /** `chronik load` as a child that ends with this process. */
  load(): Running
  /** `chronik verify` on this cluster. */
  verify(suite: string, report: (line: HostLine) => void): RunningVerify
  menu(name: MenuName, context: MenuContext): MenuItem[]
  /** `chronik lab new NAME --from-events`. Returns the command that runs the lab. */
  saveLab(name: string): string
  /** Stops the cluster and keeps its data. */
  down(client: SupervisorClient): Promise<string>
}
