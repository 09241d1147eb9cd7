import type {Named} from './spots.ts'

/**
 * A mutant that the simulator catches, and why the suites on real processes cannot see it. `--real` takes the reason on
 * trust; with `--again` it runs the suites all the same.
 */
export type Unseen = Named & {why: string}

export const UNSEEN: readonly Unseen[] = [
  {
    file: 'src/broker/server/group/lease.ts',
    code: 'if (term !== this.#term) return',
    change: '!== becomes === after term',
    why: 'a leader whose lease is not renewed asks its quorum before it answers: that is slower, and as safe',
  },
  {
    file: 'src/broker/wal/read-error.ts',
    code: "return error instanceof LogReadError && error.code === 'EIO'",
    change: '=== becomes !== after error.code',
    why: 'no suite makes reads fail: a node reads its logs at its start, and only one that runs can be given a bad disk',
  },
  {
    file: 'src/broker/wal/group-log.ts',
    code: "await options.disk.syncDir('.')",
    change: 'nobody awaits it',
    why: 'the sync runs beside the next ones, and is over before anything is acknowledged; the simulator sees the moment between',
  },
  {
    file: 'src/broker/wal/group-log.ts',
    code: 'if (crc === undefined || crc === segment.crc32) return undefined',
    change: '=== becomes !== after crc',
    nths: [0, 1],
    why: 'only a node with more than 64 MiB of sealed segments checks them after its start, and no suite writes so much',
  },
  {
    file: 'src/broker/server/metadata/image.ts',
    code: 'this.#observers &&= this.#observers.filter(other => other !== node)',
    change: '!== becomes === after other',
    why: 'only a cluster of more than nine nodes has observers, and the suites run on nine at most',
  },
  {
    file: 'src/broker/server/group/quiescence.ts',
    code: 'if (!again && beat.n !== peer.heard + 1) this.#lost(from, peer)',
    change: '+ 1 is dropped after peer.heard',
    why: 'idle groups are woken again and again, but sleep in between; that costs CPU time and nothing that a client can see',
  },
  {
    file: 'src/broker/raft/inflights.ts',
    code: 'while (this.#count > 0 && this.#indexes[this.#start] <= index) {',
    change: '<= becomes < after this.#indexes[this.#start]',
    why: 'a leader has room for one append less on the way to each follower; it tells nobody of that',
  },
  {
    file: 'src/broker/server/group/group.ts',
    code: "for (; beats && this.#led.ticks % HEARTBEAT_TICKS !== 0 && raft.role === 'leader'; this.#led.ticks++) raft.tick()",
    change: '!== becomes === after s.#led.ticks % HEARTBEAT_TICKS',
    why: "a leader's heartbeats no longer share a packet with those of its node; only the simulator looks into packets",
  },
  {
    file: 'src/broker/raft/leader.ts',
    code: "if (core.role === 'leader' && core.heartbeatElapsed >= options.heartbeatTicks) {",
    change: '>= becomes > after core.heartbeatElapsed',
    why: 'a leader sends a heartbeat every 5 ticks instead of every 4; followers wait 15 or more, so nothing else changes',
  },
  {
    file: 'src/broker/server/group/election-turns.ts',
    code: 'if (group.leader !== 0) return !this.#skipsHeartbeat(group)',
    change: 'the guard is taken out',
    why: 'groups leave out heartbeats only while more than 32 are awake on one node, and only the simulator counts heartbeats',
  },
  {
    file: 'src/broker/wal/save-torn-tail.ts',
    code: 'await file.append([piece])',
    change: 'nobody awaits it',
    why: 'the copy of a torn end may be synced too early; it holds nothing that was acknowledged, and no node reads it',
  },
]
