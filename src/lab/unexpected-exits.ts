// A node that exits by itself is the finding. What the cluster then fails to do without it is only a consequence.

import type {NodeId} from '../base/ids.ts'
import {distinct} from '../base/lists.ts'
import {nodeNames} from '../base/node-names.ts'
import {isUnexpectedExit} from '../checks/definitions/process.ts'
import type {Evidence} from '../checks/evidence.ts'
import {excused, isExcusable} from '../checks/timeouts.ts'
import type {Verdict} from '../checks/verdict.ts'

export class UnexpectedExits {
  readonly #evidence: Pick<Evidence, 'exits' | 'starts'>
  readonly #check: () => void
  /** How many of them the verdicts have named. */
  #reported = 0

  /** `check` adds the verdict of the check of exits to the run. */
  constructor(evidence: Pick<Evidence, 'exits' | 'starts'>, check: () => void) {
    this.#evidence = evidence
    this.#check = check
  }

  /** Reports the exits that no verdict has named yet, unless all are of nodes in `except`. Returns whether it has. */
  reportNew({except}: {except?: ReadonlySet<NodeId>} = {}): boolean {
    const unnamed = this.#evidence.exits.filter(isUnexpectedExit).slice(this.#reported)
    if (unnamed.every(({node}) => except?.has(node))) return false
    this.#check()
    return true
  }

  /**
   * Takes each verdict before it is added. A timeout proves nothing while a node is missing that has exited, so it
   * becomes unknown, and the exit is reported in its place.
   */
  review(verdict: Verdict, stepBeganMs: number | undefined): Verdict {
    if (verdict.check === 'no-unexpected-exit' && verdict.result === 'fail') this.#reported = this.#count
    const exited = isExcusable(verdict, 'node exited') ? exitedNodes(this.#evidence, stepBeganMs) : []
    if (exited.length === 0) return verdict
    this.reportNew()
    return excused(verdict, 'node exited', exitWords(exited))
  }

  get #count(): number {
    return this.#evidence.exits.filter(isUnexpectedExit).length
  }
}

/** The nodes that have exited unexpectedly, and were not started again before `sinceMs`. */
export function exitedNodes({exits, starts}: Pick<Evidence, 'exits' | 'starts'>, sinceMs = Infinity): NodeId[] {
  const wasStarted = (incarnation: string): boolean =>
    starts.some(({previous, orderedAtMs}) => previous === incarnation && orderedAtMs < sinceMs)
  const exited = exits.filter(exit => isUnexpectedExit(exit) && !wasStarted(exit.incarnation))
  return distinct(exited.map(({node}) => node))
}

export function exitWords(nodes: readonly NodeId[]): string {
  return `${nodeNames(nodes)} had exited unexpectedly`
}
