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

/** The members of every cluster so far, by id. Ids are hashes, and are never used again. */
const names = new Map<string, BrokerId | null>([['0', null]])

/** The Status RPC will not do: it has the term of the last applied entry, so a new leader reports the old term. */
export async function raftState(node: EngineNode, {signal}: {signal: AbortSignal}): Promise<RaftState> {
  const status: RaftStatus = JSON.parse(await request(node.listen.client, '/debug/vars', signal))['raft.status']
  if (status.id === '0') throw new Error('the Raft node has stopped')
  if (!names.has(status.vote) || !names.has(status.lead))
    for (const [id, name] of await memberNames(node, signal)) names.set(id, name)
  const {term, commit, applied} = status
  return {
    role: ROLES[status.raftState],
    term,
    // During an election, a vote may be neither fsynced nor sent yet.
    vote: status.lead === '0' ? undefined : names.get(status.vote),
    leader: names.get(status.lead),
    commit,
    applied,
    lastIndex: Math.max(commit, status.progress[status.id]?.match ?? 0),
  }
}
