import {concat} from '../../base/bytes.ts'
import {systemError} from '../../base/errors.ts'
import type {Disk, DiskFile, ReadOnlyFiles} from '../../base/io/ports.ts'
import type {Random} from '../../base/random.ts'
import {DurableImage, drawKept} from '../../disk/power-loss/lossy/durable-image.ts'
import {Names} from '../../disk/power-loss/lossy/names.ts'

type Entry = DurableImage | Folder

class Folder extends Names<Entry> {}

/** Called after each change of a disk. */
export interface DiskWatcher {
  appended(path: string, file: DurableImage, from: number): void
  truncated(path: string, file: DurableImage): void
  synced(path: string, file: DurableImage, mark: number): void
}

/** The free space that an unlimited disk reports. */
const BYTES_MAX = 2 ** 40
const SEGMENT = /^wal_\d+_\d+\.log$/

/** The disk of one machine. It survives processes and power losses. */
export class SimDisk {
  #root = new Folder()
  /** How many bytes still fit. */
  freeSpace = Number.POSITIVE_INFINITY
  /** How many writes did not fit. */
  refused = 0
  watcher: DiskWatcher | undefined
  /**
   * A sync has failed since the machine booted, so reads may return data that is not on the disk and that no later sync
   * will write.
   */
  hasFailedSync = false
  /**
   * A power loss may also destroy synced bytes in a sector that is being written. The format of the logs allows for
   * that (docs/internals/formats.md).
   */
  tears = false

  /** The machine loses power: what was not synced survives, disappears, or survives in part. */
  powerLoss(random: Random): void {
    this.hasFailedSync = false
    const {tears} = this
    const seen = new Set<Entry>()
    const lose = (folder: Folder): void => {
      folder.powerLoss(random, drawKept(random))
      for (const [name, entry] of folder.names) {
        if (seen.has(entry)) continue
        seen.add(entry)
        if (entry instanceof Folder) lose(entry)
        else entry.powerLoss(random, drawKept(random), tears && SEGMENT.test(name))
      }
    }
    lose(this.#root)
  }

  /** The machine gets an empty disk. */
  wipe(): void {
    this.#root = new Folder()
  }

  folder(path: string): Folder | undefined {
    let at: Entry | undefined = this.#root
    for (const part of partsOf(path)) {
      if (!(at instanceof Folder)) return undefined
      at = at.names.get(part)
    }
    return at instanceof Folder ? at : undefined
  }

  file(path: string): DurableImage | undefined {
    const {parent, name} = this.#place(path)
    const entry = parent?.names.get(name)
    return entry instanceof DurableImage ? entry : undefined
  }

  #place(path: string): {parent: Folder | undefined; name: string} {
    const slash = path.lastIndexOf('/')
    return {parent: this.folder(slash < 0 ? '.' : path.slice(0, slash)), name: path.slice(slash + 1)}
  }

  create(path: string): DurableImage {
    const {parent, name} = this.#place(path)
    if (!parent) throw systemError('ENOENT', path)
    if (parent.names.has(name)) throw systemError('EEXIST', path)
    const file = new DurableImage()
    parent.change({name, to: file})
    return file
  }

  /** Adds a file with its folders as if it had always been there, all of it durable. */
  put(path: string, bytes: Uint8Array): void {
    const slash = path.lastIndexOf('/')
    if (slash > 0) this.makeDir(path.slice(0, slash))
    const file = this.create(path)
    file.append(bytes)
    file.synced(file.mark())
    for (const folder of this.#above(path)) folder.synced(folder.mark())
  }

  /** Removes every file in this folder durably. */
  empty(path: string): void {
    const folder = this.folder(path)
    if (!folder) return
    for (const [name, entry] of [...folder.names]) if (entry instanceof DurableImage) this.drop(`${path}/${name}`)
  }

  /** Removes a file durably. */
  drop(path: string): void {
    this.remove(path)
    const {parent} = this.#place(path)
    parent?.synced(parent.mark())
  }

  #above(path: string): Folder[] {
    const parts = partsOf(path)
    const found = [this.#root]
    for (let n = 1; n < parts.length; n++) {
      const folder = this.folder(parts.slice(0, n).join('/'))
      if (folder) found.push(folder)
    }
    return found
  }

  makeDir(path: string): void {
    let at = this.#root
    for (const name of partsOf(path)) {
      const there = at.names.get(name)
      if (there instanceof DurableImage) throw systemError('ENOTDIR', path)
      const next = there ?? new Folder()
      if (!there) at.change({name, to: next})
      at = next
    }
  }

  remove(path: string): void {
    const {parent, name} = this.#place(path)
    const entry = parent?.names.get(name)
    if (!parent || !entry) throw systemError('ENOENT', path)
    if (entry instanceof Folder) throw systemError('EPERM', path)
    this.freeSpace += entry.length
    parent.change({name, to: undefined})
  }

  rename(from: string, to: string): void {
    const source = this.#place(from)
    const target = this.#place(to)
    const entry = source.parent?.names.get(source.name)
    if (!source.parent || !target.parent || !entry) throw systemError('ENOENT', from)
    if (source.parent === target.parent)
      source.parent.change({name: source.name, to: undefined}, {name: target.name, to: entry})
    else {
      target.parent.change({name: target.name, to: entry})
      source.parent.change({name: source.name, to: undefined})
    }
  }

  /** Every file with its path, sorted by name. */
  *files(at: Folder = this.#root, prefix = ''): Iterable<[string, DurableImage]> {
    for (const name of [...at.names.keys()].sort()) {
      const entry = at.names.get(name)
      if (entry instanceof DurableImage) yield [prefix + name, entry]
      else if (entry) yield* this.files(entry, `${prefix}${name}/`)
    }
  }

  /** The read-only view that `inspect` uses. */
  readOnly(): ReadOnlyFiles {
    return {
      list: dir => [...(this.folder(dir)?.names.keys() ?? [])],
      stat: path => {
        if (this.folder(path)) return {kind: 'directory', size: 0}
        const file = this.file(path)
        return file && {kind: 'file', size: file.length}
      },
      readAt: (path, at, into) => {
        const file = this.file(path)
        if (!file) throw systemError('ENOENT', path)
        const bytes = file.content().subarray(at, at + into.length)
        into.set(bytes)
        return bytes.length
      },
    }
  }
}

/**
 * The effect of a port call on the disk. `part`: how much of it, in thousandths, happens when the process dies during
 * the call.
 */
export interface DiskOperation<T> {
  call: DiskCallName
  path: string
  bytes: number
  /** What an append writes. */
  data?: Uint8Array
  whole(): T
  part?(permille: number): void
  /** The call fails and loses data. */
  failed?(): void
}

export type DiskCallName =
  | 'open'
  | 'create'
  | 'list'
  | 'read'
  | 'append'
  | 'sync'
  | 'truncate'
  | 'makeDir'
  | 'syncDir'
  | 'rename'
  | 'remove'

/** The files that one process has open. */
export type OpenFiles = Set<{readonly path: string}>

/** The Disk port of one process. `call` decides when each call happens, and whether it does. */
export class DiskPort implements Disk {
  readonly #disk: SimDisk
  readonly #call: <T>(operation: DiskOperation<T>) => Promise<T>
  readonly #open: OpenFiles

  constructor(disk: SimDisk, call: <T>(operation: DiskOperation<T>) => Promise<T>, open: OpenFiles = new Set()) {
    this.#disk = disk
    this.#call = call
    this.#open = open
  }

  open(path: string, mode: 'create' | 'append' | 'read'): Promise<DiskFile> {
    const disk = this.#disk
    return this.#call({
      call: mode === 'create' ? 'create' : 'open',
      path,
      bytes: 0,
      whole: () => {
        const file = mode === 'create' ? disk.create(path) : disk.file(path)
        if (!file) throw systemError('ENOENT', path)
        return new FilePort(disk, path, file, this.#call, this.#open)
      },
    })
  }

  list(dir: string): Promise<string[]> {
    return this.#call({
      call: 'list',
      path: dir,
      bytes: 0,
      whole: () => [...(this.#disk.folder(dir)?.names.keys() ?? [])],
    })
  }

  makeDir(dir: string): Promise<void> {
    return this.#call({call: 'makeDir', path: dir, bytes: 0, whole: () => this.#disk.makeDir(dir)})
  }

  syncDir(dir: string): Promise<void> {
    const mark = this.#disk.folder(dir)?.mark()
    return this.#call({
      call: 'syncDir',
      path: dir,
      bytes: 0,
      whole: () => {
        const folder = this.#disk.folder(dir)
        if (!folder || mark === undefined) throw systemError('ENOENT', dir)
        folder.synced(mark)
      },
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call({call: 'rename', path: from, bytes: 0, whole: () => this.#disk.rename(from, to)})
  }

  remove(path: string): Promise<void> {
    return this.#call({call: 'remove', path, bytes: 0, whole: () => this.#disk.remove(path)})
  }

  async freeBytes(): Promise<number> {
    return Math.min(this.#disk.freeSpace, BYTES_MAX)
  }
}

class FilePort implements DiskFile {
  readonly #disk: SimDisk
  readonly path: string
  readonly #file: DurableImage
  readonly #call: <T>(operation: DiskOperation<T>) => Promise<T>
  readonly #open: OpenFiles

  constructor(
    disk: SimDisk,
    path: string,
    file: DurableImage,
    call: <T>(operation: DiskOperation<T>) => Promise<T>,
    open: OpenFiles,
  ) {
    this.#disk = disk
    this.path = path
    this.#file = file
    this.#call = call
    this.#open = open.add(this)
  }

  append(chunks: readonly Uint8Array[]): Promise<void> {
    const data = joined(chunks)
    const write = (bytes: Uint8Array): void => {
      this.#mustBeOpen()
      const from = this.#file.length
      this.#file.append(bytes)
      this.#disk.freeSpace -= bytes.length
      this.#disk.watcher?.appended(this.path, this.#file, from)
    }
    return this.#call({
      call: 'append',
      path: this.path,
      bytes: data.length,
      data,
      whole: () => {
        const fits = Math.max(0, Math.min(data.length, this.#disk.freeSpace))
        write(fits === data.length ? data : data.subarray(0, fits))
        if (fits === data.length) return
        this.#disk.refused++
        throw systemError('ENOSPC', this.path)
      },
      part: permille => write(data.subarray(0, Math.floor((data.length * permille) / 1_000))),
    })
  }

  sync(): Promise<void> {
    const mark = this.#file.mark()
    return this.#call({
      call: 'sync',
      path: this.path,
      bytes: 0,
      failed: () => {
        this.#file.syncFailed(mark)
        this.#disk.hasFailedSync = true
      },
      whole: () => {
        this.#mustBeOpen()
        this.#file.synced(mark)
        this.#disk.watcher?.synced(this.path, this.#file, mark)
      },
    })
  }

  read(at: number, into: Uint8Array): Promise<number> {
    return this.#call({
      call: 'read',
      path: this.path,
      bytes: into.length,
      whole: () => {
        this.#mustBeOpen()
        const bytes = this.#file.content().subarray(at, at + into.length)
        const readable = this.#file.readable(at, bytes.length)
        if (readable === 0 && bytes.length > 0) throw systemError('EIO', this.path)
        into.set(bytes.subarray(0, readable))
        return readable
      },
    })
  }

  truncate(size: number): Promise<void> {
    return this.#call({
      call: 'truncate',
      path: this.path,
      bytes: size,
      whole: () => {
        this.#mustBeOpen()
        this.#disk.freeSpace += Math.max(0, this.#file.length - size)
        this.#file.truncate(size)
        this.#disk.watcher?.truncated(this.path, this.#file)
      },
    })
  }

  async size(): Promise<number> {
    return this.#file.length
  }

  async close(): Promise<void> {
    this.#mustBeOpen()
    this.#open.delete(this)
  }

  #mustBeOpen(): void {
    if (!this.#open.has(this)) throw systemError('EBADF', this.path)
  }
}

/** A copy, because the caller may change its chunks afterwards. */
function joined(chunks: readonly Uint8Array[]): Uint8Array {
  return chunks.length === 1 ? new Uint8Array(chunks[0]) : concat(chunks)
}

function partsOf(path: string): string[] {
  return path.split('/').filter(part => part !== '' && part !== '.')
}
