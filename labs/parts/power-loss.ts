import {electedAfter, expectCaughtUp, type LabContext} from 'chronik/lab'

/**
 * A kill leaves the page cache, so only this step can show that an fsync is missing. The final read judges it. Returns
 * whether the cluster has a leader again.
 */
export async function losePowerUnderLoad(context: LabContext): Promise<boolean> {
  const {check, cluster, cutPower, load} = context
  const within = {withinMs: cluster.failoverTimeoutMs}
  const startLast = await cutPower()
  await cluster.disks()
  await check('fault-happened', 'records-valid', 'log-without-holes', 'hard-state-fits-log', 'one-vote-per-term')
  await check('acknowledged-on-quorum')
  const started = await startAgain(context, startLast)
  const hasLeader = !cluster.has('raft-state') || (await cluster.seen(electedAfter(started), within)) !== undefined
  if (hasLeader) {
    await load.acknowledged(20, {...within, what: 'after the power loss'})
    await expectCaughtUp(context)
  }
  await check('hard-state-recovered', 'entries-recovered', 'leader-elected', 'one-leader-per-term', 'term-monotonic')
  await check('vote-kept', 'commit-monotonic', 'no-unexpected-exit')
  if (hasLeader) await check('writes-resume')
  return hasLeader
}

/** A majority must have every acknowledged write. The other nodes could give it the writes that it has lost. */
export async function startAgain(
  {cluster, load}: Pick<LabContext, 'cluster' | 'load'>,
  startLast: readonly number[],
): ReturnType<LabContext['cluster']['start']> {
  const first = await cluster.start({nodes: cluster.nodes.map(({id}) => id).filter(id => !startLast.includes(id))})
  if (startLast.length === 0) return first
  // A partition may have too few of its replicas among these nodes, so a timeout is no failure.
  const before = load.progress()
  const hasResumed = (): boolean => load.progress().every((writes, partition) => writes > before[partition])
  await cluster.seen(hasResumed, {withinMs: cluster.failoverTimeoutMs})
  await cluster.start({nodes: [...startLast]})
  return first
}
