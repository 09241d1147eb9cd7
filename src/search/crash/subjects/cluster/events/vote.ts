// A vote is granted, and no entry follows for a while: the fsync of an entry would also make the vote durable.

import {reportedIndexes} from '../../../../../base/contracts/reported-indexes.ts'
import type {NodeId} from '../../../../../base/ids.ts'
import {timeoutClock} from '../../../../../base/io/node/timeout-clock.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import type {Session} from '../session.ts'
import {Missed, RaftGroup} from './raft-group.ts'

/** A round trip must stay below the election timeout. The time of an earlier attempt's election hints at that. */
const LATENCY = {firstMs: 80, lastMs: 40, maxMs: 400, shareOfElection: 1 / 8}
const ATTEMPTS = 3
const POLL_MS = 5

interface Election {
  winner: NodeId
  term: number
  lastIndex: number
  /** It was won between these times. */
  afterMs: number
  seenAtMs: number
}

/** Only a bare majority runs, so the winner has needed the vote of each of its nodes. */
export async function grantVote(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session, session.cluster.lab.snapshot().group)
  let latencyMs = LATENCY.firstMs
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const {leader, followers, tolerated} = await group.roles()
    const majority = followers.slice(tolerated - 1)
    session.phase('an election on slow links')
    const restoreLinks = await group.slowLinks(majority, latencyMs)
    const resume = await group.pause([leader, ...followers.slice(0, tolerated - 1)])
    const pausedAtMs = monotonicMs()
    const election = await nextElection(group, majority, session.cluster.lab.failoverTimeoutMs)
    let seen: string | undefined
    if (election) {
      const {winner, term, lastIndex, afterMs, seenAtMs: atMs} = election
      const voters = majority.filter(node => node !== winner)
      for (const node of voters) session.timeline.terms.bind({node, term, vote: winner, atMs})
      event.moments = [...voters, winner].map(node => ({node, atMs}))
      const voter = await group.stateOf(voters[0])
      const lacksEntry = (reportedIndexes(voter).lastIndex ?? Infinity) < lastIndex
      if (atMs - afterMs < latencyMs || voter?.leader === 0 || lacksEntry)
        seen = `n${winner} won term ${term} with the vote of n${voters[0]}, which had no entry of that term yet`
    }
    await restoreLinks()
    await resume()
    await group.awaitCatchUp(leader)
    if (seen) return seen
    const fitting = election && LATENCY.shareOfElection * (election.seenAtMs - pausedAtMs)
    latencyMs = fitting ? Math.round(Math.min(LATENCY.maxMs, Math.max(1.5 * latencyMs, fitting))) : LATENCY.lastMs
  }
  throw new Missed('no election was seen before the first entry of its winner had arrived')
}

/** It ignores a term that had begun before this call, because other nodes may have voted in it. */
async function nextElection(group: RaftGroup, nodes: NodeId[], withinMs: number): Promise<Election | undefined> {
  const known = new Map<NodeId, {firstTerm: number; askedAtMs: number}>()
  let election: Election | undefined
  let hasLeader = false
  const poll = async (node: NodeId): Promise<boolean> => {
    const askedAtMs = monotonicMs()
    const last = known.get(node)
    const state = await group.stateOf(node)
    if (!state) return hasLeader
    known.set(node, {firstTerm: last?.firstTerm ?? state.term, askedAtMs})
    if (state.role === 'leader' && last && state.term > last.firstTerm)
      election ??= {
        winner: node,
        term: state.term,
        lastIndex: state.lastIndex,
        afterMs: last.askedAtMs,
        seenAtMs: monotonicMs(),
      }
    hasLeader ||= state.role === 'leader'
    return hasLeader
  }
  // A query may share the response to one that was sent before this call.
  await Promise.all(nodes.map(node => group.stateOf(node)))
  await Promise.all(nodes.map(node => timeoutClock.until(() => poll(node), {withinMs, everyMs: POLL_MS})))
  return election
}
