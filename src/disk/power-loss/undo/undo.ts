// Applies the undo journal of a dead program, as a power loss would.

import {closeSync, constants, openSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {DEFAULT_FILE_SYSTEM, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {realWallMs} from '../../../base/io/node/real-time.ts'
import {oneOf, type Random} from '../../../base/random.ts'
import {RULES} from '../file-system-rules.ts'
import {drawKept, type Kept} from '../lossy/durable-image.ts'
import type {PowerLoss} from '../lossy/power-loss.ts'
import {type MetadataChange, possibleCommits} from './commits.ts'
import {drawAnyNames, drawJournalledFile, drawPosixFile} from './draw.ts'
import {revertDroppedPages} from './dropped-pages.ts'
import {FileHistory} from './file-history.ts'
import type {FileId} from './file-id.ts'
import {type FileBelow, filesBelow} from './files-below.ts'
import {
  forgetAll,
  type Journal,
  type NameChange,
  readDropEvents,
  readJournal,
  readRecords,
  WRITEBACK_SECONDS,
} from './journal.ts'
import {RemovedFiles} from './removed-files.ts'
import {type FileOutcome, type FilePlan, fitsExt4, UnsyncedFile} from './undo-data.ts'
import {type Undone, undoNames, unsyncedByPosix} from './undo-names.ts'

export interface PowerLossOptions {
  /** Discards everything that the model permits, instead of a random part. */
  all?: boolean
  /** Default: ext4. With `all`, XFS instead if it can undo more names. */
  fileSystem?: FileSystemModel
  /** The time of the power loss. */
  nowMs?: number
}

interface TrackedFile {
  path: string
  history: FileHistory
}

/** Discards unsynced changes below `root`, whose journal is in `side`. What remains counts as synced. */
export function cutPowerOfProgram(root: string, side: string, random: Random, o: PowerLossOptions = {}): PowerLoss {
  const nowMs = o.nowMs ?? realWallMs()
  const disk = new Disk(realpathSync(root), side, Math.floor(nowMs / 1_000))
  const losesAll = random.below(2) === 0 || o.all === true
  const draw = (): Kept => (losesAll ? 'none' : drawKept(random))
  // Drawn by POSIX, a loss in many files would hardly ever be one that ext4 can leave.
  const isNarrowed = o.fileSystem === 'posix' && !o.all && random.below(3) === 0
  const losesMoreOnXfs = (): boolean => disk.unsyncedNames('xfs').length > disk.unsyncedNames('ext4').length
  const fileSystem = isNarrowed ? 'ext4' : (o.fileSystem ?? (o.all && losesMoreOnXfs() ? 'xfs' : DEFAULT_FILE_SYSTEM))
  const rules = RULES[fileSystem]
  const names = disk.unsyncedNames(fileSystem)
  if (rules.hasJournal) {
    const kept = draw()
    const commits = disk.possibleCommits(fileSystem)
    const commit = kept === 'some' ? oneOf(random, commits) : commits[kept === 'none' ? 0 : commits.length - 1]
    disk.loseNames(names.filter(name => name.number > commit))
    const lastKept = Math.max(commit, disk.lastKeptName)
    disk.loseData(history => drawJournalledFile(history.journalBounds(lastKept, rules), rules, draw(), random))
  } else {
    disk.loseNames(drawAnyNames(names, draw(), random))
    disk.loseData(history => drawPosixFile(history, draw(), random))
  }
  disk.loseDroppedPages()
  forgetAll(side)
  const notOnExt4 = rules.hasJournal ? [] : disk.notOnExt4()
  return {
    unsyncedBytes: disk.unsyncedBytes,
    unsyncedNames: names.length,
    lost: disk.lost.map(({second, ...it}) => ({...it, ageMs: Math.max(0, nowMs - second * 1_000)})),
    ...(notOnExt4.length === 0 ? {fileSystem: rules.hasJournal ? fileSystem : 'ext4'} : {fileSystem, notOnExt4}),
  }
}

/** A data directory during a power loss. Names are undone first, which restores deleted files, and then data. */
class Disk {
  unsyncedBytes = 0
  readonly lost: Undone[] = []
  /** The number of the last name change that survives. */
  lastKeptName = 0
  readonly #lostNames: Array<{path: string; change: number}> = []
  readonly #outcomes: Array<TrackedFile & {outcome: FileOutcome}> = []
  readonly #root: string
  readonly #side: string
  readonly #second: number
  readonly #journal: Journal
  readonly #removed: RemovedFiles
  /** The numbers and times of the known metadata changes. */
  readonly #changes: MetadataChange[]

  constructor(root: string, side: string, second: number) {
    this.#root = root
    this.#side = side
    this.#second = second
    this.#journal = readJournal(side)
    this.#removed = new RemovedFiles(side)
    const resizes = [...this.#journal.files.keys()]
      .flatMap(id => readRecords(side, id).lengths)
      .flatMap(({change, second, resizedTo, isClose}) =>
        resizedTo === undefined && !isClose ? [] : [{number: change, second}],
      )
    this.#changes = [...this.#journal.names, ...resizes]
  }

  /** The name changes that a power loss can undo, the oldest first. */
  unsyncedNames(fileSystem: FileSystemModel): NameChange[] {
    const recent = this.#journal.names.filter(name => name.second >= this.#second - WRITEBACK_SECONDS)
    if (!RULES[fileSystem].hasJournal) return unsyncedByPosix(recent, this.#journal)
    const [committed] = this.possibleCommits(fileSystem)
    return recent.filter(name => name.number > committed)
  }

  possibleCommits(fileSystem: FileSystemModel): number[] {
    return possibleCommits(this.#journal, this.#changes, fileSystem, this.#second)
  }

  loseNames(names: readonly NameChange[]): void {
    const {undone, lastKept} = undoNames(this.#root, this.#removed, this.#journal.names, names)
    this.lost.push(...undone.map(({change: _change, ...loss}) => loss))
    this.#lostNames.push(...undone)
    this.lastKeptName = lastKept
  }

  loseData(plan: (history: FileHistory) => FilePlan): void {
    const losses = this.#trackedFiles().flatMap(({path, history}) =>
      this.#withFile(path, fd => {
        const file = new UnsyncedFile(fd, history)
        const unsynced = file.unsyncedBytes()
        const {outcome, lost} = file.apply(plan(history))
        // A file that was truncated and rewritten with the same data can still lose it.
        this.unsyncedBytes += Math.max(unsynced, lost?.bytes ?? 0)
        this.#outcomes.push({path, history, outcome})
        return lost ? [{path, ...lost}] : []
      }),
    )
    this.lost.unshift(...losses)
  }

  /** No draw applies: these pages are not on the disk, whatever the file system. */
  loseDroppedPages(): void {
    for (const {id, path} of this.#files()) {
      const events = readDropEvents(this.#side, id)
      if (events.length === 0) continue
      const lost = this.#withFile(path, fd => revertDroppedPages(fd, events))
      if (lost) this.lost.unshift({path, ...lost})
      this.unsyncedBytes += lost?.bytes ?? 0
    }
  }

  #withFile<T>(path: string, use: (fd: number) => T): T {
    const fd = openSync(join(this.#root, path), constants.O_RDWR | constants.O_NOFOLLOW)
    try {
      return use(fd)
    } finally {
      closeSync(fd)
    }
  }

  /** Each file once, however many links it has. */
  #files(): FileBelow[] {
    return [...new Map(filesBelow(this.#root).map(file => [file.id, file])).values()]
  }

  /** The paths whose state ext4 cannot leave, under the commit of its journal that explains the most. */
  notOnExt4(): string[] {
    const unexplained = (commit: number): string[] => {
      const files = this.#outcomes.filter(
        ({history, outcome}) => !fitsExt4(outcome, history.journalBounds(commit, RULES.ext4)),
      )
      const names = this.#lostNames.filter(({change}) => change <= commit)
      return [...new Set([...files, ...names].map(({path}) => path))]
    }
    return this.possibleCommits('ext4')
      .filter(commit => commit >= this.lastKeptName)
      .map(unexplained)
      .reduce((fewest, paths) => (paths.length < fewest.length ? paths : fewest))
  }

  /** The files with unsynced changes. */
  #trackedFiles(): TrackedFile[] {
    const replacements = new Map<FileId | undefined, MetadataChange[]>()
    for (const {what, id, replaced, number, second} of this.#journal.names)
      if (what === 'n' && replaced) replacements.set(id, [...(replacements.get(id) ?? []), {number, second}])
    return this.#files().flatMap(({id, path, size}) => {
      const file = this.#journal.files.get(this.#removed.journalId(id))
      if (!file) return []
      const history = new FileHistory(file, readRecords(this.#side, file.id), {
        size,
        now: this.#second,
        replacements: replacements.get(this.#removed.originalAt(join(this.#root, path))) ?? [],
        lastChange: this.#journal.changes,
      })
      return Number.isFinite(history.second) ? [{path, history}] : []
    })
  }
}
