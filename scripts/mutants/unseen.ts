import type {Named} from './spots.ts'

/** A mutant that the simulator catches and every suite on real processes passes, and why they cannot see it. */
export type Unseen = Named & {why: string}

export const UNSEEN: readonly Unseen[] = [
  {
    file: 'src/broker/group/quiescence.ts',
    code: 'if (!again && beat.n !== peer.heard + 1) this.#lost(from, peer)',
    change: '+ 1 is dropped after peer.heard',
    why: 'idle groups stay awake, which costs CPU time and nothing that a client can see',
  },
  {
    file: 'src/broker/kafka/handlers/groups.ts',
    code: 'if (sessionTimeoutMs < SESSION_MS_MIN || sessionTimeoutMs > SESSION_MS_MAX)',
    change: '> becomes >= after sessionTimeoutMs',
    why: 'a session of exactly half an hour is refused: that limit is a setting, which the suites do not know of a broker',
  },
]
