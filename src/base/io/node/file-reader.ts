import {closeSync, fstatSync, openSync, readSync} from 'node:fs'
import {systemCode} from '../../errors.ts'

/** Reads a file through a window. A buffer that it returns stays valid. */
export class FileReader {
  readonly size: number
  readonly #fd: number
  readonly #windowBytes: number
  #window = Buffer.alloc(0)
  #from = 0

  /** Undefined if the file has gone: a running server removes old ones at any time. */
  static open(path: string, windowBytes = 0): FileReader | undefined {
    try {
      return new FileReader(openSync(path, 'r'), windowBytes)
    } catch (error) {
      if (systemCode(error) === 'ENOENT') return undefined
      throw error
    }
  }

  private constructor(fd: number, windowBytes: number) {
    this.#fd = fd
    this.#windowBytes = windowBytes
    this.size = fstatSync(fd).size
  }

  get fd(): number {
    return this.#fd
  }

  /** Returns fewer bytes at the end of the file. */
  read(at: number, length: number): Buffer {
    const end = Math.min(at + length, this.size)
    if (end <= at) return Buffer.alloc(0)
    if (at < this.#from || end > this.#from + this.#window.length) {
      this.#window = Buffer.alloc(Math.max(end - at, this.#windowBytes))
      this.#from = at
      readSync(this.#fd, this.#window, 0, this.#window.length, at)
    }
    return this.#window.subarray(at - this.#from, end - this.#from)
  }

  /** Makes the next read see what has been written meanwhile. */
  refresh(): void {
    this.#window = Buffer.alloc(0)
  }

  close(): void {
    closeSync(this.#fd)
  }
}

export function withFile<T>(path: string, read: (file: FileReader) => T): T | undefined {
  const file = FileReader.open(path)
  try {
    return file && read(file)
  } finally {
    file?.close()
  }
}
