import type {Cancellable} from '../../../../../base/io/ports.ts'
import type {MemberMetadata} from '../../../../../protocol/kafka/generated/group-metadata-value.ts'

/** A member's assignors in order of preference, each with its metadata for the leader. */
export interface Offer {
  protocols: ReadonlyArray<{name: string; metadata: Uint8Array}>
}

export interface JoinRequest extends Offer {
  /** Empty when it has none yet. */
  memberId: string
  /** The id for a member that has none. */
  newMemberId: string
  clientId: string
  /** The client's address, as `/address`. */
  clientHost: string
  /** `group.instance.id` of a static member (KIP-345). */
  instanceId: string | null
  sessionTimeoutMs: number
  rebalanceTimeoutMs: number
  protocolType: string
  /** A new member is given an id, and has to join again with it (KIP-394). */
  idRequired: boolean
  /** The client knows that a leader may be told not to assign (KIP-814). */
  maySkipAssignment: boolean
}

export interface Joined {
  error: number
  generation: number
  protocolType: string
  protocol: string
  leader: string
  memberId: string
  skipAssignment: boolean
  /** For the leader only: the metadata of all members. */
  members: Array<{memberId: string; instanceId: string | null; metadata: Uint8Array}>
}

export interface SyncRequest {
  memberId: string
  instanceId: string | null
  generation: number
  /** Null in old versions, like `protocol`. */
  protocolType: string | null
  protocol: string | null
  /** From the leader only. */
  assignments: ReadonlyArray<{memberId: string; assignment: Uint8Array}>
}

export interface Synced {
  error: number
  assignment: Uint8Array
  protocolType: string
  protocol: string
}

export interface Member extends JoinRequest {
  assignment: Uint8Array
  /** Its join waits for the generation. */
  joining?: (joined: Joined) => void
  /** Its sync waits for the leader's assignment. */
  syncing?: (synced: Synced) => void
  expiry?: Cancellable
}

export const NOTHING = new Uint8Array(0)

export function notJoined(memberId: string, error: number): Joined {
  const none = {generation: -1, protocolType: '', protocol: '', leader: ''}
  return {error, memberId, ...none, skipAssignment: false, members: []}
}

export function notSynced(error: number): Synced {
  return {error, assignment: NOTHING, protocolType: '', protocol: ''}
}

/** Responds to its pending JoinGroup, if any. */
export function settleJoin(member: Member, joined: Joined): void {
  const {joining} = member
  member.joining = undefined
  joining?.(joined)
}

/** Responds to its pending SyncGroup; false if there is none. */
export function settleSync(member: Member, synced: Synced): boolean {
  const {syncing} = member
  member.syncing = undefined
  syncing?.(synced)
  return syncing !== undefined
}

export function protocolOf(member: Offer, name: string): Uint8Array {
  return member.protocols.find(p => p.name === name)?.metadata ?? NOTHING
}

/** The member as stored in the log, with only the protocol that its group has chosen. */
export function storedMember(member: Member, protocol: string, assignment: Uint8Array): MemberMetadata {
  const {memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs} = member
  return {
    memberId,
    groupInstanceId: instanceId,
    clientId,
    clientHost,
    rebalanceTimeout: rebalanceTimeoutMs,
    sessionTimeout: sessionTimeoutMs,
    subscription: protocolOf(member, protocol),
    assignment,
  }
}

export function restoredMember(m: MemberMetadata, protocolType: string, protocol: string): Member {
  return {
    memberId: m.memberId,
    newMemberId: m.memberId,
    clientId: m.clientId,
    clientHost: m.clientHost,
    instanceId: m.groupInstanceId,
    sessionTimeoutMs: m.sessionTimeout,
    rebalanceTimeoutMs: m.rebalanceTimeout > 0 ? m.rebalanceTimeout : m.sessionTimeout,
    protocolType,
    // Copied, because a view would keep all that was read with it in memory.
    protocols: [{name: protocol, metadata: m.subscription.slice()}],
    idRequired: false,
    maySkipAssignment: false,
    assignment: m.assignment.slice(),
  }
}

export function sameProtocols(a: Offer, b: Offer): boolean {
  return (
    a.protocols.length === b.protocols.length &&
    a.protocols.every(
      (p, i) => p.name === b.protocols[i].name && Buffer.compare(p.metadata, b.protocols[i].metadata) === 0,
    )
  )
}

/** The names of the protocols that all these members know, in the order of the first member. */
export function sharedProtocols([first, ...others]: readonly Offer[]): string[] {
  return first.protocols.map(p => p.name).filter(name => others.every(m => m.protocols.some(p => p.name === name)))
}
