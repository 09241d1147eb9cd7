// The line that shows how far a search has got.

import type {CrashCoverage} from '../../../base/contracts/crash-search.ts'
import {count} from '../../../base/plural.ts'
import {timeLeftWords} from '../../../base/time-left.ts'
import {formatCount} from '../../../base/units.ts'
import {findingsWords} from '../../findings-words.ts'
import type {SearchState} from '../search-state.ts'

/** The first crashes are slower than the later ones, so the time left is shown only after this share of them. */
const DONE_SHARE_MIN = 0.05

/** `1,204 of about 2,300 crashes, 12 s left, 1 finding`. It fits 80 columns. */
export function progressOf(
  {ledger, timeLeft, budget, pool, options, results}: SearchState,
  findings: number,
  suspects = 0,
): string {
  const limitMs = options.forMs === undefined ? Infinity : Math.max(0, budget.limitMs - budget.elapsedMs)
  const join = (work: string, leftMs: number): string =>
    [work, ...(leftMs < Infinity ? [timeLeftWords(leftMs)] : []), findingsWords(findings, suspects)].join(', ')
  if (ledger.pending === 0) {
    const {states, screened} = results.counts
    return join(`required work done, ${count(states + screened, 'crash state')}`, limitMs)
  }
  const done = ledger.size - ledger.pending
  const estimateMs = done >= DONE_SHARE_MIN * ledger.size ? timeLeft.ofSearch(pool.concurrency) : Infinity
  return join(doneWords(done, ledger.size), Math.min(limitMs, estimateMs))
}

/** The same for a search that has ended early. */
export function progressAtEnd({work}: CrashCoverage): string {
  const sum = (items: typeof work): number => items.reduce((total, item) => total + (item.count ?? 1), 0)
  return doneWords(sum(work.filter(({result}) => result !== 'open')), sum(work))
}

/** The total is an estimate, because each new recovery adds crashes. */
function doneWords(done: number, total: number): string {
  return `${formatCount(done)} of about ${formatCount(total)} crashes`
}
