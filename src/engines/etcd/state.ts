import type {BrokerId, EngineNode, RaftState, Role} from '../api.ts'
import {request} from './http.ts'
import {memberNames} from './membership.ts'

/** `Status` of etcd-io/raft. Ids are in hex, and only a leader has `progress`. */
interface RaftStatus {
  id: string
  term: number
  vote: string
  commit: number
  lead: string
  raftState: string
  applied: number
  progress: Record<string, {match: number} | undefined>
}

const ROLES: Record<string, Role> = {
  StateLeader: 'leader',
  StateCandidate: 'candidate',
  StatePreCandidate: 'pre-candidate',
  StateFollower: 'follower',
}

/** The Status RPC will not do: it has the term of the last applied entry, so a new leader reports the old term. */
export async function raftState(node: EngineNode, {signal}: {signal: AbortSignal}): Promise<RaftState> {
  const names = await memberNames(node, signal)
  const status: RaftStatus = JSON.parse(await request(node.listen.client, '/debug/vars', {signal}))['raft.status']
  if (status.id === '0') throw new Error('the Raft node has stopped')
  const nameOf = (hex: string): BrokerId | null | undefined => (hex === '0' ? null : names.get(BigInt(`0x${hex}`)))
  const {term, commit, applied} = status
  return {
    role: ROLES[status.raftState],
    term,
    vote: nameOf(status.vote),
    leader: nameOf(status.lead),
    commit,
    applied,
    lastIndex: Math.max(commit, status.progress[status.id]?.match ?? 0),
  }
}
