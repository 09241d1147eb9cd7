import type {NodeId} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import type {Entry} from '../../protocol/wal/eraftpb.ts'
import {type Core, hex} from './core.ts'
import {newMessage} from './messages.ts'
import type {Progress} from './progress.ts'
import {MessageType} from './types.ts'

/** How a leader brings the other members up to date with its log. Raft paper 5.3, 5.4.2 and 7. */

/**
 * Sends a member its next entries; when there are none and `evenEmpty`, only the commit index. False when nothing was
 * sent.
 */
export function sendAppend(core: Core, to: Progress, evenEmpty: boolean): boolean {
  if (to.paused || core.fetching.has(to.id)) return false
  const {log} = core
  const previous = to.next - 1
  const previousTerm = log.term(previous)
  if (previousTerm === undefined) return sendSnapshot(core, to)
  let entries: Entry[] | undefined
  // With a full window, only the commit index may be sent.
  const high = log.lastIndex + 1
  if (to.next < high && !(to.state === 'replicate' && to.inflights.full)) {
    const found = log.slice(to.next, high, core.options.maxSizePerMessage, {
      low: to.next,
      high,
      why: 'send',
      to: to.id,
    })
    if (found === 'pending') {
      core.fetching.add(to.id)
      return false
    }
    if (found === 'compacted') return evenEmpty && sendSnapshot(core, to)
    entries = found
  }
  if (!entries && !evenEmpty) return false
  const m = newMessage(MessageType.MsgApp, to.id, 0, previous, previousTerm)
  m.commit = log.committed
  let bytes = 0
  if (entries) {
    m.entries = entries
    for (const entry of entries) bytes += entry.data.length
  }
  core.send(m)
  to.sent(entries?.length ?? 0, bytes)
  to.sentCommit = log.committed
  return true
}

/**
 * Sends a snapshot, because the entries that the member needs are compacted (paper 7). An inactive member gets none.
 */
function sendSnapshot(core: Core, to: Progress): boolean {
  if (!to.recentActive) {
    core.debug?.(`ignore sending snapshot to ${hex(to.id)} since it is not recently active`)
    return false
  }
  const snapshot = core.log.snapshot()
  if (snapshot === 'pending') {
    core.debug?.(`${core.name} failed to send snapshot to ${hex(to.id)} because snapshot is temporarily unavailable`)
    return false
  }
  const {index, term} = snapshot.metadata
  invariant(index > 0, 'a log that was compacted has a snapshot', {firstIndex: core.log.firstIndex})
  core.debug?.(
    `${core.name} [firstindex: ${core.log.firstIndex}, commit: ${core.log.committed}] sent snapshot[index: ${index}, term: ${term}] to ${hex(to.id)} [${to}]`,
  )
  to.becomeSnapshot(index)
  core.debug?.(`${core.name} paused sending replication messages to ${hex(to.id)} [${to}]`)
  const m = newMessage(MessageType.MsgSnap, to.id)
  m.snapshot = snapshot
  core.send(m)
  return true
}

export function broadcastAppend(core: Core): void {
  for (const member of core.tracker.members) if (member.id !== core.id) sendAppend(core, member, true)
}

/** Sends new entries to the members that lack them. */
export function sendNewEntries(core: Core): void {
  for (const member of core.tracker.members) if (member.id !== core.id) sendAppend(core, member, false)
}

/** Entries for a member were read from the disk: continue with what waited for them. */
export function entriesFetched(core: Core, to: NodeId): void {
  core.fetching.delete(to)
  const member = core.tracker.get(to)
  if (core.role === 'leader' && member) sendAppend(core, member, false)
}

/**
 * A member has restarted, so `match` may decrease, which otherwise never happens within a term. Committed entries stay
 * committed; all others must be acknowledged again.
 */
export function memberRestarted(core: Core, node: NodeId): void {
  const member = core.tracker.get(node)
  if (core.role !== 'leader' || !member || node === core.id) return
  const {match, next, recentActive, state} = member
  // A member that lost nothing accepts the first append, so it counts again after one round trip. A probe keeps its
  // position: `match` is 0 for a member that was down when this leader was elected, whatever its log holds.
  member.forget(0, state === 'probe' ? next : match + 1)
  member.recentActive = recentActive
  sendAppend(core, member, true)
}

export function broadcastHeartbeat(core: Core): void {
  const context = core.reads.heartbeatContext()
  for (const member of core.tracker.members) {
    if (member.id === core.id) continue
    const m = newMessage(MessageType.MsgHeartbeat, member.id)
    // Never more than the member is known to have, or it would commit entries that it lacks.
    m.commit = Math.min(member.match, core.log.committed)
    m.context = context
    core.send(m)
    member.sentCommit = m.commit
  }
}

/**
 * Appends entries as leader, with its term and the next indexes. Returns false if too many bytes are uncommitted. One
 * proposal is always accepted, as are empty entries, or a leader might be unable to commit anything.
 */
export function appendOwn(core: Core, entries: Entry[]): boolean {
  const {log, options} = core
  let bytes = 0
  for (const entry of entries) bytes += entry.data.length
  if (
    bytes > 0 &&
    core.uncommittedBytes > 0 &&
    options.maxUncommittedSize > 0 &&
    core.uncommittedBytes + bytes > options.maxUncommittedSize
  ) {
    core.warn?.(
      `${core.name} appending new entries to log would exceed uncommitted entry size limit; dropping proposal`,
    )
    return false
  }
  core.uncommittedBytes += bytes
  let index = log.lastIndex
  for (const entry of entries) {
    entry.term = core.term
    entry.index = ++index
  }
  log.append(entries)
  // A leader acknowledges its own entries like any other member: when they are on its disk (thesis 10.2.1).
  if (core.ownResponse) core.ownResponse.index = index
  else {
    const response = newMessage(MessageType.MsgAppResp, core.id, 0, index)
    core.send(response)
    if (options.coalesceProposals) core.ownResponse = response
  }
  return true
}

/** Commits what a majority has, if that includes an entry of this term (paper 5.4.2). */
export function maybeCommit(core: Core): boolean {
  const {log} = core
  const index = core.tracker.committed()
  if (index <= log.committed) return false
  const term = log.term(index)
  if (term === undefined || !core.parts.mayCommit(term, core.term)) return false
  log.commitTo(index)
  return true
}
