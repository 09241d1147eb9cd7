// Which losses a file system allows.
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {type FileSystemRules, RULES} from '../file-system-rules.ts'
import type {DiskHistory} from './disk-history.ts'
import type {Inode} from './image.ts'
import {PAGE_BYTES} from './sparse-file.ts'
import {changesData, grows, isWrite, type Step} from './step.ts'

/** The bytes of a file from `from` up to `to`. */
export interface Range {
  from: number
  to: number
}

/** The part of a change that reaches the disk: a range of its bytes, and possibly the file's new length. */
export interface Remainder extends Range {
  keepsSize: boolean
  /** Bytes inside the range that are lost too. */
  gap?: Range
}

/** The steps that do not survive whole, in their order. The first is the cause of the others. */
export type Loss = ReadonlyMap<Step, Remainder>

/** A loss by the index of each step before the cut. It is much faster than a map. */
type Remainders = Array<Remainder | undefined>

export const NOTHING: Remainder = {from: 0, to: 0, keepsSize: false}
export const ONLY_LENGTH: Remainder = {from: 0, to: 0, keepsSize: true}
/**
 * Of a truncation into a block. The old length remains, but the block was written in place: its rest holds zeros, and
 * the data that was appended since.
 */
export const ONLY_LAST_BLOCK: Remainder = {from: 0, to: 0, keepsSize: false}

/** Whether the power failed during the write. False for a completed write that is lost, even if it leaves zeros. */
export function isTorn(remainder: Remainder): boolean {
  return remainder !== NOTHING && remainder !== ONLY_LENGTH && remainder !== ONLY_LAST_BLOCK
}

/** The ranges that a remainder keeps. */
export function keptRanges({from, to, gap}: Remainder): Range[] {
  return gap
    ? [
        {from, to: gap.from},
        {from: gap.to, to},
      ]
    : [{from, to}]
}

export function keptBytes({from, to, gap}: Remainder): number {
  return to - from - (gap ? gap.to - gap.from : 0)
}

/** What is left of a write without these bytes. Its length is kept. Undefined: it has none of them. */
export function withoutRange(step: Step, lost: Range): Remainder | undefined {
  const from = step.operation.at
  const to = step.operation.at + step.operation.length
  if (lost.to <= from || lost.from >= to) return undefined
  if (lost.from <= from && lost.to >= to) return grows(step) ? ONLY_LENGTH : NOTHING
  return withGap({from, to, keepsSize: true}, lost)
}

function withGap({from, to, keepsSize}: Remainder, gap: Range): Remainder {
  if (gap.from <= from) return {from: Math.min(to, Math.max(from, gap.to)), to, keepsSize}
  return gap.to >= to ? {from, to: Math.min(to, gap.from), keepsSize} : {from, to, keepsSize, gap}
}

/** The index of the step from which this file system can no longer lose this one. Infinity: never. */
export function persistedAt(step: Step, fileSystem: FileSystemModel): number {
  return Math.min(step.durableAt, step.committedAt[fileSystem] ?? Infinity)
}

/** The steps that a power loss at the cut can undo while those for which `keeps` is true survive. */
export function losableSteps(
  history: DiskHistory,
  cut: number,
  fileSystem: FileSystemModel,
  keeps?: (step: Step) => boolean,
): Step[] {
  const losable: Step[] = []
  const needed = new Uint8Array(cut)
  const {hasJournal} = RULES[fileSystem]
  let journalEnd = -1
  for (let index = cut - 1; index >= 0; index--) {
    const step = history.steps[index]
    if (step.durableAt < cut || (!isWrite(step) && persistedAt(step, fileSystem) < cut)) continue
    if (needed[index] || (index <= journalEnd && !isWrite(step)) || keeps?.(step)) {
      for (const earlier of step.follows) needed[earlier] = 1
      if (hasJournal) journalEnd = Math.max(journalEnd, step.journalPosition)
    } else losable.push(step)
  }
  return losable.reverse()
}

/** The allowed loss that is nearest to what `choose` wants of each of the `losable` steps, which it gets in order. */
export function allowedLoss(
  history: DiskHistory,
  cut: number,
  fileSystem: FileSystemModel,
  losable: readonly Step[],
  choose: (step: Step) => Remainder | undefined,
): Loss {
  const remainders = allowedRemainders(history, cut, fileSystem, losable, choose)
  const loss = new Map<Step, Remainder>()
  for (const step of losable) {
    const remainder = remainders[step.index]
    if (remainder) loss.set(step, remainder)
  }
  return loss
}

function allowedRemainders(...[history, cut, fileSystem, losable, choose]: Parameters<typeof allowedLoss>): Remainders {
  const rules = RULES[fileSystem]
  const remainders: Remainders = new Array(cut)
  const isLost = (index: number): boolean => remainders[index] !== undefined
  let firstLostEntry = Infinity
  for (const step of losable) {
    const chosen = choose(step)
    const isDependent = step.journalPosition >= firstLostEntry || step.follows.some(isLost)
    const isLostWhole = isDependent || (step.operation.isAtomic && chosen !== undefined && isTorn(chosen))
    const remainder = isLostWhole && chosen !== ONLY_LAST_BLOCK ? NOTHING : chosen
    if (!remainder) continue
    remainders[step.index] = remainder
    if (rules.hasJournal && !isWrite(step)) firstLostEntry = Math.min(firstLostEntry, step.index)
  }
  const first = losable.find(step => isLost(step.index))
  if (first && rules.hasJournal) adjustWrites(history, fileSystem, remainders, first)
  return remainders
}

/** Replaces the remainders of writes that this file system cannot leave. */
function adjustWrites(history: DiskHistory, fileSystem: FileSystemModel, remainders: Remainders, first: Step): void {
  const rules = RULES[fileSystem]
  const cut = remainders.length
  /** The files whose length a later step has set. */
  const sized = new Set<Inode>()
  let journalEnd = history.committedUpTo(cut, fileSystem)
  for (let index = cut - 1; index >= first.index; index--) {
    const step = history.steps[index]
    const wanted = remainders[index]
    let left = wanted && isTorn(wanted) ? inWholeBlocks(step, wanted, rules) : wanted
    if (left && grows(step) && !sized.has(step.inode)) {
      const hasTail = left.from < left.to && left.to === step.operation.at + step.operation.length
      if (rules.flushesReplacements && step.flushedAt <= journalEnd) left = withSize(left, true)
      else if (!rules.allowsZeroTail && !hasTail) left = withSize(left, false)
    }
    remainders[index] = left
    if (!left || left.keepsSize || left.from < left.to) journalEnd = Math.max(journalEnd, step.journalPosition)
    if (!left && changesData(step) && (grows(step) || step.operation.kind === 'truncate')) sized.add(step.inode)
  }
}

function withSize(remainder: Remainder, keepsSize: boolean): Remainder {
  if (isTorn(remainder)) return {...remainder, keepsSize}
  return keepsSize ? ONLY_LENGTH : NOTHING
}

/** A write can be torn within a block only if the block is on the disk, and no length waits for it. */
function inWholeBlocks(step: Step, remainder: Remainder, {allowsZeroTail}: FileSystemRules): Remainder {
  const {at, length} = step.operation
  const {keepsSize, gap} = remainder
  const setsLength = grows(step) && !(keepsSize && allowsZeroTail)
  const wholeFrom = Math.min(step.newBlocksFrom, setsLength ? step.sizeBefore : Infinity)
  const align = (offset: number, round: (pages: number) => number): number =>
    offset <= Math.max(at, wholeFrom) || offset >= at + length ? offset : round(offset / PAGE_BYTES) * PAGE_BYTES
  const ends = {from: align(remainder.from, Math.ceil), to: align(remainder.to, Math.floor), keepsSize}
  const rest = gap ? withGap(ends, {from: align(gap.from, Math.floor), to: align(gap.to, Math.ceil)}) : ends
  return rest.from < rest.to ? rest : {from: at, to: at, keepsSize}
}

/** The largest allowed part of `loss` in which the steps for which `keeps` is true survive whole. It may be empty. */
export function restrictLoss(
  history: DiskHistory,
  cut: number,
  loss: Loss,
  fileSystem: FileSystemModel,
  keeps: (step: Step) => boolean,
): Loss {
  const losable = losableOrInProgress(history, cut, fileSystem, step => !loss.has(step) || keeps(step))
  return allowedLoss(history, cut, fileSystem, losable, step => loss.get(step))
}

export function losableOrInProgress(
  history: DiskHistory,
  cut: number,
  fileSystem: FileSystemModel,
  survives: (step: Step) => boolean,
): Step[] {
  const losable = losableSteps(history, cut, fileSystem, survives)
  const last = history.steps[cut - 1]
  // The power can fail during a synchronous write.
  if (last?.operation.isSynced && !losable.includes(last) && !survives(last)) losable.push(last)
  return losable
}

/** The file systems that allow exactly this loss. */
export function fileSystemsOf(history: DiskHistory, cut: number, loss: Loss): FileSystemModel[] {
  const wanted: Remainders = new Array(cut)
  for (const [step, remainder] of loss) wanted[step.index] = remainder
  return FILE_SYSTEM_MODELS.filter(fileSystem => {
    if (fileSystem === 'posix') return true
    const losable = losableOrInProgress(history, cut, fileSystem, step => !wanted[step.index])
    const allowed = allowedRemainders(history, cut, fileSystem, losable, step => wanted[step.index])
    return wanted.every((one, index) => {
      const other = allowed[index]
      return !one || (other?.keepsSize === one.keepsSize && keptBytes(other) === keptBytes(one))
    })
  })
}
