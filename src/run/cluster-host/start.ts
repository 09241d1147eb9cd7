// Starts a temporary cluster or connects to an existing one, and finds out its settings and capabilities.

import {join} from 'node:path'
import {offers} from '../../base/contracts/capabilities.ts'
import type {EngineContract, EngineRules} from '../../base/contracts/engine.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {endWithoutVerdict} from '../../base/no-verdict.ts'
import {SeededRandom} from '../../base/random.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {unsyncedDirOf} from '../../cluster/supervisor/files/spec.ts'
import {connect} from '../../cluster/supervisor/registry.ts'
import {scratch} from '../../cluster/supervisor/up.ts'
import {contractOf} from '../../engines/index.ts'
import type {Lab} from '../../lab/api.ts'
import {RunClaims} from '../../lab/claims.ts'
import {type LabClients, labClients} from '../../lab/clients.ts'
import {LabCluster} from '../../lab/cluster.ts'
import {EvidenceBook} from '../../lab/evidence/evidence-book.ts'
import {KillTraces} from '../../lab/kill-traces.ts'
import {hasReadableWrites} from '../../lab/schedule/recording/for-cluster.ts'
import {allCodecs} from '../../protocol/kafka/codecs.ts'
import {HistoryFile} from '../../workloads/history-file.ts'
import {whyLogsAreUntraced, withDisks} from '../disks.ts'
import {emit, now} from '../hosting.ts'
import {lackedForSync, rulesUnder} from '../promise.ts'
import type {HostedRun} from '../resolved-run.ts'
import {lacksOfSettings, type SettingsInForce, settingsInForce} from '../settings-in-force.ts'
import {claimPlace, scratchRequest} from '../temporary-cluster.ts'

interface Connection {
  client: SupervisorClient
  /** The cluster as it was at the start of the run. `cluster.snapshot()` is the current state. */
  snapshot: ClusterSnapshot
}

/** A running cluster, with what is known about it and the records that a run keeps of it. */
export interface OpenedCluster extends Connection {
  cluster: LabCluster
  clients: LabClients
  contract: EngineContract
  /** The engine's rules, or those that `--promise` puts in their place. */
  rules: EngineRules
  inForce: SettingsInForce
  /** The setting that the cluster would need to fsync before it acknowledges; undefined if it does that. */
  missingSyncSetting: string | undefined
  /** Whether each kill is a power loss. */
  powerLoss: boolean
  /** The lab's seed, which is derived from `--seed`. */
  seed: number
  claims: RunClaims
  book: EvidenceBook
  history: HistoryFile
  killTraces: KillTraces | undefined
}

/** Sets `times.upMs` as soon as the cluster is up. `timeOfRecord` gives the times of the evidence and the history. */
export async function openCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
  timeOfRecord = now,
): Promise<OpenedCluster> {
  const beganMs = now()
  const start = (isLossy: boolean): Promise<Connection> => startOrConnect(run, lab, isLossy, signal)
  const {powerLoss: losesPower, promise} = run.request
  // A built-in suite asks for the tracer if it needs it. What a user's lab will call is not known.
  const options = {...lab.about, cluster: {tracesLogs: run.lab.foreign, ...lab.about.cluster}}
  const [started, codecs] = await Promise.all([
    withDisks({...run, powerLoss: losesPower, promise}, options, start),
    allCodecs(),
  ])
  times.upMs = Math.round(now() - beganMs)

  const {powerLoss} = started
  const {client, snapshot} = started.up
  const contract = contractOf(snapshot)
  const seed = new SeededRandom(run.request.seed).u32()
  const rules = rulesUnder(run.request.promise, contract.rules)
  const inForce = await settingsInForce(snapshot, rules)
  const missingSyncSetting = lackedForSync(rules, inForce.values, inForce.release)
  // The settings of a named cluster are known only now.
  const promisesFsync = missingSyncSetting === undefined || promise === 'synced'

  const book = new EvidenceBook(timeOfRecord, () => timeoutClock.cpuWaits())
  const history = new HistoryFile(join(run.runDir, 'history.jsonl'), timeOfRecord)
  const tracesKills = snapshot.disk === 'lossy' && !offers(contract, 'simulated-disk')
  const killTraces = tracesKills ? new KillTraces(node => unsyncedDirOf(snapshot.dir, node)) : undefined
  const cluster = new LabCluster({
    client,
    snapshot,
    book,
    runDir: run.runDir,
    seed,
    signal,
    isTemporary: !run.cluster,
    powerLoss,
    fileSystem: run.request.fileSystem,
    syncsOnlyWith: powerLoss ? missingSyncSetting : undefined,
    promisesFsync,
    inSyncMin: rules.acksFromIsr ? inForce.inSyncMin : undefined,
    codecs,
    killTraces,
  })
  const clients = await labClients(cluster)
  const obstacle =
    promisesFsync || options.cluster.powerLossOptional || options.cluster.disk ? started.obstacle : undefined
  const noPowerLoss = started.whyNot ?? started.obstacle
  cluster.addLacks({...clients.unsupported, ...lacksOfSettings(inForce, rules), 'power-loss': noPowerLoss})
  // A run of some of the steps makes only the claims of those.
  const claims = new RunClaims(run.only ? [] : lab.about.claims, run.request.waive)
  claims.obstruct('power-loss', obstacle)
  if (hasReadableWrites(contract, cluster.lacks) && (!tracesKills || run.cluster))
    claims.obstruct('raft-rules', whyLogsAreUntraced(run, options, started.whyUntraced))
  return {
    client,
    snapshot,
    cluster,
    clients,
    contract,
    rules,
    inForce,
    missingSyncSetting,
    powerLoss,
    seed,
    claims,
    book,
    history,
    killTraces,
  }
}

async function startOrConnect(run: HostedRun, lab: Lab, isLossy: boolean, signal: AbortSignal): Promise<Connection> {
  if (run.cluster) {
    const client = await connect(run.cluster, run.who)
    void client.lost.then(endWithoutVerdict)
    return {client, snapshot: await client.snapshot()}
  }
  const onProgress = (text: string): void => emit({say: 'progress', text})
  signal.throwIfAborted()
  const request = scratchRequest(run, lab, isLossy)
  return scratch({...request, ...(run.keepCluster && claimPlace(run.keepCluster)), onProgress, signal}, run.who)
}
