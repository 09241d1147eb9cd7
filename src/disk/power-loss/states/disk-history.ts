// The changes to one node's directory, and when each became durable.

import {constants} from 'node:fs'
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {partitionPoint} from '../../../base/lists.ts'
import {StringPool} from '../../../base/string-pool.ts'
import {type FileOperation, markerRecord, type OperationKind, parseRecords, readOnlyCopy} from '../../tracer/records.ts'
import {isRead, isSync, siteName, siteOf} from '../../tracer/sites.ts'
import {DurabilityTracker} from './durability.ts'
import {type Content, Image, type Inode, isSpecial, ROOT} from './image.ts'
import type {InodeMap} from './image-files.ts'
import {PAGE_BYTES, SparseFile} from './sparse-file.ts'
import {applyStep, changesAttributes, changesData, type Entry, type Step} from './step.ts'

export {changesData, grows, isChange, type Step} from './step.ts'

/** Shared by most steps, of which there can be hundreds of thousands. */
const NONE: readonly never[] = []
const UNCOMMITTED: Step['committedAt'] = {}
const ON_FILE: readonly OperationKind[] = ['write', 'truncate', 'allocate', 'chmod', 'setxattr', 'removexattr']
const CREATIONS: readonly OperationKind[] = ['create', 'mkdir', 'symlink', 'mknod', 'bind']

export class DiskHistory {
  readonly steps: Step[] = []
  /** The calls of the last run that have failed by themselves. They change nothing, but a fault rule counts them. */
  readonly failedCalls: FileOperation[] = []
  /**
   * The reads and opens of the last run, if they were recorded. They are not among the steps, unless an injected error
   * has failed them. The `index` of each is the number of steps before it.
   */
  readonly reads: Step[] = []
  /**
   * The files with a writable shared mapping. Their pages are compared before each operation and acknowledgement. The
   * writes that one comparison finds have the same time: their order is not known, so no kill lies between them.
   */
  readonly mapped = new Set<Inode>()
  /** Those for which that took too long, with their paths. Their changes are seen only at a sync or a truncation. */
  readonly unobserved = new Map<Inode, string>()
  /** The number of steps before the first such mapping. */
  unobservedFrom = Infinity
  /** The calls of sync_file_range, which makes nothing durable. `cut` is the number of steps before each. */
  readonly writebacks: Array<{inode: Inode; path: string; cut: number}> = []
  readonly #mappedBy = new Map<Inode, FileOperation['stack']>()
  /** What was on the disk before the first step. New inodes begin empty, so that any step can be left out. */
  readonly #base: Image
  /** It is built when it is needed. */
  #current: Image | undefined
  readonly #sites = new StringPool()
  #inodes: InodeMap = new Map()
  readonly #durability: DurabilityTracker
  #nextInode: Inode

  constructor(base = new Image()) {
    this.#base = base
    this.#durability = new DurabilityTracker(this.steps, base)
    this.#nextInode = base.lastInode() + 1
  }

  /** The disk as its program sees it. */
  get current(): Image {
    this.#current ??= this.imageAt(this.steps.length)
    return this.#current
  }

  /** Frees what only further operations would need. The program must have ended. */
  compact(): void {
    this.#current = undefined
    this.#inodes = new Map()
    this.#durability.compact()
  }

  /** Says which inodes the files of later operations are. */
  bind(inodes: InodeMap): void {
    this.#inodes = inodes
  }

  /** The steps before the cut that a power loss at the cut may undo. */
  unsyncedAt(cut: number): Step[] {
    return this.steps.slice(0, cut).filter(step => step.durableAt >= cut)
  }

  /** The writes whose pages a failed fsync has marked as clean before the cut. Any power loss removes them. */
  failedWritesAt(cut: number): Step[] {
    return this.steps.filter(step => step.failedAt < cut)
  }

  /** The number of steps that had completed at this time. */
  cutAt(atMs: number): number {
    return partitionPoint(this.steps, step => step.operation.endedMs <= atMs)
  }

  /** The last step that is certainly in the file system's journal on the disk at the cut, or -1. */
  committedUpTo(cut: number, fileSystem: FileSystemModel): number {
    return this.#durability.committedUpTo(cut, fileSystem)
  }

  /** `apply` gets the changes of names first, and then those of the files that have a path. */
  imageAt(cut: number, apply = applyStep): Image {
    const image = this.#base.copy()
    const steps = this.steps.slice(0, cut)
    for (const step of steps) if (step.entries.length > 0) apply(image, step)
    image.prune()
    for (const step of steps)
      if (changesAttributes(step) || (changesData(step) && image.get(step.inode))) apply(image, step)
    return image
  }

  /** The history of a process that was killed at the cut. What it had not synced stays unsynced. */
  killedAt(cut: number): DiskHistory {
    const fork = new DiskHistory(this.#base.copy())
    for (const step of this.steps.slice(0, cut)) fork.steps.push(step.durableAt < cut ? step : unsyncedCopy(step, cut))
    fork.#nextInode = this.#nextInode
    for (const [inode, path] of this.unobserved) fork.unobserved.set(inode, path)
    for (const writeback of this.writebacks) if (writeback.cut <= cut) fork.writebacks.push(writeback)
    fork.unobservedFrom = this.unobservedFrom < cut ? this.unobservedFrom : Infinity
    fork.#durability.resume(this.#durability)
    return fork
  }

  /** The same at a moment of the last run, whose other calls it keeps too. */
  endedAt(atMs: number): DiskHistory {
    const fork = this.killedAt(this.cutAt(atMs))
    for (const read of this.reads) if (read.operation.endedMs <= atMs) fork.reads.push(read)
    for (const call of this.failedCalls) if (call.endedMs <= atMs) fork.failedCalls.push(call)
    return fork
  }

  /** Treats the pages of the fsyncs that failed before the cut as still dirty. Only for a new fork of `killedAt`. */
  forgetFailedSyncsBefore(cut: number): void {
    for (const step of this.failedWritesAt(cut)) this.steps[step.index] = {...step, failedAt: Infinity}
  }

  /** The same changes, as if these syncs were not made, and these writes were neither synchronous nor atomic. */
  withoutSyncs(isOmitted: (step: Step) => boolean): DiskHistory {
    const other = new DiskHistory(this.#base.copy())
    for (const step of this.steps) {
      const omitted = isOmitted(step)
      const operation = omitted ? {...step.operation, isSynced: false, isAtomic: false} : step.operation
      const copy = {...step, operation, durableAt: step.index, committedAt: UNCOMMITTED}
      other.steps.push(copy)
      if (!omitted || !isSync(operation)) other.#durability.add(copy)
    }
    return other
  }

  add(operation: FileOperation): void {
    const {kind, error, mode = 0} = operation
    const isOnNames = !isSync(operation) && !ON_FILE.includes(kind)
    const isDevice = kind === 'mknod' && (mode & constants.S_IFMT) !== 0 && !isSpecial(mode)
    if (isDevice) return
    if (kind === 'start') this.#durability.forgetCompletions()
    else if (kind === 'completion') this.#durability.complete(operation)
    else if (kind === 'power-loss') this.#durability.syncAll(this.steps.length)
    else if (kind === 'close') this.#durability.flush(this.#inodeOf({...operation, isUnnamed: true}), this.steps.length)
    else if (kind === 'writeback')
      this.writebacks.push({inode: this.#inodeOf(operation), path: operation.path, cut: this.steps.length})
    else if (isRead(operation) && !error) this.reads.push(this.#stepOf(operation, ROOT))
    else if (kind === 'map') this.#addMapping(operation)
    else if (kind === 'contents') this.#addContents(operation)
    else if (!isOnNames) this.#addStep(operation, this.#inodeOf(operation))
    else if (error) this.#addStep(operation, ROOT)
    else this.#addNameStep(operation)
  }

  /** Adds what has changed in the mapped files since they were last compared. The program must have ended. */
  addLastMappedWrites(contentsOf: (path: string) => SparseFile | undefined): void {
    if (this.mapped.size === 0) return
    const [operation] = parseRecords(markerRecord('contents'))
    for (const {path, inode} of [...this.current.walk()]) {
      const contents = this.mapped.has(inode) && contentsOf(path)
      if (!contents) continue
      // A page that holds only zeros is not stored.
      const pages = new Set([...contents.storedPages(), ...this.current.file(inode).storedPages()])
      for (const page of [...pages].sort((a, b) => a - b))
        this.#addContents({...operation, path, at: page * PAGE_BYTES, data: contents.page(page), isMapped: true}, inode)
    }
  }

  #addMapping(operation: FileOperation): void {
    const inode = this.#inodeOf(operation)
    this.mapped.add(inode)
    if (operation.stack) this.#mappedBy.set(inode, operation.stack)
    if (!operation.isUnobserved) return
    this.unobserved.set(inode, operation.path)
    this.unobservedFrom = Math.min(this.unobservedFrom, this.steps.length)
  }

  /** Adds a write for each page of a mapping that has changed, because an msync can cover any of them. */
  #addContents(operation: FileOperation, inode = this.#inodeOf(operation)): void {
    const {at, data = new Uint8Array(), isMapped} = operation
    if (!isMapped) {
      // A file from outside had these contents before it got its name. They count as synced.
      const copy = readOnlyCopy(data)
      for (const image of [this.#base, this.current]) image.file(inode).write(at, copy, true)
      return
    }
    this.mapped.add(inode)
    const mappedBy = this.#mappedBy.get(inode)
    for (let from = 0; from < data.length; from += PAGE_BYTES) {
      // Such a write cannot extend its file.
      const old = this.current.file(inode).page((at + from) / PAGE_BYTES)
      const page = data.subarray(from, from + old.length)
      if (old.compare(page, 0, page.length, 0, page.length) !== 0)
        this.#addStep(
          {...operation, kind: 'write', at: at + from, length: page.length, data: readOnlyCopy(page), mappedBy},
          inode,
        )
    }
  }

  #addNameStep(operation: FileOperation): void {
    const {kind, path, to, isUnnamed} = operation
    const inode = this.#namedInode(operation)
    const entry = (name: string, value: Inode | undefined): Entry[] =>
      name === '' || isUnnamed ? [] : [this.#locate(name, value)]
    const other = kind === 'symlink' || to === '' ? undefined : this.#lookUp(to)
    const removes = kind === 'unlink' || kind === 'rmdir' || kind === 'rename'
    // Unlike a spread, concat allocates no spare capacity.
    const entries = entry(path, kind === 'exchange' ? other : removes ? undefined : inode).concat(
      kind === 'symlink' ? [] : entry(to, inode),
    )
    this.#addStep(operation, inode, entries, other)
  }

  #namedInode(operation: FileOperation): Inode {
    const {kind, path, to, file, isDirectory, length} = operation
    if (kind === 'link' && path !== '') return this.#inodeOf(operation)
    const isNew = CREATIONS.includes(kind) || path === ''
    const known = isNew ? undefined : this.#lookUp(path)
    if (known !== undefined) return known
    const contents = new SparseFile()
    contents.extend(length)
    const inode = this.#newInode(kind === 'symlink' ? to : isDirectory ? new Map() : contents)
    this.#inodes.set(file, inode)
    for (const image of [this.#base, this.current]) image.setMetadata(inode, operation)
    return inode
  }

  #addStep(operation: FileOperation, inode: Inode, entries: readonly Entry[] = NONE, replaced?: Inode): void {
    const step = this.#stepOf(operation, inode, entries, replaced)
    this.steps.push(step)
    this.#durability.add(step)
    applyStep(this.current, step)
  }

  #stepOf(operation: FileOperation, inode: Inode, entries: readonly Entry[] = NONE, replaced?: Inode): Step {
    const content = this.current.get(inode)
    const index = this.steps.length
    const sizeBefore = content instanceof SparseFile ? content.size : 0
    return {
      index,
      operation,
      site: this.#sites.intern(siteName(siteOf(operation))),
      inode,
      entries,
      sizeBefore,
      replaced,
      follows: NONE,
      journalPosition: -1,
      newBlocksFrom: Infinity,
      durableAt: index,
      committedAt: UNCOMMITTED,
      flushedAt: Infinity,
      failedAt: Infinity,
    }
  }

  /** A trace that does not begin with an image names files that the history has not seen. */
  #inodeOf({file, path, isDirectory, isUnnamed}: FileOperation): Inode {
    const known = this.#inodes.get(file) ?? (isUnnamed ? undefined : this.#lookUp(path))
    const inode = known ?? this.#newInode(isDirectory ? new Map() : new SparseFile(), isUnnamed ? undefined : path)
    this.#inodes.set(file, inode)
    return inode
  }

  #newInode(content: Content, existsAt?: string): Inode {
    const inode = this.#nextInode++
    const entry = existsAt === undefined ? undefined : this.#locate(existsAt)
    // An image creates an empty file when it is first used.
    if (!(content instanceof SparseFile) || content.size > 0) this.#base.set(inode, content)
    this.current.set(inode, content instanceof Map ? new Map() : typeof content === 'string' ? content : content.copy())
    if (entry) this.current.directory(entry.directory).set(entry.name, inode)
    return inode
  }

  #lookUp(path: string): Inode | undefined {
    if (path === '.') return ROOT
    const {directory, name} = this.#locate(path)
    return this.current.directory(directory).get(name)
  }

  #locate(path: string, inode?: Inode): Entry {
    const slash = path.lastIndexOf('/')
    const parent = slash < 0 ? '.' : path.slice(0, slash)
    return {directory: this.#lookUp(parent) ?? this.#newInode(new Map(), parent), name: path.slice(slash + 1), inode}
  }
}

/** A step as it was at a cut before it became durable. */
function unsyncedCopy(step: Step, cut: number): Step {
  const flushedAt = step.flushedAt < cut ? step.flushedAt : Infinity
  const failedAt = step.failedAt < cut ? step.failedAt : Infinity
  const committedAt = step.committedAt === UNCOMMITTED ? UNCOMMITTED : commitsBefore(step, cut)
  // A spread would be several times slower, and give the copies a hidden class of their own.
  const {index, operation, site, inode, entries, sizeBefore, replaced, follows, journalPosition, newBlocksFrom} = step
  return {
    index,
    operation,
    site,
    inode,
    entries,
    sizeBefore,
    replaced,
    follows,
    journalPosition,
    newBlocksFrom,
    durableAt: Infinity,
    committedAt,
    flushedAt,
    failedAt,
  }
}

function commitsBefore({committedAt}: Step, cut: number): Step['committedAt'] {
  if (FILE_SYSTEM_MODELS.every(fileSystem => (committedAt[fileSystem] ?? -1) < cut)) return committedAt
  return Object.fromEntries(Object.entries(committedAt).filter(([, index]) => index < cut))
}
