// A copy of a running node's directory, which follows the node one file operation at a time.
import * as fs from 'node:fs'
import {resolve} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import {copySparseTree} from '../../../disk/copy-sparse.ts'
import type {TraceControl} from '../../../disk/tracer/control.ts'
import type {FileOperation, OperationKind} from '../../../disk/tracer/records.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import type {FileChange} from '../../../engines/api.ts'
import {ChangeTrackingCache} from '../../../engines/disk/read-cache.ts'

const COPY_ATTEMPTS = 5
/** A trace with data is never rotated, so it is begun anew once it has this size. */
const TRACE_BYTES_MAX = 32 << 20

type Replay = (operation: FileOperation, files: {path: string; to: string; open(): number}) => void

const write: Replay = ({at, data = new Uint8Array()}, {open}) => fs.writeSync(open(), data, 0, data.length, at)

/** The operations that change what a reader finds. */
const REPLAYS: Partial<Record<OperationKind, Replay>> = {
  create: (_, {open}) => open(),
  mkdir: (_, {path}) => fs.mkdirSync(path, {recursive: true}),
  link: ({path: source}, {path, to}) => (source === '' ? fs.writeFileSync(to, '') : fs.linkSync(path, to)),
  symlink: ({to}, {path}) => fs.symlinkSync(to, path),
  // A file from outside the directory is followed by its contents.
  rename: ({path: source, to: target}, {path, to}) => {
    if (source === '') fs.writeFileSync(to, '')
    else if (target === '') fs.rmSync(path, {recursive: true})
    else fs.renameSync(path, to)
  },
  exchange: (_, {path, to}) => {
    const aside = `${path}.exchanged`
    fs.renameSync(path, aside)
    fs.renameSync(to, path)
    fs.renameSync(aside, to)
  },
  unlink: (_, {path}) => fs.unlinkSync(path),
  rmdir: (_, {path}) => fs.rmdirSync(path),
  write,
  contents: write,
  truncate: ({at}, {path}) => fs.truncateSync(path, at),
  allocate: ({at, keepsSize, length, zeroes}, {open}) => {
    const fd = open()
    const {size} = fs.fstatSync(fd)
    if (zeroes && at < size) fs.writeSync(fd, Buffer.alloc(Math.min(length, size - at)), 0, undefined, at)
    if (!keepsSize && at + length > size) fs.ftruncateSync(fd, at + length)
  },
}

export class Mirror {
  readonly dir: string
  /** For readings of the copy. */
  readonly cache = new ChangeTrackingCache()
  readonly #nodeDir: string
  readonly #control: TraceControl
  /** The end of the operations that have been taken from the trace. Undefined: the copy does not follow the node. */
  #position: number | undefined
  /** The file that was written last. Most writes go to the same one. */
  #open: {path: string; fd: number} | undefined

  constructor(nodeDir: string, control: TraceControl, dir: string) {
    this.#nodeDir = nodeDir
    this.#control = control
    this.dir = resolve(dir)
  }

  get isFollowing(): boolean {
    return this.#position !== undefined
  }

  /** Copies the directory. It fails if the node keeps changing names meanwhile. */
  begin(): void {
    this.#control.setRecordsData(true)
    this.cache.clear()
    for (let attempt = 0; attempt < COPY_ATTEMPTS && !this.isFollowing; attempt++) {
      this.#close()
      fs.rmSync(this.dir, {recursive: true, force: true})
      this.#position = this.#control.traceBytes
      const isCopied = succeeds(() => copySparseTree(this.#nodeDir, this.dir))
      // The copy may have any part of these. A write can be made again, but a change of a name cannot.
      const meanwhile = this.takeOperations().filter(operation => !isSync(operation) && operation.kind !== 'close')
      const isComplete = meanwhile.every(one => one.kind === 'write' && one.data && this.apply(one))
      if (!isCopied || !isComplete) this.#position = undefined
    }
  }

  /** The operations since the last call. They must all be applied, or else the mirror must be ended. */
  takeOperations(): FileOperation[] {
    if (this.#position === undefined) return []
    const {end, operations} = this.#control.readFrom(this.#position)
    this.#position = end
    return operations
  }

  /**
   * Applies the next `count` changes of the trace to a temporary copy, and yields its directory after each one. They
   * stay in the trace for `takeOperations`.
   */
  *ahead(count: number): Generator<string> {
    const later = this.#position === undefined ? [] : this.#control.readFrom(this.#position).operations
    const changes = later.filter(changesFiles).slice(0, count)
    if (changes.length === 0) return
    const copy = new Mirror(this.dir, this.#control, `${this.dir}.ahead`)
    try {
      if (!succeeds(() => copySparseTree(this.dir, copy.dir))) return
      for (const operation of changes) {
        if (!copy.apply(operation)) return
        yield copy.dir
      }
    } finally {
      copy.#close()
      fs.rmSync(copy.dir, {recursive: true, force: true})
    }
  }

  /** The trace lacks an operation. */
  get isIncomplete(): boolean {
    return this.#control.whyIncomplete !== undefined
  }

  get isTraceFull(): boolean {
    return (this.#position ?? 0) > TRACE_BYTES_MAX
  }

  /** False: the copy no longer equals the node's directory. */
  apply(operation: FileOperation): boolean {
    const {kind, path, to} = operation
    if (kind === 'power-loss') return false
    if (!changesFiles(operation)) return true
    for (const change of changesOf(operation)) this.cache.invalidate({...change, file: this.#pathOf(change.file)})
    // The name of the open file may come to mean another one.
    if (kind !== 'write') this.#close()
    const file = this.#pathOf(path)
    return succeeds(() => REPLAYS[kind]?.(operation, {path: file, to: this.#pathOf(to), open: () => this.#fdOf(file)}))
  }

  /** Whether the operation that was applied last has written the end of its file. */
  endsFile({at, kind, length, path}: FileOperation): boolean {
    return kind === 'write' && fs.statSync(this.#pathOf(path)).size === at + length
  }

  /** The trace no longer holds data. The copy stays until the next `begin`. */
  end(): void {
    this.#close()
    this.#control.setRecordsData(false)
    this.#position = undefined
  }

  /** The paths of a trace are normalised, and `join` would take longer than a write. */
  #pathOf(file: string): string {
    return file === '.' ? this.dir : `${this.dir}/${file}`
  }

  #fdOf(path: string): number {
    if (this.#open?.path !== path) this.#close()
    this.#open ??= {path, fd: fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_CREAT, 0o600)}
    return this.#open.fd
  }

  #close(): void {
    if (this.#open) fs.closeSync(this.#open.fd)
    this.#open = undefined
  }
}

export function changesFiles({error, isUnnamed, kind}: FileOperation): boolean {
  return kind in REPLAYS && !error && !isUnnamed
}

/** Of an operation that changes files. Their paths are relative to the node's directory. */
export function changesOf({at, data, kind, length, path, to, zeroes}: FileOperation): FileChange[] {
  // An empty path is outside the directory.
  const whole = (what: FileChange['kind'], ...files: string[]): FileChange[] =>
    files.filter(file => file !== '').map(file => ({kind: what, file, at: 0, bytes: 0}))
  switch (kind) {
    case 'write':
    case 'contents':
      return [{kind: 'write', file: path, at, bytes: data?.length ?? length}]
    case 'allocate':
      return zeroes ? [{kind: 'write', file: path, at, bytes: length}] : whole('resize', path)
    case 'truncate':
      return whole('resize', path)
    case 'unlink':
    case 'rmdir':
      return whole('remove', path)
    case 'rename':
      return [...whole('remove', path), ...whole('create', to)]
    case 'exchange':
      return whole('create', path, to)
    default:
      return whole('create', kind === 'link' ? to : path)
  }
}

function succeeds(work: () => void): boolean {
  try {
    work()
    return true
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return false
  }
}
