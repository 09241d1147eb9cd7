import type {NodeId, Offset, Term} from '../../base/ids.ts'
import type {Role} from '../api.ts'

/** A change of a node's state in the quorum, which Kafka logs when it is durable. */
export interface Transition {
  /** Kafka's own name: UnattachedState, FollowerState, ProspectiveState, CandidateState, Leader, ResignedState. */
  state: string
  role: Role
  epoch: Term
  /** 0: not known. */
  leader: NodeId
  /** 0: none; undefined if the state does not include it. */
  vote: NodeId | undefined
  highWatermark?: Offset
  /** The first transition of this incarnation, which shows its recovered state. */
  first: boolean
  /** For a new leader: the voters that elected it. */
  votes?: NodeId[]
}

const TRANSITION = /\[RaftManager id=(\d+)\] Completed transition to (\w+)\((.*)$/
/** `leader=2` from 3.9, `leader=HOST:PORT (id: 2 …)` in 3.8, `leaderId=2` before. */
const LEADER = /leader(?:=\S+ \(id: |Id=OptionalInt\[|Id=|=)(\d+)/
const ROLES: Record<string, Role> = {
  ProspectiveState: 'pre-candidate',
  CandidateState: 'candidate',
  Leader: 'leader',
  LeaderState: 'leader',
}

/** Undefined if the line is not a transition. */
export function transitionIn(text: string): Transition | undefined {
  const match = TRANSITION.exec(text)
  if (!match) return undefined
  const [, own, state, rest] = match
  const cut = /\) from (null|\w+\()/.exec(rest)
  const fields = cut ? rest.slice(0, cut.index) : rest
  const before = cut ? rest.slice(cut.index) : ''
  const epoch = /[(, ]epoch=(\d+)/.exec(`(${fields}`)?.[1]
  if (epoch === undefined) return undefined
  const role = ROLES[state] ?? 'follower'
  const leader = LEADER.exec(fields)?.[1]
  const highWatermark = /highWatermark=Optional\[LogOffsetMetadata\(offset=(\d+)/.exec(fields)?.[1]
  return {
    state,
    role,
    epoch: Number(epoch),
    leader: role === 'leader' ? Number(own) : role === 'candidate' ? 0 : Number(leader ?? 0),
    vote: voteIn(state, fields, Number(own)),
    first: /^\) from null/.test(before),
    highWatermark: highWatermark === undefined ? undefined : Number(highWatermark),
    votes: role === 'leader' ? granted(before) : undefined,
  }
}

/** A leader has cleared its own vote. It is unknown for a node that resigned, or whose state omits it. */
function voteIn(state: string, fields: string, own: NodeId): NodeId | undefined {
  if (state === 'CandidateState') return own
  if (state.startsWith('Leader')) return 0
  const voted = /votedKey=(?:Optional\[)?ReplicaKey\(id=(\d+)/.exec(fields)?.[1] ?? /votedId=(\d+)/.exec(fields)?.[1]
  if (voted !== undefined) return Number(voted)
  return state === 'Unattached' || /votedKey=Optional\.empty/.test(fields) ? 0 : undefined
}

/** Undefined: the line does not show the votes, as in 3.9. */
function granted(text: string): NodeId[] | undefined {
  const votes = [...text.matchAll(/(\d+)=(?:VoterState\(replicaKey=ReplicaKey\([^)]*\), state=)?GRANTED/g)]
  return votes.length > 0 ? votes.map(match => Number(match[1])) : undefined
}

/** The end offset of the metadata log, from the line that reports its loading. */
export function loadedEnd(text: string): Offset | undefined {
  const end = /\[LogLoader partition=__cluster_metadata-0[^\]]*\] Loading producer state till offset (\d+)/.exec(text)
  return end ? Number(end[1]) : undefined
}

/** Kafka found invalid bytes in a log, and truncated it there. */
export function cutIn(text: string): string | undefined {
  const found = /Found invalid messages in log segment (\S+) at byte offset (\d+)/.exec(text)
  if (found) return `${found[1].slice(found[1].lastIndexOf('/') + 1)}@${found[2].replace(/\D/g, '')}`
  return undefined
}

export const STARTED = /Kafka Server started/
export const PORT_TAKEN = /Address already in use/
