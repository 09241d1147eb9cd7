// Starts a node alone in the usual way, and reads it with what its engine has: `state`, local reads and `disk`.

import type {LoneRecovery, RecoveredLog} from '../../../../../base/contracts/lone-node.ts'
import {reportedIndexes} from '../../../../../base/contracts/reported-indexes.ts'
import {ChronikError} from '../../../../../base/errors.ts'
import {groupName, type NodeId} from '../../../../../base/ids.ts'
import {timeoutClock} from '../../../../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../../../../base/units.ts'
import {explanationIn} from '../../../../../cluster/supervisor/processes/node-output.ts'
import type {Image} from '../../../../../disk/power-loss/states/image.ts'
import type {DiskReader} from '../../../../../engines/disk/reader.ts'
import type {Engine} from '../../../../../engines/engine.ts'
import {diskReaderOf} from '../../../../../engines/find-reader.ts'
import type {LoneNodes} from '../../../subject.ts'
import type {ClusterTimeline} from '../cluster-timeline.ts'
import {describeFailure, LOG} from '../session.ts'
import {killStarting, type TracedCluster} from '../traced-cluster.ts'

const START_MS_MAX = 60_000
const READ_MS = 1_000
/** If its first reads all fail, a program needs a quorum for them. */
const FIRST_READS = 3

export class SupervisedNodes implements LoneNodes {
  readonly #cluster: TracedCluster
  readonly #disk: DiskReader | undefined
  #readsLeft: number

  constructor(cluster: TracedCluster, engine: Engine) {
    this.#cluster = cluster
    const reader = diskReaderOf(engine)
    // A reader with `evidence` finds the records inside the entries, so `#records` has them already.
    this.#disk = reader?.evidence ? undefined : reader
    const readsLocally = cluster.hasOwnClient && engine.contract.rules.localReads && cluster.lab.has('repeatable-reads')
    this.#readsLeft = readsLocally ? FIRST_READS : 0
  }

  get mayShowRecords(): boolean {
    return this.#readsLeft > 0 || this.#disk !== undefined || this.#cluster.lab.nodeDisks.records !== undefined
  }

  async recover(node: NodeId, disk: Image, timeline: ClusterTimeline): Promise<LoneRecovery> {
    const {lab} = this.#cluster
    const {dataDir} = this.#cluster.restoreAlone(node, disk, timeline)
    let groups: RecoveredLog[]
    let records: RecoveredLog['records']
    // A node that joins its cluster at its start may wait for its peers.
    const limitMs = Math.min(START_MS_MAX, this.#cluster.timeouts.withoutElectionMs('start'))
    let isLate = false
    const cancel = timeoutClock.after(limitMs, () => {
      isLate = killStarting(lab).length > 0
    })
    try {
      this.#cluster.setTracking('none')
      await lab.actUnrecorded({do: 'start', who: {nodes: [node]}, timeoutMs: 0}).finally(cancel)
      groups = await this.#groups(node)
      records = await this.#read(node)
      const failure = this.#failure(node)
      if (failure) return failure
    } catch (error) {
      if (isLate && error instanceof ChronikError)
        return {result: 'unavailable', message: `is not ready within ${formatDuration(limitMs)}`, output: []}
      const failure = error instanceof ChronikError && this.#failure(node)
      if (failure) return failure
      throw error
    } finally {
      await this.#cluster.kill()
    }
    const main = {name: LOG.topic, records: records ?? this.#records(dataDir), unapplied: this.#entries(dataDir)}
    return {result: 'recovered', logs: [...groups, main]}
  }

  #failure(id: NodeId): LoneRecovery | undefined {
    const [node] = this.#cluster.lab.snapshot().nodes.filter(one => one.id === id)
    const {failure, state} = node
    if (!failure && state !== 'refused') return undefined
    const result = failure?.notStarted ? 'unavailable' : 'exit'
    return {result, message: describeFailure(node), ...(failure ? explanationIn(failure.output) : {output: []})}
  }

  /** The groups of partitions may open later than the node is ready, so only that of the metadata is compared. */
  async #groups(node: NodeId): Promise<RecoveredLog[]> {
    const {lab} = this.#cluster
    if (!lab.has('raft-state')) return []
    const {group} = lab.snapshot()
    const state = await lab.seen(seen => seen.of(node), {withinMs: READ_MS})
    const name = `the Raft log ${group}`
    // A candidate has raised its term since the start.
    if (!state || state.role === 'candidate') return [{name}]
    const {lastIndex} = reportedIndexes(state)
    const end = lastIndex === undefined ? undefined : lastIndex + 1
    return [{name, term: state.term, vote: state.vote === 0 ? null : state.vote, end}]
  }

  async #read(node: NodeId): Promise<RecoveredLog['records']> {
    if (this.#readsLeft-- <= 0) return undefined
    const client = this.#cluster.clients.open(node)
    const records: Array<{offset: number; value: string}> = []
    try {
      for (let from = 0; ; ) {
        const fetched = await client.read(LOG, from, READ_MS)
        if ('error' in fetched) return undefined
        this.#readsLeft = Infinity
        records.push(...fetched.records)
        if (fetched.next <= from || fetched.next >= fetched.highWatermark) return records
        from = fetched.next
      }
    } finally {
      await client.close()
    }
  }

  #records(dataDir: string): RecoveredLog['records'] {
    const content = this.#cluster.lab.nodeDisks.records?.(dataDir)(groupName(LOG.topic, LOG.partition))
    return content && 'records' in content
      ? Array.from(content.records, ([offset, value]) => ({offset, value}))
      : undefined
  }

  #entries(dataDir: string): RecoveredLog['unapplied'] {
    try {
      return this.#disk
        ?.logsOfNode(dataDir)
        .flatMap(log => [...log.items])
        .flatMap(item =>
          (item.kind === 'Entry' || item.kind === 'Snapshot') && !item.overwritten
            ? [item.content ?? item.summary ?? '']
            : [],
        )
    } catch {
      // The writes in a disk that cannot be decoded then count as missing.
      return undefined
    }
  }
}
