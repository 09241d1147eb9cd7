// Chooses few combinations of values, among which every two values that can occur together do.
import {type Random, shuffled} from '../../../src/base/random.ts'

export type Factors<Row> = {[Name in keyof Row]: ReadonlyArray<Row[Name]>}

/** Greedy: each row is the one with the most pairs that are still missing. */
export function pairwise<Row extends object>(
  factors: Factors<Row>,
  isPossible: (row: Row) => boolean,
  random: Random,
): Row[] {
  const candidates = shuffled(random, combinations(factors).filter(isPossible)).map(row => ({row, pairs: pairsOf(row)}))
  const missing = new Set(candidates.flatMap(({pairs}) => pairs))
  const rows: Row[] = []
  while (missing.size > 0) {
    const gains = candidates.map(({pairs}) => pairs.reduce((gain, pair) => gain + Number(missing.has(pair)), 0))
    const {pairs, row} = candidates[gains.indexOf(Math.max(...gains))]
    for (const pair of pairs) missing.delete(pair)
    rows.push(row)
  }
  return rows
}

function combinations<Row>(factors: Factors<Row>): Row[] {
  let rows: object[] = [{}]
  for (const [name, values] of Object.entries<readonly unknown[]>(factors))
    rows = rows.flatMap(row => values.map(value => ({...row, [name]: value})))
  return rows as Row[]
}

function pairsOf(row: object): string[] {
  const values = Object.entries(row).map(([name, value]) => `${name}=${value}`)
  return values.flatMap((first, at) => values.slice(at + 1).map(second => `${first} ${second}`))
}
