import {firstBytes} from '../../base/bytes.ts'
import {systemError} from '../../base/errors.ts'
import {pause} from '../../base/io/pause.ts'
import type {Clock, Disk, DiskFile} from '../../base/io/ports.ts'

/** The faults of a disk; `{}`: none. Every field may be changed while files are open. */
export interface DiskTrouble {
  /**
   * The free space before writes fail with ENOSPC. Truncating and removing files frees space. Absent: that of the
   * underlying disk.
   */
  roomBytes?: number
  /** Calls that fail with EIO and do nothing. */
  eio?: DiskError
  /** The delay added to every sync. */
  syncDelayMs?: number
  /** Every sync waits until this is removed. */
  holdsSyncs?: boolean
}

export interface DiskError {
  /** `write`: also truncate, create, rename, remove, makeDir · `sync`: of files and directories · `read`: of bytes. */
  on: 'read' | 'write' | 'sync'
  /** How many calls fail; absent: all of them. */
  times?: number
  /** Only calls on this path, as the caller writes it. */
  path?: string
}

/** A wrapper that can make a disk full, failing or slow. */
export class FaultyDisk implements Disk {
  readonly #disk: Disk
  readonly #clock: Clock
  #faults: DiskTrouble = {}
  /** Each releases a sync that is held. */
  readonly #held: Array<() => void> = []

  constructor(disk: Disk, clock: Clock) {
    this.#disk = disk
    this.#clock = clock
  }

  /** The current faults, with the remaining error count. */
  get trouble(): Readonly<DiskTrouble> {
    return this.#faults
  }

  get heldSyncs(): number {
    return this.#held.length
  }

  /** No fault is set, so appends and syncs go straight to the underlying disk. */
  get #isHealthy(): boolean {
    const {eio, holdsSyncs, roomBytes, syncDelayMs} = this.#faults
    return !eio && !holdsSyncs && !syncDelayMs && roomBytes === undefined
  }

  /** Replaces the current faults. */
  set(trouble: DiskTrouble): void {
    this.#faults = {...trouble, eio: trouble.eio && {...trouble.eio}}
    if (!trouble.holdsSyncs) for (const release of this.#held.splice(0)) release()
  }

  async open(path: string, mode: 'create' | 'append' | 'read'): Promise<DiskFile> {
    if (mode === 'create') {
      this.#mayFail('write', path)
      if (this.#faults.roomBytes === 0) throw systemError('ENOSPC', path)
    }
    return this.#file(await this.#disk.open(path, mode), path)
  }

  list(dir: string): Promise<string[]> {
    return this.#disk.list(dir)
  }

  async makeDir(dir: string): Promise<void> {
    this.#mayFail('write', dir)
    await this.#disk.makeDir(dir)
  }

  async syncDir(dir: string): Promise<void> {
    await this.#syncWait(dir)
    await this.#disk.syncDir(dir)
  }

  async rename(from: string, to: string): Promise<void> {
    this.#mayFail('write', from)
    await this.#disk.rename(from, to)
  }

  async remove(path: string): Promise<void> {
    this.#mayFail('write', path)
    const bytes = this.#faults.roomBytes === undefined ? 0 : await this.#sizeOf(path)
    await this.#disk.remove(path)
    this.#reserve(bytes)
  }

  async freeBytes(): Promise<number> {
    return Math.min(await this.#disk.freeBytes(), this.#faults.roomBytes ?? Number.POSITIVE_INFINITY)
  }

  #file(file: DiskFile, path: string): DiskFile {
    return {
      append: chunks => (this.#isHealthy ? file.append(chunks) : this.#append(file, path, chunks)),
      sync: () => (this.#isHealthy ? file.sync() : this.#syncWait(path).then(() => file.sync())),
      read: async (at, into) => {
        this.#mayFail('read', path)
        return file.read(at, into)
      },
      truncate: async size => {
        this.#mayFail('write', path)
        const before = await file.size()
        await file.truncate(size)
        this.#reserve(Math.max(0, before - size))
      },
      size: () => file.size(),
      close: () => file.close(),
    }
  }

  /** Without enough free space, it makes a short write and then fails. */
  async #append(file: DiskFile, path: string, chunks: readonly Uint8Array[]): Promise<void> {
    this.#mayFail('write', path)
    const {roomBytes} = this.#faults
    if (roomBytes === undefined) return file.append(chunks)
    let bytes = 0
    for (const chunk of chunks) bytes += chunk.length
    const fits = Math.min(bytes, roomBytes)
    this.#reserve(-fits)
    if (fits === bytes) return file.append(chunks)
    const first = firstBytes(chunks, fits)
    if (first.length > 0) await file.append(first)
    throw systemError('ENOSPC', path)
  }

  async #sizeOf(path: string): Promise<number> {
    const file = await this.#disk.open(path, 'read')
    try {
      return await file.size()
    } finally {
      await file.close()
    }
  }

  #reserve(bytes: number): void {
    if (this.#faults.roomBytes !== undefined) this.#faults.roomBytes += bytes
  }

  async #syncWait(path: string): Promise<void> {
    const {syncDelayMs = 0} = this.#faults
    if (syncDelayMs > 0) await pause(this.#clock, syncDelayMs)
    if (this.#faults.holdsSyncs) await new Promise<void>(release => this.#held.push(release))
    this.#mayFail('sync', path)
  }

  #mayFail(on: DiskError['on'], path: string): void {
    const {eio} = this.#faults
    if (!eio || eio.on !== on || (eio.path !== undefined && eio.path !== path)) return
    if (eio.times !== undefined && --eio.times <= 0) this.#faults.eio = undefined
    throw systemError('EIO', path)
  }
}
