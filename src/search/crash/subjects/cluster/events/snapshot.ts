// A follower is away until its peers have compacted their logs, and then receives a snapshot.
import {formatCount} from '../../../../../base/units.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import {shownPath} from '../../../../../disk/tracer/sites.ts'
import {contractOf} from '../../../../../engines/index.ts'
import {firstWritesSoFar} from '../../../trace/acknowledgements.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import {snapshotWrite} from '../../../trace/snapshot.ts'
import type {Session} from '../session.ts'
import {RaftGroup, Unreachable} from './raft-group.ts'

/**
 * Only the follower's return shows whether its peers still had the entries, so each absence is longer than the last.
 * Many programs compact when they restart. hashicorp/raft keeps 10,240 entries behind a snapshot by default.
 */
const ABSENCES = [
  {writes: 500, restartsPeers: false},
  {writes: 1_500, restartsPeers: true},
  {writes: 12_000, restartsPeers: false},
]
const WRITERS = 8

const WRONGLY_DECLARED =
  'The engine declares that it sends no snapshots, but a follower got one, which was tested. Remove that rule.'

/** No snapshot was seen, and the engine has declared that there is none. */
export class DeclaredAbsent extends Unreachable {}

/** The declaration only excuses a snapshot that is not seen. One that is seen gets its crashes like any other. */
export async function installSnapshot(session: Session, event: TracedEvent): Promise<string> {
  const group = new RaftGroup(session)
  const {timeline} = session
  const isDeclaredAbsent = contractOf(session.cluster.lab.snapshot()).rules.sendsSnapshots === false
  // The log of a partition may be its data, which no number of writes compacts.
  const absences = isDeclaredAbsent || session.cluster.lab.has('partition-leaders') ? ABSENCES.slice(0, -1) : ABSENCES
  for (const {writes, restartsPeers} of absences) {
    const {
      leader,
      followers: [node, ...others],
    } = await group.roles({mayGuess: true})
    await group.awaitCatchUp(node)
    session.phase('the absence of a follower')
    const start = await group.stop([node])
    const leftAtMs = monotonicMs()
    await group.write(writes, {writers: WRITERS})
    if (restartsPeers) {
      const startPeers = await group.stop([leader, ...others])
      await startPeers()
      await session.write(1)
    }
    session.phase('the return of a follower')
    const fromMs = monotonicMs()
    event.operations = {node, fromMs, nearMs: fromMs}
    await start()
    await group.awaitCatchUp(node)
    // A node may report that it has caught up while it still fetches the snapshot's data.
    await session.settle(500, 3_000)
    await session.write(3)
    await session.settle(200, 2_000)
    const write = snapshotWrite(timeline, node, {fromMs: leftAtMs, toMs: fromMs})
    if (write) {
      if (isDeclaredAbsent) timeline.caveats.add(WRONGLY_DECLARED)
      event.operations.nearMs = write.operation.endedMs
      return `n${node} missed ${formatCount(writes)} writes, and received them in ${shownPath(write.operation.path)} instead of its log`
    }
    if (!isDeclaredAbsent && restartsPeers && firstWritesSoFar(timeline, node).size === 0)
      throw new Unreachable('records are not stored verbatim, so the trace cannot tell a snapshot from entries')
  }
  if (isDeclaredAbsent) throw new DeclaredAbsent('the engine declares that it sends no snapshots, and none was seen')
  throw new Unreachable(
    `a follower that had missed ${formatCount(absences[absences.length - 1].writes)} writes was not seen to get a snapshot; let the program compact its log sooner, or declare rules: {sendsSnapshots: false}`,
  )
}
