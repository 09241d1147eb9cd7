import {valueWords} from '../../checks/words.ts'
import type {KeyChange} from './client.ts'
import type {Step} from './group.ts'
import type {WatchCall} from './keys.ts'

export interface WatchAnomaly {
  kind:
    | 'unexpected'
    | 'duplicate'
    | 'reordered'
    | 'moved'
    | 'gap'
    | 'gap-at-compaction'
    | 'stalled'
    | 'lost'
    | 'wrong'
    | 'reused'
  text: string
  /** The last one has shown it. */
  calls: WatchCall[]
  /** A loss explains it if it explains each of these. Without any, no loss does. */
  conditions?: LossCondition[]
}

/** It holds if any of its parts does. */
export interface LossCondition {
  /** One of these calls was lost. With `change`, that change is gone. */
  lost?: Array<{call: WatchCall; change?: KeyChange}>
  /** This write got a revision that a lost write had reached. */
  renumbered?: Step
}

/** `the deletion of b.a.1.x2`, `b.a.1.x2 = v7 (120 bytes)` */
export function changeWords({key, value, bytes}: KeyChange): string {
  return value === null
    ? `the deletion of ${valueWords(key)}`
    : `${valueWords(key)} = ${valueWords(value)} (${bytes} bytes)`
}
