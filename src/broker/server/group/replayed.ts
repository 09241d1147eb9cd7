import type {AppliedState} from '../../../base/contracts/node-state.ts'
import type {Index} from '../../../base/ids.ts'

const ENTRIES = 16

/**
 * The states that a restarted group passes through at the end of its recovered log. An only voter has no peer to be
 * compared with, and applies a new entry as soon as it starts. These show it at the indexes that it last reported.
 */
export class ReplayedStates {
  readonly states: AppliedState[] = []
  readonly #lastIndex: Index

  /** `lastIndex`: of the recovered log. */
  constructor(lastIndex: Index) {
    this.#lastIndex = lastIndex
  }

  includes(index: Index): boolean {
    return index > 0 && index <= this.#lastIndex && index > this.#lastIndex - ENTRIES
  }
}
