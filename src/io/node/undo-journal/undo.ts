// Applies the undo journal of a dead program, as a power loss would.

import {closeSync, constants, openSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {oneOf, type Random} from '../../../base/random.ts'
import type {FileSystemModel} from '../../../contracts/power-loss.ts'
import {drawKept, type Kept} from '../../durable-image.ts'
import type {PowerLoss} from '../power-loss.ts'
import {drawAnyNames, drawExt4File, drawLastNames, drawPosixFile} from './draw.ts'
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

/** ext4 commits its journal after so many seconds (commit=5). */
const COMMIT_INTERVAL = 5

export interface PowerLossOptions {
  /** Discards everything that the model permits, instead of a random part. */
  all?: boolean
  /** Absent: `posix`, except that name changes are lost in order, and not after a sync that commits them on ext4. */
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
  const nowMs = o.nowMs ?? Date.now()
  const disk = new Disk(realpathSync(root), side, Math.floor(nowMs / 1_000))
  const losesAll = random.below(2) === 0 || o.all === true
  const draw = (): Kept => (losesAll ? 'none' : drawKept(random))
  // Drawn by POSIX, a loss in many files would hardly ever be one that ext4 can leave.
  const isExt4 = o.fileSystem === undefined ? !o.all && random.below(3) === 0 : o.fileSystem === 'ext4'
  const names = disk.unsyncedNames(isExt4 ? 'ext4' : o.fileSystem)
  if (isExt4) {
    const kept = draw()
    const commits = disk.possibleCommits()
    const commit = kept === 'some' ? oneOf(random, commits) : commits[kept === 'none' ? 0 : commits.length - 1]
    disk.loseNames(names.filter(name => name.number > commit))
    disk.loseData(history => drawExt4File(history, Math.max(commit, disk.lastKeptName), draw(), random))
  } else {
    disk.loseNames((o.fileSystem === 'posix' ? drawAnyNames : drawLastNames)(names, draw(), random))
    disk.loseData(history => drawPosixFile(history, draw(), random))
  }
  disk.loseDroppedPages()
  forgetAll(side)
  const notOnExt4 = isExt4 ? [] : disk.notOnExt4()
  return {
    unsyncedBytes: disk.unsyncedBytes,
    unsyncedNames: names.length,
    lost: disk.lost.map(({second, ...it}) => ({...it, ageMs: Math.max(0, nowMs - second * 1_000)})),
    ...(notOnExt4.length === 0 ? {fileSystem: 'ext4'} : {fileSystem: 'posix', notOnExt4}),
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
  readonly #changes: Array<{number: number; second: number}>

  constructor(root: string, side: string, second: number) {
    this.#root = root
    this.#side = side
    this.#second = second
    this.#journal = readJournal(side)
    this.#removed = new RemovedFiles(side)
    const resizes = [...this.#journal.files.keys()]
      .flatMap(id => readRecords(side, id).lengths)
      .flatMap(({change, second, resizedTo}) => (resizedTo === undefined ? [] : [{number: change, second}]))
    this.#changes = [...this.#journal.names, ...resizes]
  }

  /** The name changes that a power loss can undo, the oldest first. */
  unsyncedNames(model: FileSystemModel | undefined): NameChange[] {
    const recent = this.#journal.names.filter(name => name.second >= this.#second - WRITEBACK_SECONDS)
    if (model === 'posix') return unsyncedByPosix(recent, this.#journal)
    const committed = model === 'ext4' ? this.possibleCommits()[0] : this.#journal.committed
    return recent.filter(name => name.number > committed)
  }

  /** Each metadata change that can be the last one in ext4's journal, in ascending order. */
  possibleCommits(): number[] {
    const committed = this.#changes
      .filter(change => change.second < this.#second - COMMIT_INTERVAL)
      .reduce((last, change) => Math.max(last, change.number), this.#journal.committed)
    const later = this.#changes.map(change => change.number).filter(number => number > committed)
    // Also a truncation that the process did not live to record.
    return [committed, ...later.sort((a, b) => a - b), this.#journal.changes + 1]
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
      const files = this.#outcomes.filter(({history, outcome}) => !fitsExt4(outcome, history.ext4Bounds(commit)))
      const names = this.#lostNames.filter(({change}) => change <= commit)
      return [...new Set([...files, ...names].map(({path}) => path))]
    }
    return this.possibleCommits()
      .filter(commit => commit >= this.lastKeptName)
      .map(unexplained)
      .reduce((fewest, paths) => (paths.length < fewest.length ? paths : fewest))
  }

  /** The files with unsynced changes. */
  #trackedFiles(): TrackedFile[] {
    const replacements = new Map<FileId | undefined, number[]>()
    for (const {what, id, replaced, number} of this.#journal.names)
      if (what === 'n' && replaced) replacements.set(id, [...(replacements.get(id) ?? []), number])
    return this.#files().flatMap(({id, path, size}) => {
      const file = this.#journal.files.get(this.#removed.journalId(id))
      if (!file) return []
      const history = new FileHistory(file, readRecords(this.#side, file.id), {
        size,
        writtenBack: this.#second - WRITEBACK_SECONDS,
        replacements: replacements.get(this.#removed.originalAt(join(this.#root, path))) ?? [],
        lastChange: this.#journal.changes,
      })
      return Number.isFinite(history.second) ? [{path, history}] : []
    })
  }
}
