// A copy of a running node's directory, which follows the node one file operation at a time.
import * as fs from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import {copySparseTree} from '../../../disk/copy-sparse.ts'
import type {TraceControl} from '../../../disk/tracer/control.ts'
import type {FileOperation, OperationKind} from '../../../disk/tracer/records.ts'
import {isSync} from '../../../disk/tracer/sites.ts'

const COPY_ATTEMPTS = 5
/** A trace with data is never rotated, so it is begun anew once it has this size. */
const TRACE_BYTES_MAX = 32 << 20

type Replay = (operation: FileOperation, paths: {path: string; to: string}) => void

const write: Replay = ({at, data = new Uint8Array()}, {path}) =>
  withFile(path, fd => fs.writeSync(fd, data, 0, data.length, at))

/** The operations that change what a reader finds. */
const REPLAYS: Partial<Record<OperationKind, Replay>> = {
  create: (_, {path}) => withFile(path, () => undefined),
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
  allocate: ({at, keepsSize, length, zeroes}, {path}) =>
    withFile(path, fd => {
      const {size} = fs.fstatSync(fd)
      if (zeroes && at < size) fs.writeSync(fd, Buffer.alloc(Math.min(length, size - at)), 0, undefined, at)
      if (!keepsSize && at + length > size) fs.ftruncateSync(fd, at + length)
    }),
}

export class Mirror {
  readonly dir: string
  readonly #nodeDir: string
  readonly #control: TraceControl
  /** The end of the operations that have been taken from the trace. Undefined: the copy does not follow the node. */
  #position: number | undefined

  constructor(nodeDir: string, control: TraceControl, dir: string) {
    this.#nodeDir = nodeDir
    this.#control = control
    this.dir = dir
  }

  get isFollowing(): boolean {
    return this.#position !== undefined
  }

  /** Copies the directory. It fails if the node keeps changing names meanwhile. */
  begin(): void {
    this.#control.setRecordsData(true)
    for (let attempt = 0; attempt < COPY_ATTEMPTS && !this.isFollowing; attempt++) {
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

  /** The trace lacks an operation. */
  get isIncomplete(): boolean {
    return this.#control.whyIncomplete !== undefined
  }

  get isTraceFull(): boolean {
    return (this.#position ?? 0) > TRACE_BYTES_MAX
  }

  /** False: the copy no longer equals the node's directory. */
  apply(operation: FileOperation): boolean {
    const {error, isUnnamed, kind, path, to} = operation
    if (kind === 'power-loss') return false
    if (error || isUnnamed) return true
    return succeeds(() => REPLAYS[kind]?.(operation, {path: join(this.dir, path), to: join(this.dir, to)}))
  }

  /** Whether the operation that was applied last has written the end of its file. */
  endsFile({at, kind, length, path}: FileOperation): boolean {
    return kind === 'write' && fs.statSync(join(this.dir, path)).size === at + length
  }

  /** The trace no longer holds data. The copy stays until the next `begin`. */
  end(): void {
    this.#control.setRecordsData(false)
    this.#position = undefined
  }
}

export function changesFiles({error, isUnnamed, kind}: FileOperation): boolean {
  return kind in REPLAYS && !error && !isUnnamed
}

function withFile(path: string, use: (fd: number) => void): void {
  const fd = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_CREAT, 0o600)
  try {
    use(fd)
  } finally {
    fs.closeSync(fd)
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
