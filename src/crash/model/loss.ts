// Which losses a file system allows.
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../contracts/power-loss.ts'
import {type FileSystemRules, RULES} from '../../io/file-system-rules.ts'
import type {DiskHistory} from './disk-history.ts'
import type {Inode} from './image.ts'
import {PAGE_BYTES} from './sparse-file.ts'
import {changesData, grows, isWrite, type Step} from './step.ts'

/** The part of a change that reaches the disk: the bytes from `from` up to `to`, and possibly the file's new length. */
export interface Remainder {
  from: number
  to: number
  keepsSize: boolean
}

/** The steps that do not survive whole, in their order. The first is the cause of the others. */
export type Loss = ReadonlyMap<Step, Remainder>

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

/** The index of the step from which this file system can no longer lose this one. Infinity: never. */
export function persistedAt(step: Step, fileSystem: FileSystemModel): number {
  return Math.min(step.durableAt, step.committedAt[fileSystem] ?? Infinity)
}

/** The steps that a power loss at the cut can undo while those for which `keeps` is true survive. */
export function losableSteps(
  history: DiskHistory,
  cut: number,
  fileSystem: FileSystemModel,
  keeps: (step: Step) => boolean,
): Step[] {
  const losable: Step[] = []
  const needed = new Set<number>()
  let journalEnd = -1
  for (let index = cut - 1; index >= 0; index--) {
    const step = history.steps[index]
    if (persistedAt(step, fileSystem) < cut) continue
    if (needed.has(index) || (index <= journalEnd && !isWrite(step)) || keeps(step)) {
      for (const earlier of step.follows) needed.add(earlier)
      if (RULES[fileSystem].hasJournal) journalEnd = Math.max(journalEnd, step.journalPosition)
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
  const rules = RULES[fileSystem]
  const loss = new Map<Step, Remainder>()
  let firstLostEntry = Infinity
  for (const step of losable) {
    const chosen = choose(step)
    const isDependent = step.journalPosition >= firstLostEntry || step.follows.some(i => loss.has(history.steps[i]))
    const remainder = isDependent && chosen !== ONLY_LAST_BLOCK ? NOTHING : chosen
    if (!remainder) continue
    loss.set(step, remainder)
    if (rules.hasJournal && !isWrite(step)) firstLostEntry = Math.min(firstLostEntry, step.index)
  }
  if (rules.hasJournal) adjustWrites(history, cut, fileSystem, loss)
  return loss
}

/** Replaces the remainders of writes that this file system cannot leave. */
function adjustWrites(
  history: DiskHistory,
  cut: number,
  fileSystem: FileSystemModel,
  loss: Map<Step, Remainder>,
): void {
  const rules = RULES[fileSystem]
  const [first] = loss.keys()
  /** The files whose length a later step has set. */
  const sized = new Set<Inode>()
  let journalEnd = history.committedUpTo(cut, fileSystem)
  for (let index = cut - 1; index >= (first?.index ?? cut); index--) {
    const step = history.steps[index]
    const wanted = loss.get(step)
    let left = wanted && isTorn(wanted) ? inWholeBlocks(step, wanted, rules) : wanted
    if (left && grows(step) && !sized.has(step.inode)) {
      const hasTail = left.from < left.to && left.to === step.operation.at + step.operation.length
      if (rules.flushesReplacements && step.flushedAt <= journalEnd) left = withSize(left, true)
      else if (!rules.allowsZeroTail && !hasTail) left = withSize(left, false)
    }
    if (left && left !== wanted) loss.set(step, left)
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
  const {keepsSize} = remainder
  const setsLength = grows(step) && !(keepsSize && allowsZeroTail)
  const wholeFrom = Math.min(step.newBlocksFrom, setsLength ? step.sizeBefore : Infinity)
  const align = (offset: number, round: (pages: number) => number): number =>
    offset <= Math.max(at, wholeFrom) || offset >= at + length ? offset : round(offset / PAGE_BYTES) * PAGE_BYTES
  const [from, to] = [align(remainder.from, Math.ceil), align(remainder.to, Math.floor)]
  return from < to ? {from, to, keepsSize} : {from: at, to: at, keepsSize}
}

/** The largest allowed part of `loss` in which the steps for which `keeps` is true survive whole. It may be empty. */
export function restrictLoss(
  history: DiskHistory,
  cut: number,
  loss: Loss,
  fileSystem: FileSystemModel,
  keeps: (step: Step) => boolean,
): Loss {
  const survives = (step: Step): boolean => !loss.has(step) || keeps(step)
  const losable = losableSteps(history, cut, fileSystem, survives)
  const last = history.steps[cut - 1]
  // The power can fail during a synchronous write.
  if (last?.operation.isSynced && !survives(last)) losable.push(last)
  return allowedLoss(history, cut, fileSystem, losable, step => loss.get(step))
}

/** The file systems that allow exactly this loss. */
export function fileSystemsOf(history: DiskHistory, cut: number, loss: Loss): FileSystemModel[] {
  return FILE_SYSTEM_MODELS.filter(fileSystem => {
    if (fileSystem === 'posix') return true
    const allowed = restrictLoss(history, cut, loss, fileSystem, () => false)
    for (const [step, {from, to, keepsSize}] of loss) {
      const other = allowed.get(step)
      if (other?.keepsSize !== keepsSize || other.to - other.from !== to - from) return false
    }
    return true
  })
}
