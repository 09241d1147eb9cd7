import {utf8} from '../../../../../base/bytes.ts'
import {crc32c} from '../../../../../base/crc32c.ts'
import {keepsValues} from '../../../../../base/ids.ts'
import {KafkaError} from '../../../../../protocol/kafka/errors.ts'
import type {MetadataView} from '../../../backend.ts'
import {sameProtocols} from '../classic/member.ts'
import {ASSIGNORS, preferredAssignor} from './assignors.ts'
import {NO_PARTITIONS, type PartitionSet, samePartitions} from './partition-set.ts'
import {AWAY, type CurrentAssignment, isValidEpoch, MEMBER_STATE, reconcile} from './reconciliation.ts'
import {type ClassicMember, memberTombstones, type StoredMember} from './records.ts'
import type {Draft, GroupState} from './state.ts'
import type {TopicPatterns} from './topic-pattern.ts'

/** Members of one group. */
const MEMBERS_MAX = 1_000

/** A heartbeat. Null fields are unchanged since the last one. */
export interface Heartbeat {
  memberId: string
  /** 0: it joins. */
  epoch: number
  /** `group.instance.id` of a static member (KIP-345). */
  instanceId: string | null
  rackId: string | null
  rebalanceTimeoutMs: number | null
  topics: readonly string[] | null
  /** The subscription's regular expression; empty: none. */
  expression: string | null
  assignor: string | null
  owned: PartitionSet | null
  clientId: string
  clientHost: string
  /** May the member describe this topic? */
  sees(topic: string): boolean
  /** It stands for a JoinGroup of the classic protocol. */
  classic?: ClassicMember
}

export interface Refused {
  error: number
  message: string
}

/** What a group needs from its broker. */
export interface GroupContext {
  metadata: Pick<MetadataView, 'topic' | 'topicById' | 'topics' | 'current' | 'caughtUp'>
  patterns: Pick<TopicPatterns, 'of'>
}

/** Handles a heartbeat: the member joins or stays, and takes the next step towards its target assignment. */
export function applyHeartbeat(draft: Draft, beat: Heartbeat, context: GroupContext): Refused | CurrentAssignment {
  const {memberId: id} = beat
  const wrong = beat.epoch === 0 ? admit(draft, beat) : refusalOf(draft.state, beat)
  if (wrong) return wrong
  const was = draft.state.members.get(id)
  const now = updated(was, beat)
  if (!was || !sameMember(was, now)) draft.put({kind: 'member', id, value: now})
  const wantsOther = !was || was.topics.join() !== now.topics.join() || was.expression !== now.expression
  const matchesOther = matchTopics(draft, id, beat, context)
  forgetExpression(draft, was?.expression)
  const hash = metadataHash(draft.state, context)
  // A node with stale metadata must not revoke partitions.
  const hasOtherTopics = hash !== draft.state.metadataHash && context.metadata.current()
  if (wantsOther || matchesOther || hasOtherTopics)
    draft.put({kind: 'group', id: '', value: {epoch: draft.state.epoch + 1, metadataHash: hash}})
  if (draft.state.epoch > draft.state.targetEpoch) assign(draft, context)
  const {state} = draft
  const before = state.standing(id)
  const next = reconcile(before, {
    epoch: state.targetEpoch,
    target: state.target(id),
    owned: beat.owned ?? undefined,
    isFree: topicPartition => (state.ownerOf(topicPartition) ?? id) === id,
  })
  if (next !== before) draft.put({kind: 'standing', id, value: next})
  return next
}

/** May this member join? A static one replaces its former self. */
function admit(draft: Draft, {classic, instanceId, memberId}: Heartbeat): Refused | undefined {
  const {state} = draft
  const formerId = instanceId === null ? undefined : state.ofInstance(instanceId)
  if (formerId === undefined || formerId === memberId) {
    const isFull = !state.members.has(memberId) && state.members.size >= MEMBERS_MAX
    return isFull ? refused(KafkaError.GROUP_MAX_SIZE_REACHED, `the group has ${MEMBERS_MAX} members`) : undefined
  }
  const former = state.standing(formerId)
  // In the classic protocol a static member never leaves explicitly; its successor fences it.
  if (former.epoch !== AWAY && !classic && !state.members.get(formerId)?.classic)
    return refused(KafkaError.UNRELEASED_INSTANCE_ID, `${instanceId} is used by the member ${formerId}`)
  draft.put({kind: 'member', id: memberId, value: state.members.get(formerId)})
  draft.put({kind: 'target', id: memberId, value: state.target(formerId)})
  for (const record of memberTombstones(formerId)) draft.put(record)
  draft.put({kind: 'standing', id: memberId, value: {...former, epoch: 0, previousEpoch: 0}})
  return undefined
}

function refusalOf(state: GroupState, {epoch, instanceId, memberId, owned}: Heartbeat): Refused | undefined {
  const unknown = unknownMember(state, memberId, instanceId)
  if (unknown) return unknown
  if (state.members.get(memberId)?.classic)
    return refused(KafkaError.UNKNOWN_MEMBER_ID, `${memberId} speaks the classic protocol`)
  const standing = state.standing(memberId)
  if (isValidEpoch(standing, epoch, owned ?? undefined)) return undefined
  return refused(KafkaError.FENCED_MEMBER_EPOCH, `the member has epoch ${standing.epoch}, not ${epoch}`)
}

export function unknownMember(state: GroupState, memberId: string, instanceId: string | null): Refused | undefined {
  const holder = instanceId === null ? memberId : state.ofInstance(instanceId)
  if (holder === undefined || !state.members.has(holder))
    return refused(KafkaError.UNKNOWN_MEMBER_ID, `${instanceId ?? memberId} is not a member`)
  if (holder !== memberId) return refused(KafkaError.FENCED_INSTANCE_ID, `${instanceId} is the member ${holder} now`)
  return undefined
}

function updated(was: StoredMember | undefined, beat: Heartbeat): StoredMember {
  return {
    instanceId: beat.instanceId ?? was?.instanceId ?? null,
    rackId: beat.rackId ?? was?.rackId ?? null,
    clientId: beat.clientId,
    clientHost: beat.clientHost,
    topics: beat.topics ? [...new Set(beat.topics)].sort() : (was?.topics ?? []),
    expression: (beat.expression ?? was?.expression) || null,
    rebalanceTimeoutMs: beat.rebalanceTimeoutMs ?? was?.rebalanceTimeoutMs ?? -1,
    assignor: beat.assignor ?? was?.assignor ?? null,
    classic: beat.classic,
  }
}

function sameMember({classic: was, ...a}: StoredMember, {classic: now, ...b}: StoredMember): boolean {
  const sameClassic =
    was && now ? was.sessionTimeoutMs === now.sessionTimeoutMs && sameProtocols(was, now) : was === now
  return sameClassic && (Object.keys(b) as Array<keyof typeof b>).every(key => String(a[key]) === String(b[key]))
}

/**
 * Resolves this member's regular expression. The first member with an expression resolves it for all, because members
 * may be allowed to see different topics.
 */
function matchTopics(draft: Draft, id: string, {sees}: Heartbeat, {metadata, patterns}: GroupContext): boolean {
  const {expressions, members} = draft.state
  const expression = members.get(id)?.expression
  if (!expression) return false
  const known = expressions.get(expression)
  if (known && [...members].some(([other, m]) => other < id && m.expression === expression)) return false
  if (known && !metadata.current()) return false
  const pattern = patterns.of(expression)
  const topics = [...metadata.topics()]
    .map(({name}) => name)
    .filter(name => !keepsValues(name) && pattern.matches(name) && sees(name))
    .sort()
  if (known?.join() === topics.join()) return false
  draft.put({kind: 'expression', id: expression, value: topics})
  return true
}

/** Removes an expression that no member uses any more. */
function forgetExpression(draft: Draft, expression: string | null | undefined): void {
  const {expressions, members} = draft.state
  if (!expression || !expressions.has(expression)) return
  for (const member of members.values()) if (member.expression === expression) return
  draft.put({kind: 'expression', id: expression, value: undefined})
}

/** Changes with the ids and the numbers of partitions of all topics that the group reads. */
export function metadataHash(state: GroupState, {metadata}: Pick<GroupContext, 'metadata'>): number {
  const topics = [...state.subscribed()].sort().map(name => metadata.topic(name))
  return crc32c(utf8(topics.map(t => (t ? `${t.id}:${t.partitions.length}` : '')).join()))
}

/** Recomputes the target assignment. */
function assign(draft: Draft, {metadata}: GroupContext): void {
  const {state} = draft
  const partitions = new Map<string, number>()
  const idOf = new Map<string, string>()
  for (const name of [...state.subscribed()].sort()) {
    const topic = metadata.topic(name)
    if (!topic) continue
    idOf.set(name, topic.id)
    partitions.set(topic.id, topic.partitions.length)
  }
  const topicIdsOf = (member: StoredMember): Set<string> =>
    new Set(state.topicsOf(member).flatMap(name => idOf.get(name) ?? []))
  const members = new Map(
    [...state.members].map(([id, m]) => [id, {instanceId: m.instanceId, topicIds: topicIdsOf(m)}]),
  )
  const targets = new Map([...members.keys()].map(id => [id, state.target(id)]))
  const assignor = ASSIGNORS.get(preferredAssignor(state.members.values())) ?? ASSIGNORS.values().next().value
  for (const [id, target] of assignor?.({members, partitions, targets}) ?? [])
    if (!samePartitions(target, targets.get(id) ?? NO_PARTITIONS)) draft.put({kind: 'target', id, value: target})
  draft.put({kind: 'targetEpoch', id: '', value: state.epoch})
}

/** A member leaves. A static one does so temporarily if its epoch says so. */
export function left(draft: Draft, beat: Heartbeat, context: GroupContext): Refused | undefined {
  const {epoch, instanceId, memberId: id} = beat
  const unknown = unknownMember(draft.state, id, instanceId)
  if (unknown) return unknown
  if (epoch !== AWAY || instanceId === null) return removed(draft, id, context)
  const {assigned, epoch: previousEpoch} = draft.state.standing(id)
  const value = {epoch: AWAY, previousEpoch, state: MEMBER_STATE.STABLE, assigned, revoking: NO_PARTITIONS}
  draft.put({kind: 'standing', id, value})
  return undefined
}

/** Removes a member and frees its partitions. */
export function removed(draft: Draft, id: string, context: GroupContext): undefined {
  const was = draft.state.members.get(id)
  for (const record of memberTombstones(id)) draft.put(record)
  forgetExpression(draft, was?.expression)
  const {state} = draft
  const value = {epoch: state.epoch + 1, metadataHash: metadataHash(state, context)}
  draft.put({kind: 'group', id: '', value})
}

export function refused(error: number, message: string): Refused {
  return {error, message}
}

export function isRefused(respond: unknown): respond is Refused {
  return typeof respond === 'object' && respond !== null && 'error' in respond
}
