// Runs a lab on its parts, and ends what it has started.

import {unmetNeed} from '../../base/contracts/capabilities.ts'
import {redactArguments} from '../../base/secrets.ts'
import {shellWord} from '../../base/shell-word.ts'
import {lostRecords} from '../../checks/promise/assess.ts'
import {type RecordCounts, recordCounts} from '../../checks/record-counts.ts'
import {type DataLoss, unknown} from '../../checks/verdict.ts'
import {ApiGuard} from '../../lab/api-guard.ts'
import {CreatedTopics} from '../../lab/created-topics.ts'
import type {ClusterReport} from '../../lab/results.ts'
import {SlowCalls} from '../../lab/slow-calls.ts'
import {LabStopped} from '../../lab/step-recorder.ts'
import {KafkaClients} from '../../workloads/clients/kafkajs.ts'
import {withFinalRead} from '../final-read.ts'
import {aborted, emit, isVerdict} from '../hosting.ts'
import {settingsReport} from '../settings-in-force.ts'
import type {LabParts} from './parts.ts'
import {writePlan} from './plan-file.ts'

/** The time for comparing the replicas, in failover timeouts. It does not count against the lab's own limit. */
const COMPARISON_FAILOVERS = 12

/** What became of the records that the lab wrote. */
export interface CountedRecords {
  records: RecordCounts | undefined
  loss: DataLoss | undefined
}

/** Returns the error that has ended the lab, unless a verdict says all about it. */
export async function runLab(parts: LabParts): Promise<unknown> {
  const {context, lab, signal} = parts
  try {
    await prepare(parts)
    if (signal.aborted) throw new LabStopped('interrupted')
    await runSteps(parts)
    if (lab.about.continueOnFailure) await judgeDisks(parts)
    return undefined
  } catch (thrown) {
    parts.hasEndedEarly = true
    if (!signal.aborted) context.failed(thrown)
    await judgeDisks(parts)
    return thrown instanceof LabStopped || isVerdict(thrown) ? undefined : thrown
  }
}

/** Adds the last verdicts, counts the records, and stops the lab's clients and its service. */
export async function endLab(parts: LabParts): Promise<CountedRecords> {
  const {app, context, crashStates, load, topics} = parts
  const {book, clients, cluster, history} = parts.opened
  await Promise.all([topics.close(), crashStates.close()])
  const violation = clients.violation()
  if (violation) context.found('the log client returns valid results', violation)
  const {readerError: seen} = cluster.nodeDisks
  if (seen)
    context.found(
      "the engine's disk reader decodes every disk",
      unknown({reason: 'error', expected: 'no error', seen, because: seen}),
    )
  context.close()
  const records = history.operations.length > 0 ? recordCounts(history.operations, cluster.lacks) : undefined
  const loss = lostRecords(book.evidence, parts.about())
  await load.abandon().catch(() => undefined)
  await app.end().catch(() => undefined)
  return {records, loss}
}

/** Begins to observe the cluster, reports it, and locks it if it is an existing one. */
async function prepare(parts: LabParts): Promise<void> {
  const {lab, run} = parts
  const {client, clients, seed} = parts.opened
  writePlan(parts)
  await observeCluster(parts)
  emit({say: 'cluster', cluster: clusterReport(parts)})
  if (!run.cluster) return
  await client.hold(`verify ${lab.about.name}`)
  if (!clients.kafkajs || clients.unsupported['delete-topics']) return
  const kafka = new KafkaClients(clients.bootstrap, clients.access)
  parts.createdTopics = await CreatedTopics.begin(run.cluster.dir, kafka, [run.request.seed, seed.toString(36)])
}

export async function observeCluster({run, opened: {cluster}}: LabParts): Promise<void> {
  await cluster.watch()
  // A service's failures are not in the broker's logs.
  if (!run.app) await cluster.logRecorder.start()
}

export function clusterReport({run, opened: {snapshot, inForce}}: LabParts): ClusterReport {
  const {command, instances = 0, inputs, outputs} = run.app ?? {}
  const service = command && {
    program: {command: redactArguments(command).shown.map(shellWord).join(' '), instances, inputs, outputs},
  }
  return {
    scratch: run.cluster === undefined,
    name: snapshot.cluster,
    nodes: snapshot.nodes.length,
    controllers: snapshot.controllers?.length ?? run.request.controllers,
    engine: snapshot.engine,
    ...service,
    ...settingsReport(inForce),
  }
}

/** Runs the lab's own steps, and then the comparison of the replicas. */
async function runSteps(parts: LabParts): Promise<void> {
  const {context, lab, load, signal} = parts
  const {cluster} = parts.opened
  const slowCalls = new SlowCalls(text => emit({say: 'waiting', text}))
  const guard = new ApiGuard(slowCalls)
  parts.noticeUntrackedWrites()
  const unmet = unmetNeed(cluster.lacks, lab.about.needs)
  if (unmet) context.skip({title: lab.about.name}, unmet)
  else await Promise.race([withFinalRead(lab.run(guard.guard(context)), context, load), aborted(signal)])
  context.notAwaited(guard.notAwaited())
  emit({say: 'extend', ms: COMPARISON_FAILOVERS * cluster.failoverTimeoutMs})
  await Promise.race([slowCalls.watch('the replicas to be read', context.finishWithReplicas()), aborted(signal)])
}

async function judgeDisks({context, run}: LabParts): Promise<void> {
  if (!run.cluster) await context.judgeDisks().catch(() => undefined)
}
