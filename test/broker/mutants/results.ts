import {appendFileSync, existsSync, readFileSync} from 'node:fs'
import type {Decided} from './decided.ts'
import type {RealOutcome} from './real.ts'
import {keyOf, type Mutant} from './spots.ts'

export type Outcome =
  /** The compiler does not accept it. */
  | {end: 'refused'}
  /** After so many seeds, the last of which is `seed`. */
  | {end: 'caught'; by: string; text: string; seeds: number; seed: number; scenario: string}
  /** `differed`: under how many of the seeds it did not behave as the sound broker does. */
  | {end: 'survived'; seeds: number; differed: number}
  /** No seed comes there. */
  | {end: 'not reached'}
  | {end: 'decided'; decided: Decided}

export interface Judged {
  mutant: Mutant
  outcome: Outcome
}

interface Line<O> {
  mutant: string
  sources: string
  outcome: O
}

/** What became of mutants in earlier runs, a line each in a file, so that a long run can go on. */
export class Results<O extends Outcome | RealOutcome = Outcome> {
  readonly #path: string
  readonly #sources: string
  readonly #known = new Map<string, Line<O>>()

  constructor(path: string, sources: string) {
    this.#path = path
    this.#sources = sources
    if (!existsSync(path)) return
    for (const line of readFileSync(path, 'utf8').split('\n')) {
      if (!line.endsWith('}')) continue
      const known = JSON.parse(line) as Line<O>
      this.#known.set(known.mutant, known)
    }
  }

  /** What is caught stays caught. What is not caught has to be tried again when anything in the sources has changed. */
  of(mutant: Mutant, again: boolean): O | undefined {
    const known = this.#known.get(keyOf(mutant))
    if (!known || known.outcome.end === 'caught' || known.outcome.end === 'refused') return known?.outcome
    return again || known.sources !== this.#sources ? undefined : known.outcome
  }

  add(mutant: Mutant, outcome: O): void {
    const line: Line<O> = {mutant: keyOf(mutant), sources: this.#sources, outcome}
    this.#known.set(line.mutant, line)
    appendFileSync(this.#path, `${JSON.stringify(line)}\n`)
  }
}

export function inWords({mutant, outcome}: Judged): string {
  return row(endInWords(outcome), mutant)
}

export function realInWords(mutant: Mutant, outcome: RealOutcome): string {
  if (outcome.end === 'no cluster') return row('its cluster does not come up', mutant)
  if (outcome.end === 'missed')
    return outcome.why ? `${row('cannot be seen', mutant)}\n      ${outcome.why}` : row('MISSED', mutant)
  return row(
    outcome.end === 'caught' ? `caught by ${outcome.by} in ${outcome.suite}` : `${outcome.suite} is not green`,
    mutant,
  )
}

export function realSummary(outcomes: readonly RealOutcome[]): string {
  const [caught, noCluster, notGreen, missed] = ['caught', 'no cluster', 'not green', 'missed'].map(
    end => outcomes.filter(outcome => outcome.end === end).length,
  )
  return `of ${outcomes.length} that the simulator catches, the suites fail ${caught} and pass ${missed}, ${unexplained(outcomes)} of them without a known reason; ${noCluster} give no cluster, and ${notGreen} are unknown`
}

export function unexplained(outcomes: readonly RealOutcome[]): number {
  return outcomes.filter(outcome => outcome.end === 'missed' && !outcome.why).length
}

function row(end: string, {change, code, file, line}: Mutant): string {
  return `${end.padEnd(34)}  ${file}:${line}  ${change}: ${code}`
}

function endInWords(outcome: Outcome): string {
  switch (outcome.end) {
    case 'caught':
      return `caught by ${outcome.by} after ${seedsInWords(outcome.seeds)}`
    case 'survived':
      return outcome.differed > 0
        ? `SURVIVES ${seedsInWords(outcome.seeds)}, ${outcome.differed} differ`
        : outcome.seeds > 0
          ? `changes nothing in ${seedsInWords(outcome.seeds)}`
          : 'never decides otherwise'
    case 'not reached':
      return 'no seed comes there'
    case 'decided':
      return 'harmless' in outcome.decided ? 'harmless' : `noticed by ${outcome.decided.noticedBy}`
    case 'refused':
      return 'refused by the compiler'
  }
}

function seedsInWords(seeds: number): string {
  return `${seeds} ${seeds === 1 ? 'seed' : 'seeds'}`
}

/**
 * The figure is the share that the simulator catches of those that change what the broker does. A mutant that does the
 * same as the sound broker under every seed shows a spot that the scenarios do not try, or is no bug at all.
 */
export function summary(judged: readonly Judged[]): {lines: string[]; passed: number; failed: number} {
  const of = (is: (outcome: Outcome) => boolean): Judged[] => judged.filter(({outcome}) => is(outcome))
  const caught = of(o => o.end === 'caught')
  const survivors = of(o => o.end === 'survived' && o.differed > 0)
  const same = of(o => o.end === 'survived' && o.differed === 0)
  const unreached = of(o => o.end === 'not reached')
  const harmless = of(o => o.end === 'decided' && 'harmless' in o.decided)
  const noticed = of(o => o.end === 'decided' && 'noticedBy' in o.decided)
  const by = new Map<string, number>()
  for (const {outcome} of caught) if (outcome.end === 'caught') by.set(outcome.by, (by.get(outcome.by) ?? 0) + 1)
  const changing = caught.length + noticed.length + survivors.length
  const share = changing === 0 ? '' : ` (${((100 * caught.length) / changing).toFixed(1)} %)`
  const list = (title: string, of: readonly Judged[]): string[] =>
    of.length === 0 ? [] : ['', title, ...of.map(one => `  ${inWords(one)}`)]
  return {
    lines: [
      ...list('No seed comes there:', unreached),
      ...list('As the sound broker under every seed:', same),
      ...list('Survivors:', survivors),
      '',
      `${caught.length} caught of ${changing} that change what the broker does${share}; ${same.length} did nothing else than it, ${unreached.length} were never reached, ${harmless.length} are known to be harmless`,
      `of those that the simulator does not catch, ${noticed.length} are noticed by a test`,
      `by ${
        [...by]
          .sort(([, a], [, b]) => b - a)
          .map(([check, n]) => `${check} ${n}`)
          .join(', ') || 'no check'
      }`,
    ],
    passed: caught.length + noticed.length + harmless.length,
    failed: survivors.length,
  }
}
