import type {Requester} from '../../../base/contracts/action.ts'
import {hasCaughtUp} from '../../../base/contracts/catch-up.ts'
import {describeRecovery} from '../../../base/contracts/describe-facts.ts'
import type {GroupReading} from '../../../base/contracts/disk-reading.ts'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {outOfSync} from '../../../base/contracts/node-state.ts'
import {messageOf, UsageError} from '../../../base/errors.ts'
import type {Index} from '../../../base/ids.ts'
import {hardStateFound} from '../../../engines/disk/hard-state-found.ts'
import {clusterReader} from '../../../engines/find-reader.ts'
import {contractOf, withRelease} from '../../../engines/index.ts'
import {isCutOff} from '../cluster-snapshot.ts'
import {showsLeader} from '../leaders.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {diedStarting, startedFact} from '../processes/started.ts'
import {unserved} from '../served.ts'
import {type Cluster, type Effect, onEach, unchanged, type Verb} from './verb.ts'

const CAUGHT_UP_MS = 30_000

/** Starts the nodes that are down, and waits until they have caught up. */
export const start: Verb<'start'> = {
  run: async (action, cluster, {by}) => {
    const {who, upgrade} = action
    const {timeoutMs} = action
    const nodes = cluster.namedOr(who, n => !n.running)
    if (upgrade) for (const n of nodes) markUpgraded(n, cluster)
    const started = await onEach(nodes, n => startOne(n, cluster, by, timeoutMs))
    return served(started, cluster, timeoutMs)
  },
}

function markUpgraded(n: NodeHandle, {spec, journal}: Cluster): void {
  const {node} = n.config
  const target = spec.engineOptions?.upgrade
  if (!target || n.running) throw new UsageError(`n${node} can be upgraded only while it is down, in verify upgrade.`)
  n.isUpgraded = true
  journal.add('node', `n${node} is upgraded to ${withRelease(spec.engine, target.release)}`, {node})
}

/** Waits for partition leaders, because a client of any partition may run next. */
export async function served(done: ActionOutcome, cluster: Cluster, timeoutMs = CAUGHT_UP_MS): Promise<ActionOutcome> {
  // A node that has not caught up has used up the action's time limit.
  const groups = await cluster.waitingFor(
    'a leader of every partition',
    unserved(cluster, isLate(done) ? 0 : timeoutMs),
  )
  return groups.length === 0 ? done : {...done, facts: [...done.facts, {fact: 'unserved', groups}]}
}

/** Has a node that was started failed to catch up in time? */
export function isLate({facts}: ActionOutcome): boolean {
  return facts.some(f => f.fact === 'started' && f.is.now === 'up' && !f.is.caughtUp && !f.is.noQuorum)
}

export async function startOne(
  n: NodeHandle,
  cluster: Cluster,
  by: Requester,
  timeoutMs = CAUGHT_UP_MS,
): Promise<Effect> {
  const {node} = n.config
  const {journal} = cluster
  await awaitUpOrDown(n, cluster, {startsIfUnsure: true})
  if (n.running) return unchanged(n)
  const {stored, diskError} = await readBeforeStart(n, cluster, {isAwaited: timeoutMs > 0})
  const begunMs = performance.now()
  const event = journal.add('node', `n${node} start by ${by.name} (pid ${by.pid})`, {node})
  const line = await cluster.waitingFor(
    `n${node} to start`,
    cluster.firstStates.whileStarting(n, () => cluster.boot(n)),
  )
  if ('failed' in line) throw diedStarting(n, line.failed)
  const upMs = Math.round(performance.now() - begunMs)
  const known = cluster.losses.forGood.length
  const losses = cluster.losses.started(n, stored)
  const end = await cluster.waitingFor(`n${node} to catch up`, cluster.until(catchUpResult(n, cluster), timeoutMs))
  const afterMs = Math.round(performance.now() - begunMs)
  losses.push(...cluster.losses.forGood.slice(known).filter(loss => loss.node === node))
  const started = startedFact(n, contractOf(cluster.spec), {end, upMs, afterMs, onDisk: stored?.hardState, diskError})
  const {recovered, onDisk, match} = started
  const recovery = {recovered, onDisk, match, diskError}
  if (match?.result === 'differs') journal.add('node', `n${node} ${describeRecovery(recovery)}`, {node, data: recovery})
  return {
    effect: {
      node,
      outcome: 'applied',
      effect: 'started',
      ...(n.id ? {pid: n.id.pid} : {}),
      afterMs,
      event: event.number,
      ...(recovered && {recovery}),
    },
    facts: [started, ...losses.map(loss => ({fact: 'loss' as const, ...loss}))],
  }
}

/**
 * The metadata group on a node's disk, before the node can change its files. A `disk` function may take long, and
 * the proxies pause meanwhile, so it is left out if the caller does not wait for the node.
 */
async function readBeforeStart(
  {config: {dataDir}, isTraced}: NodeHandle,
  {spec, metadataGroup: group}: Cluster,
  {isAwaited}: {isAwaited: boolean},
): Promise<{stored?: Pick<GroupReading, 'hardState'>; diskError?: string}> {
  if (isTraced) return {}
  const reader = await clusterReader(spec)
  if (reader?.evidence) return {stored: reader.evidence.logs(dataDir, group).find(g => g.group === group)}
  if (!reader || !isAwaited) return {}
  try {
    const [{hardState}] = reader.logsOfNode(dataDir, group)
    return {stored: {hardState: hardState && hardStateFound(hardState)}}
  } catch (error) {
    return {diskError: messageOf(error)}
  }
}

export function awaitUpOrDown(n: NodeHandle, cluster: Cluster, options: {startsIfUnsure: boolean}): Promise<void> {
  return cluster.waitingFor(`n${n.config.node} to respond or to exit`, n.awaitUpOrDown(options))
}

/** Do network partitions without a duration keep it from a quorum? Their `heal` would wait for this action. */
function isCutOffUntilHealed(n: NodeHandle, {faults, quorum, voters}: Cluster): boolean {
  const untimed = faults.all().filter(fault => fault.endsWallMs === undefined)
  const reachable = voters.filter(other => other.running && !other.paused).map(other => other.config.node)
  return isCutOff(n.config.node, reachable, quorum, untimed)
}

/** Whether it has caught up, or cannot. Undefined: it is still catching up. */
function catchUpResult(
  n: NodeHandle,
  cluster: Cluster,
): () => 'caught up' | 'gone' | 'refused' | 'no quorum' | undefined {
  const {metadataGroup: group} = cluster
  let target: Index | undefined
  const {catchesUpByIsr} = contractOf(cluster.spec).rules
  // A partition without a leader may be waiting for a node that is still down.
  const isInIsr = (): boolean =>
    n.live !== undefined &&
    !n.live.topicsUnknown &&
    outOfSync(n.live).every(p => p.leader === 0 && cluster.nodes.some(other => !other.running))
  return () => {
    if (!n.running) return 'gone'
    // Waiting does not help a node with a damaged log.
    if (n.otherDisk || n.live?.refused.some(r => r.group === group)) return 'refused'
    // Without a quorum, no leader can be elected.
    if (cluster.hasLostQuorum || isCutOffUntilHealed(n, cluster)) return 'no quorum'
    if (catchesUpByIsr && !isInIsr()) return undefined
    if (!showsLeader(cluster.spec)) return 'caught up'
    const leader = cluster.leader(group)
    const own = n.group(group)
    const theirs = leader?.node.group(group)
    if (!leader || !own || !theirs || own.term !== leader.term) return undefined
    target ??= theirs.commit
    return hasCaughtUp(own, target) ? 'caught up' : undefined
  }
}
