// Subsets of the replicas lose power together, and each replica in turn gets the chance to lead first, as in PACE.
import type {NodeId} from '../../../../../base/ids.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import {writeToSlowDisk} from '../scenario.ts'
import {type Session, Violated} from '../session.ts'
import {Missed, RaftGroup} from './raft-group.ts'

/** On slow disks the replicas differ in what they have written and synced. The plan derives the crashes. */
export async function prepareCorrelatedCrashes(session: Session, event: TracedEvent): Promise<string> {
  const {leader, followers} = await new RaftGroup(session).roles({mayGuess: true})
  const fromMs = monotonicMs()
  await writeToSlowDisk(session)
  event.correlated = {replicas: [leader, ...followers], fromMs}
  return 'the replicas crashed together, and each in turn started first'
}

/** Starts a bare majority, in which the first node's election timer runs ahead. Returns the leader that it elects. */
export async function electAmong(session: Session, majority: readonly NodeId[]): Promise<NodeId | undefined> {
  await session.start(majority.slice(0, 1))
  await session.start(majority.slice(1))
  const group = new RaftGroup(session)
  if (group.showsState)
    return group.leader().catch(error => (error instanceof Missed ? undefined : Promise.reject(error)))
  // A write shows that one of them leads. If none does, the check decides once all nodes are up.
  await group
    .write(1, {except: session.cluster.nodes.flatMap(({id}) => (majority.includes(id) ? [] : id))})
    .catch(error => {
      if (!(error instanceof Violated && error.violation.harm === 'unavailable')) throw error
    })
  await session.connectTo(undefined)
  return undefined
}
