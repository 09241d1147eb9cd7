import type {GroupReading} from '../../../base/contracts/disk-reading.ts'
import {countWithCommas} from '../../../base/plural.ts'
import {formatCount} from '../../../base/units.ts'
import type {Seen} from '../../../engines/wal/walk.ts'
import {sanitise} from '../../render/sanitise.ts'
import {damageText, position} from '../text.ts'

/** The counts for the last line of a dump. */
export class Totals {
  #records = 0
  #entries = 0
  #marks = 0
  #bytes = 0
  #ambiguous = 0
  #invalid = 0
  #first: {file: string; seen: Seen & {seen: 'invalid'}} | undefined
  #cut = 0

  take(file: string, seen: Seen): void {
    this.#bytes += seen.bytes
    if (seen.seen === 'invalid') {
      this.#invalid++
      this.#first ??= {file, seen}
      if (seen.end) this.#cut++
      return
    }
    const {kind} = seen.content
    if (kind === 'BatchMark') this.#marks++
    else this.#records++
    if (kind === 'Entry') this.#entries++
    if (seen.content.ambiguous) this.#ambiguous++
  }

  /** `46 records, 24 entries, 3,398 bytes, all CRCs ok, no torn tail` */
  line(o: {marksShown: boolean; reading?: GroupReading}): string {
    const parts = [countWithCommas(this.#records, 'record'), countWithCommas(this.#entries, 'entry', 'entries')]
    if (this.#marks > 0)
      parts.push(`${countWithCommas(this.#marks, 'batch mark')}${o.marksShown ? '' : ' (--kind all shows them)'}`)
    parts.push(`${formatCount(this.#bytes)} bytes`)
    if (this.#ambiguous > 0)
      parts.push(`${formatCount(this.#ambiguous)} AMBIGUOUS (untyped records, identified by their base offset)`)
    parts.push(...this.#verdict(o.reading))
    return sanitise(parts.join(', '))
  }

  #verdict(reading: GroupReading | undefined): string[] {
    const parts: string[] = []
    if (this.#invalid === 0) parts.push('all CRCs ok')
    const damage = reading?.damage ?? []
    const torn = reading?.torn ?? []
    for (const one of damage.slice(0, 3)) parts.push(`DAMAGED ${damageText(one)}`)
    for (const {file, at, bytes} of torn)
      parts.push(`torn tail: ${formatCount(bytes)} bytes from ${position({file, at})} (truncated at the next start)`)
    if (!reading && this.#first) {
      const {file, seen} = this.#first
      const verdict = this.#invalid === 1 && this.#cut === 1 ? 'TORN' : 'CORRUPT'
      const more = this.#invalid > 1 ? ` and ${this.#invalid - 1} more` : ''
      parts.push(`${verdict} ${position({file, at: seen.at})}: ${formatCount(seen.bytes)} bytes${more}`)
    } else if (damage.length === 0 && torn.length === 0) parts.push('no torn tail')
    return parts
  }
}
