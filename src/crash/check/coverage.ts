// Which faults were tried at which sites, and with what result.
import type {CrashFault, FaultCoverage, SiteCoverage} from '../../contracts/crash-search.ts'
import {type Result as Verdict, worst} from '../../judge/verdict.ts'
import type {Step} from '../model/step.ts'
import {type Site, siteName, siteOf} from '../trace/sites.ts'

/** One fault at one site. */
export interface Cell {
  site: Site
  fault: CrashFault
}

/** `screened`: it has passed on a lone node. */
type Result = Verdict | 'screened'

/** A site is covered by these, as far as they apply to it. */
const REQUIRED: readonly CrashFault[] = ['kill', 'power-loss']
const SHOWN = {pass: 'passed', fail: 'failed', unknown: 'unknown', 'not applicable': 'not tried'} as const
const INHERITED: Partial<Record<FaultCoverage, Result[]>> = {passed: ['pass'], screened: ['screened'], failed: ['fail']}

export class Coverage {
  readonly #sites = new Map<string, {site: Site; faults: Map<CrashFault, Result[]>}>()
  readonly #traced = new Map<string, Site>()
  readonly #isSelected: (cell: Cell) => boolean
  readonly #earlier: (cell: Cell) => FaultCoverage | undefined

  /** A pass claims nothing about the faults that are not selected, so they are listed only once they were tried. */
  constructor(
    isSelected: (cell: Cell) => boolean,
    earlier: (cell: Cell) => FaultCoverage | undefined = () => undefined,
  ) {
    this.#isSelected = isSelected
    this.#earlier = earlier
  }

  /** Takes the steps of a trace, whether or not they are planned. */
  addTraced(steps: readonly Step[]): void {
    for (const {site, operation} of steps) if (!this.#traced.has(site)) this.#traced.set(site, siteOf(operation))
  }

  /** The sites that were traced, and have no fault. */
  get unplanned(): Array<Omit<SiteCoverage, 'faults'>> {
    return [...this.#traced].flatMap(([name, {call, file}]) => (this.#sites.has(name) ? [] : {call, file}))
  }

  /** Says that a fault applies to a site. */
  expect(cell: Cell): void {
    if (this.#isSelected(cell)) this.#resultsOf(cell)
  }

  add(cell: Cell, result: Result): void {
    const results = this.#resultsOf(cell)
    if (result === 'fail' || !results.includes(result)) results.push(result)
  }

  /** Marks the site of a bug's cause, unless it belongs to another shard. */
  blame(cell: Cell): void {
    if (this.#sites.has(siteName(cell.site))) this.add(cell, 'fail')
  }

  /** Takes back one failure, which has turned out to have its cause elsewhere. */
  withdraw(cell: Cell): void {
    const results = this.#resultsOf(cell)
    if (results.includes('fail')) results.splice(results.indexOf('fail'), 1)
    if (results.length > 0 || this.#isSelected(cell)) return
    const name = siteName(cell.site)
    this.#sites.get(name)?.faults.delete(cell.fault)
    if (this.#sites.get(name)?.faults.size === 0) this.#sites.delete(name)
  }

  /** Is this a fault that a pass needs, and that has not been tried? */
  isMissing(cell: Cell): boolean {
    return REQUIRED.includes(cell.fault) && this.#isSelected(cell) && this.#resultsOf(cell).length === 0
  }

  isOnlyScreened(cell: Cell): boolean {
    return isOnlyScreened(this.#sites.get(siteName(cell.site))?.faults.get(cell.fault) ?? [])
  }

  hasBegun(site: Site): boolean {
    return REQUIRED.some(fault => this.#sites.get(siteName(site))?.faults.get(fault)?.length)
  }

  /** The number of faults that `isMissing`. */
  get missing(): number {
    return this.#count(results => results.length === 0)
  }

  get onlyScreened(): number {
    return this.#count(isOnlyScreened)
  }

  get sites(): SiteCoverage[] {
    return [...this.#sites.values()].map(({site: {call, file}, faults}) => ({
      call,
      file,
      faults: Object.fromEntries([...faults].map(([fault, results]) => [fault, shown(results)])),
    }))
  }

  /** Has a state passed with a selected fault? Undefined: none applies to any site. */
  get hasPassed(): boolean | undefined {
    const selected = [...this.#sites.values()].flatMap(({site, faults}) =>
      [...faults].filter(([fault]) => this.#isSelected({site, fault})),
    )
    return selected.length === 0 ? undefined : selected.some(([, results]) => results.includes('pass'))
  }

  #count(matches: (results: Result[]) => boolean): number {
    let count = 0
    for (const {faults} of this.#sites.values())
      for (const [fault, results] of faults) if (REQUIRED.includes(fault) && matches(results)) count++
    return count
  }

  #resultsOf({site, fault}: Cell): Result[] {
    const entry = this.#sites.get(siteName(site)) ?? {site, faults: new Map<CrashFault, Result[]>()}
    const results = entry.faults.get(fault) ?? [...(INHERITED[this.#earlier({site, fault}) ?? 'not tried'] ?? [])]
    this.#sites.set(siteName(site), entry)
    entry.faults.set(fault, results)
    return results
  }
}

function isOnlyScreened(results: Result[]): boolean {
  return results.length === 1 && results[0] === 'screened'
}

function shown(results: Result[]): FaultCoverage {
  if (results.length === 0) return 'not tried'
  return isOnlyScreened(results) ? 'screened' : SHOWN[worst(results.filter(result => result !== 'screened'))]
}

export function isCovered({faults}: SiteCoverage): boolean {
  const isDecided = (result: FaultCoverage): boolean => result !== 'unknown' && result !== 'not tried'
  return Object.values(faults).some(isDecided) && REQUIRED.flatMap(fault => faults[fault] ?? []).every(isDecided)
}
