import type {Lacks, Need} from '../base/contracts/capabilities.ts'
import {isDown, type NodeView} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../base/errors.ts'
import {groupName, type NodeId} from '../base/ids.ts'
import {once} from '../base/once.ts'
import {changesFiles} from '../checks/damage.ts'
import type {DiskReading} from '../checks/evidence.ts'
import {logsKeptSince} from '../checks/node-changes.ts'
import type {DiskReader} from '../engines/disk/reader.ts'
import {clusterReader} from '../engines/find-reader.ts'
import type {Codecs} from '../protocol/kafka/codecs.ts'
import type {ClusterObserver} from './cluster-observer.ts'
import {collectDisk} from './evidence/collect.ts'
import {Copies} from './evidence/copies.ts'
import type {EvidenceBook} from './evidence/evidence-book.ts'
import {lacks, whyUnreadable} from './evidence/lacking.ts'
import {LogsBefore} from './evidence/logs-before.ts'
import {type DiskLogs, SharedLogs} from './evidence/shared-log.ts'
import {type DiskRecords, diskRecordsOf} from './replicas/readers.ts'

/** Copies the data directories of a cluster into the run folder, and records what they hold as evidence. */
export class NodeDisks {
  /** A directory of an attached node held no log that chronik can decode. */
  hasUnknownFiles = false
  /** The first error of the disk reader on a disk that no step has damaged. */
  readerError: string | undefined
  #reader: DiskReader | undefined
  /** What the disk reader has returned for any disk; undefined before the first. */
  #hasGiven: {entries: boolean; values: boolean} | undefined
  readonly #observer: ClusterObserver
  readonly #book: EvidenceBook
  readonly #runDir: string
  readonly #codecs: Codecs | undefined
  readonly #copies: Copies
  readonly #opaqueTopics: boolean
  readonly #whyNot: (need: Need) => string | undefined
  #before = new LogsBefore([], false)
  /** Until the next action: the part of the logs that is compared, and what the disks hold of it. */
  #shared: SharedLogs | undefined

  constructor(o: {
    observer: ClusterObserver
    book: EvidenceBook
    runDir: string
    codecs?: Codecs
    opaqueTopics: boolean
    /** Sealed segments never change, so they are linked instead of copied. */
    linksSealed: boolean
    whyNot(need: Need): string | undefined
  }) {
    this.#observer = o.observer
    this.#book = o.book
    this.#runDir = o.runDir
    this.#codecs = o.codecs
    this.#opaqueTopics = o.opaqueTopics
    this.#whyNot = o.whyNot
    this.#copies = new Copies(o.runDir, o)
  }

  /** Notes where the logs end now: earlier entries do not belong to this run. */
  async markStart(): Promise<void> {
    this.#reader = await clusterReader(this.#observer.snapshot)
    const readings = await this.#observer.ask(this.#observer.snapshot.nodes.map(n => n.id))
    this.#before = new LogsBefore(readings, this.#opaqueTopics)
  }

  /** What the disk reader has turned out not to give. */
  get lacks(): Lacks {
    const {entries = true, values = true} = this.#hasGiven ?? {}
    return {
      ...(!entries && {'disk-entries': "the engine's `disk` function returns no `entries`"}),
      ...(!values && {'disk-records': "the engine's `disk` function returns no `records` with a `value`"}),
    }
  }

  #noteContents({groups, records}: DiskReading): void {
    const {entries = false, values = false} = this.#hasGiven ?? {}
    this.#hasGiven = {entries: entries || groups.some(log => log.lastIndex > 0), values: values || records.length > 0}
  }

  get reader(): DiskReader | undefined {
    return this.#reader
  }

  /** Undefined if the records of clients cannot be read from these disks. */
  get records(): DiskRecords | undefined {
    const {snapshot} = this.#observer
    if (snapshot.nodes.some(view => this.#whyUnreadable(view) !== undefined)) return undefined
    // A broker that chronik did not start may have further log directories.
    if (snapshot.attached || (this.#reader?.evidence && this.#whyNot('disk-records') !== undefined)) return undefined
    return this.#reader && diskRecordsOf(this.#reader, this.#codecs)
  }

  /** Call before each action: `logHash` then compares a new range. */
  resetHashes(): void {
    this.#shared = undefined
  }

  /** Copies and reads the disk of a dead node. One that cannot be read gives an empty result, and no evidence. */
  read(id: NodeId): DiskReading {
    const view = this.dead(id)
    const reading = this.#copy(view, this.#book.lastIncarnation(id))
    return reading ?? {node: id, dir: '', after: '', copiedAtMs: this.#book.now(), groups: [], records: []}
  }

  /** Copies every disk as it is now, so that a verdict can say where a lost record still is. */
  search(): void {
    if (!this.#reader?.evidence) return
    for (const view of this.#observer.snapshot.nodes) this.#copy(view, isDown(view) ? (view.incarnation ?? '') : '')
  }

  #whyUnreadable(view: NodeView): string | undefined {
    // Decoding is tried again each time: one node's empty directory says nothing about the format.
    const noReader = this.hasUnknownFiles ? undefined : this.#whyNot('disk-reader')
    return noReader ?? whyUnreadable(this.#observer.snapshot, view)
  }

  /** Undefined if the disk cannot be read. */
  #copy(view: NodeView, after: string): DiskReading | undefined {
    const reader = this.#reader
    if (!reader || this.#whyUnreadable(view) !== undefined) return undefined
    const wasDamaged = this.#book.evidence.faults.some(f => changesFiles(f) && f.nodes.includes(view.id))
    let reading: DiskReading
    try {
      reading = this.#collect(reader, view, {after, wasDamaged})
    } catch (error) {
      // A reader with `evidence` reports all damage as data, so its error is a bug or a failure of this machine.
      if (reader.evidence) throw error
      if (!wasDamaged) this.readerError ??= `n${view.id}: ${messageOf(error)}`
      return undefined
    }
    const why = reader.evidence && this.#whyNot('disk-records')
    if (why !== undefined) reading.undecoded = [{why}]
    if (!reader.evidence) this.#noteContents(reading)
    // A running broker has logs. If none is found in its directory, that is not evidence of an empty disk.
    if (this.#observer.snapshot.attached && reading.groups.length === 0) this.hasUnknownFiles = true
    else this.#book.disk(reading)
    return reading
  }

  #collect(reader: DiskReader, view: NodeView, {after, wasDamaged}: {after: string; wasDamaged: boolean}): DiskReading {
    const {disks, history} = this.#book.evidence
    const before = disks.findLast(d => d.node === view.id)
    const topics = new Set(this.#opaqueTopics && reader.evidence ? history.map(o => o.topic) : [])
    const groups = once(() => new Set(history.map(o => groupName(o.topic, o.partition))))
    return collectDisk({
      reader,
      node: view.id,
      dataDir: view.dataDir,
      runDir: this.#runDir,
      copies: this.#copies,
      after,
      atMs: this.#book.now(),
      codecs: this.#codecs,
      above: (group, topicId) => this.#before.lastOf(group, topicId, topics),
      before,
      items: {
        earlier: wasDamaged ? [] : logsKeptSince(before, this.#book.evidence),
        keepsRecords: group => groups().has(group),
      },
    })
  }

  /** Copies the final state of the disks to `nodes/nN-end`. */
  keep(): void {
    for (const {id, dataDir} of this.#observer.snapshot.nodes) this.#copies.take(id, dataDir, `nodes/n${id}-end`)
  }

  /** At the end of a step, deletes the copies that no verdict cites. */
  stepOver(o: {passed: boolean}): void {
    this.#copies.stepOver(o)
  }

  dead(id: NodeId): NodeView {
    const view = this.#observer.view(id)
    if (isDown(view)) return view
    throw new ChronikError(
      'CHRONIK_LAB',
      EXIT.usage,
      `n${id} is ${view.state}: kill or stop it before you use its files`,
    )
  }

  async logHash(id: NodeId): Promise<string> {
    if (!this.#shared) {
      const up = this.#observer.snapshot.nodes.filter(n => n.state === 'up').map(n => n.id)
      const incarnations = (await this.#observer.ask(up)).flatMap(r => r.live ?? [])
      this.#shared = new SharedLogs(incarnations, node => this.#logsOf(node))
    }
    return this.#shared.hashOf(id)
  }

  #logsOf(id: NodeId): DiskLogs {
    const view = this.#observer.view(id)
    const why = this.#whyNot('disk-details') ?? this.#whyUnreadable(view)
    const evidence = this.#reader?.evidence
    if (why !== undefined || !evidence) throw lacks(why ?? 'no disk reader')
    return {groups: evidence.logs(view.dataDir), eachRecord: evidence.recordsByLog(view.dataDir, this.#codecs)}
  }
}
