// The events in which a leader is replaced while it has requests.
import {setTimeout} from 'node:timers/promises'
import type {NodeId} from '../../../../../base/ids.ts'
import {count} from '../../../../../base/plural.ts'
import {formatDuration} from '../../../../../base/units.ts'
import type {Operation} from '../../../../../checks/evidence.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import {firstWritesSoFar} from '../../../trace/acknowledgements.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import {idOfValue} from '../cluster-timeline.ts'
import type {Session} from '../session.ts'
import {Missed, RaftGroup} from './raft-group.ts'
import {WaitingRequests} from './waiting-requests.ts'

const REQUEST_MS = 3_000
/** The time for a request to reach a node, or for the node to handle it. Neither can be observed. */
const DELIVERY_MS = 150
/** Fewer than the entries of the old leader, so that its log becomes shorter. */
const FEW_WRITES = 2
/** Enough to use every index at which a request waits. */
const MANY_WRITES = 12
const FORWARDED_WRITES = 3
/** The program's own deadline for a request may be little more than two elections. */
const RETURN_ATTEMPTS = 3

/** An isolated leader appends entries, which the next leader overwrites. It then restarts. */
export async function overwriteEntries(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {leader: node} = await group.roles()
  let uncommitted = 0
  const unacknowledged = await WaitingRequests.at(session, {node, withinMs: REQUEST_MS}, async requests => {
    session.phase('the isolation of a leader')
    const heal = await requests.writeDuring(group.isolate([node]))
    requests.read(await group.write(FEW_WRITES, {except: [node]}))
    const state = await group.stateOf(node)
    uncommitted = state && !state.unreported ? state.lastIndex - state.commit : 0
    session.phase('the repair of a log conflict')
    const fromMs = monotonicMs()
    event.moments = [{node, atMs: fromMs}]
    event.operations = {node, fromMs, nearMs: fromMs}
    await heal()
    await group.awaitCatchUp(node)
    await group.write(1)
    event.operations.toMs = monotonicMs()
    event.moments.unshift({node, atMs: monotonicMs()})
  })
  const overwritten = storedOnlyBy(session, node, unacknowledged) ?? uncommitted
  session.phase('a restart after a log conflict')
  const start = await group.stop([node])
  await start()
  await group.awaitCatchUp(node)
  if (overwritten === 0) throw new Missed('the isolated leader stored no entry that its followers lacked')
  return `n${node} was deposed with ${count(overwritten, 'uncommitted write')} in its log, caught up and restarted`
}

/** Undefined: the program does not store values verbatim. */
function storedOnlyBy({cluster, timeline}: Session, node: NodeId, writes: readonly Operation[]): number | undefined {
  cluster.collect(timeline)
  const own = firstWritesSoFar(timeline, node)
  const others = cluster.nodes.flatMap(({id}) => (id === node ? [] : firstWritesSoFar(timeline, id)))
  const ids = writes.map(({value}) => idOfValue(value))
  return own.size === 0 ? undefined : ids.filter(id => own.has(id) && !others.some(other => other.has(id))).length
}

/** It resumes in isolation, so that it handles the waiting requests before it learns of the next term. */
export async function pauseLeader(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {leader: node} = await group.roles()
  await WaitingRequests.at(session, {node, withinMs: REQUEST_MS}, async requests => {
    session.phase('the pause of a leader')
    const resume = await group.pause([node])
    const heal = await group.isolate([node])
    requests.read(await group.write(MANY_WRITES, {except: [node]}))
    requests.write()
    await setTimeout(DELIVERY_MS)
    await resume()
    await setTimeout(DELIVERY_MS)
    event.moments = [{node, atMs: monotonicMs()}]
    await heal()
    await group.awaitCatchUp(node)
  })
  return `n${node} was paused and replaced, and resumed with requests waiting`
}

export async function returnLeadership(session: Session, event: TracedEvent): Promise<string> {
  for (let attempt = 1; ; attempt++)
    try {
      return await loseAndRegain(session, event)
    } catch (error) {
      if (!(error instanceof TooLate) || attempt === RETURN_ATTEMPTS) throw error
    }
}

/** All faults are healed, so the script can try again. */
class TooLate extends Missed {}

/** The old leader wins again, because it is left with a majority in which it has the longest log. */
async function loseAndRegain(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {leader: node, followers, tolerated} = await group.roles()
  const withinMs = Math.max(2 * REQUEST_MS, session.cluster.lab.failoverTimeoutMs / 2)
  const waiting = {asFollower: 0, asLeader: 0}
  let isBack = false
  let tookMs = 0
  await WaitingRequests.at(session, {node, withinMs}, async requests => {
    session.phase('the loss and return of leadership')
    const beganMs = monotonicMs()
    const healOld = await requests.writeDuring(group.isolate([node]))
    const next = await group.replace(node, healOld)
    waiting.asFollower = requests.waitingWrites
    const ranked = [next, ...followers.filter(other => other !== next)]
    const ahead = ranked.slice(0, tolerated)
    const behind = ranked.slice(-tolerated)
    const healBehind = await group.isolate(behind)
    requests.read(await group.write(1, {except: behind}))
    const healAhead = await group.isolate(ahead)
    await healBehind()
    isBack = await group.leadsWithout(node, ahead)
    event.moments = [{node, atMs: monotonicMs()}]
    ;[waiting.asLeader, tookMs] = [requests.waitingWrites, monotonicMs() - beganMs]
    // A write that a follower has forwarded can take the index of a waiting one without replacing it as a request.
    await group.tryWritesThrough(behind[0], FORWARDED_WRITES)
    await group.write(MANY_WRITES, {except: ahead})
    await healAhead()
    await group.awaitCatchUp(next)
  })
  const after = `after ${formatDuration(Math.round(tookMs))}`
  if (!isBack) throw new TooLate(`n${node} did not lead again`)
  if (waiting.asLeader > 0)
    return `n${node} was deposed, and led again ${after} with ${count(waiting.asLeader, 'write')} waiting`
  // A program may end all requests as soon as it steps down, which is correct.
  if (waiting.asFollower === 0) return `n${node} ended its waiting writes when it was deposed, and led again ${after}`
  throw new TooLate(`the waiting writes had ended when n${node} led again, ${after}`)
}
