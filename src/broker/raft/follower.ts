import {type Core, hex} from './core.ts'
import {campaignAs} from './elections.ts'
import {newMessage} from './messages.ts'
import {receiveSnapshot} from './snapshots.ts'
import {type Message, MessageType, type Refused} from './types.ts'

/** How a follower handles a message of its term. */
export function stepFollower(core: Core, m: Message): Refused | undefined {
  switch (m.type) {
    case MessageType.MsgProp:
      return forwardProposal(core, m)
    case MessageType.MsgApp:
    case MessageType.MsgHeartbeat:
    case MessageType.MsgSnap:
      core.electionElapsed = 0
      core.leader = m.from
      // There is a leader again, so a pending campaign is obsolete.
      core.waitingCampaign = undefined
      handleLeaderMessage(core, m)
      return undefined
    case MessageType.MsgTransferLeader:
      if (core.leader) forward(core, m)
      else core.info?.(`${core.name} no leader at term ${core.term}; dropping leader transfer msg`)
      return undefined
    case MessageType.MsgReadIndex:
      if (core.leader) forward(core, m)
      else core.info?.(`${core.name} no leader at term ${core.term}; dropping index reading msg`)
      return undefined
    case MessageType.MsgReadIndexResp:
      if (m.entries.length === 1) core.readStates.push({index: m.index, context: m.entries[0].data})
      else
        core.error?.(
          `${core.name} invalid format of MsgReadIndexResp from ${hex(m.from)}, entries count: ${m.entries.length}`,
        )
      return undefined
    case MessageType.MsgForgetLeader:
      forgetLeader(core)
      return undefined
    case MessageType.MsgTimeoutNow:
      core.info?.(
        `${core.name} [term ${core.term}] received MsgTimeoutNow from ${hex(m.from)} and starts an election to get leadership.`,
      )
      campaignAs(core, 'transfer')
      return undefined
  }
  return undefined
}

function forwardProposal(core: Core, m: Message): Refused | undefined {
  if (!core.leader) {
    core.info?.(`${core.name} no leader at term ${core.term}; dropping proposal`)
    return 'proposalDropped'
  }
  if (core.options.disableProposalForwarding) {
    core.info?.(`${core.name} not forwarding to leader ${hex(core.leader)} at term ${core.term}; dropping proposal`)
    return 'proposalDropped'
  }
  forward(core, m)
  return undefined
}

function forward(core: Core, m: Message): void {
  core.send({...m, to: core.leader})
}

/** Lets this node vote for another at once, although it has just heard its leader. */
function forgetLeader(core: Core): void {
  if (core.options.readOnly === 'lease-based') {
    // Reads may rely on the leader's lease.
    core.error?.('ignoring MsgForgetLeader due to ReadOnlyLeaseBased')
    return
  }
  if (!core.leader) return
  core.info?.(`${core.name} forgetting leader ${hex(core.leader)} at term ${core.term}`)
  core.leader = 0
}

/** MsgApp, MsgHeartbeat or MsgSnap from the leader of this term. */
export function handleLeaderMessage(core: Core, m: Message): void {
  if (m.type === MessageType.MsgApp) appended(core, m)
  else if (m.type === MessageType.MsgHeartbeat) heartbeat(core, m)
  else receiveSnapshot(core, m)
}

function appended(core: Core, m: Message): void {
  const {log} = core
  if (!isContiguous(m)) return
  if (core.parts.late(log, m)) {
    core.send(newMessage(MessageType.MsgAppResp, m.from, 0, log.committed))
    return
  }
  const last = core.parts.accept(log, m)
  if (last !== undefined) {
    core.agreed = Math.max(core.agreed, last)
    core.send(newMessage(MessageType.MsgAppResp, m.from, 0, last))
    return
  }
  core.debug?.(
    `${core.name} [logterm: ${log.term(m.index) ?? 0}, index: ${m.index}] rejected MsgApp [logterm: ${m.logTerm}, index: ${m.index}] from ${hex(m.from)}`,
  )
  const hint = log.findConflictByTerm(Math.min(m.index, log.lastIndex), m.logTerm)
  const response = newMessage(MessageType.MsgAppResp, m.from, 0, m.index, hint.term)
  response.reject = true
  response.rejectHint = hint.index
  core.send(response)
}

function heartbeat(core: Core, m: Message): void {
  // A leader never sends a commit index beyond this follower's match index. But after a restart, the log may be shorter
  // or hold another leader's entries.
  core.log.commitTo(Math.min(m.commit, core.agreed))
  const response = newMessage(MessageType.MsgHeartbeatResp, m.from)
  response.context = m.context
  core.send(response)
}

/**
 * Do the entries follow the previous one without a gap, in terms that never decrease nor exceed the leader's? No leader
 * sends anything else.
 */
function isContiguous(m: Message): boolean {
  let term = m.logTerm
  for (let i = 0; i < m.entries.length; i++) {
    const entry = m.entries[i]
    if (entry.index !== m.index + 1 + i || entry.term < term) return false
    term = entry.term
  }
  return term <= m.term
}
