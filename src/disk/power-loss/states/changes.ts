// The smallest things that a power loss can lose or keep: an operation, one page or sector of a write, a file's length.
import type {ChangePart} from '../../../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {RULES} from '../file-system-rules.ts'
import type {DiskHistory} from './disk-history.ts'
import {
  allowedLoss,
  type Loss,
  losableSteps,
  NOTHING,
  ONLY_LAST_BLOCK,
  ONLY_LENGTH,
  type Range,
  type Remainder,
  withoutRange,
} from './loss.ts'
import {PAGE_BYTES, SECTOR_BYTES} from './sparse-file.ts'
import {grows, isWrite, type Step, truncatesIntoBlock} from './step.ts'

export interface Change {
  step: Step
  /** Absent: the whole operation. */
  part?: ChangePart
}

const BYTES = {page: PAGE_BYTES, sector: SECTOR_BYTES}

/** How many parts of each unit a step has. A unit that would only repeat a larger one has none. */
export function partCounts(step: Step, fileSystem: FileSystemModel): Array<[ChangePart['unit'], number]> {
  if (!isWrite(step)) return truncatesIntoBlock(step) ? [['last block', 1]] : []
  if (step.operation.isAtomic) return []
  const {from, to} = rangeOf(step)
  const {hasJournal} = RULES[fileSystem]
  const pages = unitsIn({from, to}, PAGE_BYTES)
  // With a journal, a new block appears whole or not at all.
  const sectors = unitsIn({from, to: hasJournal ? Math.min(to, step.newBlocksFrom) : to}, SECTOR_BYTES)
  const lengths = unitsIn({from: Math.max(from, step.sizeBefore), to}, hasJournal ? PAGE_BYTES : SECTOR_BYTES)
  const counts: Array<[ChangePart['unit'], number]> = [
    // An append without its only page leaves zeros.
    ['page', pages > 1 || grows(step) ? pages : 0],
    ['sector', sectors > 1 ? sectors : 0],
    ['length', lengths],
  ]
  return counts.filter(([, count]) => count > 0)
}

export function* changesOf(step: Step, fileSystem: FileSystemModel): Generator<Change> {
  yield {step}
  for (const [unit, count] of partCounts(step, fileSystem))
    for (let index = 0; index < count; index++) yield {step, part: {unit, index}}
}

/**
 * The smallest loss that has this change. A later write to the same sectors would take it to the disk, so that write
 * loses them too. `losable` may have a synchronous write that is in progress.
 */
export function lostAlone({history, cut, fileSystem, losable}: PowerLoss, {step: target, part}: Change): Loss {
  const isLater = (step: Step): boolean => isWrite(step) && step.inode === target.inode && step.index > target.index
  const choose = (step: Step): Remainder | undefined => {
    if (!isWrite(target)) return step !== target ? undefined : part ? ONLY_LAST_BLOCK : NOTHING
    if (step !== target && !isLater(step)) return undefined
    if (part?.unit === 'length') return endingAt(step, lengthBefore(target, part, fileSystem))
    const range = part ? rangeOfPart(target, part) : rangeOf(target)
    // Without a journal a new block can be torn, but a later write to it would still take all of it to the disk.
    const isInPages = (RULES[fileSystem].hasJournal || step !== target) && range.to > target.newBlocksFrom
    const rest = withoutRange(step, aligned(range, isInPages ? PAGE_BYTES : SECTOR_BYTES))
    return rest === ONLY_LENGTH && !part ? NOTHING : rest
  }
  return allowedLoss(history, cut, fileSystem, losable, choose)
}

/** The largest loss that lacks this change. A write also keeps the creation of its file, or no disk would show it. */
export function keptAlone({history, cut, fileSystem, losable}: PowerLoss, {step: target, part}: Change): Loss {
  const createsFile = ({operation, inode}: Step): boolean =>
    isWrite(target) && operation.kind === 'create' && inode === target.inode
  const others = new Set(losableSteps(history, cut, fileSystem, step => step === target || createsFile(step)))
  const ofPart =
    part && isWrite(target) && (part.unit === 'length' ? ONLY_LENGTH : only(target, rangeOfPart(target, part)))
  const choose = (step: Step): Remainder | undefined =>
    step === target ? ofPart || undefined : others.has(step) ? NOTHING : undefined
  return allowedLoss(history, cut, fileSystem, losable, choose)
}

export interface PowerLoss {
  history: DiskHistory
  cut: number
  fileSystem: FileSystemModel
  losable: readonly Step[]
}

function rangeOf({operation: {at, length}}: Step): Range {
  return {from: at, to: at + length}
}

function unitsIn({from, to}: Range, bytes: number): number {
  return from < to ? Math.ceil(to / bytes) - Math.floor(from / bytes) : 0
}

function aligned({from, to}: Range, bytes: number): Range {
  return {from: Math.floor(from / bytes) * bytes, to: Math.ceil(to / bytes) * bytes}
}

function overlap(step: Step, range: Range): Range | undefined {
  const from = Math.max(rangeOf(step).from, range.from)
  const to = Math.min(rangeOf(step).to, range.to)
  return from < to ? {from, to} : undefined
}

/** The same write of another node or run may be shorter, so an index beyond its end means its last part. */
function rangeOfPart(step: Step, {unit, index}: ChangePart): Range {
  const whole = rangeOf(step)
  const bytes = BYTES[unit === 'sector' ? unit : 'page']
  const from = aligned(whole, bytes).from + Math.min(index, unitsIn(whole, bytes) - 1) * bytes
  return overlap(step, {from, to: from + bytes}) ?? whole
}

/** The length of a file grows with each page of an append. */
function lengthBefore(step: Step, {index}: ChangePart, fileSystem: FileSystemModel): number {
  const bytes = RULES[fileSystem].hasJournal ? PAGE_BYTES : SECTOR_BYTES
  const added = {from: Math.max(rangeOf(step).from, step.sizeBefore), to: rangeOf(step).to}
  const nth = Math.min(index, unitsIn(added, bytes) - 1)
  return nth > 0 ? aligned(added, bytes).from + nth * bytes : step.sizeBefore
}

function endingAt(step: Step, length: number): Remainder | undefined {
  return only(step, {from: 0, to: length})
}

/** Undefined: the range has all of the write. */
function only(step: Step, range: Range): Remainder | undefined {
  const part = overlap(step, range)
  if (!part) return NOTHING
  return part.to - part.from === step.operation.length ? undefined : {...part, keepsSize: false}
}
