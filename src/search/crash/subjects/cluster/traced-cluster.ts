// A temporary cluster whose disks can be set to any crash state, and whose file operations are traced with their data.

import {existsSync, readFileSync, rmSync} from 'node:fs'
import {brokersOf} from '../../../../base/contracts/layout.ts'
import type {LogAddress} from '../../../../base/contracts/log-client.ts'
import type {NodeId} from '../../../../base/ids.ts'
import type {Access} from '../../../../base/io/node/client-ports.ts'
import {addClusterClock, type ClusterClock} from '../../../../base/io/node/shared-clock.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {isUnexpectedExit} from '../../../../checks/definitions/process.ts'
import type {ExitRecord} from '../../../../checks/evidence.ts'
import {accessTo} from '../../../../cluster/supervisor/access.ts'
import type {SupervisorClient} from '../../../../cluster/supervisor/client.ts'
import {signalProcess} from '../../../../cluster/supervisor/processes/process-id.ts'
import {takeDown} from '../../../../cluster/supervisor/take-down.ts'
import {DiskHistory} from '../../../../disk/power-loss/states/disk-history.ts'
import {readFileIfAny} from '../../../../disk/power-loss/states/file-contents.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {differenceOnDisk, readImage, writeImage} from '../../../../disk/power-loss/states/image-files.ts'
import {RestoredFiles} from '../../../../disk/power-loss/states/restored-files.ts'
import {whyUntracked, writerHasEnded} from '../../../../disk/power-loss/undo/completeness.ts'
import {forgetAll, hasJournal} from '../../../../disk/power-loss/undo/journal.ts'
import {IO_URING_REFUSED, TraceControl, type Tracking} from '../../../../disk/tracer/control.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {labClients} from '../../../../lab/clients.ts'
import {LabCluster} from '../../../../lab/cluster.ts'
import {type EngineClients, engineClientsOf} from '../../../../lab/engine-clients.ts'
import {EvidenceBook} from '../../../../lab/evidence/evidence-book.ts'
import {unrequestedExit} from '../../../../lab/evidence/unrequested-exit.ts'
import type {NewCluster} from '../../../../lab/new-cluster.ts'
import type {WorkloadAccess} from '../../../../lab/workloads.ts'
import {allCodecs} from '../../../../protocol/kafka/codecs.ts'
import {LogClientSource} from '../../../../workloads/clients/checked-client.ts'
import {kafkaLogClient} from '../../../../workloads/clients/kafka-log-client.ts'
import type {StoreCopies} from '../../../../workloads/set/store-copies.ts'
import type {Timeline} from '../../trace/timeline.ts'
import {AdaptiveTimeouts} from './adaptive-timeouts.ts'
import {type ClusterState, ClusterTimeline} from './cluster-timeline.ts'

const CLOSE_MS = 60_000

export interface TracedNode {
  id: NodeId
  dataDir: string
  journalDir: string
  control: TraceControl
  restored: RestoredFiles
  /** How much of its trace is in the current timeline. */
  readBytes: number
}

export class TracedCluster {
  readonly lab: LabCluster
  readonly dir: string
  readonly nodes: readonly TracedNode[]
  readonly clock: ClusterClock
  readonly access: Access
  readonly clients: LogClientSource
  readonly storeCopies: StoreCopies | undefined
  readonly hasOwnClient: boolean
  timeouts: AdaptiveTimeouts
  /** For each check, the time from its start to its first writes. */
  readonly recoveriesMs: number[] = []
  readonly #supervisor: SupervisorClient
  readonly #book: EvidenceBook
  readonly #sets: EngineClients['sets']
  readonly #formatted: ReadonlyMap<NodeId, Image>
  #workloadAccess: Promise<WorkloadAccess> | undefined

  private constructor(
    {client, snapshot, dir}: NewCluster,
    lab: LabCluster,
    book: EvidenceBook,
    {log: own, sets, storeCopies}: EngineClients,
  ) {
    this.#sets = sets
    this.#supervisor = client
    this.#book = book
    this.lab = lab
    this.dir = dir
    this.clock = addClusterClock(client.hello.pid)
    this.timeouts = newTimeouts(lab)
    this.nodes = snapshot.nodes.map(({id, dataDir}) => {
      const journalDir = `${dataDir}.unsynced`
      return {
        id,
        dataDir,
        journalDir,
        control: new TraceControl(journalDir),
        restored: new RestoredFiles(),
        readBytes: 0,
      }
    })
    this.#formatted = new Map(this.nodes.map(node => [node.id, readImage(node.dataDir)]))
    this.access = accessTo(snapshot)
    this.hasOwnClient = own !== undefined
    const brokers = brokersOf(snapshot).map(({id, kafka}) => ({id, ...kafka}))
    this.clients = new LogClientSource(own ?? kafkaLogClient(this.access), () => brokers)
    this.storeCopies = storeCopies?.(() => brokers)
  }

  static async of(cluster: NewCluster, signal: AbortSignal): Promise<TracedCluster> {
    const book = new EvidenceBook(
      () => performance.now(),
      () => timeoutClock.cpuWaits(),
    )
    const options = {book, signal, runDir: cluster.dir, seed: 0, isTemporary: true, codecs: await allCodecs()}
    const lab = new LabCluster({...cluster, ...options})
    await lab.watch()
    return new TracedCluster(cluster, lab, book, await engineClientsOf(cluster.snapshot))
  }

  /** The first call asks the nodes what they support, so they must be running. */
  workloadAccess(): Promise<WorkloadAccess> {
    this.#workloadAccess ??= labClients(this.lab)
    return this.#workloadAccess
  }

  /** Replaces the disks with a crash state, or with those of the new cluster. All nodes must be down. */
  restore(state: ClusterState | undefined, isSampled = false): ClusterTimeline {
    const formatted = (): Map<NodeId, DiskHistory> =>
      new Map([...this.#formatted].map(([id, image]) => [id, new DiskHistory(image.copy())]))
    const timeline = state
      ? ClusterTimeline.after(state, isSampled && this.readsKeys)
      : new ClusterTimeline(formatted())
    this.#followTerms(timeline)
    this.#forgetEarlierRuns()
    this.#sets?.restore(timeline.history.operations)
    for (const node of this.nodes) {
      const disk = timeline.disk(node.id)
      disk.bind(replaceDisk(node, disk.current))
    }
    return timeline
  }

  /** Each record costs a request to read. A queue is read whole, because it delivers what it has. */
  get readsKeys(): boolean {
    return !this.lab.has('offsets') && this.lab.has('repeatable-reads')
  }

  /** Later reads skip most of the older keys. True: there were such keys, and the history now has no read. */
  forgetMostKeys(timeline: ClusterTimeline): boolean {
    if (!this.readsKeys || !timeline.forgetMostWrites()) return false
    this.#sets?.restore(timeline.history.operations)
    return true
  }

  #followTerms(timeline: ClusterTimeline): void {
    const {nodes, group} = this.lab.snapshot()
    // The last report of a process from the previous session may arrive late.
    const ended = new Set([...nodes, ...this.#book.evidence.changes].map(one => one.incarnation))
    this.#book.onChange = change => {
      if (change.group === group && timeline.endedAtMs === Infinity && !ended.has(change.incarnation))
        timeline.terms.observe(change, monotonicMs())
    }
  }

  /** Replaces the disk of one node. A read then expects none of the timeline's writes, and looks for them all. */
  restoreAlone(id: NodeId, disk: Image, {history}: ClusterTimeline): TracedNode {
    const [node] = this.nodes.filter(one => one.id === id)
    this.#sets?.restore(history.operations.flatMap(one => (one.do === 'send' ? {...one, offset: undefined} : [])))
    this.#forgetEarlierRuns()
    replaceDisk(node, disk)
    return node
  }

  #forgetEarlierRuns(): void {
    for (const {logFile} of this.lab.snapshot().nodes) rmSync(logFile, {force: true})
    this.#book.clear()
  }

  /** Later runs have the time limits and the verdicts that they would have had without this one. */
  async withoutLearning<T>(run: () => Promise<T>): Promise<T> {
    const {timeouts} = this
    const {violation} = this.clients
    this.timeouts = newTimeouts(this.lab)
    try {
      return await run()
    } finally {
      this.timeouts = timeouts
      this.clients.violation = violation
    }
  }

  /** Holds until the next restore. All nodes must be down. */
  setTracking(tracking: Tracking): void {
    for (const {control} of this.nodes) control.setTracking(tracking)
  }

  /** For how long a queue or a store may hide an acknowledged value. */
  visibleWithinMs(log: LogAddress): number {
    return this.#sets?.of(log).visibleWithinMs ?? 0
  }

  /** Of the nodes that have exited by themselves, and are still down. A port that is taken is not their failure. */
  unexpectedExits(): ExitRecord[] {
    const snapshot = this.lab.snapshot()
    const exits = snapshot.nodes.flatMap((node): ExitRecord[] => {
      const exit = unrequestedExit(node, snapshot)
      return exit && !exit.notStarted
        ? [{...exit, node: node.id, incarnation: node.incarnation ?? '', asked: false}]
        : []
    })
    return exits.filter(isUnexpectedExit)
  }

  /** What each node has printed since the last restore, by the name of its file in a finding's folder. */
  output(): Record<string, string> {
    const started = this.lab.snapshot().nodes.filter(({logFile}) => existsSync(logFile))
    return Object.fromEntries(started.map(({id, logFile}) => [`n${id}.log`, readFileSync(logFile, 'utf8')]))
  }

  /** Adds the operations since the last call to the timeline. Returns their number. */
  collect(timeline: Timeline): number {
    let count = 0
    for (const node of this.nodes) {
      // Such a trace is not used, and may be too large for memory.
      if (node.control.whyIncomplete !== undefined) continue
      const {operations, failedCalls, end} = node.control.readFrom(node.readBytes)
      for (const operation of operations) timeline.disk(node.id).add(operation)
      for (const call of failedCalls) timeline.disk(node.id).failedCalls.push(call)
      node.readBytes = end
      count += operations.length
    }
    return count
  }

  /** Adds the last changes that were made through mappings. These nodes, by default all, must be down. */
  collectMapped(timeline: Timeline, nodes?: NodeId[]): void {
    if (this.whyUnrecorded() !== undefined) return
    for (const {id, dataDir} of this.#among(nodes))
      timeline.disk(id).addLastMappedWrites(path => readFileIfAny(`${dataDir}/${path}`))
  }

  /** The call that the nodes were refused since the last restore, as a clause. */
  get refusal(): string | undefined {
    return this.nodes.some(({control}) => control.hasRefusedIoUring) ? IO_URING_REFUSED : undefined
  }

  async kill(nodes?: NodeId[]): Promise<void> {
    await this.lab.actUnrecorded({do: 'kill', who: nodes ? {nodes} : {role: 'all'}, timeoutMs: 0})
    const ended = this.#among(nodes).filter(({control, journalDir}) => !control.isReused && hasJournal(journalDir))
    // A tracer outlives its program by a moment, and may still append to the trace.
    await Promise.all(ended.map(({journalDir}) => writerHasEnded(journalDir)))
  }

  /** Why the running nodes' writes are not all seen; undefined if they are. */
  whyUntracked(): string | undefined {
    const exited = this.unexpectedExits().map(({node}) => node)
    const reasons = this.nodes.map(({id, dataDir, journalDir}) =>
      whyUntracked(dataDir, journalDir, {isAlive: !exited.includes(id), isForTrace: true}),
    )
    return reasons.find(reason => reason !== undefined)
  }

  /** The first operation that a trace lacks, as a clause. */
  whyUnrecorded(): string | undefined {
    const node = this.nodes.find(({control}) => control.whyIncomplete !== undefined)
    return node && `n${node.id} cannot be traced: ${node.control.whyIncomplete}`
  }

  /** Why the timeline does not describe the disks of the stopped nodes; undefined if it does. */
  whyIncomplete({disks}: Pick<Timeline, 'disks'>, nodes?: NodeId[]): string | undefined {
    const unrecorded = this.whyUnrecorded()
    if (unrecorded !== undefined) return unrecorded
    for (const {id, dataDir, restored} of this.#among(nodes)) {
      const disk = disks.get(id) as DiskHistory
      const path = differenceOnDisk(disk.current, dataDir, disk.mapped, restored)
      if (path !== undefined) return `n${id} changed ${path} in a way that the trace does not show`
    }
    return undefined
  }

  #among(ids: readonly NodeId[] | undefined): TracedNode[] {
    return this.nodes.filter(({id}) => ids?.includes(id) ?? true)
  }

  async close(): Promise<void> {
    await takeDown(this.#supervisor, 'kill', CLOSE_MS).catch(() => this.#supervisor.close())
  }
}

/** The time of an election varies too much to be learnt from a few. */
function newTimeouts(lab: LabCluster): AdaptiveTimeouts {
  return new AdaptiveTimeouts(lab.has('peers') ? lab.failoverTimeoutMs / 2 : 0)
}

/** It sends the signal itself, because the supervisor runs no other action during a start. */
export function killStarting(lab: LabCluster): NodeId[] {
  const starting = lab.snapshot().nodes.filter(({state}) => state === 'starting')
  return starting.flatMap(({id, pid, startTime = ''}) => (pid && signalProcess({pid, startTime}, 'SIGKILL') ? id : []))
}

/** Also begins a new trace. */
function replaceDisk(node: TracedNode, image: Image): ReturnType<typeof writeImage> {
  node.restored.hasAttributes ||= node.control.hasSetAttributes
  const written = writeImage(image, node.dataDir, node.restored)
  if (hasJournal(node.journalDir)) forgetAll(node.journalDir)
  node.control.reset({recordsData: true})
  node.readBytes = 0
  return written
}
