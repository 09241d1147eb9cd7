import type {BrokerId, EngineNode, RaftState, RecoveredValues, Role} from '../api.ts'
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

/** The lines of `newRaft`, and of a response to a request for a vote, in raft.go of etcd-io/raft. */
const RECOVERED = /\bnewRaft \w+ \[peers: \[[\w,]*\], term: (\d+), commit: (\d+), applied: \d+, lastindex: (\d+),/
const PRE_VOTE = /\[logterm: \d+, index: \d+, vote: (\w+)\] \w+ MsgPreVote .* at term (\d+)/

/** A member serves its status only once it has joined a quorum. It prints its vote only when it gets a pre-vote. */
export function recoveredIn(line: string): RecoveredValues | undefined {
  const [isRecovery, term, commit, lastIndex] = RECOVERED.exec(line) ?? []
  if (isRecovery) return {term: Number(term), commit: Number(commit), lastIndex: Number(lastIndex)}
  const [isPreVote, vote, termOfVote] = PRE_VOTE.exec(line) ?? []
  return isPreVote ? {term: Number(termOfVote), vote: names.get(vote ?? '')} : undefined
}
