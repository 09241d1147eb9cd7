// Follows the steps of a history, and records in each what it depends on and which sync makes it durable.

import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {partitionPoint} from '../../../base/lists.ts'
import type {FileOperation} from '../../tracer/records.ts'
import {isSync} from '../../tracer/sites.ts'
import {committedBy, type SyncedPositions} from '../file-system-rules.ts'
import {Blocks} from './blocks.ts'
import type {Image, Inode} from './image.ts'
import {SparseFile} from './sparse-file.ts'
import {changesAttributes, changesData, type Entry, grows, isChange, isWrite, type Step} from './step.ts'

/** The changes of one file or directory. Every list is in the order of the steps. */
class InodeChanges {
  /** Its creation, and changes of its length by truncation or allocation, or of its entries. */
  readonly metadata: Step[] = []
  /** Renames, links and unlinks of it, and changes of its attributes: what fdatasync does not need. */
  readonly names: Step[] = []
  readonly writes: Step[] = []
  /** The last change of its attributes, which follows the earlier ones. */
  attributes?: Step
  /** The last write through a mapping at each offset. */
  readonly mappedWrites = new Map<number, Step>()
  /** The writes that have changed its modification time. */
  readonly timed: Step[] = []
  readonly unsyncedMetadata = new Set<Step>()
  readonly unsyncedAttributes = new Set<Step>()
  readonly unsyncedWrites = new Set<Step>()
  /** The number of writes that came before the last flush. */
  flushed = 0
  blocks?: Blocks
}

/** The step `at` committed a journal up to the step `upTo`. */
interface Commit {
  at: number
  upTo: number
}

export class DurabilityTracker {
  readonly #steps: readonly Step[]
  readonly #base: Image
  readonly #inodes = new Map<Inode, InodeChanges>()
  readonly #lastChangeOfName = new Map<string, number>()
  readonly #commits: Record<FileSystemModel, Commit[]> = {posix: [], ext4: [], xfs: []}
  /** The asynchronous writes that have not ended yet, and the time at which each of the others has. */
  readonly #inFlight = new Set<Step>()
  readonly #completedMs = new Map<Step, number>()
  /** All steps before this one are durable. */
  #syncedCut = 0
  /** The number of first steps that are not tracked. Most forks never get a step of their own. */
  #inherited = 0

  /** The history appends to `steps`. */
  constructor(steps: readonly Step[], base: Image) {
    this.#steps = steps
    this.#base = base
  }

  /** Continues from a cut of another history. `steps` already has the steps before the cut. */
  resume(other: DurabilityTracker): void {
    this.#inherited = this.#steps.length
    for (const fileSystem of FILE_SYSTEM_MODELS)
      this.#commits[fileSystem] = other.#commits[fileSystem].filter(({at}) => at < this.#steps.length)
  }

  /** Frees what can be derived from the steps again. */
  compact(): void {
    this.#inherited = this.#steps.length
    this.#inodes.clear()
    this.#lastChangeOfName.clear()
    this.forgetCompletions()
  }

  /** The oldest write in flight at this file and offset has ended. */
  complete({file, at, endedMs}: FileOperation): void {
    const write = [...this.#inFlight].find(({operation}) => operation.file === file && operation.at === at)
    if (write && this.#inFlight.delete(write)) this.#completedMs.set(write, endedMs)
  }

  /** All writes have ended, because their process has. */
  forgetCompletions(): void {
    this.#inFlight.clear()
    this.#completedMs.clear()
  }

  /** The last step that is certainly in the journal on the disk at the cut, or -1. */
  committedUpTo(cut: number, fileSystem: FileSystemModel): number {
    const commits = this.#commits[fileSystem]
    return commits[partitionPoint(commits, ({at}) => at < cut) - 1]?.upTo ?? -1
  }

  /** Takes the step that was appended last. */
  add(step: Step): void {
    const {operation} = step
    if (isChange(step)) this.#addChange(step)
    else if (operation.kind === 'sync' && !operation.error) this.syncAll(this.#completedBefore(step))
    else if (operation.kind !== 'sync' && isSync(operation)) this.#sync(step)
  }

  /** The last step makes all steps before the cut durable. */
  syncAll(cut: number): void {
    this.#commit({inode: cut - 1, name: -1, beforeDirectorySync: -1})
    this.#makeDurable(this.#steps.slice(this.#syncedCut, cut))
    this.#syncedCut = Math.max(this.#syncedCut, cut)
  }

  /** auto_da_alloc starts to write the file before the step with this index. */
  flush(inode: Inode, index: number): void {
    const changes = this.#changesOf(inode)
    for (const write of changes.writes.slice(changes.flushed))
      if (write.durableAt === Infinity && grows(write)) write.flushedAt = Math.min(write.flushedAt, index)
    changes.flushed = changes.writes.length
  }

  #addChange(step: Step): void {
    const {index, inode, entries, operation} = step
    step.durableAt = Infinity
    step.journalPosition = index
    if (operation.isInFlight) this.#inFlight.add(step)
    if (isWrite(step))
      Object.assign(
        step,
        this.#blocksOf(inode).needsOf(step, other => this.#steps[other].durableAt < index),
      )
    const {metadata, attributes} = this.#changesOf(inode)
    const resize = lastBefore(metadata, step.journalPosition + 1)
    // The copy has no spare capacity.
    if (entries.length > 0)
      step.follows = entries
        .map(entry => this.#lastChangeOfName.get(keyOf(entry)))
        .filter(last => last !== undefined)
        .slice()
    else if (changesAttributes(step)) step.follows = attributes ? [attributes.index] : []
    else if (resize >= 0 && changesData(this.#steps[resize])) step.follows = [resize]
    this.#track(step)
    if (step.replaced !== undefined && operation.kind === 'rename') this.flush(inode, index)
    if (operation.isSynced) this.#syncInode(step, index + 1, [step])
  }

  #trackInherited(): void {
    const steps = this.#steps.slice(0, this.#inherited)
    this.#inherited = 0
    for (const step of steps) if (isChange(step)) this.#track(step)
  }

  #track(step: Step): void {
    const {index, inode, entries, operation} = step
    const own = this.#changesOf(inode)
    if (changesData(step)) this.#blocksOf(inode).apply(step)
    if (changesAttributes(step)) own.attributes = step
    if (isWrite(step)) trackWrite(own, step)
    else if (changesData(step) || operation.kind === 'create' || operation.kind === 'mkdir') own.metadata.push(step)
    else own.names.push(step)
    for (const entry of entries) {
      this.#lastChangeOfName.set(keyOf(entry), index)
      this.#changesOf(entry.directory).metadata.push(step)
      if (entry.inode !== undefined && entry.inode !== inode) this.#changesOf(entry.inode).names.push(step)
    }
    if (step.durableAt === Infinity) for (const unsynced of this.#unsyncedSetsOf(step)) unsynced.add(step)
  }

  #sync(sync: Step): void {
    const {kind, at, length, error, beganMs, isOfRange = kind === 'msync'} = sync.operation
    const cut = this.#completedBefore(sync)
    const covers = ({index, operation: write}: Step): boolean =>
      index < cut && (!isOfRange || (write.at >= at && write.at + write.length <= at + length))
    // A sync of a range is the end of its own write.
    const hasEnded = (write: Step): boolean =>
      isOfRange || (!this.#inFlight.has(write) && (this.#completedMs.get(write) ?? 0) <= beganMs)
    const writes = [...this.#changesOf(sync.inode).unsyncedWrites].filter(covers).filter(hasEnded)
    if (error) for (const write of writes) write.failedAt = Math.min(write.failedAt, sync.index)
    else this.#syncInode(sync, cut, writes)
  }

  /** Makes these writes durable, and the inode's length or entries as they were at the cut. */
  #syncInode({index, inode, operation}: Step, cut: number, writes: readonly Step[]): void {
    const changes = this.#changesOf(inode)
    const name = lastBefore(changes.names, cut)
    const ofData = writes.reduce((last, w) => Math.max(last, w.journalPosition), lastBefore(changes.metadata, cut))
    const ofInode = Math.max(ofData, name, lastBefore(changes.timed, cut))
    // The position of the sync itself includes a flush just before it.
    const all = cut === index ? index : cut - 1
    const syncsInode = operation.kind === 'fsync' || operation.syncsInode
    this.#commit({
      inode: syncsInode ? ofInode : ofData,
      name,
      beforeDirectorySync: operation.isDirectory ? all : -1,
    })
    const attributes = syncsInode ? changes.unsyncedAttributes : []
    this.#makeDurable([...writes, ...changes.unsyncedMetadata, ...attributes].filter(step => step.index < cut))
  }

  /** Also the steps that they follow. Empties `pending`. */
  #makeDurable(pending: Step[]): void {
    for (let step = pending.pop(); step; step = pending.pop()) {
      if (step.durableAt < Infinity) continue
      step.durableAt = this.#steps.length - 1
      for (const unsynced of this.#unsyncedSetsOf(step)) unsynced.delete(step)
      for (const index of step.follows) pending.push(this.#steps[index])
    }
  }

  #commit(synced: SyncedPositions): void {
    const at = this.#steps.length - 1
    for (const fileSystem of FILE_SYSTEM_MODELS) {
      const before = this.committedUpTo(Infinity, fileSystem)
      const upTo = committedBy(synced, fileSystem)
      if (upTo <= before) continue
      this.#commits[fileSystem].push({at, upTo})
      const shared = new Map<Step['committedAt'], Step['committedAt']>()
      for (const step of this.#steps.slice(before + 1, upTo + 1)) {
        if (step.durableAt < Infinity || isWrite(step)) continue
        const committedAt = shared.get(step.committedAt) ?? Object.assign({}, step.committedAt, {[fileSystem]: at})
        shared.set(step.committedAt, committedAt)
        step.committedAt = committedAt
      }
    }
  }

  /** A sync covers the steps that had completed when it began. */
  #completedBefore({index, operation}: Step): number {
    return partitionPoint(this.#steps, step => step.index < index && step.operation.endedMs <= operation.beganMs)
  }

  #unsyncedSetsOf(step: Step): Array<Set<Step>> {
    if (isWrite(step)) return [this.#changesOf(step.inode).unsyncedWrites]
    if (changesAttributes(step)) return [this.#changesOf(step.inode).unsyncedAttributes]
    const inodes = changesData(step) ? [step.inode] : step.entries.map(entry => entry.directory)
    return inodes.map(inode => this.#changesOf(inode).unsyncedMetadata)
  }

  #changesOf(inode: Inode): InodeChanges {
    if (this.#inherited > 0) this.#trackInherited()
    const known = this.#inodes.get(inode)
    if (known) return known
    const changes = new InodeChanges()
    this.#inodes.set(inode, changes)
    return changes
  }

  #blocksOf(inode: Inode): Blocks {
    const changes = this.#changesOf(inode)
    const initial = this.#base.get(inode)
    changes.blocks ??= new Blocks(initial instanceof SparseFile ? initial : undefined)
    return changes.blocks
  }
}

/** A write through a mapping changes the modification time only if it causes a page fault: once after each sync. */
function trackWrite({writes, timed, mappedWrites}: InodeChanges, write: Step): void {
  const {at, isMapped} = write.operation
  writes.push(write)
  if (!isMapped || (mappedWrites.get(at)?.durableAt ?? -1) < write.index) timed.push(write)
  if (isMapped) mappedWrites.set(at, write)
}

function keyOf({directory, name}: Entry): string {
  return `${directory}/${name}`
}

/** The index of the last of these steps before the cut, or -1. */
function lastBefore(steps: readonly Step[], cut: number): number {
  return steps[partitionPoint(steps, step => step.index < cut) - 1]?.index ?? -1
}
