// A 64-bit little-endian ELF file, read in pieces. Whatever meets damage throws.
import {closeSync, constants, fstatSync, openSync, readSync, type Stats, statSync} from 'node:fs'
import * as zlib from 'node:zlib'

const MAGIC = '\x7fELF\x02\x01'
const SECTION_HEADER_BYTES = 64
const SHT_NOBITS = 8
const SHF_ALLOC = 2
const SHF_COMPRESSED = 0x800
const COMPRESSION_HEADER_BYTES = 24
const READ_BYTES_MAX = 512 * 1024 * 1024
const STRING_BYTES_MAX = 4096

/** By `ch_type`. Node.js has zstd since 22.15. */
const DECOMPRESSORS: Record<number, typeof zlib.inflateSync | undefined> = {
  1: zlib.inflateSync,
  2: 'zstdDecompressSync' in zlib ? (zlib.zstdDecompressSync as typeof zlib.inflateSync) : undefined,
}

export interface Section {
  name: string
  flags: number
  address: number
  offset: number
  /** In the file. */
  size: number
  /** The index of a related section. */
  link: number
}

/** The uncompressed contents of a section. */
export interface Contents {
  size: number
  /** Returns fewer bytes at the end. */
  read(offset: number, length: number): Buffer
}

export function u64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32
}

/** The string that begins at `at` and ends before a zero byte. */
export function stringIn(bytes: Buffer, at = 0): string {
  const rest = bytes.subarray(at, at + STRING_BYTES_MAX)
  const end = rest.indexOf(0)
  return rest.toString('utf8', 0, end < 0 ? rest.length : end)
}

/** Differs once the file has been written to or replaced. */
export function identityOf({dev, ino, size, mtimeMs}: Stats): string {
  return `${dev}:${ino}:${size}:${mtimeMs}`
}

export class Elf {
  readonly path: string
  readonly size: number
  readonly sections: readonly Section[]
  readonly #identity: string

  constructor(path: string) {
    const stats = statSync(path)
    if (!stats.isFile()) throw new Error(`${path} is not a file`)
    this.path = path
    this.size = stats.size
    this.#identity = identityOf(stats)
    this.sections = this.#readSections()
  }

  section(name: string): Section | undefined {
    return this.sections.find(section => section.name === name && section.size > 0)
  }

  /** The section as it is stored. */
  bytesOf(name: string): Buffer | undefined {
    const section = this.section(name)
    return section && this.read(section.offset, section.size)
  }

  contentsOf({flags, offset, size}: Section): Contents {
    if (!(flags & SHF_COMPRESSED))
      return {size, read: (at, length) => this.read(offset + at, Math.max(0, Math.min(length, size - at)))}
    const stored = this.read(offset, size)
    const decompress = DECOMPRESSORS[stored.readUInt32LE(0)]
    if (!decompress) throw new Error('unknown compression')
    const maxOutputLength = Math.min(u64(stored, 8), READ_BYTES_MAX)
    const bytes = decompress(stored.subarray(COMPRESSION_HEADER_BYTES), {maxOutputLength})
    return {size: bytes.length, read: (at, length) => bytes.subarray(at, at + length)}
  }

  /** The bytes at a virtual address: fewer at the end of their section, and none outside of all sections. */
  at(address: number, length: number): Buffer {
    const section = this.sections.find(
      it => it.flags & SHF_ALLOC && it.address <= address && address < it.address + it.size,
    )
    if (!section) return Buffer.alloc(0)
    const within = address - section.address
    return this.read(section.offset + within, Math.min(length, section.size - within))
  }

  stringAt(address: number): string {
    return stringIn(this.at(address, STRING_BYTES_MAX))
  }

  /** In hexadecimal. */
  buildId(): string | undefined {
    return this.bytesOf('.note.gnu.build-id')?.toString('hex', 16, 80)
  }

  /** Keeps no descriptor open, so that a cached object needs no closing. */
  read(offset: number, length: number): Buffer {
    if (length > READ_BYTES_MAX || offset + length > this.size) throw new Error('a read beyond the limits of the file')
    const fd = openSync(this.path, constants.O_RDONLY | constants.O_NONBLOCK)
    try {
      const bytes = Buffer.alloc(length)
      if (readSync(fd, bytes, 0, length, offset) < length || identityOf(fstatSync(fd)) !== this.#identity)
        throw new Error(`${this.path} has changed`)
      return bytes
    } finally {
      closeSync(fd)
    }
  }

  #readSections(): Section[] {
    const header = this.read(0, 64)
    if (header.toString('latin1', 0, MAGIC.length) !== MAGIC) throw new Error(`${this.path} is not a 64-bit ELF file`)
    const count = header.readUInt16LE(60)
    if (count === 0) return []
    const table = this.read(u64(header, 40), count * SECTION_HEADER_BYTES)
    const namesAt = header.readUInt16LE(62) * SECTION_HEADER_BYTES
    const names = this.read(u64(table, namesAt + 24), u64(table, namesAt + 32))
    return Array.from({length: count}, (_, index) => {
      const entry = table.subarray(index * SECTION_HEADER_BYTES)
      return {
        name: stringIn(names, entry.readUInt32LE(0)),
        flags: entry.readUInt32LE(8),
        address: u64(entry, 16),
        offset: u64(entry, 24),
        size: entry.readUInt32LE(4) === SHT_NOBITS ? 0 : u64(entry, 32),
        link: entry.readUInt32LE(40),
      }
    })
  }
}
