import type {Index} from '../../../base/ids.ts'
import type {Decompress} from '../../../base/io/ports.ts'
import type {ConfState} from '../../../protocol/wal/eraftpb.ts'
import {
  type CompactionState,
  decodePartitionState,
  encodePartitionState,
} from '../../../protocol/wal/partition-state.ts'
import type {Group} from '../group/group.ts'
import type {AppliedState} from './applied.ts'
import {type CompactableLog, compactLog} from './compact-log.ts'
import {type ClosedSegment, type CompactionPolicy, wantedCompaction} from './compaction-rule.ts'
import type {Newer} from './newest-records.ts'

/** How much of the log is read at a time; clients and other nodes come first in between. */
const READ_BYTES = 256 * 1024

/** What compacting uses of its node. */
export interface CompactingHost {
  /** Yields to the event loop. */
  pause(): Promise<void>
  decompress: Decompress
  log(line: string): void
}

/**
 * Compacts a partition's log up to its newest compaction command. The result becomes the snapshot at the start of the
 * log, and clients read the surviving records from memory.
 */
export class Compacting {
  readonly #at: {topic: string; partition: number}
  readonly #applied: AppliedState
  readonly #group: () => Group
  readonly #host: CompactingHost
  readonly #newer: Newer
  #running = false
  /** The last command that was executed or abandoned here. */
  #done: Index = 0
  /** The result did not fit on the disk. */
  #lackedSpace = false
  /** The members after these entries, until the next one. */
  #members: Array<{after: Index; confState: ConfState}> = []

  constructor(
    at: {topic: string; partition: number},
    applied: AppliedState,
    group: () => Group,
    host: CompactingHost,
    newer: Newer,
  ) {
    this.#at = at
    this.#applied = applied
    this.#group = group
    this.#host = host
    this.#newer = newer
  }

  /** Call before entries are applied, beginning with this index. */
  before(index: Index): void {
    const confState = this.#group().configuration
    if (this.#members[this.#members.length - 1]?.confState !== confState)
      this.#members.push({after: index - 1, confState})
  }

  /** Call at startup with the states from the segments' sidecars. */
  resumed(ends: ReadonlyArray<{index: Index; confState: ConfState}>): void {
    for (const {confState, index} of ends) this.#members.push({after: index, confState})
  }

  /** A command is neither executed nor abandoned on this replica. */
  get pending(): boolean {
    const command = this.#applied.compaction
    return command !== undefined && command.index > this.#done && command.index >= this.#group().log.firstIndex()
  }

  /** The compaction that the leader should propose now. */
  wanted(lastStableOffset: number, policy: CompactionPolicy, nowMs: number): ReturnType<typeof wantedCompaction> {
    if (this.pending) return undefined
    const {compaction: before, kept} = this.#applied
    return wantedCompaction({closed: this.#closed(), keptBytes: kept.bytes, lastStableOffset, before}, policy, nowMs)
  }

  /** A segment that was ended to shorten the log still counts as the one that is written to. */
  #closed(): ClosedSegment[] {
    const {applied, log} = this.#group()
    const {batches, nextOffset} = this.#applied
    const begins = log
      .segments()
      .filter(({shortened}, i) => i === 0 || !shortened)
      .map(({first}) => first)
    const closed: ClosedSegment[] = []
    for (const [i, next] of begins.slice(1).entries()) {
      if (next - 1 > applied) break
      const first = begins[i]
      closed.push({
        lastIndex: next - 1,
        bytes: log.bytesOf(first, next),
        firstTimestampMs: batches.firstTimestampMs(first),
        ...batches.within(first, next, nextOffset),
      })
    }
    return closed
  }

  /** Call periodically to retry after a full disk. */
  again(): void {
    if (this.#lackedSpace) this.#done = 0
    this.#lackedSpace = false
    this.run()
  }

  /** Call when something was applied or synced. */
  run(): void {
    const command = this.#applied.compaction
    if (!command || this.#running || !this.pending) return
    const group = this.#group()
    if (!group.closed && group.log.syncedIndex >= command.index) void this.#run(group, command)
  }

  async #run(group: Group, command: CompactionState): Promise<void> {
    this.#running = true
    const why = await this.#execute(group, command)
    this.#running = false
    this.#done = command.index
    if (why !== undefined && !group.closed) this.#host.log(`${group.name} stays as long as it is: ${why}`)
    // The next command may have arrived meanwhile, and a sleeping group gets no turn.
    this.run()
  }

  /** Returns why the log is not compacted; undefined when it is. */
  async #execute(group: Group, command: CompactionState): Promise<string | undefined> {
    const {log} = group
    const snapshot = log.snapshot()
    const begun = snapshot === 'pending' ? undefined : snapshot
    const {index} = command
    const view: CompactableLog = {
      state: begun?.data,
      firstIndex: (begun?.metadata.index ?? 0) + 1,
      applied: group.applied,
      read: async (low, high) => {
        await this.#host.pause()
        return group.closed ? [] : log.read(low, high + 1, READ_BYTES)
      },
    }
    const found = await compactLog(this.#at, view, command, this.#host.decompress, this.#newer)
    if (typeof found === 'string') return found
    const {changed, state} = found
    const known = this.#members.findLast(({after}) => after <= index && after >= changed)
    const confState = known?.confState ?? (changed === 0 ? begun?.metadata.confState : undefined)
    const term = log.term(index)
    if (group.closed || !confState || typeof term !== 'number') return 'its members at that time are not known'
    const data = encodePartitionState(state)
    if (!(await log.compact({data, metadata: {index, term, confState}}))) {
      this.#lackedSpace = true
      return 'there is no free space for the result'
    }
    // Views of the snapshot, which is in memory anyway.
    if (!group.closed) this.#applied.compacted(index, decodePartitionState(data))
    this.#host.log(`${group.name} is compacted up to index ${index}: ${data.length} bytes are left of that`)
    return undefined
  }
}
