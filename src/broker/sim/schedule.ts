import type {NodeId} from '../../base/ids.ts'
import type {RaftOptions} from '../raft/types.ts'
import type {DiskCallName} from './disk.ts'
import type {CrashPoint} from './machine.ts'

/** Which node a fault is for: a node by its number, or the leader or a follower of a group at that time. */
export type Who = NodeId | {leaderOf: string} | {followerOf: string; nth: number}

export type Fault =
  | {do: 'kill'; who: Who; downMs: number}
  | {do: 'power-loss'; who: Who; downMs: number}
  /** All nodes at once; they come back one after the other. */
  | {do: 'power-loss-all'; downMs: number}
  | {do: 'stop'; who: Who; downMs: number}
  /**
   * SIGSTOP. `clockMs`: its wall clock is shifted meanwhile. `cutMs`: it stays partitioned for this long after it
   * resumes.
   */
  | {do: 'pause'; who: Who; forMs: number; clockMs?: number; cutMs?: number}
  /**
   * The node gets too little CPU: its event loop stops again and again, for 20 to `standsMs` each time, and runs a
   * little in between. Without `who`: all nodes, each at its own times.
   */
  | {do: 'starve'; who?: Who; forMs: number; standsMs: number}
  /** Crashes at a call to its disk. `again`: the next process also crashes at one, during its recovery. */
  | {do: 'crash-at'; who: Who; point: CrashPoint; downMs: number; again?: CrashPoint}
  /** Crashes `afterMs` after it got this role in a group. */
  | {do: 'crash-as'; role: 'candidate' | 'leader'; group: string; afterMs: number; power: boolean; downMs: number}
  /** Cut off from the others, or paused, `afterMs` after it got this role in a group. */
  | {
      do: 'hit-as'
      role: 'candidate' | 'leader'
      group: string
      afterMs: number
      how: 'isolate' | 'pause'
      forMs: number
    }
  | {do: 'cut'; from: Who; to: Who; bothWays: boolean; forMs: number}
  | {do: 'isolate'; who: Who; forMs: number}
  /** A network partition into two sides. Nodes that are not named are on the second. */
  | {do: 'split'; one: readonly NodeId[]; forMs: number}
  | {do: 'shape'; from: Who; to: Who; delayMs: number; drop: number; double: number; reorder: number; forMs: number}
  /**
   * Breaks every connection between two nodes. `midFrame`: the next write from `who` to the other arrives in part, and
   * then its connection breaks.
   */
  | {do: 'reset'; who: Who; other: Who; midFrame?: boolean}
  | {do: 'clock-jump'; who: Who; byMs: number}
  | {do: 'clock-rate'; who: Who; permille: number; forMs: number}
  | {do: 'disk-error'; who: Who; call: DiskCallName; path: string; skip: number; downMs: number}
  | {do: 'disk-stall'; who: Who; call: DiskCallName; path: string; skip: number; stallMs: number}
  /**
   * One read fails: in the current process, or (`recovering`) during the start of the next one, for which this one is
   * killed.
   */
  | {do: 'read-error'; who: Who; path: string; skip: number; recovering: boolean; downMs: number}
  /** A sector in the middle of a log becomes unreadable, on the one machine that may have damage. */
  | {do: 'bad-sector'; who: Who}
  /**
   * An earlier write to a log of that machine went to a wrong place: in the same file, in another log, or in
   * `groups.log`.
   */
  | {do: 'misdirect'; who: Who}
  /** Flips one bit of a valid batch in the middle of a log, on the one machine that may have damage. */
  | {do: 'flip'; who: Who}
  /** Moves damaged logs of that machine aside, and rebuilds them from the other replicas (`chronik repair`). */
  | {do: 'repair'}
  /** One bit of the next record batch from a client to this node flips on its way. */
  | {do: 'flip-sent'; who: Who}
  /** That machine comes back with an empty disk and its old id. */
  | {do: 'wipe'; who: Who; downMs: number}
  /** Stops all nodes cleanly, at once or one after the other, and starts them again. */
  | {do: 'restart-all'; rolling: boolean; downMs: number}
  /** Adds or removes a node, or gives one an empty disk, as soon as that is possible. */
  | {do: 'members'; what: 'add' | 'remove' | 'replace'; who: Who}
  | {do: 'disk-full'; who: Who; bytes: number; forMs: number}

export type Operation =
  /** `bytes`: the length of its value. */
  | {
      do: 'send'
      client: string
      topic: string
      partition: number
      acks: -1 | 0 | 1
      idempotent: boolean
      bytes?: number
    }
  | {do: 'read'; client: string; topic: string; partition: number}
  | {do: 'list-end'; client: string; topic: string; partition: number}
  /** Deletes all but the newest `keep` records, by what the client knows of the end of the log. */
  | {do: 'delete-records'; client: string; topic: string; partition: number; keep: number}
  | {do: 'create-topic'; client: string; topic: string; partitions: number; replicationFactor: number}
  | {do: 'delete-topic'; client: string; topic: string}
  | {do: 'add-partitions'; client: string; topic: string; count: number}
  /** With `replicas: null`, it cancels the current reassignment. */
  | {do: 'reassign'; client: string; topic: string; partition: number; replicas: NodeId[] | null}
  | {do: 'commit-offset'; client: string; group: string; topic: string; partition: number}
  | {do: 'read-offset'; client: string; group: string; topic: string; partition: number}
  /** Joins the group for this long, and commits its position. Then it leaves, or crashes (`vanishes`). */
  | {
      do: 'join-group'
      client: string
      group: string
      topic: string
      partition: number
      forMs: number
      vanishes: boolean
    }
  /**
   * Writes a value to each of these partitions in one transaction, and commits an offset of the group if there is one.
   * Without `commit` the client is gone before it ends.
   */
  | {do: 'transact'; client: string; topic: string; partitions: readonly number[]; commit?: boolean; group?: string}
  /** Writes a value for a key of a compacted topic, or removes the key. */
  | {
      do: 'put'
      client: string
      topic: string
      partition: number
      key: string
      how: 'write' | 'remove' | 'commit' | 'abort'
    }
  /** Reads the topic at read_committed for this long. */
  | {do: 'read-committed'; client: string; topic: string; partitions: readonly number[]; forMs: number}

export type Scheduled = {atMs: number} & (Fault | Operation)

export type FaultKind = Fault['do']

/** Sizes in the options of the Raft core, in bytes and messages, that differ from a node's. */
export type CoreSizes = Partial<
  Pick<RaftOptions, 'maxSizePerMessage' | 'maxInflightMessages' | 'maxCommittedSizePerReady'>
>

/**
 * Everything that is done to a simulated cluster, as plain data. It is made from a seed or read from a file, and can be
 * shortened by shrinking.
 */
export interface Schedule {
  format: 'chronik-schedule-1'
  /** For all delays, and for the random numbers of each node. */
  seed: number
  scenario: string
  nodes: number
  /** How many machines can be added. */
  spares?: number
  /** How long there are operations and faults. Then everything is healed and read back. */
  forMs: number
  segmentBytes: number
  /** After how many applied entries a group takes a snapshot; absent: the node's default. */
  snapshotEntries?: number
  /** A power loss may also destroy synced bytes, in sectors that are being written. */
  tornSectors?: boolean
  /** How many bytes of sealed segments a start reads; the others are read after it. Absent: the node's default. */
  readAtStart?: number
  /** Settings of engine and topics that differ from the node's defaults. */
  settings?: Readonly<Record<string, number | string>>
  core?: Readonly<CoreSizes>
  topics: Array<{
    topic: string
    partitions: number
    replicationFactor: number
    configs?: Readonly<Record<string, string>>
  }>
  /** Sorted by time. */
  list: Scheduled[]
}

const OPERATIONS: ReadonlySet<string> = new Set<Operation['do']>([
  'send',
  'read',
  'delete-records',
  'list-end',
  'create-topic',
  'delete-topic',
  'add-partitions',
  'reassign',
  'commit-offset',
  'read-offset',
  'join-group',
  'transact',
  'put',
  'read-committed',
])

export function isOperation(one: Fault | Operation): one is Operation {
  return OPERATIONS.has(one.do)
}

export function isTable({configs}: Schedule['topics'][number]): boolean {
  return configs?.['cleanup.policy']?.includes('compact') ?? false
}
