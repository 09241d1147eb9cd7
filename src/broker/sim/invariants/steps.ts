// Raft masks many bugs by retrying: a lost response is requested again, an entry is resent. Such bugs affect no result,
// so each step is checked against the protocol. Each function returns the violation, or undefined.
import type {Index, Term} from '../../../base/ids.ts'
import {entrySize} from '../../../protocol/wal/eraftpb.ts'
import {Progress} from '../../raft/progress.ts'
import {type Message, MessageType, type ProgressStatus, type RaftOptions, type RawNode} from '../../raft/types.ts'

const {MsgApp, MsgPreVote, MsgPreVoteResp, MsgVote} = MessageType

/** What a leader knows of a member. */
export type ProgressView = Pick<ProgressStatus, 'match' | 'next' | 'state' | 'paused'>

export function progressViewOf({match, next, state, paused}: ProgressView): ProgressView {
  return {match, next, state, paused}
}

function describe({match, next, state, paused}: ProgressView): string {
  return `${state}, match ${match}, next ${next}${paused ? ', paused' : ''}`
}

/**
 * Paper 5.1: a node adopts a later term. Only candidates may be ignored, and a pre-vote starts no term (thesis 9.6).
 */
export function wrongTerm(m: Message, before: Term, after: Term): string | undefined {
  if (m.term <= before || after >= m.term) return undefined
  if (m.type === MsgVote || m.type === MsgPreVote || (m.type === MsgPreVoteResp && !m.reject)) return undefined
  return `stays in term ${after} after a message of term ${m.term}`
}

/** The last index up to which an append repeats what the follower has stored; 0: it brings only other entries. */
export function repeatedBy(m: Message, raft: RawNode, {storage}: RaftOptions): Index {
  let last = 0
  for (const {index, term} of m.entries) {
    if (index > raft.stableIndex || storage.term(index) !== term) break
    last = index
  }
  return last
}

/** Checks a leader's progress update after the append response `m`. */
export function wrongProgress(
  m: Message,
  before: ProgressView,
  after: ProgressView,
  options: RaftOptions,
): string | undefined {
  if (isOutdated(m, before))
    return describe(before) === describe(after)
      ? undefined
      : `goes from ${describe(before)} to ${describe(after)} on a stale response from n${m.from} about entry ${m.index}`
  if (m.reject) return undefined
  const isInLog = m.index + 1 >= options.storage.firstIndex()
  if (isInLog && before.state !== 'replicate' && after.state !== 'replicate')
    return `knows that n${m.from} has entry ${m.index}, but does not continue from there: ${describe(after)}`
  const lacksSnapshot = after.next < options.storage.firstIndex() && after.state === 'replicate' && !after.paused
  return lacksSnapshot && options.storage.snapshot() !== 'pending'
    ? `no longer has entry ${after.next} for n${m.from}, and sends no snapshot`
    : undefined
}

/** Responses may be reordered and duplicated. */
function isOutdated({index, reject}: Message, {match, next, state}: ProgressView): boolean {
  if (reject) return state === 'replicate' ? index <= match : index !== next - 1
  return index < match || (index === match && state !== 'probe')
}

/** A restarted member has probably lost nothing, so its leader probes at the previously known position. */
export function wrongProbe(node: number, before: ProgressView, after: ProgressView): string | undefined {
  const next = before.state === 'probe' ? before.next : before.match + 1
  return after.state === 'probe' && after.next !== next
    ? `asks the new process of n${node} for entry ${after.next - 1}, after ${describe(before)}`
    : undefined
}

/** The node may report a snapshot's outcome when the member no longer waits for it. */
export function wrongAfterSnapshot(node: number, before: ProgressView, after: ProgressView): string | undefined {
  return before.state === 'snapshot' || describe(before) === describe(after)
    ? undefined
    : `goes from ${describe(before)} to ${describe(after)} for a snapshot that n${node} no longer needs`
}

/** An append fits the limits of its leader. */
export function wrongAppend(m: Message, raft: RawNode, options: RaftOptions): string | undefined {
  if (m.type !== MsgApp || m.entries.length === 0) return undefined
  const member = raft.progress.get(m.to)
  if (member instanceof Progress && member.inflights.count > options.maxInflightMessages)
    return `has ${member.inflights.count} appends in flight to n${m.to}; the limit is ${options.maxInflightMessages}`
  if (m.entries.length === 1) return undefined
  const bytes = m.entries.reduce((sum, entry) => sum + entrySize(entry), 0)
  return bytes > options.maxSizePerMessage
    ? `sends n${m.to} an append of ${bytes} bytes; the limit is ${options.maxSizePerMessage}`
    : undefined
}

/** Thesis 4.3: a candidate asks every voter, of both halves in a joint configuration. */
export function wrongCampaign(messages: readonly Message[], raft: RawNode): string | undefined {
  if (raft.role !== 'candidate' && raft.role !== 'pre-candidate') return undefined
  const asked = messages.filter(({type}) => type === MsgVote || type === MsgPreVote).map(({to}) => to)
  if (asked.length === 0) return undefined
  const {confState, id} = raft.status()
  const forgotten = [...confState.voters, ...confState.votersOutgoing].find(v => v !== id && !asked.includes(v))
  return forgotten === undefined ? undefined : `campaigns, and does not ask n${forgotten} for its vote`
}
