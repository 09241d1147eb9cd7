import {createReadStream, createWriteStream, lstatSync, mkdirSync, readdirSync, rmSync} from 'node:fs'
import {homedir} from 'node:os'
import {dirname, join} from 'node:path'
import {Readable} from 'node:stream'
import {pipeline} from 'node:stream/promises'
import {createGunzip, createGzip} from 'node:zlib'
import tar from 'tar-stream'
import {CRASH_STATES_DIR} from '../base/contracts/crash-search.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {writeWithHoles} from '../disk/copy-sparse.ts'
import {allocatedBytes} from '../disk/data-blocks.ts'
import {decompressedMembers, gzipMember} from '../lab/evidence/gzip-members.ts'
import {LOG_CAPTURES_FILE} from '../lab/evidence/log-captures/file.ts'
import {EVIDENCE_FILE} from '../lab/evidence/stored-evidence.ts'
import {piecesOf, wholeLines} from '../lab/evidence/text-files.ts'
import {partOfFinding, readReport} from './runs.ts'

/** The limit on the extracted data. A run of a few seconds has up to some tens of megabytes. */
const BUNDLE_BYTES_MAX = 512 << 20
/** With the holes of preallocated logs, the files may be this many times as large. */
const HOLES_TIMES_MAX = 32
const ENTRIES_MAX = 20_000

/** The parts of a run folder that go into a bundle. Not suite-host.log, because a lab may print secrets. */
const TAKEN = new Set([
  'report.json',
  'report.md',
  'report.xml',
  'report.html',
  'history.jsonl',
  'events.jsonl',
  LOG_CAPTURES_FILE,
  EVIDENCE_FILE,
  'plan.json',
  'schedule.json',
  CRASH_STATES_DIR,
  'nodes',
  'service',
])
/** Text files are recognised by their path, because WAL segments also end in .log. */
const TEXT = /^[^/]+\.(json|jsonl|md|xml|html)$|^nodes\/n\d+\.log$|^service\/|\.json$/

/** Fixed times and owners, which reveal nothing about the machine. */
const ANONYMOUS = {mtime: new Date(0), uid: 0, gid: 0}

class BundleError extends ChronikError {
  constructor(message: string, next?: string) {
    super('CHRONIK_BUNDLE', EXIT.usage, message, next === undefined ? {} : {next})
  }
}

/** Writes the run as one .tgz, with home directories in texts replaced by `~`. Returns its file and byte counts. */
export async function createBundle(
  runDir: string,
  id: string,
  out: string,
  bytesMax = BUNDLE_BYTES_MAX,
): Promise<{files: number; bytes: number}> {
  const {files, emptyFolders} = contentsOf(runDir)
  const bytes = totalOf(files, 'bytes', bytesMax)
  totalOf(files, 'size', HOLES_TIMES_MAX * bytesMax)
  const archive = tar.pack()
  const written = pipeline(archive, createGzip(), createWriteStream(out, {mode: 0o600, flags: 'wx'}))
  try {
    for (const path of emptyFolders)
      archive.entry({...ANONYMOUS, name: `${id}/${path}`, type: 'directory', mode: 0o700})
    for (const {path, mode} of files) {
      // A tar header needs the size first, so the content is generated twice instead of being held in memory.
      let size = 0
      for (const piece of withoutHomes(runDir, path)) size += piece.length
      const header = {...ANONYMOUS, name: `${id}/${path}`, size, mode}
      await pipeline(Readable.from(withoutHomes(runDir, path)), archive.entry(header))
    }
    archive.finalize()
    await written
  } catch (error) {
    archive.destroy(error as Error)
    await written.catch(() => undefined)
    throw error
  }
  return {files: files.length, bytes}
}

/** Throws if the total is above the limit. */
function totalOf(files: Contents['files'], measure: 'bytes' | 'size', max: number): number {
  const total = files.reduce((sum, file) => sum + file[measure], 0)
  if (total <= max) return total
  const largest = files.reduce((a, b) => (b[measure] > a[measure] ? b : a))
  throw new BundleError(
    `The run is ${mega(total)}, but bundles are limited to ${mega(max)}; its largest file is ${oneLine(largest.path)} (${mega(largest[measure])})`,
  )
}

interface Contents {
  /** `size` includes a file's holes, and `bytes` does not. */
  files: Array<{path: string; size: number; bytes: number; mode: number}>
  /** On the disks of findings, where they are part of the crash state. */
  emptyFolders: string[]
}

function contentsOf(runDir: string): Contents {
  const found: Contents = {files: [], emptyFolders: []}
  const withSecrets = new Set(readReport(runDir)?.filesWithSecrets)
  const walk = (folder: string): void => {
    const names = readdirSync(join(runDir, folder)).sort()
    if (names.length === 0 && partOfFinding(folder) === 'disk') found.emptyFolders.push(folder)
    for (const name of names) {
      if (folder === '' && !TAKEN.has(name)) continue
      const path = folder === '' ? name : `${folder}/${name}`
      const stat = lstatSync(join(runDir, path))
      // Symbolic links and sockets are skipped.
      if (stat.isDirectory()) walk(path)
      if (!stat.isFile() || withSecrets.has(path)) continue
      const bytes = Math.min(stat.size, allocatedBytes(stat))
      found.files.push({path, size: stat.size, bytes, mode: 0o600 | (stat.mode & 0o100)})
    }
  }
  walk('')
  return found
}

/** Yields the content of a file for the bundle, in chunks. */
function* withoutHomes(runDir: string, path: string): Generator<Uint8Array> {
  const file = join(runDir, path)
  const part = partOfFinding(path)
  if (path === EVIDENCE_FILE) for (const text of wholeLines(decompressedMembers(file))) yield gzipMember(scrubbed(text))
  else if (part ? part === 'text' : TEXT.test(path))
    for (const text of wholeLines(piecesOf(file))) yield Buffer.from(scrubbed(text))
  // A chunk is valid only until the next one is read, and a stream may read ahead.
  else for (const piece of piecesOf(file)) yield Buffer.from(piece)
}

/** Replaces home directories: `/home/ada/x` becomes `~/x`. */
export function scrubbed(text: string, home = homedir()): string {
  const own = home.length > 1 ? text.replaceAll(home, '~') : text
  return own.replace(
    /(?<![\w.~/-])(?:\/home\/[^/\s"'`<>:;,|)]+|\/Users\/[^/\s"'`<>:;,|)]+|\/root)(?=[/\s"'`<>:;,|)]|$)/g,
    '~',
  )
}

/**
 * Extracts a bundle into `into`, which must not exist. It must hold only regular files with a run's names below one
 * folder; otherwise nothing is extracted.
 */
export async function extractBundle(bundle: string, into: string, bytesMax = BUNDLE_BYTES_MAX): Promise<{id: string}> {
  let id: string | undefined
  let sizes = 0
  let bytes = 0
  let entries = 0
  const countData = (more: number): void => {
    bytes += more
    if (bytes > bytesMax) throw new BundleError(`${bundle} decompresses to more than ${mega(bytesMax)}`)
  }
  mkdirSync(into, {mode: 0o700})
  const extract = tar.extract()
  const read = pipeline(createReadStream(bundle), createGunzip(), extract)
  read.catch(() => undefined)
  try {
    for await (const entry of extract) {
      const {name, type, size} = entry.header
      if (++entries > ENTRIES_MAX) throw new BundleError(`${bundle} contains more than ${ENTRIES_MAX} files`)
      if (type === 'directory') {
        const folder = parts(name).slice(1).join('/')
        if (partOfFinding(folder) === 'disk') mkdirSync(join(into, folder), {recursive: true, mode: 0o700})
        entry.resume()
        continue
      }
      if (type !== 'file')
        throw new BundleError(
          `${bundle} contains a ${oneLine(String(type))} (${oneLine(name)}): only regular files are allowed`,
        )
      sizes += size ?? 0
      if (sizes > HOLES_TIMES_MAX * bytesMax)
        throw new BundleError(`${bundle} decompresses to more than ${mega(HOLES_TIMES_MAX * bytesMax)}`)
      const [top, ...rest] = parts(name)
      if (id !== undefined && id !== top) throw new BundleError(`${bundle} contains more than one run`)
      id = top
      if (rest.length === 0 || !TAKEN.has(rest[0]))
        throw new BundleError(`${bundle} contains ${oneLine(name)}, which is not part of a run`)
      const path = join(into, ...rest)
      mkdirSync(dirname(path), {recursive: true, mode: 0o700})
      await writeWithHoles(entry as AsyncIterable<Buffer>, path, countData)
    }
    await read
    if (id === undefined) throw new BundleError(`${bundle} contains no run`)
    return {id}
  } catch (error) {
    extract.destroy()
    rmSync(into, {recursive: true, force: true})
    if (error instanceof ChronikError) throw error
    throw new BundleError(`${bundle} is not a chronik bundle: ${oneLine((error as Error).message)}`)
  }
}

function parts(name: string): string[] {
  const found = name.replace(/\/$/, '').split('/')
  if (
    name.length > 1_000 ||
    found.length > 12 ||
    found.some(p => p === '' || p === '.' || p === '..' || /[\0\\]/.test(p))
  )
    throw new BundleError(
      `the bundle contains the path ${oneLine(name.slice(0, 200))}, which is outside the run folder`,
    )
  if (!/^[\w.-]{1,120}$/.test(found[0]))
    throw new BundleError(`the bundle has an invalid run name: ${oneLine(found[0].slice(0, 200))}`)
  return found
}

function mega(bytes: number): string {
  return `${Math.ceil(bytes / (1 << 20))} MB`
}
