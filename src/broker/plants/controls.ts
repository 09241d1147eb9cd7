import type {DiskFile} from '../../base/io/ports.ts'
import {MessageType, type RaftOptions} from '../raft/types.ts'
import type {BrokerParts} from '../server/parts.ts'
import {changedDisk} from './changed-disk.ts'
import type {Control} from './control.ts'

/** Another way to read, write or sync the same bytes. */
function otherFile(name: string, change: string, file: (original: DiskFile) => Partial<DiskFile>): Control {
  return {
    name,
    change,
    parts: {wal: {disk: disk => changedDisk(disk, {file})}},
  }
}

/** Other options for the Raft core. */
function otherCore(name: string, change: string, core: (original: RaftOptions) => RaftOptions): Control {
  return {name, change, parts: {group: {core}}}
}

function otherWal(name: string, change: string, wal: Partial<BrokerParts['wal']>): Control {
  return {name, change, parts: {wal}}
}

function otherRaft(name: string, change: string, raft: Partial<BrokerParts['raft']>): Control {
  return {name, change, parts: {raft}}
}

function otherGroup(name: string, change: string, group: Partial<BrokerParts['group']>): Control {
  return {name, change, parts: {group}}
}

/** No check may fail for any of these: other sizes, other timing, another valid order, or work that changes nothing. */
export const CONTROLS: readonly Control[] = [
  // More syncs than necessary.
  otherFile('synced-twice', 'every file is synced twice', file => ({
    sync: async () => {
      await file.sync()
      await file.sync()
    },
  })),
  otherWal('directory-synced-twice', 'every directory is synced twice', {
    disk: disk =>
      changedDisk(disk, {
        syncDir: async dir => {
          await disk.syncDir(dir)
          await disk.syncDir(dir)
        },
      }),
  }),
  otherFile('synced-before-write', 'a file is also synced before each write', file => ({
    append: async chunks => {
      await file.sync()
      await file.append(chunks)
    },
  })),
  otherFile('synced-behind-truncate', 'a truncation is synced at once', file => ({
    truncate: async size => {
      await file.truncate(size)
      await file.sync()
    },
  })),
  // Reads and writes of other sizes.
  otherFile('written-in-pieces', 'writes are split into 100-byte chunks', file => ({
    append: chunks => file.append(chunks.flatMap(chunk => pieces(chunk, 100))),
  })),
  otherFile('read-in-halves', 'each read is split in two', file => ({
    read: async (at, into) => {
      const half = into.length >> 1
      const first = await file.read(at, into.subarray(0, half))
      return first < half ? first : first + (await file.read(at + half, into.subarray(half)))
    },
  })),
  otherWal('files-listed-backwards', 'directory listings are reversed', {
    disk: disk => {
      const own = changedDisk(disk, {})
      return {...own, list: async dir => (await disk.list(dir)).reverse()}
    },
  }),
  otherWal('segments-by-length-and-name', 'segment files are ordered by the length of their names, then as text', {
    segmentOrder: (a, b) => a.name.length - b.name.length || (a.name < b.name ? -1 : 1),
  }),
  // Other batch sizes, and another order where the order does not matter.
  otherCore('small-messages', 'an append holds at most 300 bytes', core => ({...core, maxSizePerMessage: 300})),
  otherCore('one-append-at-a-time', 'at most one append is in flight per follower', core => ({
    ...core,
    maxInflightMessages: 1,
  })),
  otherCore('every-proposal-alone', 'proposals are not batched', core => ({...core, coalesceProposals: false})),
  otherCore('applied-in-small-steps', 'at most 200 bytes of entries are applied at once', core => ({
    ...core,
    maxCommittedSizePerReady: 200,
  })),
  otherCore('no-pre-vote', 'PreVote is disabled', core => ({...core, preVote: false})),
  otherGroup('pre-votes-at-once', 'pre-vote responses do not wait for fsync', {
    beforeSync: (m, node) => m.type === MessageType.MsgPreVoteResp && m.to !== node,
  }),
  otherGroup('refusals-at-once', 'append rejections do not wait for fsync', {
    beforeSync: (m, node) => m.type === MessageType.MsgAppResp && m.reject && m.to !== node,
  }),
  // Other timing.
  otherCore('longer-elections', 'the election timeout is a third longer', core => ({
    ...core,
    electionTicks: 20,
  })),
  otherCore('more-heartbeats', 'leaders send heartbeats twice as often', core => ({...core, heartbeatTicks: 2})),
  otherCore('other-draws', 'random timeouts are mirrored within their range', core => ({
    ...core,
    random: {u32: () => core.random.u32(), below: n => n - 1 - core.random.below(n)},
  })),
  otherGroup('other-epoch', 'the lease clock is offset by one hour', {
    contact: {nowMs: clock => clock.monotonicMs() + 3_600_000, required: () => true},
  }),
  // The same rule, written differently.
  otherRaft('majority-rounded-up', 'the majority is computed as ceil((n + 1) / 2)', {
    quorum: voters => Math.ceil((voters + 1) / 2),
  }),
  otherRaft('one-vote-answered-once', 'a vote is not granted again to the same candidate', {
    mayVote: state => state.vote === 0 && state.leader === 0,
  }),
  // Other settings.
  {
    name: 'tiny-segments',
    change: 'segments of 2 KiB',
    settings: {'segment.bytes': 2_048},
  },
  otherGroup('entries-from-the-disk', 'the entry cache is tiny, so most entries are read from disk', {
    tailBytesMax: () => 500,
  }),
  {
    name: 'one-segment',
    change: 'segments of 250 MB, which never fill up',
    settings: {'segment.bytes': 250_000_000},
  },
  {
    name: 'one-replica-in-sync',
    change: 'min.insync.replicas is 1; a commit still needs a majority',
    settings: {'min.insync.replicas': 1},
  },
  {
    name: 'patient-with-laggards',
    change: 'a replica may lag behind for 10 s',
    settings: {'replica.lag.time.max.ms': 10_000},
  },
]

function pieces(chunk: Uint8Array, bytes: number): Uint8Array[] {
  const all: Uint8Array[] = []
  for (let at = 0; at < chunk.length; at += bytes) all.push(chunk.subarray(at, at + bytes))
  return all
}
