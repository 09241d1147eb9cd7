import {createHash} from 'node:crypto'
import type {GroupReading} from '../../base/contracts/disk-reading.ts'
import type {NodeLive} from '../../base/contracts/node-state.ts'
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import {replicasOf} from '../../checks/replicas.ts'

/** What one disk holds. */
export interface DiskLogs {
  groups: readonly Pick<GroupReading, 'group' | 'lastIndex' | 'terms'>[]
  eachRecord(
    group: GroupName,
    range: {from: Index; to: Index},
    begin: () => (record: {index: Index; offset: number; value: unknown}) => void,
  ): void
}

/** The entries of one log that every reporting node has committed and synced. */
interface SharedPart {
  from: Index
  to: Index
  toldBy: NodeId[]
}

/**
 * The committed part of every log, for comparison between disks. It allows for a node that learns of a commit before
 * its own disk has the entry, that has compacted entries which others still hold, or that has no replica of a log.
 */
export class SharedLogs {
  readonly #parts = new Map<GroupName, SharedPart>()
  readonly #nodes: readonly Pick<NodeLive, 'node' | 'groups'>[]
  /** By node, a hash of each log on its disk. */
  readonly #disks = new Map<NodeId, ReadonlyMap<GroupName, string>>()
  readonly #read: (node: NodeId) => DiskLogs

  /** `read` returns the contents of a node's disk. It is called once for each disk that is needed. */
  constructor(nodes: readonly Pick<NodeLive, 'node' | 'groups'>[], read: (node: NodeId) => DiskLogs) {
    this.#nodes = nodes
    this.#read = read
    for (const {node, groups} of nodes)
      for (const {group, commit, synced, firstIndex} of groups.filter(g => !g.former)) {
        const part: SharedPart = this.#parts.get(group) ?? {from: 0, to: Number.POSITIVE_INFINITY, toldBy: []}
        part.from = Math.max(part.from, firstIndex)
        part.to = Math.min(part.to, commit, synced)
        part.toldBy.push(node)
        this.#parts.set(group, part)
      }
  }

  /**
   * SHA-256 (hex) of the terms and values of client records. It is equal for all nodes if the replicas of every log
   * are: for a log that this node does not replicate, the most common copy is used.
   */
  hashOf(node: NodeId): string {
    const hash = createHash('sha256')
    const live = this.#nodes.map(({groups}) => ({live: {groups, partitions: []}}))
    for (const [group, {from, to, toldBy}] of [...this.#parts].sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (to < from) continue
      const holds = toldBy.includes(node) || replicasOf(live, group)?.includes(node)
      const log = holds ? this.#logsOf(node).get(group) : mostFrequent(toldBy.map(n => this.#logsOf(n).get(group)))
      hash.update(`${group} ${log ?? 'none'}\n`)
    }
    return hash.digest('hex')
  }

  #logsOf(node: NodeId): ReadonlyMap<GroupName, string> {
    const known = this.#disks.get(node)
    if (known) return known
    const disk = this.#read(node)
    const logs = new Map(disk.groups.map(log => [log.group, this.#hashOfLog(log, disk)]))
    this.#disks.set(node, logs)
    return logs
  }

  #hashOfLog({group, lastIndex, terms}: DiskLogs['groups'][number], disk: DiskLogs): string {
    const {from, to} = this.#parts.get(group) ?? {from: 0, to: 0}
    const hash = createHash('sha256').update(`${Math.min(lastIndex, to)}\n`)
    terms.forEach((run, i) => {
      const next = terms[i + 1]?.from ?? Number.POSITIVE_INFINITY
      if (run.from <= to && next > from) hash.update(`${Math.max(run.from, from)} ${run.term}\n`)
    })
    let records = createHash('sha256')
    disk.eachRecord(group, {from, to}, () => {
      records = createHash('sha256')
      return r => void records.update(`${r.index} ${r.offset} ${r.value}\n`)
    })
    return hash.update(records.digest('hex')).digest('hex')
  }
}

/** Ties are broken by sort order, so that every node gets the same result. */
function mostFrequent(hashes: readonly (string | undefined)[]): string | undefined {
  const times = new Map<string | undefined, number>()
  for (const hash of [...hashes].sort()) times.set(hash, (times.get(hash) ?? 0) + 1)
  return [...times].sort((a, b) => b[1] - a[1])[0]?.[0]
}
