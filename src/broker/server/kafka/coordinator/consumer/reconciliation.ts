import {isSubset, NO_PARTITIONS, type PartitionSet, samePartitions} from './partition-set.ts'

/** The states of a member by their numbers in the log. */
export const MEMBER_STATE = {STABLE: 0, UNREVOKED: 1, UNRELEASED: 2} as const

/** A member's current assignment, on its way to the target assignment. */
export interface CurrentAssignment {
  /** 0: it has just joined. `AWAY`: a static member has left temporarily. */
  epoch: number
  /** Still accepted, because the response with the new epoch may have been lost. */
  previousEpoch: number
  state: number
  assigned: PartitionSet
  /** Partitions that it must revoke, and may still be reading. */
  revoking: PartitionSet
  /** The member epoch in which it got each assigned or revoking partition (KIP-1251). Read with `assignmentEpoch`. */
  assignmentEpochs?: ReadonlyMap<string, number>
}

/** The epoch with which a static member leaves temporarily. */
export const AWAY = -2

export const NEW_MEMBER: CurrentAssignment = {
  epoch: 0,
  previousEpoch: 0,
  state: MEMBER_STATE.STABLE,
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
}

interface ReconcileInput {
  epoch: number
  target: PartitionSet
  /** The partitions that the member reports owning. Undefined: unchanged. */
  owned: PartitionSet | undefined
  /** Does no other member have this partition? */
  isFree(topicPartition: string): boolean
}

/**
 * A member's next reconciliation step (KIP-848). A partition never has two owners: one member revokes it before
 * another gets it.
 *
 * | state      | condition                     | result                                                       |
 * |------------|-------------------------------|--------------------------------------------------------------|
 * | STABLE     | has the target's epoch        | unchanged                                                    |
 * | STABLE     | has an older epoch            | steps towards the target                                     |
 * | UNREVOKED  | still owns revoked partitions | unchanged                                                    |
 * | UNREVOKED  | has released them             | its epoch increases by one, then it steps towards the target |
 * | UNRELEASED | any                           | steps towards the target                                     |
 *
 * In a step, a member with partitions to revoke becomes UNREVOKED in its current epoch. Otherwise it gets the target's
 * epoch and its free target partitions. It is then UNRELEASED while other members hold the rest, or else STABLE.
 */
export function reconcile(was: CurrentAssignment, towards: ReconcileInput): CurrentAssignment {
  if (was.state === MEMBER_STATE.STABLE && was.epoch === towards.epoch) return was
  if (was.state !== MEMBER_STATE.UNREVOKED) return step(was, was.epoch, towards)
  if (ownsSomeOf(was.revoking, towards.owned)) return was
  return step(was, Math.min(was.epoch + 1, towards.epoch), towards)
}

function step(
  was: CurrentAssignment,
  epoch: number,
  {epoch: targetEpoch, isFree, owned, target}: ReconcileInput,
): CurrentAssignment {
  const kept = new Set([...was.assigned].filter(topicPartition => target.has(topicPartition)))
  const revoking = new Set([...was.assigned].filter(topicPartition => !target.has(topicPartition)))
  if (revoking.size > 0 && ownsSomeOf(revoking, owned))
    return moved(was, epoch, {state: MEMBER_STATE.UNREVOKED, assigned: kept, revoking})
  for (const topicPartition of target) if (!kept.has(topicPartition) && isFree(topicPartition)) kept.add(topicPartition)
  const state = kept.size === target.size ? MEMBER_STATE.STABLE : MEMBER_STATE.UNRELEASED
  return moved(was, targetEpoch, {state, assigned: kept, revoking: NO_PARTITIONS})
}

function moved(
  was: CurrentAssignment,
  epoch: number,
  now: Pick<CurrentAssignment, 'state' | 'assigned' | 'revoking'>,
): CurrentAssignment {
  const isSame =
    epoch === was.epoch &&
    now.state === was.state &&
    samePartitions(now.assigned, was.assigned) &&
    samePartitions(now.revoking, was.revoking)
  if (isSame) return was
  const owned = [...now.assigned, ...now.revoking]
  const assignmentEpochs = new Map(owned.map(p => [p, was.assigned.has(p) ? assignmentEpoch(was, p) : epoch]))
  return {...now, assignmentEpochs, epoch, previousEpoch: epoch === was.epoch ? was.previousEpoch : was.epoch}
}

/** Where none was recorded, the member's current epoch counts; 0 for a static member that is away. */
export function assignmentEpoch(standing: CurrentAssignment, topicPartition: string): number {
  return standing.assignmentEpochs?.get(topicPartition) ?? Math.max(standing.epoch, 0)
}

/** Whether the member has owned the partition without interruption since this epoch. */
export function ownsSince(standing: CurrentAssignment, topicPartition: string, epoch: number): boolean {
  const isOwner = standing.assigned.has(topicPartition) || standing.revoking.has(topicPartition)
  return isOwner && assignmentEpoch(standing, topicPartition) <= epoch && epoch <= standing.epoch
}

function ownsSomeOf(topicPartitions: PartitionSet, owned: PartitionSet | undefined): boolean {
  if (!owned) return true
  for (const topicPartition of owned) if (topicPartitions.has(topicPartition)) return true
  return false
}

/**
 * Is this epoch valid for the member? If the response with its current epoch was lost, it sends the previous one, and
 * must own no other partitions.
 */
export function isValidEpoch(
  {assigned, epoch, previousEpoch}: CurrentAssignment,
  came: number,
  owned: PartitionSet | undefined,
): boolean {
  return came === epoch || (came === previousEpoch && came < epoch && owned !== undefined && isSubset(owned, assigned))
}
