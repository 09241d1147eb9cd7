// The table of what `verify all --for` has reached.
import {oneLine} from '../base/one-line.ts'
import {hanging} from '../base/wrap.ts'
import type {ReachRow} from './report.ts'

/** Three cells for each row. A cell that equals the one above it is empty. */
export function reachCells(rows: readonly ReachRow[]): string[][] {
  return rows.map(({of, isReached, what, why}, at) => {
    const isSameGroup = rows[at - 1]?.of === of
    const isSameResult = isSameGroup && rows[at - 1].isReached === isReached
    const text = oneLine(`${what.join(', ')}${why === undefined ? '' : ` (${why})`}`)
    return [isSameGroup ? '' : of, isSameResult ? '' : isReached ? 'reached' : 'not reached', text]
  })
}

export function reachLines(rows: readonly ReachRow[], columns: number | undefined): string[] {
  return reachCells(rows).flatMap(([of, result, text]) => hanging(of.padEnd(8) + result.padEnd(13), text, columns))
}
