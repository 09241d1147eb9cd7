import {valueWords} from '../../judge/words.ts'
import type {KeyChange} from './client.ts'
import type {Group} from './group.ts'
import type {WatchCall} from './keys.ts'

export interface WatchAnomaly {
  kind: 'unexpected' | 'duplicate' | 'reordered' | 'moved' | 'gap' | 'stalled' | 'lost' | 'wrong' | 'reused'
  text: string
  /** The last one has shown it. */
  calls: WatchCall[]
  /** A loss of writes to this group can explain it. */
  group?: Group
}

/** `the deletion of b.a.1.x2`, `b.a.1.x2 = v7 (120 bytes)` */
export function changeWords({key, value, bytes}: KeyChange): string {
  return value === null
    ? `the deletion of ${valueWords(key)}`
    : `${valueWords(key)} = ${valueWords(value)} (${bytes} bytes)`
}
