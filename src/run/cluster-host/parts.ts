// Builds the parts of a lab's context on an opened cluster, and connects them to each other.

import {LabApp} from '../../app/app.ts'
import {brokersOf} from '../../base/contracts/layout.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Address} from '../../base/io/ports.ts'
import {changesFiles} from '../../checks/damage.ts'
import type {About} from '../../checks/evidence.ts'
import {crashOf} from '../../checks/verdict.ts'
import {knownFindingsOf} from '../../engines/findings/index.ts'
import type {Lab} from '../../lab/api.ts'
import type {ClusterHooks} from '../../lab/cluster-hooks.ts'
import {LabConformanceClient} from '../../lab/conformance.ts'
import type {CreatedTopics} from '../../lab/created-topics.ts'
import {Deadline} from '../../lab/deadline.ts'
import {StormWatch} from '../../lab/elections/storm-watch.ts'
import {ChangedFiles} from '../../lab/evidence/changed-files.ts'
import {EvidenceRecorder} from '../../lab/evidence/evidence-recorder.ts'
import {lackingOf} from '../../lab/evidence/lacking.ts'
import {FailureContext} from '../../lab/failure-context.ts'
import {LabRun} from '../../lab/lab-run.ts'
import {LabLateRequests} from '../../lab/late-requests.ts'
import {LabLoad} from '../../lab/load.ts'
import {LabLogs} from '../../lab/logs.ts'
import type {NewCluster} from '../../lab/new-cluster.ts'
import {RapidFaults} from '../../lab/rapid/rapid-faults.ts'
import {type ComparisonContext, ReplicaComparison} from '../../lab/replicas/comparison.ts'
import type {HostLine} from '../../lab/run-events.ts'
import {type IncidentContext, Incidents} from '../../lab/schedule/incidents.ts'
import {hasReadableWrites} from '../../lab/schedule/recording/for-cluster.ts'
import {LabTopics} from '../../lab/topics.ts'
import {type CrashStatesContext, LabCrashStates} from '../../search/crash/subjects/cluster/cluster-search.ts'
import type {ClusterVariant} from '../../search/crash/subjects/cluster/routed-subject.ts'
import {CallHistory} from '../../workloads/calls/call-history.ts'
import {hasLeaderlessGroup} from '../../workloads/election-pace.ts'
import {Throttle} from '../../workloads/throttle.ts'
import {whyWritesAreUntracked} from '../disks.ts'
import {emit, endOfRun, now, searchHostOf} from '../hosting.ts'
import {promiseOf} from '../promise.ts'
import type {HostedRun} from '../resolved-run.ts'
import {searchSettings} from '../settings-in-force.ts'
import {tracedCluster} from '../temporary-cluster.ts'
import type {OpenedCluster} from './start.ts'

type TracedWorkloads = CrashStatesContext['workloads']

export interface LabPartsOptions {
  run: HostedRun
  lab: Lab
  signal: AbortSignal
  opened: OpenedCluster
  /** The workloads of `--workload`, for the crash search. */
  workloads: TracedWorkloads
  session?: ComparisonContext['session']
}

/** The parts depend on each other in cycles, so a part reaches those that are built after it through callbacks. */
export class LabParts {
  /** An error or `--fail-fast` has ended the lab before its last step. */
  hasEndedEarly = false
  readonly run: HostedRun
  readonly lab: Lab
  readonly signal: AbortSignal
  readonly opened: OpenedCluster
  readonly topics: LabTopics
  readonly storms: StormWatch
  readonly load: LabLoad
  readonly app: LabApp
  readonly lateRequests: LabLateRequests
  readonly crashStates: LabCrashStates
  readonly context: LabRun
  readonly evidenceRecorder: EvidenceRecorder
  /** It is set for an existing cluster, once that is locked. */
  createdTopics: CreatedTopics | undefined
  readonly #throttle = new Throttle()
  readonly #conformance: LabConformanceClient
  readonly #logs: LabLogs
  readonly #deadline: Deadline | undefined
  readonly #session: LabPartsOptions['session']

  constructor({run, lab, signal, opened, workloads, session}: LabPartsOptions) {
    const {book, clients, cluster, history, snapshot} = opened
    this.run = run
    this.lab = lab
    this.signal = signal
    this.opened = opened
    this.#session = session
    this.topics = this.#newTopics()
    this.storms = this.#newStormWatch()
    book.onChange = change => this.storms.observe(change)
    cluster.waits.onTimeout = wait => this.storms.timedOut(wait)
    this.load = this.#newLoad()
    book.evidence.history = history.operations
    this.app = this.#newApp()
    this.#conformance = this.#newConformanceClient()
    this.lateRequests = this.#newLateRequests()
    this.crashStates = this.#newCrashStates(workloads)
    this.#logs = new LabLogs({...clients, cluster, reader: () => cluster.nodeDisks.reader, now, signal})
    this.#deadline = deadlineOf(run)
    this.context = this.#newContext()
    cluster.hooks = this.#hooks()
    timeoutClock.waitsFor(snapshot.supervisorPid)
    this.evidenceRecorder = new EvidenceRecorder(run.runDir, {evidence: book.evidence, judged: this.context.judged})
  }

  /** Describes the cluster to the checks, with its current members: a lab may add and remove some. */
  about(): About {
    const {book, cluster, contract, inForce, missingSyncSetting, powerLoss, rules, snapshot} = this.opened
    const {nodes, addedBrokers, quorum} = cluster.snapshot()
    return {
      nodes: nodes.map(node => node.id),
      controllers: snapshot.controllers,
      addedBrokers,
      quorum,
      replicas: this.load.replicas,
      leaderWithinMs: cluster.failoverTimeoutMs,
      losesUnsynced: powerLoss || book.evidence.faults.some(({what}) => what === 'power loss'),
      promise: promiseOf({
        name: this.run.request.promise,
        rules,
        lacked: missingSyncSetting,
        release: inForce.release,
        inSyncMin: inForce.inSyncMin,
        settings: inForce.values,
        survivesOneNode: this.lab.about.survivesOneNode,
        topicOrders: book.evidence.topicOrders,
      }),
      lacks: cluster.lacks,
      lacking: lackingOf(snapshot, cluster.nodeDisks.hasUnknownFiles),
      engine: {metadataGroup: contract.metadataGroup, rules, offers: contract.offers},
    }
  }

  /** The steps that need a power loss cannot run once the nodes have shown that their writes cannot be tracked. */
  noticeUntrackedWrites(): void {
    const {claims, cluster, killTraces, powerLoss} = this.opened
    const mayLosePower = powerLoss || this.lab.about.cluster?.testsFsync
    if (!killTraces || !mayLosePower || !cluster.has('power-loss')) return
    const why = whyWritesAreUntracked(cluster.snapshot())
    cluster.addLacks({'power-loss': why})
    claims.obstruct('power-loss', why)
  }

  #hooks(): ClusterHooks {
    const {cluster} = this.opened
    const hooks = this.context.hooksOf(cluster)
    if (!this.lab.about.damages) return hooks
    const files = new ChangedFiles()
    const {faults} = this.opened.book.evidence
    let recorded = 0
    return {
      ...hooks,
      beforeAction: action => {
        const isExplained = faults.slice(recorded).some(changesFiles)
        if (!isExplained) this.context.noticeUnrecordedDamage(files.changedAmong(cluster.snapshot().nodes))
        hooks.beforeAction?.(action)
      },
      afterAction: () => {
        recorded = faults.length
        files.remember(cluster.snapshot().nodes)
      },
    }
  }

  #brokerAddresses(): Address[] {
    return brokersOf(this.opened.cluster.snapshot()).map(node => node.kafka)
  }

  #newTopics(): LabTopics {
    const {book, clients, cluster, history} = this.opened
    return new LabTopics({
      clients,
      nodes: () => brokersOf(cluster.snapshot()).flatMap(node => (node.state === 'up' ? [node.id] : [])),
      replicas: () => this.load.replicas,
      now,
      creates: topic => this.createdTopics?.creates(topic),
      brokers: () => this.#brokerAddresses(),
      acks: this.run.request.acks,
      rate: this.run.request.rate,
      keep: order => book.topicOrder(order),
      history,
      signal: this.signal,
    })
  }

  #newStormWatch(): StormWatch {
    const {book, cluster} = this.opened
    return new StormWatch({
      now,
      snapshot: () => cluster.snapshot(),
      evidence: book.evidence,
      failoverTimeoutMs: cluster.failoverTimeoutMs,
      throttle: this.#throttle,
      pausablePartitions: () => this.load.pausablePartitions,
      signal: this.signal,
    })
  }

  #newLoad(): LabLoad {
    const {book, clients, cluster, history, inForce, seed} = this.opened
    const {request} = this.run
    return new LabLoad({
      throttle: this.#throttle,
      history,
      tag: `${request.seed}-${Math.floor(Date.now() / 1_000).toString(36)}`,
      rate: request.rate,
      defaultReplicas: inForce.replicas,
      seed,
      failoverTimeoutMs: cluster.failoverTimeoutMs,
      now,
      clients,
      replicas: () => cluster.snapshot().bootstrap.length,
      creates: topic => this.createdTopics?.creates(topic),
      signal: this.signal,
      background: {
        topics: this.topics,
        addresses: () => this.#brokerAddresses(),
        askTopics: () => cluster.topics(),
      },
      window: (window, mayTimeOut) => this.context.waited(window, mayTimeOut),
      waits: cluster.waits,
      isLeaderless: request.noShortcuts ? undefined : () => hasLeaderlessGroup(cluster.snapshot()),
      onLeader: listener => cluster.onLeader(listener),
      wasDisturbed: () => book.wasDisturbed,
      faults: () => book.evidence.faults,
      search: () => cluster.nodeDisks.search(),
      calls: new CallHistory(book.evidence.calls, now),
      mayDelete: topic => this.topics.leaveToWorkload(topic),
      eachLeader: (log, onUnread) => this.#logs.eachLeader(log, cluster.failoverTimeoutMs, onUnread),
    })
  }

  #newApp(): LabApp {
    const {book, cluster, contract} = this.opened
    const {run} = this
    return new LabApp({
      spec: run.app,
      contract,
      runDir: run.runDir,
      snapshot: () => cluster.snapshot(),
      faults: () => book.evidence.faults,
      judged: (title, judgement) => this.context.found(title, judgement),
      note: text => this.context.note(text),
      time: (name, ms) => this.context.time(name, ms),
      onWaiting: text => emit({say: 'waiting', text}),
    })
  }

  #newConformanceClient(): LabConformanceClient {
    const {book, clients, cluster, seed} = this.opened
    return new LabConformanceClient({
      cluster,
      access: clients.access,
      addressOf: clients.addressOf,
      seed,
      evidence: book.evidence,
      judged: (title, judgement) => this.context.found(title, judgement),
      note: text => this.context.note(text),
    })
  }

  #newLateRequests(): LabLateRequests {
    const {clients, cluster, seed} = this.opened
    return new LabLateRequests({
      cluster,
      topics: this.topics,
      access: clients.access,
      seed,
      judged: (title, judgement) => this.context.found(title, judgement),
      note: text => this.context.note(text),
    })
  }

  #newCrashStates(workloads: TracedWorkloads): LabCrashStates {
    const {run, lab, signal} = this
    const {given, release} = this.opened.inForce
    let tracedClusters = 0
    const newTracedCluster = async (variant?: ClusterVariant): Promise<NewCluster> => {
      const traced = await tracedCluster(run, lab, variant, signal)
      if (++tracedClusters === 1) emit({say: 'settings', given: await searchSettings(traced.snapshot, given)})
      return traced
    }
    return new LabCrashStates({
      newCluster: run.cluster ? undefined : newTracedCluster,
      about: () => this.about(),
      workloads,
      // An engine file may have the name of a built-in engine.
      known: run.engineOptions?.file ? [] : knownFindingsOf(this.opened.snapshot.engine, release),
      ...searchHostOf(run, signal, () => this.context),
      recorded: run.lab.isCrashSearch ? {continuation: run.continuation, promise: run.request.promise} : undefined,
    })
  }

  #newReplicaComparison(): ReplicaComparison {
    const {book, clients, cluster, rules} = this.opened
    return new ReplicaComparison({
      cluster,
      logs: this.#logs,
      session: this.#session,
      mayFailOver: () => !this.run.request.brief && this.#leftMs > 0,
      signal: this.signal,
      now,
      evidence: book.evidence,
      fetcher: node => clients.nodeFetcher(node, `replica-of-n${node}`),
      replicationFactor: () => this.load.replicas,
      readsLocally: clients.openOwn === undefined || rules.localReads === true,
      storeCopies: clients.storeCopies,
      diskRecords: () => cluster.nodeDisks.records,
    })
  }

  #incidentContext(): IncidentContext {
    const {book, claims, cluster, contract, rules} = this.opened
    return {
      cluster,
      claims,
      hasReadableWrites: () => hasReadableWrites(contract, cluster.lacks),
      load: this.load,
      throttle: this.#throttle,
      run: this.context,
      evidence: book.evidence,
      rules,
      readsEveryWrite: this.run.request.noShortcuts === true,
      extendLimit: ms => emit({say: 'extend', ms}),
    }
  }

  #newRapidFaults(incidents: Incidents): RapidFaults {
    const {rules} = this.opened
    return new RapidFaults({
      ...this.#incidentContext(),
      run: this.context,
      rules,
      incidents,
      leftMs: () => this.#leftMs,
      onProgress: text => emit({say: 'progress', text}),
    })
  }

  #newContext(): LabRun {
    const {book, cluster, killTraces, seed} = this.opened
    const {run, lab} = this
    return new LabRun({
      cluster,
      app: this.app,
      load: this.load,
      logs: this.#logs,
      topics: this.topics,
      conformance: this.#conformance,
      lateRequests: this.lateRequests,
      crashStates: this.crashStates,
      seed,
      signal: this.signal,
      book,
      about: () => this.about(),
      again: '',
      title: lab.about.name,
      failFast: run.failFast ?? false,
      // On an existing cluster, a failure is left in place for inspection.
      continueOnFailure: lab.about.continueOnFailure === true && !run.cluster,
      claims: this.opened.claims,
      throttle: this.#throttle,
      limits: lab.about.continueOnFailure ? cluster.waits : undefined,
      only: run.only,
      isBrief: run.request.brief,
      leaderChanges: run.request.leaderChanges,
      newIncidents: () => new Incidents(this.#incidentContext()),
      newRapidFaults: incidents => this.#newRapidFaults(incidents),
      deadline: this.#deadline,
      timedSteps: run.lab.isCrashSearch ? cluster.crashPoints.map(({name}) => name) : undefined,
      // The faults of a session are as arbitrary as those of a nemesis.
      hasHadNemesis: () => cluster.hasHadNemesis || this.#session !== undefined,
      beforeStep: () => this.noticeUntrackedWrites(),
      waits: cluster.waits,
      replicas: this.#newReplicaComparison(),
      killTraces,
      storms: this.storms,
      failureContext: new FailureContext(
        {logFiles: () => cluster.snapshot().nodes.map(node => [node.id, node.logFile]), evidence: book.evidence, now},
        {isNewCluster: !run.cluster},
      ),
      workloadChecks: () => this.load.workloadChecks(),
      emit: line => this.#emitAfterEvidence(line),
      stepOver: step => {
        if (!run.keepAlways) cluster.nodeDisks.stepOver(step)
      },
    })
  }

  get #leftMs(): number {
    return this.#deadline?.leftMs ?? Infinity
  }

  /** A step's evidence is on disk before the step is reported. */
  #emitAfterEvidence(line: HostLine): void {
    if (line.say === 'stepDone') {
      this.opened.cluster.logRecorder.stepEnded(line.step.checks.filter(verdict => !crashOf(verdict)))
      this.evidenceRecorder.write()
    }
    emit(line)
  }
}

/** The crash search keeps to its time by itself. The crashes at named points, which precede it, get half of that. */
function deadlineOf(run: HostedRun): Deadline | undefined {
  const endMs = endOfRun(run)
  return endMs === undefined ? undefined : new Deadline(run.lab.isCrashSearch ? (run.startedWallMs + endMs) / 2 : endMs)
}
