// A follower is away while all workloads change and remove data. Its peers restart before it returns, because many
// programs compact their logs then, so that it has to catch up from their state and not from their entries.

import {count} from '../../../../../base/plural.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import type {Session} from '../session.ts'
import {tracedCallsOf, whileRunning, workloadsOf} from '../workloads.ts'
import {Missed, RaftGroup} from './raft-group.ts'

/** For each workload, before the follower leaves. */
const FIRST_CALLS = 60

export async function missWorkloads(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {calls} = session.timeline
  const workloads = await workloadsOf(session)
  const {
    leader,
    followers: [node, ...others],
  } = await group.roles({mayGuess: true})
  let start = async (): Promise<void> => undefined
  let leftAtMs = Infinity
  session.phase('all workloads')
  await whileRunning(session, workloads, async awaitCalls => {
    await awaitCalls(FIRST_CALLS * workloads.length)
    session.phase('the absence of a follower')
    start = await group.stop([node])
    leftAtMs = monotonicMs()
    // The workloads' own groups may need an election first.
    await group.write(1)
    await awaitCalls(tracedCallsOf(workloads))
  })
  const missed = calls.filter(({result, invokedAtMs}) => result === 'ok' && invokedAtMs > leftAtMs).length
  const startPeers = await group.stop([leader, ...others])
  await startPeers()
  await session.write(1)
  session.phase('the return of a follower')
  const fromMs = monotonicMs()
  event.operations = {node, fromMs, nearMs: fromMs}
  await start()
  await group.awaitCatchUp(node)
  await session.settle(500, 3_000)
  if (missed === 0) throw new Missed(`no call of a workload succeeded while n${node} was away`)
  return `n${node} missed ${count(missed, 'call')} of the workloads and a restart of its peers, and caught up`
}
