// Leaves the cluster after a lab: an existing one is healed and released, and a temporary one is removed or kept.

import {join} from 'node:path'
import {conclude} from '../../checks/conclusion.ts'
import {type DataLoss, worstLoss} from '../../checks/verdict.ts'
import {keepLogs} from '../../cluster/output/kept-logs.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {takeDown} from '../../cluster/supervisor/take-down.ts'
import type {LabCluster} from '../../lab/cluster.ts'
import type {CreatedTopics} from '../../lab/created-topics.ts'
import {workOfRun} from '../../report/run-work.ts'
import type {HostEnd} from '../hosting.ts'
import type {HostedRun} from '../resolved-run.ts'
import type {LabParts} from './parts.ts'

/** The wait for a temporary cluster and its folder to be removed. The removal continues by itself after that. */
const LEAVE_MS = 60_000

const RUNNING: ReadonlySet<string> = new Set(['starting', 'up', 'paused', 'refused'])

export type LeftCluster = Pick<HostEnd, 'stopped' | 'notGivenBack'>

/** The result of the run, and `loss`, decide what is kept for inspection. */
export async function leaveCluster(parts: LabParts, loss: DataLoss | undefined): Promise<LeftCluster> {
  const {run} = parts
  const {client, cluster} = parts.opened
  const hasFailed = conclusionOf(parts).result === 'fail'
  // After a failure the topics stay for inspection, until the next run on this cluster.
  if (run.cluster) return releaseCluster(client, hasFailed ? undefined : parts.createdTopics)
  if (run.keepCluster && hasFailed && !parts.signal.aborted) return keepCluster(parts)
  return {stopped: await stopTemporaryCluster(run, client, cluster, {keep: needsInspection(parts, loss)})}
}

async function keepCluster(parts: LabParts): Promise<LeftCluster> {
  const {client} = parts.opened
  copyRunningNodes(parts)
  // A cluster that cannot be kept is removed when this connection closes.
  await client.keep().catch(() => undefined)
  client.close()
  return {stopped: 0}
}

/** A copy of a running node may end within a write. The disks of an attached cluster may have any size. */
export function copyRunningNodes({run, opened: {cluster, snapshot}}: LabParts): void {
  try {
    keepOutput(run.runDir, cluster)
    if (!snapshot.attached) cluster.nodeDisks.keep()
  } catch {
    // A full disk must not cost the verdict.
  }
}

/** Does the run keep the data and logs of its nodes? */
export function needsInspection(parts: LabParts, loss: DataLoss | undefined): boolean {
  const {context, run, signal} = parts
  const {result, isPartial} = conclusionOf(parts)
  const hasLoss = worstLoss([{loss}, ...context.verdicts]) !== undefined
  return (result !== 'pass' && !isPartial) || hasLoss || run.keepAlways === true || signal.aborted
}

function conclusionOf(parts: LabParts): ReturnType<typeof conclude> {
  const {context, run} = parts
  const work = workOfRun(context.verdicts, {leftOpen: context.leftOpen, claims: context.claimsAtEnd(parts)})
  return conclude(work, {
    hasTimeLimit: run.request.for !== undefined || run.endsAtWallMs !== undefined,
    isShard: run.shard !== undefined,
  })
}

/**
 * Heals and releases an existing cluster. One that cannot be healed from here is not released: its supervisor then
 * heals it, as it does when this process exits.
 */
async function releaseCluster(client: SupervisorClient, createdTopics?: CreatedTopics): Promise<LeftCluster> {
  try {
    await client.act({do: 'heal', start: true})
    // The next run deletes any topic that remains.
    await createdTopics?.remove().catch(() => undefined)
    await client.release()
    return {stopped: 0}
  } catch {
    return {stopped: 0, notGivenBack: true}
  } finally {
    client.close()
  }
}

/** Stops a temporary cluster, and keeps its logs and data if they are wanted. Returns how many nodes ran. */
async function stopTemporaryCluster(
  run: HostedRun,
  client: SupervisorClient,
  cluster: LabCluster,
  {keep}: {keep: boolean},
): Promise<number> {
  try {
    const running = cluster.snapshot().nodes.filter(n => RUNNING.has(n.state)).length
    keepOutput(run.runDir, cluster)
    if (keep) {
      // The nodes are killed, so that the files are what a crash would leave.
      await client.act({do: 'kill', who: {role: 'all'}}).catch(() => undefined)
      keepOutput(run.runDir, cluster)
      try {
        cluster.nodeDisks.keep()
      } catch {
        // A full disk must not cost the verdict.
      }
    }
    await takeDown(client, 'kill', LEAVE_MS).catch(() => undefined)
    return running
  } catch {
    client.close()
    return 0
  }
}

/** Copies the nodes' output for the reports. For a passed run it is deleted once they are written. */
function keepOutput(runDir: string, cluster: LabCluster): void {
  const nodes = [...cluster.logFiles].map(([id, logFile]) => ({id, logFile}))
  keepLogs(join(runDir, 'nodes'), nodes)
}
