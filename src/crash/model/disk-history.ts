// The changes to one node's directory, and when each became durable.
import {type FileOperation, markerRecord, parseRecords} from '../../io/node/file-trace/records.ts'
import {isSync} from '../trace/sites.ts'
import {type Content, Image, type Inode, ROOT} from './image.ts'
import type {InodeMap} from './image-files.ts'
import {PAGE_BYTES, SparseFile} from './sparse-file.ts'

/** A name in a directory, and what a step makes of it. Undefined: it is removed. */
export interface Entry {
  directory: Inode
  name: string
  inode: Inode | undefined
}

/** One operation, with its paths resolved. A *cut* is a number of steps: those before a crash. */
export interface Step {
  index: number
  operation: FileOperation
  /** The file or directory that it writes, syncs or names. */
  inode: Inode
  /** The names that it changes, atomically. */
  entries: Entry[]
  /** The length of its file before it. */
  sizeBefore: number
  /** A rename that replaced another file. */
  replaces: boolean
  /** The step that made it durable by POSIX's rules. Infinity: none has. */
  durableAt: number
  /** The step that committed it to ext4's journal. */
  committedAt: number
  /** A write whose pages a failed fsync has marked as clean, at that step. */
  failedAt: number
}

export function changesData({operation: {kind, error}}: Step): boolean {
  return !error && (kind === 'write' || kind === 'truncate' || kind === 'allocate')
}

/** False for a sync, and for a call that failed. */
export function isChange(step: Step): boolean {
  return step.entries.length > 0 || changesData(step)
}

export function grows(step: Step): boolean {
  return step.operation.kind === 'write' && step.operation.at + step.operation.length > step.sizeBefore
}

/** Does it change names, lengths or allocations? */
function changesMetadata(step: Step): boolean {
  return step.operation.kind !== 'write' || grows(step)
}

/** Do two steps change the same name? Such steps reach the disk in order. */
export function sharesName(a: Step, b: Step): boolean {
  return a.entries.some(one => b.entries.some(other => one.directory === other.directory && one.name === other.name))
}

/** Applies a whole step to an image. */
export function applyStep(image: Image, step: Step): void {
  const {kind, at, length, data, keepsSize, zeroes} = step.operation
  for (const {directory, name, inode} of step.entries)
    if (inode === undefined) image.directory(directory).delete(name)
    else image.directory(directory).set(name, inode)
  if (!changesData(step)) return
  const file = image.file(step.inode)
  if (kind === 'truncate') file.truncate(at)
  else if (!keepsSize) file.extend(at + length)
  if (zeroes) file.zero(at, at + length)
  if (data) file.write(at, data)
}

export class DiskHistory {
  readonly steps: Step[] = []
  /** The files with a writable shared mapping. Their changes are seen only when they are synced. */
  readonly mapped = new Set<Inode>()
  /** What was on the disk before the first step. Inodes are added to it empty, so that any step can be left out. */
  readonly #base: Image
  #current: Image
  #inodes: InodeMap = new Map()
  #unsynced: Step[] = []
  #uncommitted: Step[] = []
  #nextInode: Inode

  constructor(base = new Image()) {
    this.#base = base
    this.#current = base.copy()
    this.#nextInode = [...base.walk()].reduce((last, {inode}) => Math.max(last, inode), ROOT) + 1
  }

  /** The disk as its program sees it. */
  get current(): Image {
    return this.#current
  }

  /** Says which inodes the files of later operations are. */
  bind(inodes: InodeMap): void {
    this.#inodes = inodes
  }

  /** The steps before the cut that a power loss at the cut may undo. */
  unsyncedAt(cut: number): Step[] {
    return this.steps.slice(0, cut).filter(step => step.durableAt >= cut)
  }

  /** The number of steps that had completed at this time. */
  cutAt(atMs: number): number {
    return this.steps.findLastIndex(step => step.operation.endedMs <= atMs) + 1
  }

  imageAt(cut: number, apply = applyStep): Image {
    const image = this.#base.copy()
    for (const step of this.steps.slice(0, cut)) apply(image, step)
    return image
  }

  /** The history of a process that was killed at the cut. What it had not synced stays unsynced. */
  killedAt(cut: number): DiskHistory {
    const fork = new DiskHistory(this.#base.copy())
    const before = (index: number): number => (index < cut ? index : Infinity)
    for (const step of this.steps.slice(0, cut)) {
      const [durableAt, committedAt, failedAt] = [step.durableAt, step.committedAt, step.failedAt].map(before)
      fork.steps.push({...step, durableAt, committedAt, failedAt})
    }
    fork.#current = this.imageAt(cut)
    fork.#nextInode = this.#nextInode
    fork.#unsynced = fork.unsyncedAt(cut)
    fork.#uncommitted = fork.steps.filter(step => step.committedAt >= cut)
    return fork
  }

  add(operation: FileOperation): void {
    const {kind, file, error} = operation
    const isOnNames = !isSync(operation) && !['write', 'truncate', 'allocate'].includes(kind)
    // mknod: pipes and devices hold no data.
    const isSpecialFile = kind === 'link' && !error && operation.path !== '' && !this.#inodes.has(file)
    if (kind === 'start' || isSpecialFile) return
    if (kind === 'power-loss') this.#syncAll(this.steps.length - 1)
    else if (kind === 'map') this.mapped.add(this.#inodeOf(operation))
    else if (kind === 'contents') this.#addContents(operation)
    else if (!isOnNames) this.#addStep(operation, this.#inodeOf(operation))
    else if (error) this.#addStep(operation, ROOT)
    else this.#addNameStep(operation)
  }

  /** Adds what has changed in a mapped file by now. */
  addMappedContents(inode: Inode, path: string, contents: SparseFile): void {
    const [operation] = parseRecords(markerRecord('contents'))
    for (const {at, pages} of contents.extents())
      this.#addContents({...operation, path, at, data: Buffer.concat(pages)}, inode)
  }

  /** Adds a write for each run of pages that has changed. */
  #addContents(operation: FileOperation, inode = this.#inodeOf(operation)): void {
    const {at, data = new Uint8Array()} = operation
    const file = this.#current.file(inode)
    const isChanged = (offset: number): boolean => {
      const page = data.subarray(offset, offset + PAGE_BYTES)
      return (
        offset < data.length &&
        !file
          .page((at + offset) / PAGE_BYTES)
          .subarray(0, page.length)
          .equals(page)
      )
    }
    for (let from = 0, to = 0; from < data.length; from = to + PAGE_BYTES) {
      for (to = from; isChanged(to); ) to += PAGE_BYTES
      if (to === from) continue
      const changed = data.subarray(from, to)
      // Whether a file from outside was synced there is unknown, so it counts as synced.
      const isSynced = !this.mapped.has(inode)
      const write = {...operation, kind: 'write', at: at + from, length: changed.length, data: changed} as const
      this.#addStep({...write, isSynced, isMapped: true}, inode)
    }
  }

  #addNameStep(operation: FileOperation): void {
    const {kind, path, to, isUnnamed} = operation
    const inode = this.#namedInode(operation)
    const entry = (name: string, value: Inode | undefined): Entry[] =>
      name === '' || isUnnamed ? [] : [{...this.#locate(name), inode: value}]
    const other = kind === 'symlink' || to === '' ? undefined : this.#lookUp(to)
    const removes = kind === 'unlink' || kind === 'rmdir' || kind === 'rename'
    const entries = [
      ...entry(path, kind === 'exchange' ? other : removes ? undefined : inode),
      ...(kind === 'symlink' ? [] : entry(to, inode)),
    ]
    this.#addStep(operation, inode, entries, other !== undefined)
  }

  #namedInode(operation: FileOperation): Inode {
    const {kind, path, to, file, isDirectory, length} = operation
    if (kind === 'link' && path !== '') return this.#inodeOf(operation)
    const isNew = kind === 'create' || kind === 'mkdir' || kind === 'symlink' || path === ''
    const known = isNew ? undefined : this.#lookUp(path)
    if (known !== undefined) return known
    const contents = new SparseFile()
    contents.extend(length)
    const inode = this.#newInode(kind === 'symlink' ? to : isDirectory ? new Map() : contents)
    this.#inodes.set(file, inode)
    return inode
  }

  #addStep(operation: FileOperation, inode: Inode, entries: Entry[] = [], replaces = false): void {
    const content = this.#current.get(inode)
    const index = this.steps.length
    const sizeBefore = content instanceof SparseFile ? content.size : 0
    const times = {durableAt: index, committedAt: index, failedAt: Infinity}
    const step: Step = {index, operation, inode, entries, sizeBefore, replaces, ...times}
    this.steps.push(step)
    if (operation.kind === 'sync' && !operation.error) this.#syncAll(index)
    else if (operation.kind !== 'sync' && isSync(operation)) this.#sync(step)
    if (!isChange(step)) return
    applyStep(this.#current, step)
    if (operation.isSynced) {
      if (grows(step)) this.#commit(index)
      this.#syncLength(step)
    } else {
      step.durableAt = step.committedAt = Infinity
      this.#unsynced.push(step)
      this.#uncommitted.push(step)
    }
  }

  /** A sync covers the changes that had completed when it began. */
  #sync({index, inode, operation}: Step): void {
    const {kind, at, length, beganMs, error, isDirectory} = operation
    const isInRange = ({operation: write}: Step): boolean =>
      kind !== 'msync' || write.kind !== 'write' || (write.at >= at && write.at + write.length <= at + length)
    const covers = (step: Step): boolean =>
      step.operation.endedMs <= beganMs &&
      (isDirectory
        ? step.entries.some(entry => entry.directory === inode)
        : step.inode === inode && changesData(step) && isInRange(step))
    const covered = this.#unsynced.filter(covers)
    if (error) {
      for (const step of covered) if (step.operation.kind === 'write') step.failedAt = Math.min(step.failedAt, index)
      return
    }
    for (const step of covered) step.durableAt = index
    // Changes to one name reach the disk in order, even if the earlier one also touched another directory.
    for (const step of isDirectory ? this.#unsynced.filter(s => s.durableAt > index).reverse() : [])
      if (covered.some(later => later.index > step.index && sharesName(later, step))) {
        step.durableAt = index
        covered.push(step)
      }
    this.#unsynced = this.#unsynced.filter(step => step.durableAt > index)
    // ext4_fsync_journal: a file's sync waits only for the transaction that holds its own metadata.
    const isInJournal = (step: Step): boolean => step.inode === inode && (kind === 'fsync' || changesMetadata(step))
    if (isDirectory || covered.some(grows) || this.#uncommitted.some(isInJournal)) this.#commit(index)
  }

  /** A synchronous write also makes the length that it depends on durable. */
  #syncLength({index, inode}: Step): void {
    for (const step of this.#unsynced)
      if (step.inode === inode && changesData(step) && step.operation.kind !== 'write') step.durableAt = index
    this.#unsynced = this.#unsynced.filter(step => step.durableAt > index)
  }

  #syncAll(index: number): void {
    for (const step of this.#unsynced.splice(0)) step.durableAt = index
    this.#commit(index)
  }

  #commit(index: number): void {
    for (const step of this.#uncommitted.splice(0)) step.committedAt = index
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
    this.#base.set(inode, content)
    this.#current.set(
      inode,
      content instanceof Map ? new Map() : typeof content === 'string' ? content : content.copy(),
    )
    if (entry) this.#current.directory(entry.directory).set(entry.name, inode)
    return inode
  }

  #lookUp(path: string): Inode | undefined {
    if (path === '.') return ROOT
    const {directory, name} = this.#locate(path)
    return this.#current.directory(directory).get(name)
  }

  #locate(path: string): Omit<Entry, 'inode'> {
    const slash = path.lastIndexOf('/')
    const parent = slash < 0 ? '.' : path.slice(0, slash)
    return {directory: this.#lookUp(parent) ?? this.#newInode(new Map(), parent), name: path.slice(slash + 1)}
  }
}
