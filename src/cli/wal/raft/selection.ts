import type {Seen} from '../../../engines/wal/walk.ts'
import {indexOf, kindOf} from '../../render/wal-row.ts'
import {type Selection, selectsIndex} from '../selection.ts'

/** Damage is always shown. */
export function isWanted(seen: Seen, selection: Selection): boolean {
  if (seen.seen === 'invalid') return true
  return selection.kinds.has(kindOf(seen)) && selectsIndex(selection, indexOf(seen))
}
