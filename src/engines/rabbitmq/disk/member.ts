// One member of a Raft group, and what Ra recovers of it (`ra_log:init`, `ra_server:recover`).
import {basename, join} from 'node:path'
import {contentOf, directoriesIn} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskEntry, DiskFile, DiskLog, DiskProblem, NextStart} from '../../api.ts'
import {METADATA_GROUP} from '../names.ts'
import {filesNamed, HARD_STATES, isCoordination, NAMES, SEGMENT_NAME, type TableName} from './layout.ts'
import {holds, LogSurvey, positionOf, type Range, type Run} from './log-survey.ts'
import {type MemberConfig, readConfig} from './member-config.ts'
import {
  liveRanges,
  nodesIn,
  nodesInSnapshot,
  type SegmentProblem,
  type StoredEntry,
  segmentItems,
  snapshotItem,
} from './member-files.ts'
import {
  type MemberEffects,
  NEEDS_LEADER,
  OF_COORDINATOR,
  OF_KHEPRI,
  OF_QUORUM_QUEUE,
  REFUSES,
  REPAIRS,
  STOPS_QUEUES,
  UNUSED,
} from './next-start.ts'
import {decodeTerm, describeEntry, timeOf} from './terms.ts'

/** The type of an entry is within its first bytes. */
const TYPE_BYTES = 24

type Item = DiskEntry | DiskProblem

export type StoredState = NonNullable<DiskLog['hardState']> & {applied: number}

export interface Wal {
  files: string[]
  /** By uid. */
  entries: Map<string, StoredEntry[]>
  problems: DiskProblem[]
  /** The first index of a member that Ra recovers from it; Infinity for none. */
  firstRecovered(uid: string): number
}

/** What all members of a Ra system share. The tables are by uid. */
export interface Shared {
  readonly dir: string
  readonly states: ReadonlyMap<string, StoredState>
  readonly names: ReadonlyMap<string, string>
  wal(): Wal
  /** The table is damaged, or was left out of a copy, so a missing row means nothing. */
  isUnknown(table: TableName): boolean
}

interface Snapshots {
  items: Item[]
  /** The newest valid one. */
  newest?: DiskEntry
}

interface Survey {
  truncations: ReadonlyMap<string, number>
  /** The log, without the runs in `replaced`. */
  runs: Run[]
  replaced: Run[]
  /** Entries before the snapshot that it needs. */
  live: Range[]
  snapshots: Snapshots
  segmentProblems: SegmentProblem[]
  /** The first entry after the start of the log, and the last one. */
  ends: {first?: StoredEntry; last?: StoredEntry}
  /** The last change of the members. */
  change?: StoredEntry
}

export class Member {
  readonly uid: string
  readonly config: MemberConfig
  readonly #dir: string
  /** Undefined for a directory that was copied without its WAL and tables. */
  readonly #system: Shared | undefined
  readonly #survey = once(() => this.#readSurvey())

  constructor(dir: string, system?: Shared) {
    this.#dir = dir
    this.#system = system
    this.uid = basename(dir)
    this.config = readConfig(dir)
  }

  /** The name in `names.dets` counts only if the configuration is damaged, because it has another encoding. */
  get name(): string {
    const {name} = this.config
    const registered = this.#system?.names.get(this.uid)
    return registered && registered !== name && this.config.parsed().damage ? registered : (name ?? this.uid)
  }

  get isRegistered(): boolean {
    return !this.#system || this.#system.names.has(this.uid) || this.#system.isUnknown(NAMES)
  }

  get isQueue(): boolean {
    return this.#effects === OF_QUORUM_QUEUE
  }

  /** Those of its group, by the last change that is intact. Empty if the files do not show them. */
  nodes(): string[] {
    const {change, snapshots} = this.#survey()
    if (change && change.index > this.#snapshotIndex) return nodesIn([decodeTerm(change.data)].flat()[2])
    const snapshot = snapshots.newest && contentOf(snapshots.newest.file)
    return snapshot ? nodesInSnapshot(snapshot) : (this.config.parsed().nodes ?? [])
  }

  log(): DiskLog {
    const member = this
    return {
      hardState: this.#system?.states.get(this.uid),
      snapshots: {[Symbol.iterator]: () => this.#snapshotItems().values()},
      entries: {[Symbol.iterator]: () => this.#entries()},
      files: {[Symbol.iterator]: () => this.#files()},
      get id() {
        return member.#id()
      },
      get lifetime() {
        const {last} = member.#survey().ends
        return {createdMs: member.config.parsed().createdMs, lastWriteMs: last && timeOf(last.data)}
      },
    }
  }

  /** All that `log` reports, without decoding the entries. */
  problems(): DiskProblem[] {
    const {segmentProblems} = this.#survey()
    const items = [...this.#snapshotItems(), ...segmentProblems.map(one => this.#judged(one)), ...this.#files()]
    return [...items.filter(item => 'problem' in item), ...this.#gaps().values()]
  }

  /** For a registered member without a directory. Ra removes the name first when it deletes one. */
  *missing(name: string): Generator<DiskProblem> {
    const why = `the directory of ${name} is missing`
    yield {file: this.#dir, problem: 'corrupt', why, nextStart: this.#effects.startsEmpty}
  }

  readSnapshots(folder = 'snapshots'): Snapshots {
    const items = directoriesIn(join(this.#dir, folder)).map((name): Item => {
      const file = join(this.#dir, folder, name, 'snapshot.dat')
      const bytes = contentOf(file)
      return bytes ? snapshotItem(file, bytes) : {file, problem: 'torn', why: 'the file is missing'}
    })
    return {items, newest: items.findLast(item => 'index' in item)}
  }

  get #effects(): MemberEffects {
    if (this.name === METADATA_GROUP) return OF_KHEPRI
    return this.#system && isCoordination(this.#system.dir) ? OF_COORDINATOR : OF_QUORUM_QUEUE
  }

  get #snapshotIndex(): number {
    return this.#survey().snapshots.newest?.index ?? -1
  }

  /** The WAL is read first and the snapshots last, because a running node moves entries in that direction. */
  *#stored(): Generator<StoredEntry | SegmentProblem> {
    const inWal = this.#system?.wal().entries.get(this.uid) ?? []
    for (const file of filesNamed(this.#dir, SEGMENT_NAME)) {
      const bytes = contentOf(file)
      if (bytes) yield* segmentItems(file, bytes)
    }
    yield* inWal
  }

  #readSurvey(): Survey {
    const survey = new LogSurvey()
    const segmentProblems: SegmentProblem[] = []
    const ends: Survey['ends'] = {}
    let change: StoredEntry | undefined
    for (const item of this.#stored())
      if ('problem' in item) segmentProblems.push(item)
      else {
        survey.add(item)
        if (item.index === 1) ends.first = item
        if (item.data.subarray(0, TYPE_BYTES).includes('$ra_cluster_change')) change = item
        ends.last = item
      }
    const snapshots = this.readSnapshots()
    const replaced = survey.replacedBy(snapshots.newest)
    const live = snapshots.newest ? liveRanges(contentOf(join(snapshots.newest.file, '../indexes'))) : []
    const runs = survey.runs.slice(replaced.length)
    return {truncations: survey.truncations, runs, replaced, live, snapshots, segmentProblems, ends, change}
  }

  /** The time at which the group's first leader was elected. All members have it until a snapshot replaces it. */
  #id(): string | undefined {
    const {ends, replaced} = this.#survey()
    const isCommitted = (this.#system?.states.get(this.uid)?.applied ?? 0) >= 1 && replaced.length === 0
    const ms = isCommitted && this.#effects === OF_QUORUM_QUEUE && ends.first ? timeOf(ends.first.data) : undefined
    return ms?.toString()
  }

  *#entries(): Generator<Item> {
    const {replaced, live} = this.#survey()
    const truncations = new Map(this.#survey().truncations)
    const gaps = this.#gaps()
    const commit = this.#system?.states.get(this.uid)?.applied
    for (const item of this.#stored()) {
      if ('problem' in item) {
        yield this.#judged(item)
        continue
      }
      const {index, term} = item
      const gap = gaps.get(positionOf(item))
      if (gap) yield gap
      truncations.delete(positionOf(item))
      const isReplaced =
        replaced.some(run => run.term === term && holds(run, index)) && !live.some(r => holds(r, index))
      const overwritten = isReplaced || index >= Math.min(...truncations.values()) || undefined
      yield {...item, ...describeEntry(item.data), commit, overwritten}
    }
    yield* this.#system?.wal().problems ?? []
  }

  /** By the position of the entry that follows: missing entries, and terms that decrease. */
  #gaps(): Map<string, DiskProblem> {
    const {runs, segmentProblems} = this.#survey()
    const gaps = new Map<string, DiskProblem>()
    let last = Math.max(0, this.#snapshotIndex)
    let lastTerm = 0
    for (const {file, at, first, term, ...run} of runs) {
      const add = (why: string, nextStart: NextStart): unknown =>
        gaps.set(positionOf({file, at}), {file, at, problem: 'corrupt', why, nextStart})
      const isExplained = segmentProblems.some(({index}) => index === last + 1)
      if (first > last + 1 && !isExplained) add(`missing entries: ${last + 1}..${first - 1}`, this.#effects.fails)
      else if (term < lastTerm) add(`the term decreases from ${lastTerm} to ${term}`, this.#effects.unnoticed)
      last = Math.max(last, run.last)
      lastTerm = term
    }
    return gaps
  }

  /** Ra writes the entries of the WAL to segments again, which repairs an interrupted write of those. */
  #judged({index, ...problem}: SegmentProblem): DiskProblem {
    if (!this.#system) return problem
    const firstInWal = this.#system.wal().firstRecovered(this.uid)
    const {runs, live} = this.#survey()
    if (index === undefined) {
      const isAppendedTo = firstInWal < Infinity && problem.file === filesNamed(this.#dir, SEGMENT_NAME).at(-1)
      const ifAppendedTo = isCoordination(this.#system.dir) ? REFUSES : STOPS_QUEUES
      if (isAppendedTo && contentOf(problem.file)?.length === 0) return {...problem, nextStart: REPAIRS}
      return {...problem, problem: 'corrupt', nextStart: isAppendedTo ? ifAppendedTo : this.#effects.fails}
    }
    if (index >= firstInWal) return {...problem, nextStart: REPAIRS}
    const isNeeded =
      index > this.#snapshotIndex ? !runs.some(run => holds(run, index)) : live.some(r => holds(r, index))
    return isNeeded ? {...problem, problem: 'corrupt', nextStart: this.#effects.fails} : {...problem, nextStart: UNUSED}
  }

  /** Ra deletes an invalid snapshot. A crash leaves one only beside the log that it was to replace. */
  #snapshotItems(): Item[] {
    const {snapshots, runs} = this.#survey()
    const isNeeded = (runs[0]?.first ?? Infinity) > Math.max(0, this.#snapshotIndex) + 1 && !snapshots.newest
    const nextStart = runs.length > 0 ? this.#effects.fails : this.#effects.startsEmpty
    return snapshots.items.map(item => {
      if (!('problem' in item)) return item
      return isNeeded ? {...item, problem: 'corrupt', nextStart} : {...item, nextStart: UNUSED}
    })
  }

  *#files(): Generator<DiskFile | DiskProblem> {
    const {file, bytes} = this.config
    const {damage} = this.config.parsed()
    if (bytes)
      yield {file, bytes, summary: 'settings of a Raft member, without a checksum', checked: false, holdsData: false}
    const nextStart = damage?.isFatal ? this.#effects.fails : this.#effects.unnoticed
    if (damage && this.isRegistered) yield {file, bytes, problem: 'corrupt', why: damage.why, nextStart}
    for (const folder of ['checkpoints', 'recovery_checkpoint'])
      for (const item of this.readSnapshots(folder).items)
        if ('problem' in item) yield {...item, problem: 'torn', nextStart: UNUSED}
        else yield {file: item.file, bytes: item.bytes, summary: `checkpoint at index ${item.index}`, checked: true}
    if (this.#system) yield* this.#tableProblems(this.#system)
  }

  /** Compares the log with what the system's tables say about it. */
  *#tableProblems(system: Shared): Generator<DiskProblem> {
    const {runs, snapshots} = this.#survey()
    const effects = this.#effects
    const last = Math.max(runs.at(-1)?.last ?? 0, this.#snapshotIndex)
    const lastTerm = Math.max(runs.at(-1)?.term ?? 0, snapshots.newest?.term ?? 0)
    const corrupt = (file: string, why: string, nextStart: NextStart): DiskProblem => {
      return {file, problem: 'corrupt', why, nextStart}
    }
    const registered = system.names.get(this.uid)
    // Ra removes both rows of a member that it deletes, also if its directory stays.
    if (!this.isRegistered && system.states.size > 0 && !system.states.has(this.uid)) {
      if (last > 0) yield {file: this.#dir, problem: 'warning', why: 'no table has this member', nextStart: UNUSED}
      return
    }
    const isSameName = registered === this.name || !/^[ -[\]-~]*$/.test(this.name)
    if (!system.isUnknown(NAMES) && last > 0 && !(registered && isSameName))
      yield corrupt(join(system.dir, NAMES), `${this.name} is not registered`, effects.startsEmpty)
    if (system.isUnknown(HARD_STATES)) return
    const {term = 0, applied = 0} = system.states.get(this.uid) ?? {}
    if (term < lastTerm)
      yield corrupt(join(system.dir, HARD_STATES), `term ${term} is below ${lastTerm} in the log`, effects.losesVote)
    if (effects === OF_KHEPRI && this.isRegistered && last === 0 && term > 0)
      return yield corrupt(this.#dir, `the log is empty, although it has reached term ${term}`, NEEDS_LEADER)
    const {files, problems} = system.wal()
    const wal = files.at(-1)
    if (applied > last && (wal || isCoordination(system.dir)) && problems.every(({problem}) => problem === 'torn'))
      yield corrupt(wal ?? this.#dir, `applied entries are missing: ${last + 1}..${applied}`, effects.losesEntries)
  }
}
