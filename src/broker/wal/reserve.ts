import {isDiskFull} from '../../base/errors.ts'
import type {Disk, DiskFile} from '../../base/io/ports.ts'

export const RESERVE_FILE = 'reserve'
export const RESERVE_BYTES = 1 << 20
/** How much is released at once: enough for about 128 votes. */
const PIECE_BYTES = 64 * 1024

/** Disk space that a node reserves, so that it can store terms and votes even when the disk is full. */
export interface Reserve {
  /**
   * Is the reserve complete? If not, entries wait as on a full disk, so that they never use the space released for
   * votes.
   */
  readonly whole: boolean
  /** Releases a piece. Resolves to false if nothing is left. */
  release(): Promise<boolean>
  /** Reclaims the released space. Rejects with ENOSPC if not all of it is available. */
  refill(): Promise<void>
}

/** For logs without votes: nothing can be written to a full disk. */
export const NO_RESERVE: Reserve = {whole: true, release: async () => false, refill: async () => {}}

/**
 * Runs work that must succeed even on a full disk, releasing a piece of the reserve after each ENOSPC. `work` must
 * leave nothing behind when it rejects.
 */
export async function withReserve<T>(reserve: Reserve, work: () => Promise<T>): Promise<T> {
  for (;;)
    try {
      return await work()
    } catch (error) {
      if (!isDiskFull(error) || !(await reserve.release())) throw error
    }
}

/**
 * The file `reserve` in the data directory: 1 MiB of random bytes, because zeros take no space on a compressing file
 * system. Its content is meaningless and it is refilled after a crash, so the order of its writes does not matter.
 */
export class ReserveFile implements Reserve {
  readonly #file: DiskFile
  #bytes: number
  #released = false
  #turn: Promise<unknown> = Promise.resolve()

  private constructor(file: DiskFile, bytes: number) {
    this.#file = file
    this.#bytes = bytes
  }

  /** Opens the file as it is; `fill` makes it complete. */
  static async open(disk: Disk): Promise<ReserveFile> {
    const there = (await disk.list('.')).includes(RESERVE_FILE)
    const file = await disk.open(RESERVE_FILE, there ? 'append' : 'create')
    return new ReserveFile(file, await file.size())
  }

  get whole(): boolean {
    return !this.#released
  }

  /** Used at startup. If the whole reserve does not fit, it takes the available space. */
  async fill(): Promise<void> {
    try {
      await this.refill()
    } catch (error) {
      if (!isDiskFull(error)) throw error
    }
  }

  release(): Promise<boolean> {
    return this.#next(async () => {
      if (this.#bytes === 0) return false
      this.#released = true
      const left = Math.max(0, this.#bytes - PIECE_BYTES)
      await this.#file.truncate(left)
      this.#bytes = left
      // The space may not be free until the truncation is synced.
      await this.#file.sync()
      return true
    })
  }

  refill(): Promise<void> {
    return this.#next(async () => {
      if (this.#bytes < RESERVE_BYTES) {
        try {
          await this.#file.append([noise(RESERVE_BYTES - this.#bytes)])
        } finally {
          // A full disk may have accepted a partial write.
          this.#bytes = await this.#file.size()
        }
        await this.#file.sync()
      }
      this.#released = false
    })
  }

  #next<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    this.#turn = done.catch(() => {})
    return done
  }

  async close(): Promise<void> {
    await this.#turn
    await this.#file.close()
  }
}

/** Bytes that do not compress (xorshift, Marsaglia 2003). */
function noise(bytes: number): Uint8Array {
  const words = new Uint32Array(Math.ceil(bytes / 4))
  let x = bytes
  for (let i = 0; i < words.length; i++) {
    x ^= x << 13
    x ^= x >>> 17
    x ^= x << 5
    words[i] = x
  }
  return new Uint8Array(words.buffer, 0, bytes)
}
