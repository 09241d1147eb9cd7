// What a write does to its file, as far as the trace shows that.
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import {changesData, isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {empties, laterOnFile, WINDOW} from './patterns.ts'

/** Only so many of the last renames before a crash may have reused a file. */
const RENAMES_MAX = 4

function endOf({operation: {at, length}}: Step): number {
  return at + length
}

/** Does the second step write the bytes that follow those of the first? */
export function isContinuedBy(one: Step | undefined, next: Step | undefined): boolean {
  return one !== undefined && next !== undefined && isWrite(one) && isWrite(next) && endOf(one) === next.operation.at
}

/** The changes that fill a file after its creation or truncation, until they are synced or the file is renamed. */
export function contentsAfter(disk: DiskHistory, emptied: Step): Step[] {
  const later = laterOnFile(disk, emptied)
  const firstWrite = later.findIndex(isWrite)
  const end = later.findIndex((step, at) => at > firstWrite && (isSync(step.operation) || step.entries.length > 0))
  return (end < 0 ? later : later.slice(0, end)).filter(changesData)
}

/** The last creation or truncation of the file of this write, if the file has been given no synced data since. */
export function emptiedFor(disk: DiskHistory, write: Step): Step | undefined {
  const emptied = disk.steps
    .slice(Math.max(0, write.index - WINDOW), write.index)
    .findLast(step => step.inode === write.inode && (empties(step) || step.operation.kind === 'create'))
  return emptied && contentsAfter(disk, emptied).includes(write) ? emptied : undefined
}

/** The changes that overwrite a file from its first byte to its new end, if this write is one of them. */
export function rewriteWith(disk: DiskHistory, write: Step): Step[] | undefined {
  if (!isWrite(write)) return undefined
  const onFile = disk.steps
    .slice(Math.max(0, write.index - WINDOW), write.index + WINDOW)
    .filter(step => step.inode === write.inode && isChange(step))
  let first = onFile.indexOf(write)
  let last = first
  while (onFile[first].operation.at > 0 && isContinuedBy(onFile[first - 1], onFile[first])) first--
  while (isContinuedBy(onFile[last], onFile[last + 1])) last++
  const {operation, sizeBefore, index, inode} = onFile[first]
  const next = onFile.at(last + 1)?.operation
  const isCutOff = next?.kind === 'truncate' && next.at === endOf(onFile[last])
  // A preallocated log is also written from its beginning, but it has only zeros there.
  const hadData = sizeBefore > 0 && disk.imageAt(index).file(inode).page(0).some(Boolean)
  const isWhole = operation.at === 0 && (isCutOff || endOf(onFile[last]) >= sizeBefore)
  return isWhole && hadData ? onFile.slice(first, last + (isCutOff ? 2 : 1)) : undefined
}

/** Says whether the write replaces earlier data. A write to a preallocated log replaces only zeros. */
export function overwritesData(disk: DiskHistory, write: Step): boolean {
  const {index, inode, operation, sizeBefore} = write
  if (!isWrite(write) || endOf(write) > sizeBefore) return false
  const last = endOf(write) - 1
  const page = disk
    .imageAt(index)
    .file(inode)
    .page(Math.floor(last / PAGE_BYTES))
  const end = (last % PAGE_BYTES) + 1
  return page.subarray(Math.max(0, end - operation.length), end).some(byte => byte !== 0)
}

/**
 * Finds a file that gets a new name and is overwritten from its beginning, as a recycled segment is. Returns the step
 * before the cut with which the last such use begins: the rename, or a new header that precedes it.
 */
export function reuseBefore(disk: DiskHistory, cut: number, {inode}: Step): Step | undefined {
  const renames = disk.steps.slice(0, cut).filter(step => step.operation.kind === 'rename' && isChange(step))
  const startsAgain = (step: Step | undefined): step is Step =>
    step !== undefined && step.operation.at < Math.min(PAGE_BYTES, step.sizeBefore) && overwritesData(disk, step)
  const startOfReuse = (rename: Step): Step | undefined => {
    const isOfFile = (step: Step): boolean => step.inode === rename.inode && changesData(step)
    const before = disk.steps.slice(0, rename.index).findLast(isOfFile)
    if (startsAgain(before)) return before
    return startsAgain(disk.steps.slice(rename.index).find(isOfFile)) ? rename : undefined
  }
  const candidates = [renames.findLast(rename => rename.inode === inode), ...renames.slice(-RENAMES_MAX).reverse()]
  return candidates.map(rename => rename && startOfReuse(rename)).find(Boolean)
}
