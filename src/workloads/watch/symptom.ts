import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {WatchCall} from './keys.ts'

/** Those that show a wrong state of the store. */
export type StateKind = 'unexpected' | 'refused' | 'diverged' | 'reused' | 'lost' | 'wrong'

export type SubscriptionKind =
  | 'gap'
  | 'gap-at-compaction'
  | 'early'
  | 'duplicate'
  | 'reordered'
  | 'progress-ahead'
  | 'progress-behind'
  | 'stalled'

/** A broken rule. Several may have one cause. */
export interface Symptom {
  kind: StateKind | SubscriptionKind
  /** The lowest revision that it involves. */
  revision: number
  text: string
  /** The last one has shown it. */
  calls: WatchCall[]
  /** The permitted losses that explain it. */
  lost?: LostWrite[]
  /** Another symptom of the run is likely to describe the same cause better. */
  isVague?: boolean
}

/** ` on n2`, if the call went to one node. */
export function onNode({node}: WatchCall): string {
  return node === undefined ? '' : ` on n${node}`
}
