// Finds out how a cluster shows its leader, confirms that its links can be cut, and times an election.
import {endOfLimit} from '../../base/cpu-waits.ts'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {actionArguments} from '../../cluster/faults/catalogue.ts'
import type {PartitionAction} from '../../cluster/faults/kinds/partition.ts'
import type {LabCluster} from '../cluster.ts'
import type {LeaderWatch} from '../schedule/leader-watch.ts'
import type {Timeline} from '../schedule/timeline.ts'
import {ELECTION_MS_MIN} from './pace.ts'

const POLL_MS = 10
/** How long writes through every node get to show that only one node accepts them. */
const REFUSALS_MS = 2_000
/** An election takes a random time, so a quick one is repeated, and the shortest counts. */
const REPEATS = {max: 3, withinMs: 2_000}
/** Stands in for the election time of a cluster in which no election can be seen. */
const UNSEEN_ELECTION_MS = 500

export type Calibration =
  | {electionMs: number}
  /** `no effect`: a partition could not be confirmed. `no election`: an isolated leader was not replaced. */
  | {problem: 'no effect' | 'no election'}

/** The load must already be sending to every node, and reporting to `watch`. */
export async function calibrate(
  cluster: LabCluster,
  watch: LeaderWatch,
  timeline: Timeline,
  signal: AbortSignal,
): Promise<Calibration> {
  await findLeader(cluster, watch, signal)
  const times: number[] = []
  for (const beganMs = performance.now(); times.length < REPEATS.max; ) {
    const measured = await isolateLeader(cluster, watch, timeline, {skipProbes: times.length > 0, signal})
    if ('problem' in measured) return measured
    times.push(measured.electionMs)
    if (!watch.seesElections || performance.now() - beganMs > REPEATS.withinMs) break
  }
  return {electionMs: Math.min(...times)}
}

async function findLeader(cluster: LabCluster, watch: LeaderWatch, signal: AbortSignal): Promise<void> {
  const until = <T>(found: () => T | undefined, withinMs: number): Promise<T | undefined> =>
    timeoutClock.until(
      () => {
        signal.throwIfAborted()
        return found()
      },
      {withinMs, everyMs: POLL_MS},
    )
  if (watch.source !== undefined) {
    await until(() => currentLeader(watch), cluster.failoverTimeoutMs)
    return
  }
  const nodes = cluster.brokers.map(({id}) => id)
  const accepting = await until(() => watch.onlyAcceptingNode(nodes), REFUSALS_MS)
  const leader = accepting ?? (await cluster.observedLeader())
  if (leader === undefined) return
  watch.source = accepting === undefined ? 'traffic' : 'acknowledgements'
  watch.saw(leader)
}

function currentLeader(watch: LeaderWatch): NodeId | undefined {
  watch.update()
  return watch.leader
}

/** Times are by the wall clock, as the program's own timers are. */
async function isolateLeader(
  cluster: LabCluster,
  watch: LeaderWatch,
  timeline: Timeline,
  {skipProbes, signal}: {skipProbes: boolean; signal: AbortSignal},
): Promise<Calibration> {
  const old = currentLeader(watch) ?? cluster.nodes[0].id
  const beganMs = performance.now()
  const giveUp = new AbortController()
  // The probes may take longer than the election, so it is timed beside them.
  const replaced = awaitSuccessor(cluster, watch, old, AbortSignal.any([signal, giveUp.signal]))
  const electedMs = replaced.then(isReplaced => (isReplaced ? performance.now() : undefined))
  // If the partition throws, its error is the one to report.
  electedMs.catch(() => undefined)
  try {
    const isolation: PartitionAction = {do: 'partition', who: {nodes: [old]}, skipProbes}
    timeline.add(actionArguments(isolation))
    const cut = await cluster.act(isolation)
    if (cut.did.some(({outcome}) => outcome === 'unconfirmed')) return {problem: 'no effect'}
    if (watch.source === undefined) return {electionMs: UNSEEN_ELECTION_MS}
    const atMs = await electedMs
    return atMs === undefined ? {problem: 'no election'} : {electionMs: atMs - beganMs}
  } finally {
    giveUp.abort()
    timeline.add('heal')
    await cluster.heal()
  }
}

async function awaitSuccessor(
  cluster: LabCluster,
  watch: LeaderWatch,
  old: NodeId,
  signal: AbortSignal,
): Promise<boolean> {
  const beganMs = performance.now()
  const isReplaced = (): boolean => {
    if (signal.aborted || watch.source === undefined) return true
    // The traffic of two nodes does not show which of them leads, but an acknowledgement shows that one does.
    if (watch.source === 'traffic')
      return watch.newestAcknowledgedMs > endOfLimit(timeoutClock.cpuWaits(), beganMs, ELECTION_MS_MIN)
    return (currentLeader(watch) ?? old) !== old
  }
  const withinMs = 2 * cluster.failoverTimeoutMs
  const asksNodes = watch.source === 'terms' || watch.source === 'claims'
  const found = asksNodes
    ? cluster.seen(isReplaced, {withinMs})
    : timeoutClock.until(isReplaced, {withinMs, everyMs: POLL_MS})
  return (await found) === true
}
