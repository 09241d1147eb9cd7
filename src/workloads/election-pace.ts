import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'

/** Elections that end sooner get the full load throughout. */
const SLOW_AFTER_MS = 500
/** The cluster's state shows a new leader within this time. */
const AFTER_ELECTION_MS = 100

/**
 * Says when an election takes so long that the load slows down. The partitions that still have a leader would otherwise
 * get thousands of records while the run only waits for a timer. The full rate is back before the next fault.
 */
export class ElectionPace {
  readonly #isLeaderless: () => boolean
  readonly #slowMsMax: number
  /** When each partition, and all groups of the cluster, were last known to have a leader. */
  readonly #ledAtMs = new Map<number | 'all groups', number>()
  #electedAtMs = Number.NEGATIVE_INFINITY
  #waitsForWrites = 0

  /** A group that has had no leader for `slowMsMax` may never get one, and no longer slows the load down. */
  constructor(isLeaderless: () => boolean, slowMsMax: number) {
    this.#isLeaderless = isLeaderless
    this.#slowMsMax = slowMsMax
  }

  acknowledged(partition: number): void {
    this.#ledAtMs.set(partition, performance.now())
  }

  /** `partition`: the one that has the new leader, if it belongs to the load. */
  leaderElected(partition?: number): void {
    this.#electedAtMs = performance.now()
    if (partition !== undefined) this.#ledAtMs.set(partition, this.#electedAtMs)
  }

  /** While the lab waits for a number of writes, only a partition of the load itself can slow it down. */
  awaitingWrites<T>(wait: Promise<T>): Promise<T> {
    this.#waitsForWrites++
    return wait.finally(() => this.#waitsForWrites--)
  }

  get isSlow(): boolean {
    const nowMs = performance.now()
    if (this.#waitsForWrites > 0 || !this.#isLeaderless()) this.#ledAtMs.set('all groups', nowMs)
    const isLong = (atMs: number): boolean => nowMs - atMs > SLOW_AFTER_MS && nowMs - atMs < this.#slowMsMax
    return nowMs - this.#electedAtMs > AFTER_ELECTION_MS && [...this.#ledAtMs.values()].some(isLong)
  }
}

/** The load asks before each request, and a snapshot may list hundreds of replicas. */
const answers = new WeakMap<object, boolean>()

/** Does the metadata, or any Raft group of a running node, lack a leader? */
export function hasLeaderlessGroup(snapshot: Pick<ClusterSnapshot, 'health' | 'nodes'>): boolean {
  const answer = answers.get(snapshot) ?? lacksLeader(snapshot)
  answers.set(snapshot, answer)
  return answer
}

function lacksLeader({health, nodes}: Pick<ClusterSnapshot, 'health' | 'nodes'>): boolean {
  const replicas = nodes.flatMap(({live, state}) => (state === 'up' && live?.groups) || [])
  const led = new Set(replicas.flatMap(({group, role}) => (role === 'leader' ? group : [])))
  return health === 'NO LEADER' || replicas.some(({group}) => !led.has(group))
}
