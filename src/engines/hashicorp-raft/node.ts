import {join} from 'node:path'
import {once} from '../../base/once.ts'
import type {DiskEntry, DiskFile, DiskMarker, DiskProblem, NextStart} from '../api.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import type {Program} from './commands.ts'
import type {Layout} from './layout.ts'
import {LogCheck, type Start} from './log-check.ts'
import {endOf, hasEntries, type LogEnd} from './log-end.ts'
import {ReplacedEntries} from './replaced.ts'
import {
  CANNOT_TELL,
  type CheckedSnapshots,
  type Damage,
  type LogStore,
  raftWill,
  type Snapshot,
  type StableState,
  type StoredLog,
} from './store.ts'
import {describe} from './summaries.ts'
import {VAULT_DB} from './vault-snapshots.ts'

type Item = DiskEntry | DiskMarker | DiskProblem

const PROBLEMS_MAX = 1_000
/** The most items in one part of `entriesFromEnd`. */
const PART_LENGTH = 1_000

/** The stores of one node, and what follows from them together. Each fact is read when it is first needed. */
export class RaftNode {
  readonly #layout: Layout
  readonly #cache: ReadCache
  /** Known after one pass over the log. */
  #logProblems: Damage[] | undefined

  constructor(layout: Layout, cache: ReadCache) {
    this.#layout = layout
    this.#cache = cache
  }

  /** A program may keep its log in one store, and its term in another. */
  readonly logStore = once((): LogStore | undefined => {
    const {stores} = this.#layout
    return (stores.length > 1 && stores.find(hasEntries)) || stores.at(0)
  })

  readonly stable = once((): StableState => stableStateOf(this.#layout.stores))

  readonly #snapshots = once((): CheckedSnapshots => this.#layout.snapshots?.check() ?? {items: [], skipped: []})

  readonly #end = once((): LogEnd => endOf(this.logStore()))

  snapshotItems(): Array<Snapshot | DiskProblem> {
    const missing = this.#missingVaultFile()
    return this.#layout.scope === 'log' ? [] : missing ? [missing] : this.#snapshots().items
  }

  *entries(): Generator<Item> {
    const program = this.#program()
    const replaced = this.#replacedEntries()
    for (const part of replaced.isFinal ? [] : (this.logStore()?.parts(true) ?? [])) {
      replaced.observe(part)
      if (replaced.isFinal) break
    }
    for (const item of this.#checkedLog()) yield 'data' in item ? entryOf(item, program, replaced) : item
  }

  /** It reports the damage of each part, but not the gaps between entries. */
  *entriesFromEnd(): Generator<Iterable<Item>> {
    const program = this.#program()
    const replaced = this.#replacedEntries()
    for (const part of this.logStore()?.parts(true) ?? []) {
      replaced.observe(part)
      for (let end = part.length; end > 0; end -= PART_LENGTH)
        yield part
          .slice(Math.max(0, end - PART_LENGTH), end)
          .map(item => ('problem' in item ? item : entryOf(item, program, replaced)))
    }
  }

  readonly files = once((): Array<DiskFile | DiskProblem> => {
    const {stores, snapshots, scope} = this.#layout
    const inLog = this.#problemsOfLog()
    const found = this.stable().damage ?? this.lostTerm()
    const inState = found && !inLog.some(({file, at}) => file === found.file && at === found.at) ? [found] : []
    const reported = [...inLog, ...inState]
    // The check of all pages would find the same damage again.
    const inStores = stores.flatMap(store => store.files()).filter(one => !reported.some(({file}) => file === one.file))
    const inSnapshots = scope === 'log' ? [] : (snapshots?.files() ?? [])
    return [...inState, ...inStores, ...inSnapshots]
  })

  /** The library stores a term before any entry or snapshot of that term. */
  readonly lostTerm = once((): DiskProblem | undefined => {
    const {dir, stores, snapshots, scope} = this.#layout
    if (scope !== 'node') return undefined
    const nextStart = raftWill('unknown', 'start, if it has these files only, but may then vote twice in one term')
    if (stores.length === 0) {
      const why = 'there is no raft.db and no raft-wal: the log, the term and the vote are lost, or are elsewhere'
      return {file: join(dir, 'raft.db'), problem: 'undecoded', why, nextStart: CANNOT_TELL}
    }
    const term = Math.max(this.#end().term, snapshots?.list().at(-1)?.term ?? 0)
    // It is read again, because a running node may have reached that term since.
    const {hardState, damage} = stableStateOf(stores)
    if (damage || term <= (hardState?.term ?? 0)) return undefined
    const data = `an entry or a snapshot has term ${term}`
    if (!hardState) {
      const why = `${data}, but there is no CurrentTerm: it is lost, or the program keeps it elsewhere`
      return {file: stores[0].path, problem: 'undecoded', why, nextStart}
    }
    const {file, at, bytes} = hardState
    return {file, at, bytes, problem: 'corrupt', why: `${data}, but CurrentTerm is ${hardState.term}`, nextStart}
  })

  /** Undefined for a part of a node, unless that part stops it. */
  nextStart(): NextStart | undefined {
    const all = [...this.snapshotItems(), ...this.#problemsOfLog(), ...this.files()].filter(item => 'problem' in item)
    const first = (action: NextStart['action']): NextStart | undefined =>
      all.find(({nextStart}) => nextStart?.action === action)?.nextStart
    if (first('refuses-to-start') || this.#layout.scope !== 'node') return first('refuses-to-start')
    if (first('unknown')) return first('unknown')
    const {restored} = this.#snapshots()
    const from = restored ? `from its snapshot at index ${restored.index}` : 'without a snapshot'
    const last = Math.max(this.#end().index, restored?.index ?? 0)
    const text = `start ${from}, in term ${this.stable().hardState?.term ?? 0} with last index ${last}`
    const caveat = this.#problemsOfLog().find(one => one.caveat)?.caveat
    return raftWill(
      (first('truncates') ?? first('repairs'))?.action ?? 'none',
      caveat ? `${text}, but ${caveat}` : text,
    )
  }

  #program(): Program | undefined {
    return this.#layout.program ?? this.#cache.always('program', () => this.#end().program)
  }

  /** Without its `vault.db`, Vault does not start the library at all. */
  #missingVaultFile(): DiskProblem | undefined {
    const {dir, scope, program} = this.#layout
    if (scope !== 'node' || program || this.#program() !== 'vault') return undefined
    const why = "the log is Vault's, but vault.db is missing: it is lost, or has not been copied"
    const nextStart: NextStart = {action: 'unknown', text: 'Without vault.db, Vault says that it is not initialized.'}
    return {file: join(dir, '..', VAULT_DB), problem: 'undecoded', why, nextStart}
  }

  #replacedEntries(): ReplacedEntries {
    return new ReplacedEntries(this.#layout.snapshots?.list() ?? [])
  }

  #problemsOfLog(): Damage[] {
    if (!this.#logProblems) for (const _ of this.#checkedLog());
    return this.#logProblems ?? []
  }

  *#checkedLog(): Generator<StoredLog | DiskMarker | DiskProblem> {
    const check = new LogCheck(this.#start())
    const problems: DiskProblem[] = []
    for (const part of this.logStore()?.parts(false) ?? [])
      for (const item of part) {
        const finding = 'problem' in item ? check.judge(item) : check.before(item)
        if (finding) yield finding
        if (finding && 'problem' in finding && problems.push(finding) === PROBLEMS_MAX) {
          const why = `the log has not been read beyond its first ${PROBLEMS_MAX} problems`
          const last: DiskProblem = {file: item.file, at: item.at, problem: 'undecoded', why, nextStart: CANNOT_TELL}
          this.#logProblems = [...problems, last]
          return yield last
        }
        if (!('problem' in item)) yield item
      }
    this.#logProblems = problems
  }

  #start(): Start {
    const {snapshots, scope} = this.#layout
    const listed = snapshots?.list() ?? []
    const isWholeNode = scope === 'node'
    const {restored, skipped, isUnknown} = isWholeNode ? this.#snapshots() : {restored: listed.at(-1), skipped: []}
    const newestSnapshot = (): Snapshot | undefined =>
      snapshots?.list().findLast(({file}) => !skipped.some(name => file.endsWith(name)))
    // The library creates the folder for its snapshots, so a program without one has a store of its own for them.
    const hasOwnStore = !snapshots && !this.#program()
    return {
      restored,
      skipped,
      isUnknown: isUnknown || hasOwnStore || this.#missingVaultFile() !== undefined,
      lastIndex: this.#end().index,
      isWholeNode,
      newestSnapshot,
    }
  }
}

function stableStateOf(stores: readonly LogStore[]): StableState {
  for (const store of stores) {
    const {hardState, damage} = store.stableState()
    if (hardState || damage) return {hardState, damage}
  }
  return {}
}

function entryOf(log: StoredLog, program: Program | undefined, replaced: ReplacedEntries): DiskEntry {
  const {file, at, bytes, index, term} = log
  const {summary, content} = describe(log, program)
  const overwritten = log.isTruncated || index <= replaced.through || undefined
  return {file, at, bytes, index, term, overwritten, summary, content}
}
