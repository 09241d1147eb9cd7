import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, Index} from '../../base/ids.ts'
import type {DecodedEntry, GroupLogs} from '../../cluster/replica-logs/model.ts'
import {ClusterLogs, whyNoLogs} from '../../cluster/replica-logs/read/cluster-logs.ts'
import {clusterReader} from '../../engines/find-reader.ts'
import type {ReplicaFeed} from '../tui/host.ts'
import {HighWatermarks} from './high-watermarks.ts'

const REFRESH_MS = 400
/** A long log is first read in slices of this length, so that keys stay responsive. */
const SLICE_MS = 200
/** After that, reading uses at most this share of a core. */
const CPU_SHARE = 0.04

export class ClusterReplicaFeed implements ReplicaFeed {
  readonly #group: GroupName
  readonly #highWatermarks = new HighWatermarks()
  #files: ClusterLogs | undefined
  #logs: GroupLogs | undefined
  #dueAtMs = 0

  constructor(group: GroupName) {
    this.#group = group
  }

  isDue(): boolean {
    return performance.now() >= this.#dueAtMs
  }

  async read(snapshot: ClusterSnapshot): Promise<GroupLogs | undefined> {
    // A feed that throws is not read again.
    this.#dueAtMs = Infinity
    const whyNot = whyNoLogs(snapshot)
    if (whyNot) throw new Error(whyNot)
    this.#files ??= new ClusterLogs(await clusterReader(snapshot))
    const withHighWatermarks = await this.#highWatermarks.fetch(snapshot, this.#logs)
    const before = process.cpuUsage()
    const [logs]: Array<GroupLogs | undefined> = this.#files.read(snapshot, [this.#group], SLICE_MS)
    const {user, system} = process.cpuUsage(before)
    const pauseMs = Math.max(REFRESH_MS, (user + system) / 1_000 / CPU_SHARE)
    this.#dueAtMs = performance.now() + (logs && this.#logs ? pauseMs : 0)
    this.#logs = logs
    return logs && withHighWatermarks(logs)
  }

  async entry(node: NodeView, index: Index): Promise<DecodedEntry | undefined> {
    return this.#files?.entry(node, this.#group, index)
  }

  close(): void {
    this.#highWatermarks.close()
  }
}
