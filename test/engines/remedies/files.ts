// Damage to the files of the scenarios.
import {createHash} from 'node:crypto'
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import {join} from 'node:path'

const ZERO_BLOCK = Buffer.alloc(64 * 1024)

/** The paths below `dir` that match, in order. */
export function find(dir: string, pattern: RegExp): string[] {
  const names = readdirSync(dir, {recursive: true, encoding: 'utf8'}).filter(name => pattern.test(name))
  if (names.length === 0) throw new Error(`Nothing in ${dir} matches ${pattern}.`)
  return names.sort().map(name => join(dir, name))
}

export function edit(file: string, change: (bytes: Buffer) => Buffer | string): void {
  const changed = change(readFileSync(file))
  // Kafka makes snapshots read-only.
  rmSync(file)
  writeFileSync(file, changed)
}

export function flip(file: string, at: number): void {
  edit(file, bytes => bytes.fill(bytes[at] ^ 1, at, at + 1))
}

/** Changes a bit of the first file that has this text. */
export function flipText(files: readonly string[], text: string): void {
  const file = files.find(one => readFileSync(one).includes(text))
  if (!file) throw new Error(`No file has "${text}".`)
  flip(file, readFileSync(file).indexOf(text))
}

export function empty(file: string): void {
  edit(file, () => '')
}

export function remove(...paths: string[]): void {
  for (const path of paths) rmSync(path, {recursive: true})
}

/** Moves a file or directory to `target`, and leaves a symbolic link in its place. */
export function moveBehindLink(path: string, target: string): void {
  renameSync(path, target)
  symlinkSync(target, path)
}

/** The checksum of each file by its relative path, and an empty text for each directory. It follows links. */
export function contentsOf(dir: string, prefix = ''): Record<string, string> {
  const contents: Record<string, string> = {}
  for (const name of readdirSync(dir)) {
    const path = join(dir, name)
    if (statSync(path).isDirectory())
      Object.assign(contents, {[prefix + name]: ''}, contentsOf(path, `${prefix}${name}/`))
    else contents[prefix + name] = checksumOf(path)
  }
  return contents
}

/** Preallocated files have many megabytes of zeros, so a block of zeros is hashed as one short word. */
function checksumOf(file: string): string {
  const hash = createHash('sha1')
  const buffer = Buffer.allocUnsafe(ZERO_BLOCK.length)
  const fd = openSync(file, 'r')
  try {
    for (let length = readSync(fd, buffer); length > 0; length = readSync(fd, buffer)) {
      const block = buffer.subarray(0, length)
      if (block.equals(ZERO_BLOCK)) hash.update('zeros')
      else hash.update('data').update(block)
    }
  } finally {
    closeSync(fd)
  }
  return hash.digest('hex')
}
