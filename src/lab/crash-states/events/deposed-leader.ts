// The events in which a leader is replaced while it has requests.
import {setTimeout} from 'node:timers/promises'
import type {NodeId} from '../../../base/ids.ts'
import {formatDuration} from '../../../base/units.ts'
import {firstWritesSoFar} from '../../../crash/trace/acknowledgements.ts'
import type {TracedEvent} from '../../../crash/trace/event.ts'
import {monotonicMs} from '../../../io/node/file-trace/records.ts'
import {given} from '../../../io/node/given-time.ts'
import type {Operation} from '../../../judge/evidence.ts'
import {count} from '../../../judge/words.ts'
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
const MANY_WRITES = 8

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
    uncommitted = state ? state.lastIndex - state.commit : 0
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

/** The old leader wins again, because it is left with a majority in which it has the longest log. */
export async function returnLeadership(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {leader: node, followers, tolerated} = await group.roles()
  const withinMs = Math.max(2 * REQUEST_MS, session.cluster.lab.failoverTimeoutMs / 2)
  let tookMs = Infinity
  await WaitingRequests.at(session, {node, withinMs}, async requests => {
    session.phase('the loss and return of leadership')
    const beganMs = given.now()
    const healOld = await requests.writeDuring(group.isolate([node]))
    const next = await group.leader([node])
    await healOld()
    await group.awaitCatchUp(node)
    const ranked = [next, ...followers.filter(other => other !== next)]
    const [ahead, behind] = [ranked.slice(0, tolerated), ranked.slice(-tolerated)]
    const healBehind = await group.isolate(behind)
    requests.read(await group.write(1, {except: behind}))
    const healAhead = await group.isolate(ahead)
    await healBehind()
    if ((await group.leader(ahead)) === node) tookMs = given.now() - beganMs
    event.moments = [{node, atMs: monotonicMs()}]
    await group.write(MANY_WRITES, {except: ahead})
    await healAhead()
    await group.awaitCatchUp(next)
  })
  if (tookMs > withinMs) throw new Missed(`n${node} did not lead again within ${formatDuration(withinMs)}`)
  return `n${node} was deposed with requests waiting, and led again within their deadline`
}
