// The last line of every run, search and batch. It begins with the verdict.
import {oneLine} from '../base/one-line.ts'
import {wrapWords} from '../base/wrap.ts'
import type {Report} from './report.ts'
import {WORD} from './text.ts'

type Ended = Pick<Report, 'result' | 'partial' | 'loss'>

/**
 * `PASS: 80 passed, 0 failed, 0 unknown; not tested: io_uring`. The parts that do not fit into `columns` are printed
 * above that line, so that the very last line still begins with the verdict. The later parts qualify the verdict, so
 * they are the ones that stay beside it.
 */
export function lastLines(ended: Ended, parts: ReadonlyArray<string | false | undefined>, columns?: number): string[] {
  const lineOf = (some: readonly string[]): string => [verdictWord(ended), some.join('; ')].filter(Boolean).join(': ')
  const all = parts.flatMap(one => (one ? oneLine(one) : []))
  const beside: string[] = []
  for (const part of all.toReversed())
    if (lineOf([part, ...beside]).length <= (columns ?? Infinity)) beside.unshift(part)
  const above = all.filter(part => !beside.includes(part))
  return [...(above.length > 0 ? wrapWords(above.join('; '), columns) : []), lineOf(beside)]
}

/** A permitted loss is never shown as a pass. */
function verdictWord({result, partial, loss}: Ended): string {
  if (result === 'fail') return WORD.fail
  if (result === 'pass') return loss ? WORD.lost : WORD.pass
  return partial ? WORD.partial : WORD.unknown
}
