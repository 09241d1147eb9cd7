import {type Core, hex} from './core.ts'
import type {Progress} from './progress.ts'
import {proposeAsLeader} from './proposals.ts'
import {confirmReads, handleReadRequest, releaseDeferredReads} from './reads.ts'
import {broadcastAppend, broadcastHeartbeat, maybeCommit, sendAppend} from './replication.ts'
import {becomeFollower} from './roles.ts'
import {handleTransferRequest, transfereeCaughtUp} from './transfer.ts'
import {type Message, MessageType, type Refused} from './types.ts'

/** How a leader handles a message of its term, and a tick. */
export function stepLeader(core: Core, m: Message): Refused | undefined {
  switch (m.type) {
    case MessageType.MsgProp: {
      const entries = m.entries.map(entry => ({...entry}))
      return 'dropped' in proposeAsLeader(core, entries) ? 'proposalDropped' : undefined
    }
    case MessageType.MsgReadIndex:
      handleReadRequest(core, m)
      return undefined
    case MessageType.MsgForgetLeader:
      return undefined
  }
  const from = core.tracker.get(m.from)
  if (from) stepMember(core, m, from)
  else core.debug?.(`${core.name} no progress available for ${hex(m.from)}`)
  return undefined
}

function stepMember(core: Core, m: Message, from: Progress): void {
  switch (m.type) {
    case MessageType.MsgAppResp:
      onAppendResponse(core, m, from)
      return
    case MessageType.MsgHeartbeatResp:
      from.recentActive = true
      from.appendPaused = false
      // An append may have been lost, and nothing else would detect that.
      if (from.match < core.log.lastIndex || from.state === 'probe') sendAppend(core, from, true)
      confirmReads(core, m)
      return
    case MessageType.MsgSnapStatus:
      snapshotReported(core, from, m.reject)
      return
    case MessageType.MsgUnreachable:
      // Pipelined appends may have been lost, so probe the member again.
      if (from.state === 'replicate') from.becomeProbe()
      core.debug?.(`${core.name} failed to send message to ${hex(from.id)} because it is unreachable [${from}]`)
      return
    case MessageType.MsgTransferLeader:
      handleTransferRequest(core, from)
      return
  }
}

function onAppendResponse(core: Core, m: Message, from: Progress): void {
  from.recentActive = true
  if (m.reject) {
    onAppendRejected(core, m, from)
    return
  }
  // A member cannot have entries that were never sent.
  if (m.index > core.log.lastIndex) return
  if (!from.maybeUpdate(m.index) && !(from.match === m.index && from.state === 'probe')) return
  if (from.state === 'probe') from.becomeReplicate()
  else if (from.state === 'replicate') from.inflights.freeTo(m.index)
  else if (from.match + 1 >= core.log.firstIndex) {
    // The member caught up without this snapshot, or with another one.
    core.debug?.(
      `${core.name} recovered from needing snapshot, resumed sending replication messages to ${hex(from.id)} [${from}]`,
    )
    from.becomeProbe()
    from.becomeReplicate()
  }
  const own = from.id === core.id
  // No entry that follows the election, or the last change of the members, is applied yet.
  const hasJustChanged = core.pendingConfIndex >= core.log.applied
  const announces = !core.options.piggybackCommit || hasJustChanged
  // A follower that was still being probed has missed the announcement of that entry's commit.
  const missedCommit = from.sentCommit <= core.pendingConfIndex
  if (maybeCommit(core)) {
    releaseDeferredReads(core)
    if (announces) broadcastAppend(core)
  } else if ((announces || missedCommit) && !own && from.mayLearnCommit(core.log.committed))
    sendAppend(core, from, true)
  if (own) return
  while (sendAppend(core, from, false)) {
    // The inflight window may allow more than one.
  }
  transfereeCaughtUp(core, from)
}

function onAppendRejected(core: Core, m: Message, from: Progress): void {
  core.debug?.(
    `${core.name} received MsgAppResp(rejected, hint: (index ${m.rejectHint}, term ${m.logTerm})) from ${hex(m.from)} for index ${m.index}`,
  )
  // The member's term at the hint may be so old that many indexes can be skipped at once (paper 5.3, end).
  const hint = m.logTerm > 0 ? core.log.findConflictByTerm(m.rejectHint, m.logTerm).index : m.rejectHint
  if (!from.maybeDecrease(m.index, hint)) return
  core.debug?.(`${core.name} decreased progress of ${hex(m.from)} to [${from}]`)
  if (from.state === 'replicate') from.becomeProbe()
  sendAppend(core, from, true)
}

function snapshotReported(core: Core, member: Progress, failed: boolean): void {
  if (member.state !== 'snapshot') return
  if (failed) member.pendingSnapshot = 0
  member.becomeProbe()
  core.debug?.(
    `${core.name} snapshot ${failed ? 'failed' : 'succeeded'}, resumed sending replication messages to ${hex(member.id)} [${member}]`,
  )
  // Installed: wait for its acknowledgement. Failed: wait for the next heartbeat response.
  member.appendPaused = true
}

export function tickLeader(core: Core): void {
  const {options} = core
  core.heartbeatElapsed++
  core.electionElapsed++
  // The transfer took too long and has failed.
  if (core.electionElapsed >= options.electionTicks) core.transferee = 0
  if (core.electionElapsed >= options.electionTicks * core.timeoutFactor) {
    core.electionElapsed = 0
    if (options.checkQuorum) checkQuorum(core)
  }
  if (core.role === 'leader' && core.heartbeatElapsed >= options.heartbeatTicks) {
    core.heartbeatElapsed = 0
    broadcastHeartbeat(core)
  }
}

/** Thesis 6.2: a leader steps down if no quorum has responded for an election timeout, so that its clients move on. */
function checkQuorum(core: Core): void {
  if (!core.tracker.quorumActive()) {
    core.warn?.(`${core.name} stepped down to follower since quorum is not active`)
    becomeFollower(core, core.term, 0)
  }
  for (const member of core.tracker.members) if (member.id !== core.id) member.recentActive = false
}
