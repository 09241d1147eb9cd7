// Collects the samples of a benchmark, and formats them as cells of Markdown tables.
import {median} from './measure.mjs'

const digits = (n, count) => n.toLocaleString('en', {maximumSignificantDigits: count})

/** Units. Samples of times are in milliseconds. */
export const SECONDS = {suffix: ' s', format: ms => digits(ms / 1_000, 2)}
export const MILLISECONDS = {suffix: ' ms', format: ms => digits(ms, 2)}
export const MEGABYTES = {suffix: ' MB', format: n => n.toFixed(0)}
export const PER_SECOND = {suffix: '/s', format: n => digits(n, 3), isHigherBetter: true}

export class Samples {
  failures = []
  #values = new Map()

  add(setup, metric, value) {
    this.#values.set(`${setup.name}: ${metric}`, [...this.of(setup, metric), value])
    process.stderr.write(`  ${setup.name}: ${metric} ${digits(value, 4)}\n`)
  }

  of(setup, metric) {
    return this.#values.get(`${setup.name}: ${metric}`) ?? []
  }

  /** Records a failure instead of throwing it, so that the other samples of a long run are not lost. */
  async attempt(setup, measure) {
    try {
      await measure()
    } catch (error) {
      this.failures.push(`${setup.name}: ${error.message}`)
      process.stderr.write(`  FAILED ${this.failures.at(-1)}\n`)
    }
  }
}

/** `runs` rounds of all items. Every second round is reversed, so that a drift of the machine favours none. */
export function interleaved(items, runs) {
  return Array.from({length: runs}, (_, round) => (round % 2 ? items.toReversed() : items)).flat()
}

/** The median and the range: `1.2 s (1.1–1.5)`. */
export function withRange(values, {format, suffix}) {
  if (values.length === 0) return '-'
  return `${format(median(values))}${suffix} (${format(Math.min(...values))}–${format(Math.max(...values))})`
}

/** Three cells: ours, the peer with the best median, and the ratio. A peer without samples might have been the best. */
export function againstBest(ours, peers, unit) {
  if ([ours, ...peers].some(values => values.length === 0)) return [withRange(ours, unit), '-', '-']
  const advantage = peer => (unit.isHigherBetter ? median(ours) / median(peer) : median(peer) / median(ours))
  const [best] = peers.toSorted((a, b) => advantage(a) - advantage(b))
  return [withRange(ours, unit), withRange(best, unit), digits(advantage(best), 2)]
}

export function markdownTable(header, rows) {
  const line = cells => `| ${cells.join(' | ')} |`
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n')
}
