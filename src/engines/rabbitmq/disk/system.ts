// The files that all members of a Ra system share: the WAL, and the tables of names and of terms and votes.
import {existsSync} from 'node:fs'
import {basename, join} from 'node:path'
import {contentOf, directoriesIn} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskFile, DiskProblem} from '../../api.ts'
import {readTable, type Table} from './dets.ts'
import {filesNamed, HARD_STATES, isCoordination, isWholeSystem, NAMES, type TableName, WAL_NAME} from './layout.ts'
import {Member, type Shared, type StoredState, type Wal} from './member.ts'
import {DROPS_TAIL, LOSES_ENTRIES, LOSES_ROWS, REFUSES, UNKNOWN, UNUSED} from './next-start.ts'
import {replayWal, walItems} from './wal.ts'

/** Reads the tables first, so that a running node's logs are never behind them. */
export class RaSystem implements Shared {
  readonly dir: string
  readonly members: Member[]
  readonly states = new Map<string, StoredState>()
  readonly names: Map<string, string>
  readonly wal = once(() => this.#readWal())
  readonly #former: Member[]
  readonly #tables: Record<TableName, (Table & {bytes: number}) | undefined>

  constructor(dir: string) {
    this.dir = dir
    const read = (name: string): (Table & {bytes: number}) | undefined => {
      const bytes = contentOf(join(dir, name))
      return bytes && {...readTable(bytes), bytes: bytes.length}
    }
    this.#tables = {[HARD_STATES]: read(HARD_STATES), [NAMES]: read(NAMES)}
    this.names = new Map(this.#tables[NAMES]?.rows.map(({term: [name, uid]}) => [String(uid), String(name)]))
    this.#readStates()
    const all = directoriesIn(dir).map(uid => new Member(join(dir, uid), this))
    const newest = new Map<string, Member>()
    for (const member of all) {
      const other = newest.get(member.name)
      if (!other || isNewer(member, other)) newest.set(member.name, member)
    }
    this.members = all.filter(member => newest.get(member.name) === member)
    this.#former = all.filter(member => newest.get(member.name) !== member)
  }

  isUnknown(name: TableName): boolean {
    const table = this.#tables[name]
    return table ? table.damage !== undefined : !isWholeSystem(this.dir)
  }

  /** The tables, and the WAL unless the logs of the members show it. */
  *files(): Generator<DiskFile | DiskProblem> {
    for (const [name, table] of Object.entries(this.#tables)) {
      const place = {file: join(this.dir, name), bytes: table?.bytes}
      if (table) yield tableFile(place.file, table.bytes)
      else if (!isWholeSystem(this.dir))
        yield {...place, summary: 'not among these files', checked: false, holdsData: false}
      if (!table?.damage) continue
      // A member looks its name up at its start, and its term is stored when it changes.
      const {fails, why} = table.damage
      const isFatal = fails === 'table' || (fails === 'lookup' && (name === HARD_STATES || isCoordination(this.dir)))
      yield {...place, problem: 'corrupt', why, nextStart: isFatal ? REFUSES : LOSES_ROWS}
    }
    const {files, problems} = this.wal()
    if (this.members.length === 0) {
      for (const file of files) yield {file, summary: 'WAL', checked: true}
      yield* problems
    }
    if (files.length === 0) yield this.#missingWal()
    yield* this.#misplacedRecords()
    for (const {uid, name} of this.#former) {
      const why = `a new member of ${name} has replaced this one`
      yield {file: join(this.dir, uid), problem: 'warning', why, nextStart: UNUSED}
    }
    for (const [uid, name] of this.names)
      if (!existsSync(join(this.dir, uid))) yield* new Member(join(this.dir, uid), this).missing(name)
  }

  /** Ra always has a WAL. Only that of the quorum queues can be configured to be elsewhere. */
  #missingWal(): DiskProblem {
    const file = this.dir
    if (isCoordination(file)) return {file, problem: 'corrupt', why: 'there is no WAL', nextStart: LOSES_ENTRIES}
    const why = 'there is no WAL: it has been lost, or is in raft.wal_data_dir'
    return {file, problem: 'undecoded', why, nextStart: UNKNOWN}
  }

  /** The rows are `{Uid, Term, VotedFor, LastApplied}`. A crash may leave two for a member; the later term counts. */
  #readStates(): void {
    const file = join(this.dir, HARD_STATES)
    for (const {at, bytes, term: row} of this.#tables[HARD_STATES]?.rows ?? []) {
      const [uid, term, votedFor, applied] = row
      if (typeof uid !== 'string' || typeof term !== 'number') continue
      const vote = Array.isArray(votedFor) ? String(votedFor[1]) : null
      const known = this.states.get(uid)?.term ?? -1
      if (term > known || (term === known && vote))
        this.states.set(uid, {file, at, bytes, term, vote, applied: Number(applied)})
    }
  }

  #readWal(): Wal & {replays(): Replay[]} {
    const files = filesNamed(this.dir, WAL_NAME)
    const contents = files.flatMap(file => {
      const bytes = contentOf(file)
      return bytes ? {file, bytes} : []
    })
    // This needs the snapshots of all members, so it waits until something is wrong or the whole node is checked.
    const replays = once(() => {
      const registered = this.members.filter(member => member.isRegistered)
      const snapshots = new Map(registered.map(one => [one.uid, once(() => one.readSnapshots().newest?.index ?? -1)]))
      return contents.map(({file, bytes}) => ({file, ...replayWal(bytes, uid => snapshots.get(uid)?.())}))
    })
    const entries: Wal['entries'] = new Map()
    const problems: DiskProblem[] = []
    for (const [n, {file, bytes}] of contents.entries())
      for (const item of walItems(file, bytes))
        if ('problem' in item) problems.push(judged(item, replays()[n]))
        else if (entries.has(item.uid)) entries.get(item.uid)?.push(item)
        else entries.set(item.uid, [item])
    const firstRecovered = (uid: string): number =>
      Math.min(...replays().map(({ranges}) => ranges.get(uid)?.first ?? Infinity))
    return {files, entries, problems, replays, firstRecovered}
  }

  /** The checksum of a record does not cover the member that it belongs to. */
  *#misplacedRecords(): Generator<DiskProblem> {
    const {entries, problems, replays} = this.wal()
    for (const {file, failure} of replays())
      if (failure && !problems.some(problem => problem.file === file))
        yield {file, ...failure, problem: 'corrupt', nextStart: REFUSES}
    // Other unknown members have been deleted.
    for (const [uid, [{file, at}]] of [...entries].filter(([one]) => !this.states.has(one))) {
      const meant = [...this.names.keys()].find(other => differInOneCharacter(uid, other))
      if (meant) yield {file, at, problem: 'corrupt', why: `damaged uid of ${meant}`, nextStart: LOSES_ENTRIES}
    }
  }
}

type Replay = ReturnType<typeof replayWal> & {file: string}

function judged(problem: DiskProblem, {failure}: Replay): DiskProblem {
  if (problem.problem === 'undecoded') return {...problem, nextStart: UNKNOWN}
  if (failure) return {...problem, problem: 'corrupt', nextStart: REFUSES}
  return {...problem, nextStart: problem.problem === 'torn' ? DROPS_TAIL : LOSES_ENTRIES}
}

function differInOneCharacter(a: string, b: string): boolean {
  return a.length === b.length && [...a].filter((character, n) => character !== b[n]).length === 1
}

/** A queue that was declared again may have left the directory of its former member. */
function isNewer(a: Member, b: Member): boolean {
  if (a.isRegistered !== b.isRegistered) return a.isRegistered
  return (a.config.parsed().createdMs ?? 0) > (b.config.parsed().createdMs ?? 0)
}

/** The damage of a table is reported separately. */
export function tableFile(file: string, bytes: number): DiskFile {
  if (basename(file) === NAMES) return {file, bytes, summary: 'names of members', checked: true}
  return {file, bytes, summary: 'terms and votes, whose values have no checksum', checked: false, holdsData: false}
}
