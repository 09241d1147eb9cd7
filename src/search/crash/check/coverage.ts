// Which faults were tried at which sites, and with what result. It is shown in reports; the ledger decides the verdict.
import type {CrashFault, FaultCoverage, SiteCoverage} from '../../../base/contracts/crash-search.ts'
import {type Result as Verdict, worst} from '../../../checks/verdict.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {type Site, siteName, siteOf} from '../../../disk/tracer/sites.ts'
import type {Cell, TaskGroup} from '../plan/task.ts'

/** `screened`: it has passed on a lone node. */
export type SiteResult = Verdict | 'screened'

/** A site is covered by these, as far as they apply to it. */
const REQUIRED: readonly CrashFault[] = ['kill', 'power-loss']
const SHOWN = {pass: 'passed', fail: 'failed', unknown: 'unknown', 'not applicable': 'not tried'} as const

export class Coverage {
  readonly #sites = new Map<string, {site: Site; faults: Map<CrashFault, SiteResult[]>}>()
  readonly #traced = new Map<string, Site>()
  readonly #inRequiredTraces = new Set<string>()

  /** Takes the steps of a trace, whether or not they are planned. */
  addTraced(steps: readonly Step[], isRequired: boolean): void {
    for (const {site, operation} of steps) {
      if (!this.#traced.has(site)) this.#traced.set(site, siteOf(operation))
      if (isRequired) this.#inRequiredTraces.add(site)
    }
  }

  /** The names of the sites of all traces. */
  get traced(): string[] {
    return [...this.#traced.keys()]
  }

  /** The sites of required traces that have no fault. */
  get unplanned(): Array<Omit<SiteCoverage, 'faults'>> {
    const isLeft = (name: string): boolean => this.#inRequiredTraces.has(name) && !this.#sites.has(name)
    return [...this.#traced].flatMap(([name, {call, file}]) => (isLeft(name) ? {call, file} : []))
  }

  /** Lists the required faults, and the replays at their sites. Others are listed only once they were tried. */
  expect(all: readonly TaskGroup[]): void {
    for (const group of all) if (group.required.length > 0) this.#resultsOf(group)
    for (const group of all)
      if (!REQUIRED.includes(group.fault) && this.#sites.has(siteName(group.site))) this.#resultsOf(group)
  }

  add(cell: Cell, result: SiteResult): void {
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
  }

  get sites(): SiteCoverage[] {
    return [...this.#sites.values()].map(({site: {call, file}, faults}) => ({
      call,
      file,
      faults: Object.fromEntries([...faults].map(([fault, results]) => [fault, shown(results)])),
    }))
  }

  #resultsOf({site, fault}: Cell): SiteResult[] {
    const entry = this.#sites.get(siteName(site)) ?? {site, faults: new Map<CrashFault, SiteResult[]>()}
    const results = entry.faults.get(fault) ?? []
    this.#sites.set(siteName(site), entry)
    entry.faults.set(fault, results)
    return results
  }
}

function shown(results: SiteResult[]): FaultCoverage {
  if (results.length === 0) return 'not tried'
  const onCluster = results.filter(result => result !== 'screened')
  return onCluster.length === 0 ? 'screened' : SHOWN[worst(onCluster)]
}

export function isCovered({faults}: SiteCoverage): boolean {
  const isDecided = (result: FaultCoverage): boolean => result !== 'unknown' && result !== 'not tried'
  return Object.values(faults).some(isDecided) && REQUIRED.flatMap(fault => faults[fault] ?? []).every(isDecided)
}
