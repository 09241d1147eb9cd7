import {type Program, programOf} from './commands.ts'
import type {LogItem, LogStore} from './store.ts'

/** The items that are read in order to recognise the program. */
const SAMPLE = 200

/** What the last items of a log show. */
export interface LogEnd {
  /** Of the last entry, even if that cannot be read; 0 for none. */
  index: number
  /** Of the last entry that can be read. */
  term: number
  program?: Program
}

export function hasEntries(store: LogStore): boolean {
  const isEntry = (item: LogItem): boolean =>
    'problem' in item ? (item.unreadable?.to ?? 0) > 0 : !item.isTruncated && item.index > 0
  for (const part of store.parts(true)) if (part.some(isEntry)) return true
  return false
}

export function endOf(store: LogStore | undefined): LogEnd {
  const end: LogEnd = {index: 0, term: 0}
  let seen = 0
  for (const part of store?.parts(true) ?? []) {
    for (const item of part
      .filter(one => !('isTruncated' in one && one.isTruncated))
      .slice(-SAMPLE)
      .reverse())
      if ('problem' in item) end.index = Math.max(end.index, item.unreadable?.to ?? 0)
      else {
        end.index = Math.max(end.index, item.index)
        end.term ||= item.term
        if (item.type === 0) end.program ??= programOf(item.data)
      }
    seen += part.length
    if (end.index > 0 && (end.program || seen >= SAMPLE)) break
  }
  return end
}
