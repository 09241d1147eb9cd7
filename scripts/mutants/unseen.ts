import type {Named} from './spots.ts'

/** A mutant that the simulator catches and every suite on real processes passes, and why they cannot see it. */
export type Unseen = Named & {why: string}

export const UNSEEN: readonly Unseen[] = [
  {
    file: 'src/broker/group/lease.ts',
    code: 'if (term !== this.#term) return',
    change: '!== becomes === after term',
    why: 'a leader whose lease is not renewed asks its quorum before it answers: that is slower, and as safe',
  },
  {
    file: 'src/broker/group/quiescence.ts',
    code: 'if (!again && beat.n !== peer.heard + 1) this.#lost(from, peer)',
    change: '+ 1 is dropped after peer.heard',
    why: 'idle groups stay awake, which costs CPU time and nothing that a client can see',
  },
  {
    file: 'src/broker/kafka/handlers/fetch.ts',
    code: 'if (epoch < 0 || epoch === partition.epoch) return 0',
    change: '=== becomes !== after epoch',
    why: 'no reader of the suites names a leader epoch, as those of Java do',
  },
  {
    file: 'src/broker/kafka/handlers/groups.ts',
    code: 'if (sessionTimeoutMs < SESSION_MS_MIN || sessionTimeoutMs > SESSION_MS_MAX)',
    change: '> becomes >= after sessionTimeoutMs',
    why: 'a session of exactly half an hour is refused: that limit is a setting, which the suites do not know of a broker',
  },
  {
    file: 'src/broker/metadata/topic-changes.ts',
    code: 'if (validateOnly) return {error: 0}',
    change: 'the guard is taken out',
    why: 'no client of the suites only asks whether an order would be carried out',
  },
  {
    file: 'src/wal/read-error.ts',
    code: "return error instanceof LogReadError && error.code === 'EIO'",
    change: '=== becomes !== after error.code',
    why: 'no suite makes reads fail: a node reads its logs at its start, and only one that runs can be given a bad disk',
  },
]
