import {equalBytes, utf8} from '../../base/bytes.ts'
import type {Campaign, Core} from './core.ts'
import {hex} from './core.ts'
import {messageName, newMessage} from './messages.ts'
import {broadcastAppend} from './replication.ts'
import {becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate} from './roles.ts'
import {allVoters} from './tracker.ts'
import {type Message, MessageType} from './types.ts'

/**
 * Campaigns and votes. Raft paper 5.2 and 5.4.1; pre-vote: thesis 9.6; a leader's lease against disruption: thesis
 * 4.2.3.
 */

const {MsgVote, MsgPreVote, MsgVoteResp, MsgPreVoteResp} = MessageType

/** Marks the vote requests of a campaign that the leader asked for. Voters accept them despite the leader's lease. */
const TRANSFER = utf8('CampaignTransfer')

export function isTransferCampaign({context}: Message): boolean {
  return context !== undefined && equalBytes(context, TRANSFER)
}

/**
 * Starts an election, unless this node already leads, cannot be elected, or has not applied its newest configuration.
 */
export function campaignAs(core: Core, campaign: Campaign): void {
  core.waitingCampaign = undefined
  if (core.role === 'leader') {
    core.debug?.(`${core.name} ignoring MsgHup because already leader`)
    return
  }
  if (!core.promotable) {
    core.warn?.(`${core.name} is unpromotable and can not campaign`)
    return
  }
  const unapplied = core.log.hasUnappliedChange()
  if (unapplied === 'pending') {
    core.waitingCampaign = campaign
    return
  }
  if (unapplied) {
    core.warn?.(
      `${core.name} cannot campaign at term ${core.term} since there are still pending configuration changes to apply`,
    )
    return
  }
  core.info?.(`${core.name} is starting a new election at term ${core.term}`)
  requestVotes(core, campaign)
}

function requestVotes(core: Core, campaign: Campaign): void {
  const pre = campaign === 'pre-election'
  if (pre) becomePreCandidate(core)
  else becomeCandidate(core)
  const type = pre ? MsgPreVote : MsgVote
  const term = pre ? core.term + 1 : core.term
  const {lastIndex, lastTerm} = core.log
  for (const voter of allVoters(core.tracker.config)) {
    if (voter === core.id) {
      // The node's own vote, like any other, counts only once it is synced.
      core.send(newMessage(pre ? MsgPreVoteResp : MsgVoteResp, core.id, term))
      continue
    }
    core.info?.(
      `${core.name} [logterm: ${lastTerm}, index: ${lastIndex}] sent ${messageName(type)} request to ${hex(voter)} at term ${core.term}`,
    )
    const m = newMessage(type, voter, term, lastIndex, lastTerm)
    if (campaign === 'transfer') m.context = TRANSFER
    core.send(m)
  }
}

/** Handles a vote or pre-vote response. */
export function countVote(core: Core, m: Message): void {
  const type = messageName(m.type)
  core.info?.(`${core.name} received ${type}${m.reject ? ' rejection' : ''} from ${hex(m.from)} at term ${core.term}`)
  core.tracker.recordVote(m.from, !m.reject)
  const {granted, rejected, result} = core.tracker.tally()
  core.info?.(`${core.name} has received ${granted} ${type} votes and ${rejected} vote rejections`)
  if (result === 'won') {
    if (core.role === 'pre-candidate') requestVotes(core, 'election')
    else {
      becomeLeader(core)
      broadcastAppend(core)
    }
  } else if (result === 'lost') becomeFollower(core, core.term, 0)
}

/**
 * Thesis 4.2.3: a node that heard from its leader within an election timeout ignores candidates, except in a leadership
 * transfer. Returns true if the request is ignored.
 */
export function refusedByLease(core: Core, m: Message): boolean {
  if (m.type !== MsgVote && m.type !== MsgPreVote) return false
  const {electionTicks, checkQuorum} = core.options
  if (!checkQuorum || core.leader === 0 || core.electionElapsed >= electionTicks) return false
  if (isTransferCampaign(m)) return false
  core.info?.(
    `${describeRequest(core, 'ignored', m)}: lease is not expired (remaining ticks: ${electionTicks - core.electionElapsed})`,
  )
  return true
}

/** Responds to MsgVote or MsgPreVote, of this term or (pre-vote) a later one. */
export function handleVoteRequest(core: Core, m: Message): void {
  const {log, parts} = core
  const pre = m.type === MsgPreVote
  const may = parts.mayVote({vote: core.vote, leader: core.leader}, m.from) || (pre && m.term > core.term)
  const ours = {term: log.lastTerm, index: log.lastIndex}
  if (!may || !parts.logUpToDate({term: m.logTerm, index: m.index}, ours)) {
    refuseVote(core, m)
    return
  }
  core.info?.(describeRequest(core, 'cast', m))
  // A granted pre-vote carries the requested term: ours may be lower, and the candidate would ignore it.
  core.send(newMessage(pre ? MsgPreVoteResp : MsgVoteResp, m.from, m.term))
  if (!pre) {
    core.electionElapsed = 0
    core.vote = m.from
  }
}

export function refuseVote(core: Core, m: Message): void {
  core.info?.(describeRequest(core, 'rejected', m))
  const response = newMessage(m.type === MsgPreVote ? MsgPreVoteResp : MsgVoteResp, m.from, core.term)
  response.reject = true
  core.send(response)
}

function describeRequest(core: Core, what: 'ignored' | 'cast' | 'rejected', m: Message): string {
  const {lastTerm, lastIndex} = core.log
  return `${core.name} [logterm: ${lastTerm}, index: ${lastIndex}, vote: ${hex(core.vote)}] ${what} ${messageName(m.type)} ${what === 'cast' ? 'for' : 'from'} ${hex(m.from)} [logterm: ${m.logTerm}, index: ${m.index}] at term ${core.term}`
}
