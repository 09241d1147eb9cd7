import type {Named} from './spots.ts'

/** A mutant that survives the simulator, and what was decided about it. */
export type Decided = Named &
  /** Why it does no harm, or … */
  (
    | {harmless: string}
    /** … the test that fails for it. */
    | {noticedBy: string}
  )

export const DECIDED: readonly Decided[] = [
  {
    file: 'src/broker/group/beat-plan.ts',
    code: 'return this.#isSmall || receiver?.shares === true || receiver?.saysNear === true',
    change: '=== becomes !== after receiver?.shares',
    noticedBy: 'test/broker/group/beat-plan.test.ts',
  },
  {
    file: 'src/broker/group/election-turns.ts',
    code: 'return this.#eager.size + this.#patient.size > 0',
    change: '> becomes >= after ager.size + this.#patient.size',
    noticedBy: 'test/broker/group/election-turns.test.ts',
  },
  {
    file: 'src/broker/group/group.ts',
    code: "if (this.#closed || this.raft.role !== 'leader') return false",
    change: '!== becomes === after this.raft.role',
    noticedBy: 'test/broker/group/groups.test.ts',
  },
  {
    file: 'src/broker/group/group.ts',
    code: 'if (this.#caughtUp.term !== term) atMs.clear()',
    change: '!== becomes === after this.#caughtUp.term',
    noticedBy: 'test/broker/group/groups.test.ts',
  },
  {
    file: 'src/broker/group/groups.ts',
    code: 'if (this.#scheduled) return',
    change: 'the guard is taken out',
    harmless: 'more turns are scheduled, and find no work',
  },
  {
    file: 'src/broker/group/patience.ts',
    code: 'return quickest[Math.min(others, quickest.length) - 1] ?? 0',
    change: '- 1 is dropped after h.min(others, quickest.length)',
    noticedBy: 'test/broker/group/patience.test.ts',
  },
  {
    file: 'src/broker/kafka/client.ts',
    code: 'if (this.#unreadTimer === undefined && this.connection.bufferedBytes() > 0) this.#watchUnread()',
    change: '> becomes >= after his.connection.bufferedBytes()',
    harmless: 'a timer runs though nothing waits; it drops only a client that has taken no byte for all its time',
  },
  {
    file: 'src/broker/members/outsider.ts',
    code: 'if (metadata?.leader !== 0) this.#silent = undefined',
    change: '!== becomes === after metadata?.leader',
    noticedBy: 'test/broker/members/outsider.test.ts',
  },
  {
    file: 'src/broker/node.ts',
    code: 'this.#groups.start()',
    change: 'it comes after the next statement',
    harmless: 'both only set timers',
  },
  {
    file: 'src/broker/partition/batch-index.ts',
    code: 'if (this.#base[middle] <= offset) low = middle',
    change: '<= becomes < after this.#base[middle]',
    noticedBy: 'test/broker/partition/batch-index.test.ts',
  },
  {
    file: 'src/broker/partition/partition.ts',
    code: 'const ready = this.#fetches.filter(f => all || f.offset < (f.committed ? lastStableOffset : highWatermark))',
    change: '< becomes <= after f.offset',
    harmless: 'a reader that waits looks once more, finds nothing, and waits again',
  },
  {
    file: 'src/broker/partition/topics.ts',
    code: "await disk.syncDir('wal')",
    change: 'nobody awaits it',
    noticedBy: 'test/broker/partition/topics.test.ts',
  },
  {
    file: 'src/broker/peers/heartbeat.ts',
    code: 'if (!isCount(beat.n) || !isCount(beat.e)) return undefined',
    change: 'the guard is taken out',
    noticedBy: 'test/broker/peers/heartbeat.test.ts',
  },
  {
    file: 'src/broker/peers/peers.ts',
    code: 'return type === MessageType.MsgApp && entries.length === 0 && group !== METADATA_GROUP',
    change: '=== becomes !== after type',
    noticedBy: 'test/broker/peers/peers.test.ts',
  },
  {
    file: 'src/broker/peers/snapshot-link.ts',
    code: 'this.#timer?.cancel()',
    change: 'it comes after the next statement',
    harmless: 'the timer and the connection do not know of one another',
  },
  {
    file: 'src/raft/inflights.ts',
    code: 'return this.#count >= this.#max || (this.#maxBytes > 0 && this.#bytes >= this.#maxBytes)',
    change: '>= becomes > after this.#bytes',
    noticedBy: 'test/raft/progress.test.ts',
  },
  {
    file: 'src/raft/progress.ts',
    code: 'if (rejected <= this.match) return false',
    change: '<= becomes < after rejected',
    noticedBy: 'test/raft/progress.test.ts',
  },
  {
    file: 'src/raft/raw-node.ts',
    code: 'if (this.#applyPending) return undefined',
    change: 'the guard is taken out',
    noticedBy: 'test/raft/pending.test.ts',
  },
  {
    file: 'src/wal/entry-index.ts',
    code: 'if (this.#segments[middle] < segment) low = middle + 1',
    change: '< becomes <= after this.#segments[middle]',
    noticedBy: 'test/wal/sidecars.test.ts',
  },
  {
    file: 'src/wal/group-log.ts',
    code: 'if (files.synced.marker.index > 0) await this.#snapshots.removeOthers(() => files.synced.marker)',
    change: '> becomes >= after files.synced.marker.index',
    harmless: 'snapshots are looked for where there is none',
  },
  {
    file: 'src/wal/groups-file.ts',
    code: 'if (isUnreadable(error)) return refuse(error.at, UNREADABLE)',
    change: 'the guard is taken out',
    noticedBy: 'test/wal/groups-file.test.ts',
  },
  {
    file: 'src/wal/recovery.ts',
    code: 'facts.previousSeal = sealOf(previous)',
    change: 'it comes after the next statement',
    harmless: 'each of the two statements notes a fact of its own',
  },
  {
    file: 'src/wal/recovery.ts',
    code: 'if (entries.first > to + 1 || at > commit || index.term(at) !== term) break',
    change: 'the guard is taken out',
    noticedBy: 'test/wal/sidecars.test.ts',
  },
  {
    file: 'src/wal/recovery.ts',
    code: "if (recovered?.outcome !== 'sound') for (const file of opened) await file.close()",
    change: 'nobody awaits it',
    harmless: 'the files of a log that is not opened are closed a moment later',
  },
  {
    file: 'src/wal/segment-ends.ts',
    code: 'await segment.file.sync()',
    change: 'it comes after the next statement',
    harmless: 'nobody looks at the segment before the sync is over, and after a failed one the node ends',
  },
  {
    file: 'src/wal/segment-files.ts',
    code: 'await reserve.refill()',
    change: 'nobody awaits it',
    noticedBy: 'test/wal/reserve.test.ts',
  },
  {
    file: 'src/wal/segment-files.ts',
    code: 'const isOld = segmentMsMax !== undefined && clock.monotonicMs() - this.#begunMs > segmentMsMax',
    change: '> becomes >= after .monotonicMs() - this.#begunMs',
    harmless: 'a segment is closed a millisecond earlier',
  },
  {
    file: 'src/wal/segment-reader.ts',
    code: 'if (at < this.#from || at + wanted > this.#from + this.#window.length) {',
    change: '< becomes <= after at',
    harmless: 'the same bytes are read once more',
  },
  {
    file: 'src/wal/writer.ts',
    code: 'if (this.#newest.commit < commit) this.#newest = {...this.#newest, commit}',
    change: '< becomes <= after this.#newest.commit',
    harmless: 'a HardState is replaced by an equal one',
  },
  {
    file: 'src/wal/writer.ts',
    code: 'const alone = waiting.unit.snapshot !== undefined || this.#queue[0].unit.snapshot !== undefined',
    change: '!== becomes === after this.#queue[0].unit.snapshot',
    noticedBy: 'test/wal/writer.test.ts',
  },
]
