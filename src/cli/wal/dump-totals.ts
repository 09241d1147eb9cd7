import {countWithCommas} from '../../base/plural.ts'
import {formatBytes, formatCount} from '../../base/units.ts'
import type {DiskProblem} from '../../engines/api.ts'
import type {DecodedItem, DecodedLog, Position} from '../../engines/disk/reader.ts'
import {damageText, position} from '../../engines/disk/text.ts'
import {VERDICT_OF} from './verdicts.ts'

const PROBLEMS_SHOWN = 3

export type Problem = Position & DiskProblem

/** The counts for the last line of a dump. The line is not sanitised. */
export class Totals {
  #items = 0
  #entries = 0
  #batchedRecords = 0
  #marks = 0
  #bytes = 0
  readonly #remarks = new Map<string, number>()
  /** Only the first few are kept. */
  readonly #problems: Problem[] = []
  #problemCount = 0

  take(item: DecodedItem): void {
    this.#bytes += item.bytes
    if (item.kind === 'Problem') {
      if (this.#problemCount++ < PROBLEMS_SHOWN) this.#problems.push(item)
      return
    }
    const {name, remark, recordCount = 0} = item.detail ?? {}
    if (name === 'BatchMark') this.#marks++
    else this.#items++
    if (item.kind === 'Entry') this.#entries++
    this.#batchedRecords += recordCount
    if (remark) this.#remarks.set(remark, (this.#remarks.get(remark) ?? 0) + 1)
  }

  /**
   * `46 records, 24 entries, 3,398 bytes, all CRCs ok, no torn tail`. `judged` replaces the problems among the items.
   */
  wholeLog(log: DecodedLog, o: {marksShown: boolean; judged?: readonly Problem[]}): string {
    const parts = log.hasOffsets
      ? [countWithCommas(this.#entries, 'batch', 'batches'), countWithCommas(this.#batchedRecords, 'record')]
      : [countWithCommas(this.#items, 'record'), countWithCommas(this.#entries, 'entry', 'entries')]
    if (this.#marks > 0)
      parts.push(`${countWithCommas(this.#marks, 'batch mark')}${o.marksShown ? '' : ' (--kind all shows them)'}`)
    parts.push(countWithCommas(this.#bytes, 'byte'))
    for (const [remark, count] of this.#remarks) parts.push(`${formatCount(count)} ${remark}`)
    parts.push(...this.#verdict(log, o.judged))
    if (log.hasChecksums && (o.judged?.length ?? this.#problemCount) === 0) parts.push('no torn tail')
    return parts.join(', ')
  }

  /** For a dump that has read only the end of a log. */
  endOfLog(log: DecodedLog): string {
    const parts = [`read the last ${formatBytes(this.#bytes)}`, ...this.#verdict(log, undefined)]
    return `${parts.join(', ')} (chronik wal verify reads the rest)`
  }

  #verdict({hasChecksums}: DecodedLog, judged: readonly Problem[] | undefined): string[] {
    const count = judged?.length ?? this.#problemCount
    const parts = (judged ?? this.#problems).slice(0, PROBLEMS_SHOWN).map(problemText)
    if (count > PROBLEMS_SHOWN) parts.push(`and ${formatCount(count - PROBLEMS_SHOWN)} more`)
    return hasChecksums && this.#problemCount === 0 ? ['all CRCs ok', ...parts] : parts
  }
}

function problemText(problem: Problem): string {
  if (problem.problem === 'torn')
    return `torn tail: ${countWithCommas(problem.bytes, 'byte')} from ${position(problem)}`
  return `${VERDICT_OF[problem.problem]} ${damageText(problem)}`
}
