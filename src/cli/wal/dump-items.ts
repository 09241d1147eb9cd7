// Finds the items of one log that `wal dump` prints.
import {UsageError} from '../../base/errors.ts'
import {LastItems} from '../../base/last-items.ts'
import type {DiskList} from '../../engines/api.ts'
import {itemsInFile, listsOf} from '../../engines/disk/items.ts'
import type {DecodedItem, DecodedLog} from '../../engines/disk/reader.ts'
import {sanitise} from '../render/sanitise.ts'
import {containsByte} from './selection.ts'

/** With `--tail`, a log up to this size is still read in full, which also verifies it. */
const SHORT_BYTES = 8 * 1024 * 1024

/** It is called for every item that is read. It returns a promise only if it has to search the item. */
export type IsWanted = (item: DecodedItem) => boolean | Promise<boolean>

/** A HardState that is stored outside the log comes last. */
export function* allItems(log: DecodedLog): Generator<DecodedItem> {
  let isInLog = false
  for (const item of log.items) {
    isInLog ||= item.kind === 'HardState'
    yield item
  }
  if (!isInLog) yield* separateHardState(log)
}

function separateHardState(log: DecodedLog): DecodedItem[] {
  // A log with `segments` has its HardStates among its items, or in a file that is dumped by itself.
  const hardState = log.segments ? undefined : log.hardState
  return hardState ? [{kind: 'HardState', ...hardState}] : []
}

/** The last wanted items. `isWhole`: every item of the log was read. */
export async function lastItems(
  log: DecodedLog,
  count: number,
  isWanted: IsWanted,
): Promise<{items: DecodedItem[]; isWhole: boolean}> {
  const bytes = log.segments?.reduce((sum, segment) => sum + segment.bytes, 0) ?? Infinity
  const parts = listsOf(log)
    .toReversed()
    .map(list => (bytes > SHORT_BYTES && list.fromEnd ? list.fromEnd() : [list]))
  let found: DecodedItem[] = []
  let hasHardState = false
  let isWhole = true
  for (const part of inTurn(parts)) {
    if (found.length >= Math.max(1, count) && bytes > SHORT_BYTES) {
      isWhole = false
      break
    }
    const last = new LastItems<DecodedItem>(Math.max(1, count) - found.length)
    for (const item of part) {
      hasHardState ||= item.kind === 'HardState'
      const wanted = isWanted(item)
      if (wanted === true || (wanted && (await wanted))) last.add(item)
    }
    found = last.items.concat(found)
  }
  for (const item of hasHardState ? [] : separateHardState(log))
    if ((isWhole || !found.some(({file}) => file === item.file)) && (await isWanted(item))) found.push(item)
  return {items: found.slice(Math.max(0, found.length - count)), isWhole}
}

function* inTurn(lists: ReadonlyArray<Iterable<DiskList<DecodedItem>>>): Generator<Iterable<DecodedItem>> {
  for (const parts of lists) yield* parts
}

/** The selected items that hold a byte position, in any file. */
export function* itemsAt(
  log: DecodedLog,
  at: number,
  isSelected: (item: DecodedItem) => boolean,
): Generator<DecodedItem> {
  if (!log.segments || !log.showsNeighbours) {
    for (const item of allItems(log)) if (containsByte(item, at) && isSelected(item)) yield item
    return
  }
  const files = log.segments.filter(segment => segment.bytes > at)
  if (files.length === 0) throw new UsageError(`No segment of ${sanitise(log.group)} contains byte ${at}.`)
  for (const {file} of files) {
    let before: DecodedItem | undefined
    let isFound = false
    for (const item of itemsInFile(log, file)) {
      if (!isSelected(item)) continue
      const holds = containsByte(item, at)
      if (holds && before) yield before
      if (holds || isFound) yield item
      if (isFound) break
      isFound = holds
      before = item
    }
  }
}
