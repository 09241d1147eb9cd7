// Draws what a power loss discards, within what a file system model permits.
import {dirname} from 'node:path'
import {oneOf, type Random} from '../../../base/random.ts'
import type {FileSystemRules} from '../file-system-rules.ts'
import {type Kept, SECTOR} from '../lossy/durable-image.ts'
import {PAGE} from './contents.ts'
import {type Bounds, type FileHistory, newEndWithLastBlock} from './file-history.ts'
import type {NameChange} from './journal.ts'
import type {FilePlan} from './undo-data.ts'

/** The changes that are lost if they become durable in order. */
function drawLastNames(names: readonly NameChange[], kept: Kept, random: Random): NameChange[] {
  if (kept === 'all') return []
  return names.slice(kept === 'none' ? 0 : random.below(names.length + 1))
}

/** POSIX promises no order, so a later change can survive, unless it involves a path of one that is lost. */
export function drawAnyNames(names: readonly NameChange[], kept: Kept, random: Random): NameChange[] {
  const last = drawLastNames(names, kept, random)
  if (kept !== 'some' || random.below(2) === 0) return last
  const lostPaths = new Set<string>()
  const isAffected = (path: string): boolean =>
    lostPaths.has(path) || (dirname(path) !== path && isAffected(dirname(path)))
  return last.filter(({path, to = path}, i) => {
    if (i > 0 && !isAffected(path) && !isAffected(to) && random.below(2) === 0) return false
    lostPaths.add(path).add(to)
    return true
  })
}

/** Any of the file's resizes may be the last durable one, and its length may be durable before its data. */
export function drawPosixFile(history: FileHistory, kept: Kept, random: Random): FilePlan {
  if (kept === 'all') return {bounds: history.posixBounds(Infinity), length: history.size, isLost: () => false}
  if (kept === 'none') return {bounds: history.posixBounds(0), length: history.syncedLength, isLost: () => true}
  const bounds = history.posixBounds(oneOf(random, [0, ...history.resizes.map(resize => resize.change)]))
  const {minLength, maxLength} = bounds
  const isLost = drawUnits(oneOf(random, [PAGE, SECTOR]), random)
  switch (oneOf(random, ['prefix', 'prefix', 'zero tail', 'holes'] as const)) {
    case 'prefix':
      return {
        bounds,
        length: drawLength(minLength, maxLength, PAGE, random),
        isLost: at => at < minLength && isLost(at),
      }
    case 'zero tail': {
      const written = drawLength(minLength, maxLength, SECTOR, random)
      return {bounds, length: maxLength, isLost: at => (at < minLength ? isLost(at) : at >= written)}
    }
    case 'holes':
      return {bounds, length: maxLength, isLost}
  }
}

/** With a journal, a new block is written or not, and only blocks that were on the disk can be torn. */
export function drawJournalledFile(bounds: Bounds, rules: FileSystemRules, kept: Kept, random: Random): FilePlan {
  const {minLength, maxLength} = bounds
  if (kept === 'all') return {bounds, length: maxLength, isLost: () => false}
  if (kept === 'none') return {bounds, length: minLength, isLost: () => true}
  const length = drawLength(minLength, maxLength, PAGE, random)
  const [isPageLost, isUnitLost] = [drawUnits(PAGE, random), drawUnits(oneOf(random, [PAGE, SECTOR]), random)]
  const isDrawn = (at: number, isAllocated: boolean): boolean => (isAllocated ? isPageLost(at) : isUnitLost(at))
  const newEnd = newEndWithLastBlock(bounds)
  if (newEnd > bounds.newEnd && random.below(2) === 0) return {bounds: {...bounds, newEnd}, length, isLost: () => false}
  if (length === minLength) return {bounds, length, isLost: isDrawn}
  const pageStart = (at: number): number => at - (at % PAGE)
  const appended = pageStart(minLength)
  const written = pageStart(drawLength(minLength, length, PAGE, random))
  const isAppendLost = oneOf(random, [
    () => false,
    (at: number) => rules.allowsZeroTail && at >= written,
    (at: number) => (rules.allowsZeroTail || at < pageStart(length - 1)) && isPageLost(at),
  ])
  return {bounds, length, isLost: (at, isAllocated) => (at < appended ? isDrawn(at, isAllocated) : isAppendLost(at))}
}

/** One of the two lengths, or a multiple of `unit` between them if the file has grown. */
function drawLength(before: number, after: number, unit: number, random: Random): number {
  if (after <= before) return oneOf(random, [after, before])
  const first = Math.floor(before / unit)
  const end = (first + random.below(Math.ceil(after / unit) - first + 1)) * unit
  return Math.min(after, Math.max(before, end))
}

/** Loses each page or sector with a probability of one half. */
function drawUnits(unit: number, random: Random): (at: number) => boolean {
  const drawn = new Map<number, boolean>()
  return at => {
    const index = Math.floor(at / unit)
    const isLost = drawn.get(index) ?? random.below(2) === 0
    drawn.set(index, isLost)
    return isLost
  }
}
