// Recognises common formats that chronik does not read, so that such a file is never reported as a damaged log.
import type {ReadOnlyFiles} from '../../base/io/ports.ts'

const HEAD_BYTES = 265
/** Limits the search of a directory. */
const PATHS_MAX = 2_000

/** The name of each format, the position of its magic bytes, and those bytes in Latin-1. */
const SIGNATURES: ReadonlyArray<readonly [format: string, at: number, ...magics: string[]]> = [
  // After its 8-byte length, the first record of a segment has the type CRC.
  [
    'etcd WAL; name its data directory',
    1,
    '\0\0\0\0\0\0\0\x08\x04\x10',
    ...[...'\x81\x82\x83\x84\x85\x86\x87'].map(padded),
  ],
  ['bolt database', 16, '\xed\xda\x0c\xed'],
  ['RabbitMQ quorum queue', 0, 'RAWA', 'RASG', 'RASN'],
  ['RabbitMQ stream', 0, 'OSIL', 'OSII'],
  ['SQLite database', 0, 'SQLite format 3\0'],
  ['SQLite WAL', 0, '\x37\x7f\x06\x82', '\x37\x7f\x06\x83'],
  ['ZooKeeper', 0, 'ZKLG', 'ZKSN'],
  ['Redis snapshot', 0, 'REDIS0'],
  ['tar archive', 257, 'ustar\x0000', 'ustar  \0'],
  ['zip archive', 0, 'PK\x03\x04'],
  ['gzip', 0, '\x1f\x8b\x08'],
  ['bzip2', 4, '1AY&SY'],
  ['xz', 0, '\xfd7zXZ\0'],
  ['zstd', 0, '\x28\xb5\x2f\xfd'],
  ['LZ4', 0, '\x04\x22\x4d\x18'],
]

/** The last byte of an etcd frame's length holds the size of its padding. */
function padded(padding: string): string {
  return `\0\0\0\0\0\0${padding}\x08\x04\x10`
}

/** The format that a file's magic bytes name. Undefined also if the file cannot be read. */
export function otherFormatOf(files: ReadOnlyFiles, path: string): string | undefined {
  const head = Buffer.alloc(HEAD_BYTES)
  const text = head.toString('latin1', 0, unlessUnreadable(() => files.readAt(path, 0, head)) ?? 0)
  return SIGNATURES.find(([, at, ...magics]) => magics.some(magic => text.startsWith(magic, at)))?.[0]
}

/** The first file at or below a path whose format is recognised. */
export function findOtherFormat(files: ReadOnlyFiles, root: string): {path: string; format: string} | undefined {
  const pending = [root]
  for (const path of pending) {
    const kind = unlessUnreadable(() => files.stat(path)?.kind)
    const format = kind === 'file' ? otherFormatOf(files, path) : undefined
    if (format) return {path, format}
    const names = kind === 'directory' ? (unlessUnreadable(() => files.list(path)) ?? []) : []
    for (const name of names.sort().slice(0, PATHS_MAX - pending.length)) pending.push(`${path}/${name}`)
  }
  return undefined
}

/** The reader of the format reports I/O errors. */
function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
