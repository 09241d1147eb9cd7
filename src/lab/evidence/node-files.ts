import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {dirname, join, resolve, sep} from 'node:path'
import picomatch from 'picomatch'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {copySparseTree} from '../../disk/copy-sparse.ts'
import {itemsInFile} from '../../engines/disk/items.ts'
import type {DecodedLog, DiskReader} from '../../engines/disk/reader.ts'
import type {DamageableFile, FileRecord, NodeFiles} from './node-files-api.ts'

/** Deleted topics and backups of truncated tails, which the broker never reads again. */
const ASIDE = /\.deleted-[^/]+\/|\/cut\//

const KINDS = ['BatchMark', 'Entry', 'HardState', 'ConfState', 'SnapshotMarker'] as const

/** A change to one file, or without `file` to all of them. */
export interface FileDamage {
  what: 'cut' | 'tear' | 'flip' | 'lost file' | 'wipe' | 'damage'
  file?: string
  at?: number
}

/** The data directory of a stopped node. `dataDir` throws if the node is running. */
export class DeadNodeFiles implements NodeFiles {
  readonly #node: NodeId
  readonly #dataDir: () => string
  readonly #reader: () => DiskReader | undefined
  readonly #may: boolean
  readonly #patterns: readonly string[]
  readonly #damaged: (damage: FileDamage) => void
  readonly #saved: () => {restored(file?: string): void}

  constructor(o: {
    node: NodeId
    dataDir(): string
    reader(): DiskReader | undefined
    may: boolean
    patterns?: readonly string[]
    damaged(damage: FileDamage): void
    /** Called for a backup. Restoring it undoes the damage since then. */
    saved(): {restored(file?: string): void}
  }) {
    this.#node = o.node
    this.#dataDir = o.dataDir
    this.#reader = o.reader
    this.#may = o.may
    this.#patterns = o.patterns ?? []
    this.#damaged = o.damaged
    this.#saved = o.saved
  }

  async save(groups?: readonly GroupName[]): Promise<{restore(): Promise<void>}> {
    const dataDir = this.#dataDir()
    const folders = groups?.map(group => dirname(this.#logOf(group).last.file)) ?? ['.']
    const copy = mkdtempSync(`${dataDir}.saved-`)
    for (const folder of folders) copySparseTree(join(dataDir, folder), join(copy, folder))
    const backup = this.#saved()
    return {
      restore: async () => {
        this.#mine()
        for (const folder of folders) rmSync(join(this.#dataDir(), folder), {recursive: true, force: true})
        copySparseTree(copy, dataDir)
        if (!groups) forgetUnsynced(dataDir)
        backup.restored()
      },
    }
  }

  all(): Array<{file: string; bytes: number}> {
    return filesIn(this.#dataDir())
  }

  damageable(): DamageableFile[] {
    return damageableFiles(this.#dataDir(), this.#patterns)
  }

  indexOf(file: string, text: string): number {
    return readFileSync(this.#path(file, 0)).indexOf(text)
  }

  async saveFile(file: string): Promise<{restore(): Promise<void>}> {
    const content = readFileSync(this.#path(file, 0))
    const backup = this.#saved()
    return {
      restore: async () => {
        const path = resolve(this.#dataDir(), file)
        mkdirSync(dirname(path), {recursive: true})
        writeFileSync(path, content)
        backup.restored(file)
      },
    }
  }

  records(): FileRecord[] {
    const found: FileRecord[] = []
    for (const log of this.#reader()?.logsOfNode(this.#dataDir()) ?? [])
      for (const [segment, {file}] of log.segments?.entries() ?? [])
        for (const item of itemsInFile(log, file)) {
          if (item.kind === 'Problem') continue
          const kind = KINDS.find(name => name === item.kind || name === item.detail?.name) ?? 'other'
          const {at, bytes} = item
          found.push({
            group: log.group,
            file,
            segment,
            at,
            bytes,
            kind,
            ...(item.kind === 'Entry' && {index: item.index}),
          })
        }
    return found
  }

  async truncate(file: string, at: number): Promise<void> {
    const path = this.#path(file, at)
    truncateSync(path, at)
    this.#damaged({what: 'cut', file, at})
  }

  async tear(group: GroupName, bytes: number): Promise<boolean> {
    const {log, last} = this.#logOf(group)
    const {file} = last
    const items = [...itemsInFile(log, file)]
    if (items.length === 0 || items.some(({kind}) => kind === 'Problem')) return false
    const path = this.#path(file, 0)
    const begun = Buffer.alloc(bytes)
    const fd = openSync(path, 'r+')
    try {
      // Reuses the file's first batch. At the end of the file its mark has the wrong position, as that of a torn batch
      // may.
      const got = readSync(fd, begun, 0, bytes, 0)
      writeSync(fd, begun, 0, got, last.bytes)
    } finally {
      closeSync(fd)
    }
    this.#damaged({what: 'tear', file, at: last.bytes})
    return true
  }

  async wipe(): Promise<void> {
    this.#mine()
    const dataDir = this.#dataDir()
    for (const name of readdirSync(dataDir)) rmSync(join(dataDir, name), {recursive: true})
    forgetUnsynced(dataDir)
    this.#damaged({what: 'wipe'})
  }

  async drop(file: string): Promise<void> {
    unlinkSync(this.#path(file, 0))
    this.#damaged({what: 'lost file', file})
  }

  async flip(file: string, at: number): Promise<void> {
    const path = this.#path(file, at)
    const fd = openSync(path, 'r+')
    try {
      const byte = Buffer.alloc(1)
      readSync(fd, byte, 0, 1, at)
      byte[0] ^= 1
      writeSync(fd, byte, 0, 1, at)
    } finally {
      closeSync(fd)
    }
    this.#damaged({what: 'flip', file, at})
  }

  /** A group's log, and its newest segment. */
  #logOf(group: GroupName): {log: DecodedLog; last: {file: string; bytes: number}} {
    const log = this.#reader()?.logsOfNode(this.#dataDir(), group).at(0)
    const last = log?.segments?.at(-1)
    if (log && last) return {log, last}
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `n${this.#node} has no log of ${group}`)
  }

  #mine(): void {
    if (!this.#may)
      throw new ChronikError(
        'CHRONIK_LAB',
        EXIT.usage,
        'files can be damaged only in a scratch cluster; run the lab without -c',
      )
  }

  /** Resolves a file, which must be in the node's directory and longer than `at`. */
  #path(file: string, at: number): string {
    this.#mine()
    const dataDir = this.#dataDir()
    const path = resolve(dataDir, file)
    if (!path.startsWith(dataDir + sep))
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `${file} is not in the directory of n${this.#node}`)
    const {size} = statSync(join(path))
    if (at < 0 || at >= size)
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `${file} has ${size} bytes: there is no byte ${at}`)
    return path
  }
}

/** The journal of unsynced writes names files by inode number, and new files may get those numbers. */
function forgetUnsynced(dataDir: string): void {
  rmSync(`${dataDir}.unsynced`, {recursive: true, force: true})
}

function filesIn(dataDir: string): Array<{file: string; bytes: number}> {
  return readdirSync(dataDir, {recursive: true, withFileTypes: true})
    .filter(entry => entry.isFile())
    .map(entry => join(entry.parentPath, entry.name))
    .filter(path => !ASIDE.test(path.slice(dataDir.length)))
    .sort()
    .map(path => ({file: path.slice(dataDir.length + 1), bytes: statSync(path).size}))
}

export function damageableFiles(dataDir: string, patterns: readonly string[]): DamageableFile[] {
  const matchers = patterns.map(pattern => ({pattern, matches: picomatch(pattern, {dot: true, posix: true})}))
  return filesIn(dataDir).flatMap(({bytes, file}) => {
    const pattern = matchers.find(m => m.matches(file))?.pattern
    // node.json is chronik's own record of the node's identity.
    if (pattern === undefined || bytes === 0 || file === 'node.json') return []
    return {file, bytes, pattern, modifiedMs: statSync(join(dataDir, file)).mtimeMs}
  })
}
