import {mkdirSync, writeFileSync} from 'node:fs'
import {copyFile} from 'node:fs/promises'
import {createRequire} from 'node:module'
import {basename, extname, join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {nodeNames} from '../base/node-names.ts'
import {SeededRandom} from '../base/random.ts'
import {redactArguments} from '../base/secrets.ts'
import {shellWord} from '../base/shell-word.ts'
import {lacksOfSize, unmetNeed} from '../contracts/capabilities.ts'
import {brokersOf} from '../contracts/layout.ts'
import {sumRapidCounts} from '../contracts/rapid-faults.ts'
import {LabCrashStates, loadTracedWorkloads} from '../crash/subjects/cluster/cluster-search.ts'
import type {ClusterVariant} from '../crash/subjects/cluster/routed-subject.ts'
import {contractOf} from '../engines/index.ts'
import {EvidenceBook} from '../evidence/evidence-book.ts'
import {EvidenceRecorder} from '../evidence/evidence-recorder.ts'
import {lackingOf} from '../evidence/lacking.ts'
import {allCodecs} from '../formats/kafka/codecs.ts'
import {timeoutClock} from '../io/node/timeout-clock.ts'
import {importUserModule} from '../io/node/user-module.ts'
import type {Address} from '../io/ports.ts'
import {conclude} from '../judge/conclusion.ts'
import type {About} from '../judge/evidence.ts'
import {lostRecords} from '../judge/promise/assess.ts'
import {recordCounts} from '../judge/record-counts.ts'
import {type Judgement, notApplicable, notOffered, unknown, worstLoss} from '../judge/verdict.ts'
import {workOf} from '../judge/work-of-verdicts.ts'
import type {Lab} from '../lab/api.ts'
import {ApiGuard, whyInvalid} from '../lab/api-guard.ts'
import {LabApp} from '../lab/app.ts'
import {LAB_OPTIONS} from '../lab/argument-schemas.ts'
import {labClients} from '../lab/clients.ts'
import {LabCluster} from '../lab/cluster.ts'
import {LabConformanceClient} from '../lab/conformance.ts'
import {CreatedTopics} from '../lab/created-topics.ts'
import {Deadline} from '../lab/deadline.ts'
import {StormWatch} from '../lab/elections/storm-watch.ts'
import {FailureContext} from '../lab/failure-context.ts'
import {KillTraces} from '../lab/kill-traces.ts'
import {LabRun, LabStopped} from '../lab/lab-run.ts'
import {LabLateRequests} from '../lab/late-requests.ts'
import {LabLoad} from '../lab/load.ts'
import {LabLogs} from '../lab/logs.ts'
import {RapidFaults} from '../lab/rapid/rapid-faults.ts'
import {ReplicaComparison} from '../lab/replicas/comparison.ts'
import {SlowCalls} from '../lab/slow-calls.ts'
import {enableSourceLocations} from '../lab/source-location.ts'
import {LabTopics} from '../lab/topics.ts'
import type {NumberedVerdict} from '../report/results.ts'
import type {SupervisorClient} from '../supervisor/client.ts'
import {unsyncedDirOf} from '../supervisor/files/spec.ts'
import {connect} from '../supervisor/registry.ts'
import {takeDown} from '../supervisor/take-down.ts'
import {scratch} from '../supervisor/up.ts'
import {CallHistory} from '../workload/calls/call-history.ts'
import {KafkaClients} from '../workload/clients/kafkajs.ts'
import {HistoryFile} from '../workload/history-file.ts'
import {Throttle} from '../workload/throttle.ts'
import {commandOf, onCommand} from './command-host.ts'
import {whyWritesAreUntracked, withDisks} from './disks.ts'
import {withFinalRead} from './final-read.ts'
import {aborted, emit, errorOf, type HostEnd, isVerdict, searchHostOf} from './hosting.ts'
import {lackedForSync, promiseOf, rulesUnder} from './promise.ts'
import type {HostedRun} from './resolved-run.ts'
import {onOwnServers} from './restart-host.ts'
import {lacksOfSettings, searchSettings, settingsInForce, settingsReport} from './settings-in-force.ts'
import {type ClusterSize, CRASH_POINTS, scratchSize, tooFewNodes} from './suites.ts'
import {scratchRequest, tracedCluster} from './temporary-cluster.ts'

/** All times and limits of a run use this clock, which excludes the time spent waiting for a CPU. */
const now = (): number => timeoutClock.now()
/** The time for comparing the replicas, in failover timeouts. It does not count against the lab's own limit. */
const COMPARISON_FAILOVERS = 12
const WITHHELD_REPORT_MS = 1_000

/** Runs one lab to its end, and writes its events to file descriptor 3. Never rejects. */
export async function runSuite(run: HostedRun, signal: AbortSignal): Promise<void> {
  timeoutClock.watch()
  const times: Record<string, number> = {}
  let end: HostEnd = {times, table: [], interrupted: false, stopped: 0}
  const withheldTimer = setInterval(
    () => emit({say: 'withheld', ms: Math.round(timeoutClock.withheldMs)}),
    WITHHELD_REPORT_MS,
  )
  try {
    const lab = await loadLab(run.lab.path)
    emit({say: 'lab', ...lab.about})
    if (run.cluster && lab.about.damages)
      throw new UsageError(`${lab.about.name} damages files, so it needs a temporary cluster: omit -c`)
    if (run.request.brief && !lab.about.hasBriefForm)
      throw new UsageError(`${lab.about.name} has no brief form: omit --brief`)
    const command = commandOf(run, lab)
    if (command) end = await onCommand(run, lab, command, signal)
    else if (lab.about.needs?.includes('generated-calls') && !run.cluster) end = await onOwnServers(run, lab, signal)
    else end = (await onFittingCluster(run, lab, signal, times)) ?? end
  } catch (thrown) {
    end = {...end, error: errorOf(thrown)}
  }
  clearInterval(withheldTimer)
  emit({say: 'end', ...end, interrupted: end.interrupted || signal.aborted})
}

/** Undefined: the cluster is too small for the lab, and a verdict says so. */
async function onFittingCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd | undefined> {
  const size = await sizeOf(run, lab)
  const tooFew = tooFewNodes(lab.about, size)
  const unmet = unmetNeed(lacksOfSize(size.nodes, size.controllers), lab.about.needs)
  if (tooFew) reportTooFewNodes(lab.about.name, notApplicable(tooFew))
  else if (unmet) reportTooFewNodes(lab.about.name, notOffered(unmet))
  else return onCluster(run, lab, signal, times)
  return undefined
}

async function onCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const workloads = await loadTracedWorkloads(run.request.workload)
  const beganMs = now()
  const start = (powerLoss: boolean): ReturnType<typeof cluster> => cluster(run, lab, {powerLoss, signal})
  const [{up, powerLoss, whyNot}, codecs] = await Promise.all([
    withDisks({...run, powerLoss: run.request.powerLoss}, lab.about, start),
    allCodecs(),
  ])
  times.upMs = Math.round(now() - beganMs)
  const {client, snapshot} = up
  const contract = contractOf(snapshot)
  const seed = new SeededRandom(run.request.seed).u32()
  const rules = rulesUnder(run.request.promise, contract.rules)
  const inForce = await settingsInForce(snapshot, rules)
  const lacked = lackedForSync(rules, inForce.values, inForce.release)
  const book = new EvidenceBook(now)
  const history = new HistoryFile(join(run.runDir, 'history.jsonl'), now)
  const killTraces =
    snapshot.disk === 'lossy' && !contract.bundled
      ? new KillTraces(node => unsyncedDirOf(snapshot.dir, node))
      : undefined
  const labCluster = new LabCluster({
    client,
    snapshot,
    book,
    runDir: run.runDir,
    seed,
    signal,
    isTemporary: !run.cluster,
    powerLoss,
    fileSystem: run.request.fileSystem,
    syncsOnlyWith: powerLoss ? lacked : undefined,
    inSyncMin: rules.acksFromIsr ? inForce.inSyncMin : undefined,
    codecs,
    killTraces,
  })
  const clients = await labClients(labCluster)
  labCluster.addLacks({...clients.unsupported, ...lacksOfSettings(inForce, rules), 'power-loss': whyNot})
  const {access, addressOf} = clients
  /** Set for an existing cluster, once it is locked. */
  let createdTopics: CreatedTopics | undefined
  const creates = (topic: string): void => createdTopics?.creates(topic)
  const addresses = (): Address[] => brokersOf(labCluster.snapshot()).map(n => n.kafka)
  const topics: LabTopics = new LabTopics({
    clients,
    nodes: () => brokersOf(labCluster.snapshot()).flatMap(n => (n.state === 'up' ? [n.id] : [])),
    replicas: () => load.replicas,
    now,
    creates,
    brokers: addresses,
    acks: run.request.acks,
    rate: run.request.rate,
    keep: order => book.topicOrder(order),
    history,
    signal,
  })
  const throttle = new Throttle()
  const storms: StormWatch = new StormWatch({
    snapshot: () => labCluster.snapshot(),
    evidence: book.evidence,
    failoverTimeoutMs: labCluster.failoverTimeoutMs,
    throttle,
    pausablePartitions: () => load.pausablePartitions,
    signal,
  })
  book.onChange = change => storms.observe(change)
  labCluster.waits.onTimeout = wait => storms.timedOut(wait)
  const load = new LabLoad({
    throttle,
    history,
    tag: `${run.request.seed}-${Math.floor(Date.now() / 1_000).toString(36)}`,
    rate: run.request.rate,
    defaultReplicas: inForce.replicas,
    seed,
    failoverTimeoutMs: labCluster.failoverTimeoutMs,
    now,
    clients,
    replicas: () => labCluster.snapshot().bootstrap.length,
    creates,
    signal,
    background: {
      topics,
      addresses,
      askTopics: () => labCluster.topics(),
    },
    window: (window, mayTimeOut) => context.waited(window, mayTimeOut),
    waits: labCluster.waits,
    wasDisturbed: () => book.wasDisturbed,
    faults: () => book.evidence.faults,
    search: () => labCluster.nodeDisks.search(),
    calls: new CallHistory(book.evidence.calls, now),
    mayDelete: topic => topics.leaveToWorkload(topic),
    eachLeader: log => logs.eachLeader(log, labCluster.failoverTimeoutMs),
  })
  book.evidence.history = history.operations
  const app = new LabApp({
    sinceRunBegan: atMs => writer.wallAt(atMs) - run.startedWallMs,
    spec: run.app,
    contract,
    runDir: run.runDir,
    snapshot: () => labCluster.snapshot(),
    faults: () => book.evidence.faults,
    judged: (title, judgement) => context.found(title, judgement),
    note: text => context.note(text),
    time: (name, ms) => context.time(name, ms),
    onWaiting: text => emit({say: 'waiting', text}),
  })
  const conformance = new LabConformanceClient({
    cluster: labCluster,
    access,
    addressOf,
    seed,
    evidence: book.evidence,
    judged: (title, judgement) => context.found(title, judgement),
    note: text => context.note(text),
  })
  const lateRequests = new LabLateRequests({
    cluster: labCluster,
    topics,
    access,
    seed,
    judged: (title, judgement) => context.found(title, judgement),
    note: text => context.note(text),
  })
  // The current members. A lab may add and remove some.
  const about = (): About => ({
    nodes: labCluster.snapshot().nodes.map(n => n.id),
    controllers: snapshot.controllers,
    addedBrokers: labCluster.snapshot().addedBrokers,
    quorum: labCluster.snapshot().quorum,
    replicas: load.replicas,
    leaderWithinMs: labCluster.failoverTimeoutMs,
    losesUnsynced: powerLoss,
    promise: promiseOf({
      name: run.request.promise,
      rules,
      lacked,
      release: inForce.release,
      inSyncMin: inForce.inSyncMin,
      settings: inForce.values,
      survivesOneNode: lab.about.survivesOneNode,
      topicOrders: book.evidence.topicOrders,
    }),
    lacks: labCluster.lacks,
    lacking: lackingOf(snapshot, labCluster.nodeDisks.hasUnknownFiles),
    engine: labCluster.has('internals') ? undefined : {metadataGroup: contract.metadataGroup, rules},
  })
  let tracedClusters = 0
  const newTracedCluster = async (variant?: ClusterVariant): ReturnType<typeof tracedCluster> => {
    const traced = await tracedCluster(run, lab, variant, signal)
    if (++tracedClusters === 1) emit({say: 'settings', given: await searchSettings(traced.snapshot, inForce.given)})
    return traced
  }
  const crashStates = new LabCrashStates({
    newCluster: run.cluster ? undefined : newTracedCluster,
    about,
    workloads,
    ...searchHostOf(run, signal, () => context),
    recorded:
      run.lab.typed === CRASH_POINTS ? {continuation: run.continuation, promise: run.request.promise} : undefined,
  })
  const logs: LabLogs = new LabLogs({...clients, cluster: labCluster, now, signal})
  const {endsAtWallMs} = run
  // The crash search keeps to its time by itself.
  const deadline = endsAtWallMs === undefined || run.lab.typed === CRASH_POINTS ? undefined : new Deadline(endsAtWallMs)
  // Alone, a suite ends with the error of its first power loss.
  const notePowerLoss = (): void => {
    if (endsAtWallMs !== undefined && killTraces)
      labCluster.addLacks({'power-loss': whyWritesAreUntracked(labCluster.snapshot())})
  }
  const replicas = new ReplicaComparison({
    cluster: labCluster,
    logs,
    mayFailOver: () => !run.request.brief && (deadline?.leftMs ?? Infinity) > 0,
    signal,
    now,
    evidence: book.evidence,
    fetcher: node => clients.nodeFetcher(node, `replica-of-n${node}`),
    replicationFactor: () => load.replicas,
    readsLocally: clients.openOwn === undefined || rules.localReads === true,
    storeCopies: clients.storeCopies,
    diskRecords: () => labCluster.nodeDisks.records,
  })
  const context: LabRun = new LabRun({
    cluster: labCluster,
    app,
    load,
    logs,
    topics,
    conformance,
    lateRequests,
    crashStates,
    seed,
    signal,
    book,
    about,
    again: '',
    title: lab.about.name,
    failFast: run.failFast ?? false,
    // On an existing cluster, a failure is left in place for inspection.
    continueOnFailure: lab.about.continueOnFailure === true && !run.cluster,
    limits: lab.about.continueOnFailure ? labCluster.waits : undefined,
    only: run.only,
    isBrief: run.request.brief,
    leaderChanges: run.request.leaderChanges,
    newRapidFaults: () =>
      new RapidFaults({
        cluster: labCluster,
        load,
        throttle,
        run: context,
        evidence: book.evidence,
        rules,
        leftMs: () => deadline?.leftMs ?? Infinity,
        extendLimit: ms => emit({say: 'extend', ms}),
      }),
    deadline,
    beforeStep: notePowerLoss,
    waits: labCluster.waits,
    replicas,
    killTraces,
    storms,
    failureContext: new FailureContext(
      {logFiles: () => labCluster.snapshot().nodes.map(n => [n.id, n.logFile]), evidence: book.evidence, now},
      {isNewCluster: !run.cluster},
    ),
    workloadChecks: () => load.workloadChecks(),
    emit: line => {
      // A step's evidence is on disk before the step is reported.
      if (line.say === 'stepDone') {
        labCluster.logRecorder.stepEnded(line.step.checks.filter(v => !v.crash))
        writer.write()
      }
      emit(line)
    },
    stepOver: step => {
      if (!run.keepAlways) labCluster.nodeDisks.stepOver(step)
    },
  })
  let error: unknown
  timeoutClock.waitsFor(snapshot.supervisorPid)
  const writer = new EvidenceRecorder(run.runDir, {evidence: book.evidence, judged: context.judged})
  const replay = (): object => ({actions: labCluster.actions, load: load.spec, cluster: lab.about.cluster})
  const writePlan = (): void =>
    writeFileSync(
      join(run.runDir, 'plan.json'),
      `${JSON.stringify({...plan(run, labCluster), replay: replay()}, null, 2)}\n`,
      {
        mode: 0o600,
      },
    )
  const judgeDisks = async (): Promise<void> => {
    if (!run.cluster && !lab.about.damages) await context.judgeDisks().catch(() => undefined)
  }
  try {
    writePlan()
    await labCluster.watch()
    // A service's failures are not in the broker's logs.
    if (!run.app) await labCluster.logRecorder.start()
    const {
      cluster: scratchy,
      name,
      nodes,
      engine,
    } = {
      cluster: run.cluster === undefined,
      name: snapshot.cluster,
      nodes: snapshot.nodes.length,
      engine: snapshot.engine,
    }
    const {command, instances = 0, inputs, outputs} = run.app ?? {}
    const program = command && {
      program: {command: redactArguments(command).shown.map(shellWord).join(' '), instances, inputs, outputs},
    }
    const controllers = snapshot.controllers?.length ?? run.request.controllers
    emit({
      say: 'cluster',
      cluster: {scratch: scratchy, name, nodes, controllers, engine, ...program, ...settingsReport(inForce)},
    })
    if (run.cluster) {
      await client.hold(`verify ${lab.about.name}`)
      const seeds = [run.request.seed, seed.toString(36)]
      if (clients.kafkajs && !clients.unsupported['delete-topics'])
        createdTopics = await CreatedTopics.begin(run.cluster.dir, new KafkaClients(clients.bootstrap, access), seeds)
    }
    if (signal.aborted) throw new LabStopped('interrupted')
    const slowCalls = new SlowCalls(text => emit({say: 'waiting', text}))
    const guard = new ApiGuard(slowCalls)
    const runLab = (): Promise<void> => withFinalRead(lab.run(guard.guard(context)), context, load)
    notePowerLoss()
    const unmet = unmetNeed(labCluster.lacks, lab.about.needs)
    if (unmet) context.skip({title: lab.about.name}, unmet)
    else await Promise.race([runLab(), aborted(signal)])
    context.notAwaited(guard.notAwaited())
    emit({say: 'extend', ms: COMPARISON_FAILOVERS * labCluster.failoverTimeoutMs})
    await Promise.race([slowCalls.watch('the replicas to be read', context.finishWithReplicas()), aborted(signal)])
    if (lab.about.continueOnFailure) await judgeDisks()
  } catch (thrown) {
    if (!signal.aborted) context.failed(thrown)
    error = thrown instanceof LabStopped || isVerdict(thrown) ? undefined : thrown
    await judgeDisks()
  }
  emit({say: 'progress', text: run.cluster ? 'restoring the cluster' : 'stopping the cluster'})
  await Promise.all([topics.close(), crashStates.close()])
  const violation = clients.violation()
  if (violation) context.found('the log client returns valid results', violation)
  const {readerError: seen} = labCluster.nodeDisks
  if (seen)
    context.found("the engine's disk reader decodes every disk", unknown({expected: 'no error', seen, because: seen}))
  context.close()
  const records = history.operations.length > 0 ? recordCounts(history.operations, labCluster.lacks) : undefined
  const loss = lostRecords(book.evidence, about())
  await load.abandon().catch(() => undefined)
  await app.end().catch(() => undefined)
  const flags = {
    hasTimeLimit: run.request.for !== undefined || endsAtWallMs !== undefined,
    isShard: run.shard !== undefined,
  }
  const {result, isPartial} = conclude([...workOf(context.verdicts), ...context.leftOpen], flags)
  const left = run.cluster
    ? // After a failure the topics stay for inspection, until the next run on this cluster.
      await releaseCluster(client, result === 'fail' ? undefined : createdTopics)
    : {
        stopped: await stopTemporaryCluster(run, client, labCluster, {
          keep:
            (result !== 'pass' && !isPartial) ||
            worstLoss([{loss}, ...context.verdicts]) !== undefined ||
            run.keepAlways === true ||
            signal.aborted,
        }),
      }
  history.close()
  writer.end()
  writePlan()
  const sync = rules.syncsOnlyWith
  Object.assign(times, context.times)
  return {
    times,
    withheldMs: Math.round(timeoutClock.withheldMs),
    load: load.report(),
    faults: [...new Set(book.evidence.faults.flatMap(({what, landed}) => (landed ? what : [])))],
    rapidFaults: sumRapidCounts(context.rapidRuns.map(({counts}) => counts)),
    leftOpen: context.leftOpen,
    records,
    loss,
    remedies: {unsafe: inForce.unsafe, fsync: lacked && sync && `${sync.brokerName ?? sync.name}=${sync.value}`},
    findings: [
      ...storms.findings,
      ...app.findings,
      ...lateRequests.findings,
      ...crashStates.findings,
      ...clients.findings(history.operations),
    ],
    table: book.beforeAfter(
      snapshot.nodes.map(n => n.id),
      snapshot.group,
    ),
    interrupted: signal.aborted,
    ...left,
    ...(error === undefined || signal.aborted ? {} : {error: errorOf(error)}),
  }
}

async function sizeOf(run: HostedRun, lab: Lab): Promise<ClusterSize> {
  if (!run.cluster) return scratchSize(lab.about, contractOf(run), run.request)
  const client = await connect(run.cluster, run.who)
  try {
    const {attached, cluster, nodes, controllers} = await client.snapshot()
    const down = nodes.flatMap(n => (attached && n.state !== 'up' ? n.id : []))
    if (down.length > 0) {
      const message = `Suites need every broker of ${cluster} to be up, or one more fault could stop it. Not up: ${nodeNames(down)}.`
      throw new ChronikError('CHRONIK_NOT_UP', EXIT.labState, message, {
        next: `chronik heal --start${run.cluster.here ?? ''}`,
      })
    }
    const observers = nodes.filter(n => n.observer).length
    if (controllers) return {nodes: nodes.length - controllers.length, controllers: controllers.length}
    if (observers === 0 || attached?.separateControllers) return {nodes: nodes.length, controllers: 0}
    throw new UsageError(`Suites require every node to be a voter; ${cluster} has ${observers} observers.`)
  } finally {
    client.close()
  }
}

/** The only step of a lab for which the cluster is too small. */
function reportTooFewNodes(title: string, judgement: Judgement): void {
  const verdict: NumberedVerdict = {
    check: 'E',
    title: 'the cluster has enough nodes',
    number: '1.1',
    again: '',
    ...judgement,
  }
  emit({say: 'step', number: 1, title})
  emit({say: 'verdict', step: 1, verdict})
  const step = {number: 1, title, result: verdict.result, tookMs: 0, note: '', checks: [verdict]}
  emit({say: 'stepDone', step})
}

async function cluster(run: HostedRun, lab: Lab, {powerLoss, signal}: {powerLoss: boolean; signal: AbortSignal}) {
  if (run.cluster) {
    const client = await connect(run.cluster, run.who)
    return {client, snapshot: await client.snapshot()}
  }
  const onProgress = (text: string): void => emit({say: 'progress', text})
  return scratch({...scratchRequest(run, lab, powerLoss), onProgress, signal}, run.who)
}

/** The wait for a temporary cluster and its folder to be removed. The removal continues by itself after that. */
const LEAVE_MS = 60_000

const RUNNING: ReadonlySet<string> = new Set(['starting', 'up', 'paused', 'refused'])

/**
 * Heals and releases an existing cluster. One that cannot be healed from here is not released: its supervisor then
 * heals it, as it does when this process exits.
 */
async function releaseCluster(
  client: SupervisorClient,
  createdTopics?: CreatedTopics,
): Promise<{stopped: number; notGivenBack?: true}> {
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

/** Stops a temporary cluster, and keeps its logs and data if they are wanted. */
async function stopTemporaryCluster(
  run: HostedRun,
  client: SupervisorClient,
  cluster: LabCluster,
  o: {keep: boolean},
): Promise<number> {
  try {
    const running = cluster.snapshot().nodes.filter(n => RUNNING.has(n.state)).length
    await keepLogs(run.runDir, cluster)
    if (o.keep) {
      // Killed, so that the files are what a crash would leave.
      await client.act({do: 'kill', who: {role: 'all'}}).catch(() => undefined)
      await keepLogs(run.runDir, cluster)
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
async function keepLogs(runDir: string, cluster: LabCluster): Promise<void> {
  mkdirSync(join(runDir, 'nodes'), {recursive: true, mode: 0o700})
  for (const [id, logFile] of cluster.logFiles)
    await copyFile(logFile, join(runDir, 'nodes', `n${id}.log`)).catch(() => undefined)
}

function plan(run: HostedRun, cluster: LabCluster) {
  const {settings, nodes, quorum, engine, cluster: name} = cluster.snapshot()
  return {
    suite: basename(run.lab.path, extname(run.lab.path)),
    seed: run.request.seed,
    cluster: name,
    scratch: run.cluster === undefined,
    engine,
    quorum,
    settings,
    nodes: nodes.map(n => ({id: n.id, kafka: n.kafka, raft: n.raft})),
  }
}

/** Loads a built-in lab or a user's, which may be TypeScript. */
async function loadLab(module: string): Promise<Lab> {
  enableSourceLocations()
  const isNative = /\.mjs$/.test(module) && findsPackage(module)
  const loaded: unknown = isNative ? (await import(pathToFileURL(module).href)).default : await importUserModule(module)
  const lab = loaded as Partial<Lab> | undefined
  if (lab?.chronikLab !== 1 || typeof lab.run !== 'function')
    throw new ChronikError(
      'CHRONIK_NO_LAB',
      EXIT.usage,
      `${module} must default-export the result of lab() from chronik/lab`,
    )
  const why = whyInvalid({lab: LAB_OPTIONS}, [lab.about])
  if (why !== undefined)
    throw new ChronikError('CHRONIK_NO_LAB', EXIT.usage, `${module}: invalid lab() options: ${why}`)
  return lab as Lab
}

/** Can Node.js itself resolve `chronik/lab` from that file? */
function findsPackage(module: string): boolean {
  try {
    createRequire(module).resolve('chronik/lab')
    return true
  } catch {
    return false
  }
}
