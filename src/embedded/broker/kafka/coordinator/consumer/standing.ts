import {isWithin, NOWHERE, type Places, samePlaces} from './places.ts'

/** The states of a member by their numbers in the log. */
export const MEMBER_STATE = {STABLE: 0, UNREVOKED: 1, UNRELEASED: 2} as const

/** How far a member has come on its way to its part of the target. */
export interface Standing {
  /** 0: it has just come; `AWAY`: a static member has left, and may come back. */
  epoch: number
  /** Its answer may not have arrived: a member may still come with this one. */
  previousEpoch: number
  state: number
  assigned: Places
  /** What it has to give up, and may still read. */
  revoking: Places
  /** The member epoch in which it got each assigned or revoking partition (KIP-1251). Read with `assignmentEpoch`. */
  assignmentEpochs?: ReadonlyMap<string, number>
}

/** The epoch with which a static member leaves for a while. */
export const AWAY = -2

export const NEWCOMER: Standing = {
  epoch: 0,
  previousEpoch: 0,
  state: MEMBER_STATE.STABLE,
  assigned: NOWHERE,
  revoking: NOWHERE,
}

interface Towards {
  epoch: number
  target: Places
  /** What the member says that it reads. Undefined: as before. */
  owned: Places | undefined
  /** Does no other member have this partition? */
  isFree(place: string): boolean
}

/**
 * The next step of a member (KIP-848). No partition has two owners: it is given up by one before another gets it.
 *
 * | state      | it                           | next                                                             |
 * |------------|------------------------------|------------------------------------------------------------------|
 * | STABLE     | has the target's epoch       | stays                                                            |
 * | STABLE     | has an older epoch           | a step towards the target                                        |
 * | UNREVOKED  | still reads what it gives up | stays                                                            |
 * | UNREVOKED  | has given it up              | its epoch rises by one, and there is a step towards the target   |
 * | UNRELEASED | whatever it says             | a step towards the target                                        |
 *
 * A step: with something to give up, it becomes UNREVOKED in its epoch. Otherwise it gets the target's epoch and what
 * is free of its part, and is UNRELEASED while others have some of that, or STABLE.
 */
export function nextStanding(was: Standing, towards: Towards): Standing {
  if (was.state === MEMBER_STATE.STABLE && was.epoch === towards.epoch) return was
  if (was.state !== MEMBER_STATE.UNREVOKED) return step(was, was.epoch, towards)
  if (ownsSomeOf(was.revoking, towards.owned)) return was
  return step(was, Math.min(was.epoch + 1, towards.epoch), towards)
}

function step(was: Standing, epoch: number, {epoch: targetEpoch, isFree, owned, target}: Towards): Standing {
  const kept = new Set([...was.assigned].filter(place => target.has(place)))
  const revoking = new Set([...was.assigned].filter(place => !target.has(place)))
  if (revoking.size > 0 && ownsSomeOf(revoking, owned))
    return moved(was, epoch, {state: MEMBER_STATE.UNREVOKED, assigned: kept, revoking})
  for (const place of target) if (!kept.has(place) && isFree(place)) kept.add(place)
  const state = kept.size === target.size ? MEMBER_STATE.STABLE : MEMBER_STATE.UNRELEASED
  return moved(was, targetEpoch, {state, assigned: kept, revoking: NOWHERE})
}

function moved(was: Standing, epoch: number, now: Pick<Standing, 'state' | 'assigned' | 'revoking'>): Standing {
  const isSame =
    epoch === was.epoch &&
    now.state === was.state &&
    samePlaces(now.assigned, was.assigned) &&
    samePlaces(now.revoking, was.revoking)
  if (isSame) return was
  const owned = [...now.assigned, ...now.revoking]
  const assignmentEpochs = new Map(owned.map(p => [p, was.assigned.has(p) ? assignmentEpoch(was, p) : epoch]))
  return {...now, assignmentEpochs, epoch, previousEpoch: epoch === was.epoch ? was.previousEpoch : was.epoch}
}

/** Where none was recorded, the member's current epoch counts; 0 for a static member that is away. */
export function assignmentEpoch(standing: Standing, place: string): number {
  return standing.assignmentEpochs?.get(place) ?? Math.max(standing.epoch, 0)
}

/** Whether the member has owned the partition without interruption since this epoch. */
export function ownsSince(standing: Standing, place: string, epoch: number): boolean {
  const isOwner = standing.assigned.has(place) || standing.revoking.has(place)
  return isOwner && assignmentEpoch(standing, place) <= epoch && epoch <= standing.epoch
}

function ownsSomeOf(places: Places, owned: Places | undefined): boolean {
  if (!owned) return true
  for (const place of owned) if (places.has(place)) return true
  return false
}

/**
 * May a member come with this epoch? The answer with its present one may have been lost: then it comes with the one
 * before, and reads nothing else.
 */
export function isOfMember(
  {assigned, epoch, previousEpoch}: Standing,
  came: number,
  owned: Places | undefined,
): boolean {
  return came === epoch || (came === previousEpoch && came < epoch && owned !== undefined && isWithin(owned, assigned))
}
