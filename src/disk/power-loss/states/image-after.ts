import type {DiskHistory} from './disk-history.ts'
import type {Image, Inode} from './image.ts'
import {keptRanges, type Loss, NOTHING, ONLY_LAST_BLOCK, ONLY_LENGTH, type Range, type Remainder} from './loss.ts'
import {PAGE_BYTES, SECTOR_BYTES, type SparseFile} from './sparse-file.ts'
import {applyStep, changesData, grows, isWrite, type Step} from './step.ts'

/** For each sector of a file, the index of the last surviving write that takes it to the disk. */
type WrittenSectors = Map<number, number>

/** What survives of a file's changes after its first lost one. */
interface Survivors {
  sectors: WrittenSectors
  /** The latest change of its length or blocks that they depend on. */
  journalPosition: number
  lastResize?: Step
}

/** The disk after a power loss at the cut. */
export function imageAfter(history: DiskHistory, cut: number, loss: Loss): Image {
  const remainderOf = (step: Step): Remainder | undefined =>
    loss.get(step) ?? (step.failedAt >= cut ? undefined : step.durableAt < cut ? ONLY_LENGTH : NOTHING)
  const survivors = survivorsAfterLoss(history, cut, remainderOf)
  const lastBlocks = new Map<Inode, Range | undefined>()
  return history.imageAt(cut, (image, step) => {
    const remainder = remainderOf(step)
    const {at, length, data} = step.operation
    if (!remainder) return applyStep(image, step)
    if (step.operation.kind === 'truncate' && at < (lastBlocks.get(step.inode)?.to ?? Infinity))
      lastBlocks.set(
        step.inode,
        remainder === ONLY_LAST_BLOCK ? zeroRestOfBlock(image.file(step.inode), at) : undefined,
      )
    if (!isWrite(step) || !data) return
    const file = image.file(step.inode)
    const keep = (start: number, end: number): void => {
      const from = Math.max(start, at)
      const to = Math.min(end, at + length)
      if (from < to) file.write(from, data.subarray(from - at, to - at))
    }
    for (const {from, to} of keptRanges(remainder)) keep(from, to)
    const block = lastBlocks.get(step.inode)
    if (block) keep(block.from, block.to)
    if (remainder.keepsSize) file.extend(at + length)
    const later = survivors.get(step.inode)
    if (!later?.sectors.size) return
    // An overwrite of older bytes does not make the file longer.
    const end = later.journalPosition < step.index ? Math.min(file.size, at + length) : at + length
    for (let from = at - (at % SECTOR_BYTES); from < end; from += SECTOR_BYTES)
      if ((later.sectors.get(from / SECTOR_BYTES) ?? -1) > step.index) keep(from, Math.min(from + SECTOR_BYTES, end))
  })
}

/** Returns the part of that block that is within the file. Undefined: the block is not on the disk. */
function zeroRestOfBlock(file: SparseFile, at: number): Range | undefined {
  const page = Math.floor(at / PAGE_BYTES)
  if (!file.isStored(page)) return undefined
  const to = Math.min(file.size, (page + 1) * PAGE_BYTES)
  file.zero(at, to)
  return {from: page * PAGE_BYTES, to}
}

/**
 * A write takes earlier data in its sectors to the disk. It takes the whole page if it is synced, if the block is new,
 * or if the file's length depends on it.
 */
function survivorsAfterLoss(
  {steps}: DiskHistory,
  cut: number,
  remainderOf: (step: Step) => Remainder | undefined,
): Map<Inode, Survivors> {
  const files = new Map<Inode, Survivors>()
  for (const step of steps.slice(0, cut)) {
    if (!changesData(step)) continue
    const file = files.get(step.inode)
    const remainder = remainderOf(step)
    if (remainder) {
      if (file) markKeptParts(file, step, remainder)
      else files.set(step.inode, {sectors: new Map(), journalPosition: -1})
    } else if (file) {
      const {kind, at, length, keepsSize} = step.operation
      file.journalPosition = Math.max(file.journalPosition, step.journalPosition)
      if (isWrite(step)) markWritten(file.sectors, step, step.durableAt < cut ? 0 : step.newBlocksFrom)
      if (kind === 'truncate' || (!keepsSize && at + length > step.sizeBefore)) file.lastResize = step
    }
  }
  for (const {sectors, lastResize} of files.values())
    if (lastResize && grows(lastResize)) markWritten(sectors, lastResize, 0)
  return files
}

function markKeptParts(file: Survivors, step: Step, remainder: Remainder): void {
  const {at, length} = step.operation
  const isEdge = (offset: number): boolean => offset % PAGE_BYTES === 0 || offset === at || offset === at + length
  for (const range of keptRanges(remainder).filter(({from, to}) => from < to)) {
    file.journalPosition = Math.max(file.journalPosition, step.journalPosition)
    markWritten(file.sectors, step, isEdge(range.from) && isEdge(range.to) ? step.newBlocksFrom : Infinity, range)
  }
}

function markWritten(
  sectors: WrittenSectors,
  {index, operation: {at, length}}: Step,
  wholePagesFrom: number,
  {from, to}: Range = {from: at, to: at + length},
): void {
  const [first, last] = [from, to - 1].map(offset => (offset < wholePagesFrom ? SECTOR_BYTES : PAGE_BYTES))
  const end = Math.ceil(to / last) * last
  for (let sector = (from - (from % first)) / SECTOR_BYTES; sector * SECTOR_BYTES < end; sector++)
    sectors.set(sector, Math.max(index, sectors.get(sector) ?? -1))
}
