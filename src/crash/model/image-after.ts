import type {DiskHistory} from './disk-history.ts'
import type {Image, Inode} from './image.ts'
import {type Loss, NOTHING, ONLY_LENGTH, type Remainder} from './loss.ts'
import {PAGE_BYTES, SECTOR_BYTES} from './sparse-file.ts'
import {applyStep, grows, isWrite, type Step} from './step.ts'

/** For each sector of a file, the index of the last surviving write that takes it to the disk. */
type WrittenSectors = Map<number, number>

/** The disk after a power loss at the cut. */
export function imageAfter(history: DiskHistory, cut: number, loss: Loss): Image {
  const remainderOf = (step: Step): Remainder | undefined =>
    loss.get(step) ?? (step.failedAt >= cut ? undefined : step.durableAt < cut ? ONLY_LENGTH : NOTHING)
  const written = sectorsWrittenAfterLoss(history, cut, step => remainderOf(step) !== undefined)
  return history.imageAt(cut, (image, step) => {
    const remainder = remainderOf(step)
    const {at, length, data} = step.operation
    if (!remainder) return applyStep(image, step)
    if (!isWrite(step) || !data) return
    const file = image.file(step.inode)
    const keep = (start: number, end: number): void => {
      const [from, to] = [Math.max(start, at), Math.min(end, at + length)]
      if (from < to) file.write(from, data.subarray(from - at, to - at))
    }
    keep(remainder.from, remainder.to)
    if (remainder.keepsSize) file.extend(at + length)
    const sectors = written.get(step.inode)
    if (!sectors?.size) return
    for (let sector = Math.floor(at / SECTOR_BYTES); sector * SECTOR_BYTES < at + length; sector++)
      if ((sectors.get(sector) ?? -1) > step.index) keep(sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES)
  })
}

/** A write takes earlier data in its pages to the disk. Only an unsynced overwrite can be torn at its own sectors. */
function sectorsWrittenAfterLoss(
  {steps}: DiskHistory,
  cut: number,
  isLost: (step: Step) => boolean,
): Map<Inode, WrittenSectors> {
  const files = new Map<Inode, WrittenSectors>()
  for (const step of steps.slice(0, cut)) {
    if (!isWrite(step)) continue
    const sectors = files.get(step.inode)
    if (isLost(step)) files.set(step.inode, sectors ?? new Map())
    else if (sectors) {
      const {at, length} = step.operation
      const added = steps[step.journalPosition]
      const isOverwrite = !grows(step) && (!added || added.durableAt < cut)
      const unit = isOverwrite && step.durableAt >= cut ? SECTOR_BYTES : PAGE_BYTES
      const end = Math.ceil((at + length) / unit) * unit
      for (let from = at - (at % unit); from < end; from += SECTOR_BYTES) sectors.set(from / SECTOR_BYTES, step.index)
    }
  }
  return files
}
