import fs from 'node:fs'
import {dirname, resolve, sep} from 'node:path'
import {promisify} from 'node:util'
import {bytesAfter} from '../../../base/bytes.ts'
import {systemCode, systemError} from '../../../base/errors.ts'
import type {Disk, DiskFile} from '../../../base/io/ports.ts'

const {O_CREAT, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_RDWR} = fs.constants
const FOLDERS_OPEN_MAX = 32

const openFile = promisify(fs.open)

/** The files of one data directory. The directory itself may be a link; links in it are not followed. */
export class NodeDisk implements Disk {
  readonly #root: string
  /** Directories known not to be links. No other process modifies them while this node runs. */
  readonly #folders = new Set<string>()
  /** By path. */
  readonly #dirSyncs = new Map<string, DirSync>()
  #syncing = 0
  readonly #waitToSync: Array<() => void> = []

  constructor(root: string) {
    this.#root = fs.realpathSync.native(root)
  }

  #path(path: string): string {
    const full = resolve(this.#root, path)
    if (full !== this.#root && !full.startsWith(this.#root + sep))
      throw systemError('EACCES', path, `${path} leaves the data directory`)
    return full
  }

  /**
   * The file system path, after checking that no parent is a link. The caller must not follow the last component: it
   * uses O_NOFOLLOW or does not open it.
   */
  #unlinkedPath(path: string): string {
    const full = this.#path(path)
    const parent = dirname(full)
    if (this.#folders.has(parent)) return full
    let real: string
    try {
      real = fs.realpathSync.native(parent)
    } catch {
      // It does not exist: the call itself will report that.
      return full
    }
    if (full === this.#root) return full
    if (real !== parent) throw systemError('ELOOP', path, `${path} leads through a link`)
    this.#folders.add(parent)
    return full
  }

  async open(path: string, mode: 'create' | 'append' | 'read'): Promise<DiskFile> {
    const flags = mode === 'create' ? O_RDWR | O_CREAT | O_EXCL : mode === 'append' ? O_RDWR : O_RDONLY
    const fd = await this.#descriptor(this.#unlinkedPath(path), flags)
    try {
      // An open file's metadata is cached, so this does not block.
      const stat = fs.fstatSync(fd)
      if (!stat.isFile()) throw systemError('EINVAL', path, `${path} is not a regular file`)
      return new NodeFile(fd, stat.size)
    } catch (error) {
      fs.closeSync(fd)
      throw error
    }
  }

  #descriptor(full: string, access: number): Promise<number> {
    // Without O_NONBLOCK, opening a FIFO would block.
    const flags = access | O_NOFOLLOW | O_NONBLOCK
    return openFile(full, flags, 0o600)
  }

  async list(dir: string): Promise<string[]> {
    const full = this.#unlinkedPath(dir)
    if (full !== this.#root && !this.#folders.has(full)) {
      const stat = fs.lstatSync(full, {throwIfNoEntry: false})
      if (!stat) return []
      if (stat.isSymbolicLink()) throw systemError('ELOOP', dir, `${dir} is a link`)
      this.#folders.add(full)
    }
    try {
      return await fs.promises.readdir(full)
    } catch (error) {
      if (systemCode(error) === 'ENOENT') return []
      throw error
    }
  }

  async makeDir(dir: string): Promise<void> {
    const full = this.#unlinkedPath(dir)
    await fs.promises.mkdir(full, {recursive: true, mode: 0o700})
    if (fs.realpathSync.native(full) !== full) throw systemError('ELOOP', dir, `${dir} leads through a link`)
    this.#folders.add(full)
  }

  /**
   * Calls during a running sync share the next one, which covers all their changes. A topic with 1,000 partitions
   * therefore does not sync their parent directories 1,000 times.
   */
  async syncDir(dir: string): Promise<void> {
    const path = this.#unlinkedPath(dir)
    const now = this.#dirSyncs.get(path)
    if (!now) return this.#beginSync(path)
    const begin = (): Promise<void> => this.#beginSync(path)
    now.next ??= now.running.then(begin, begin)
    return now.next
  }

  async #beginSync(path: string): Promise<void> {
    const sync: DirSync = {running: this.#inTurn(() => this.#syncFolder(path))}
    this.#dirSyncs.set(path, sync)
    try {
      await sync.running
    } finally {
      if (!sync.next) this.#dirSyncs.delete(path)
    }
  }

  async #syncFolder(path: string): Promise<void> {
    const fd = await this.#descriptor(path, O_RDONLY)
    try {
      await new Promise<void>((done, reject) => fs.fsync(fd, error => (error ? reject(error) : done())))
    } finally {
      // Nothing was written through it, so closing does not block.
      fs.closeSync(fd)
    }
  }

  /** Limits concurrent directory syncs, each of which holds a descriptor. */
  async #inTurn(sync: () => Promise<void>): Promise<void> {
    if (this.#syncing >= FOLDERS_OPEN_MAX) await new Promise<void>(go => this.#waitToSync.push(go))
    else this.#syncing++
    try {
      await sync()
    } finally {
      const next = this.#waitToSync.shift()
      if (next) next()
      else this.#syncing--
    }
  }

  async rename(from: string, to: string): Promise<void> {
    return fs.promises.rename(this.#unlinkedPath(from), this.#unlinkedPath(to))
  }

  async remove(path: string): Promise<void> {
    return fs.promises.unlink(this.#unlinkedPath(path))
  }

  async freeBytes(): Promise<number> {
    const stat = await fs.promises.statfs(this.#root)
    return stat.bavail * stat.bsize
  }
}

/** The running sync of a directory, and the next one for callers that arrived after it started. */
interface DirSync {
  running: Promise<void>
  next?: Promise<void>
}

class NodeFile implements DiskFile {
  readonly #fd: number
  #end: number

  constructor(fd: number, size: number) {
    this.#fd = fd
    this.#end = size
  }

  /** A short or interrupted write is continued. */
  async append(chunks: readonly Uint8Array[]): Promise<void> {
    for (let left = chunks; left.length > 0; )
      try {
        const written = await this.#write(left)
        this.#end += written
        left = bytesAfter(left, written)
      } catch (error) {
        const code = systemCode(error)
        if (code !== 'EINTR' && code !== 'EAGAIN') throw error
      }
  }

  #write(chunks: readonly Uint8Array[]): Promise<number> {
    return new Promise((done, reject) => {
      fs.writev(this.#fd, chunks, this.#end, (error, written) => (error ? reject(error) : done(written)))
    })
  }

  sync(): Promise<void> {
    return new Promise((done, reject) => {
      fs.fdatasync(this.#fd, error => (error ? reject(error) : done()))
    })
  }

  read(at: number, into: Uint8Array): Promise<number> {
    return new Promise((done, reject) => {
      if (into.length === 0) return done(0)
      fs.read(this.#fd, into, 0, into.length, at, (error, got) => (error ? reject(error) : done(got)))
    })
  }

  truncate(size: number): Promise<void> {
    return new Promise((done, reject) => {
      fs.ftruncate(this.#fd, size, error => {
        if (error) return reject(error)
        this.#end = size
        done()
      })
    })
  }

  async size(): Promise<number> {
    return this.#end
  }

  close(): Promise<void> {
    return new Promise((done, reject) => {
      fs.close(this.#fd, error => (error ? reject(error) : done()))
    })
  }
}
