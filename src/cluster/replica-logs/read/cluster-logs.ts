import {relative} from 'node:path'
import {offers} from '../../../base/contracts/capabilities.ts'
import type {ClusterSnapshot, NodeView} from '../../../base/contracts/supervisor-protocol.ts'
import {messageOf} from '../../../base/errors.ts'
import type {GroupName, Index} from '../../../base/ids.ts'
import {syncedLengths} from '../../../disk/power-loss/synced-length.ts'
import type {DecodedLog, DiskReader} from '../../../engines/disk/reader.ts'
import {contractOf} from '../../../engines/index.ts'
import {unsyncedDirOf} from '../../supervisor/files/spec.ts'
import type {DecodedEntry, GroupLogs, LogKind, ReplicaLog, StoredLog} from '../model.ts'
import {holdsReplica, reportedSync, withNodeState} from '../node-state.ts'
import {LogIndex} from './log-index.ts'
import {type LogSource, sourceOf} from './source.ts'

type SourceOf = (group: GroupName) => LogSource | undefined

/** Why the logs of this cluster cannot be shown. */
export function whyNoLogs(snapshot: ClusterSnapshot): string | undefined {
  if (snapshot.attached?.files.length === 0)
    return 'the files of this cluster are not known: attach it with --node-dir N=PATH'
  return contractOf(snapshot).lacks?.['disk-reader'] && `the engine ${snapshot.engine} has no disk reader`
}

/** Follows logs in the data directories of a cluster, whether or not its nodes run. */
export class ClusterLogs {
  readonly #reader: DiskReader | undefined
  readonly #indexes = new Map<string, LogIndex>()

  /** Without a reader, no node has a log. */
  constructor(reader: DiskReader | undefined) {
    this.#reader = reader
  }

  /** Omits the groups that it could not finish in about `withinMs`. The next call continues with them. */
  read(snapshot: ClusterSnapshot, groups: readonly GroupName[], withinMs: number): GroupLogs[] {
    const untilMs = performance.now() + withinMs
    const nodes = snapshot.nodes
      .filter(({id}) => snapshot.attached?.files.includes(id) ?? true)
      .map(view => ({view, sourceIn: this.#sourcesIn(view.dataDir, groups)}))
    const found: GroupLogs[] = []
    for (const group of groups) {
      const replicas: ReplicaLog[] = []
      let kind: LogKind = 'raft'
      for (const {view, sourceIn} of nodes)
        try {
          const source = sourceIn(group)
          if (!source && !holdsReplica(view, group)) continue
          kind = source?.kind ?? kind
          const log = source ? this.#update(snapshot, view, group, {source, untilMs}) : {runs: []}
          if (!log) return found
          replicas.push(withNodeState(log, view, group))
        } catch (error) {
          replicas.push(withNodeState({runs: [], problem: messageOf(error)}, view, group))
        }
      found.push({group, kind, replicas})
      if (performance.now() > untilMs) break
    }
    return found
  }

  /** An entry that `read` has seen. */
  async entry(view: NodeView, group: GroupName, index: Index): Promise<DecodedEntry | undefined> {
    const source = this.#sourcesIn(view.dataDir, [group])(group)
    const item = source && this.#indexOf(view, group).find(source, index)
    if (!item) return undefined
    const {term, at, bytes} = item
    return {term, file: relative(view.dataDir, item.file), at, bytes, description: await source.describe(item, index)}
  }

  #update(
    snapshot: ClusterSnapshot,
    view: NodeView,
    group: GroupName,
    {source, untilMs}: {source: LogSource; untilMs: number},
  ): StoredLog | undefined {
    const index = this.#indexOf(view, group)
    const isRunning = view.state === 'up' || view.pid !== undefined
    if (!index.update(source, {isRunning, untilMs})) return undefined
    const log = index.log()
    if (isRunning && offers(contractOf(snapshot), 'pushed-changes'))
      return {...log, synced: reportedSync(log, view, group)}
    const lengths = snapshot.disk && syncedLengths(view.dataDir, unsyncedDirOf(snapshot.dir, view.id))
    return {...log, synced: lengths && index.syncedIndex(source, lengths)}
  }

  #indexOf({id}: NodeView, group: GroupName): LogIndex {
    const key = `${id} ${group}`
    const index = this.#indexes.get(key) ?? new LogIndex()
    this.#indexes.set(key, index)
    return index
  }

  /** The node's directory is listed once, when the first of `groups` is asked for. */
  #sourcesIn(dataDir: string, groups: readonly GroupName[]): SourceOf {
    let logs: DecodedLog[] | undefined
    return group => {
      logs ??= this.#reader?.logsOfNode(dataDir, groups.length === 1 ? group : undefined)
      const log = logs?.find(one => one.group === group && one.segments?.length !== 0)
      return log && sourceOf(dataDir, log)
    }
  }
}
