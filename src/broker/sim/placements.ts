import type {NodeId} from '../../base/ids.ts'
import type {Topic} from '../server/metadata/image.ts'
import type {Random} from './fault-makers.ts'
import type {Operation, Scheduled} from './schedule.ts'
import {between, chance} from './streams.ts'

/** The topic that gets more partitions, and whose partitions are moved to other nodes. */
export const MOVED = 'moved'
const PARTITIONS_MAX = 3
const REPLICAS_MAX = 4

/** A request that adds partitions to a topic, or reassigns them. */
export type Placement = Extract<Operation, {do: 'add-partitions' | 'reassign'}>

export interface PlacementRequest {
  request: Placement
  givenAtMs: number
  /** Absent: it was rejected or got no response, and may still take effect at any time. */
  acknowledgedAtMs?: number
}

/**
 * Requests to add and move partitions, some of them overlapping. Clients write and read each partition from the moment
 * that it is requested.
 */
export function* placements(r: Random, nodes: number, forMs: number): Generator<Scheduled> {
  let count = 1
  let requestMs = between(r, 400, 1_200)
  for (let atMs = between(r, 300, 600); atMs < forMs; atMs += between(r, 1, 70)) {
    const about = {atMs, client: `c${between(r, 1, 3)}`, topic: MOVED}
    const partition = r.below(count)
    if (atMs < requestMs) {
      if (chance(r, 700)) yield {...about, do: 'send', partition, acks: -1, idempotent: chance(r, 500)}
      else yield {...about, do: 'read', partition}
      continue
    }
    if (count < PARTITIONS_MAX && chance(r, 250)) yield {...about, do: 'add-partitions', count: ++count}
    else yield {...about, do: 'reassign', partition, replicas: chance(r, 150) ? null : someOf(r, nodes)}
    requestMs = atMs + (chance(r, 400) ? between(r, 1, 100) : between(r, 200, 1_500))
  }
}

function someOf(r: Random, nodes: number): NodeId[] {
  const left = Array.from({length: nodes}, (_, n) => n + 1)
  const length = between(r, 1, Math.min(nodes, REPLICAS_MAX))
  return Array.from({length}, () => left.splice(r.below(left.length), 1)[0])
}

/**
 * Describes the acknowledged requests that are not in effect at the end. `replicasOf` gives each partition's replicas.
 */
export function* forgottenRequests(
  given: readonly PlacementRequest[],
  replicasOf: (topic: string) => ReadonlyArray<readonly NodeId[]>,
): Generator<string> {
  for (const {acknowledgedAtMs, givenAtMs, request} of given) {
    if (acknowledgedAtMs === undefined) continue
    const replicas = replicasOf(request.topic)
    if (request.do === 'add-partitions') {
      if (replicas.length < request.count)
        yield `${request.topic} has ${replicas.length} partitions; ${request.count} were acknowledged`
      continue
    }
    const now = replicas[request.partition]?.join(' ')
    // Explained by this request, or one that may have taken effect after it. A cancellation does not name its replicas.
    const isExplained = given.some(
      ({acknowledgedAtMs: endedAtMs = Infinity, request: other}) =>
        other.do === 'reassign' &&
        other.topic === request.topic &&
        other.partition === request.partition &&
        endedAtMs >= givenAtMs &&
        (other.replicas === null || other.replicas.join(' ') === now),
    )
    if (!isExplained)
      yield `${request.topic}/${request.partition} is on the nodes ${now}; a move to ${request.replicas?.join(' ')} was acknowledged`
  }
}

/**
 * Adding and removing nodes must never leave a partition with more replicas than it was created with or reassigned to.
 */
export function* surplusReplicas(
  topics: ReadonlyArray<Pick<Topic, 'born' | 'name' | 'replicas' | 'sizes'>>,
): Generator<string> {
  for (const {name, replicas, born = replicas, sizes} of topics)
    for (const [partition, {length}] of replicas.entries()) {
      const ordered = sizes?.find(([p]) => p === partition)?.[1] ?? born[partition].length
      if (length > ordered) yield `${name}/${partition} has ${length} replicas; ${ordered} were requested`
    }
}
