// After the required work, shows whether the test could have failed. Its states are never findings, but a pass
// needs one of them to be rejected.
import type {ControlResult} from '../../../base/contracts/crash-search.ts'
import type {Jobs} from '../scheduling/jobs.ts'
import type {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import type {CrashState, Timeline} from '../trace/timeline.ts'
import {
  emptiedState,
  statesWithoutAtomicWrites,
  statesWithoutChanges,
  statesWithoutSyncs,
  syncSitesOf,
} from './states.ts'

export class SensitivityCheck {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #screen: Screen | undefined

  constructor(subject: Subject, search: SearchState, jobs: Jobs, screen?: Screen) {
    this.#subject = subject
    this.#search = search
    this.#jobs = jobs
    this.#screen = screen
  }

  /** `isFirst`: it is the first trace of the search. */
  add(timeline: Timeline, isFirst: boolean): void {
    const {options, findings} = this.#search
    const {sensitivity} = this.#search.results
    // Without fsync, a program may lose data anyway.
    const sites = options.powerLoss === 'all-nodes' ? syncSitesOf(timeline) : []
    const afterPass = (key: string, work: () => Promise<void>) => ({
      key,
      run: async (): Promise<undefined> => void (findings.hasBug || (await work())),
    })
    const controls = afterPass('controls', async () => {
      sensitivity.emptied = await this.#resultOf([emptiedState(timeline, options)], true)
      if (sites.length > 0) sensitivity.withoutSyncs = await this.#resultOf(statesWithoutSyncs(timeline, options), true)
      const {results} = this.#search
      if (sensitivity.emptied === 'passes' && sensitivity.withoutSyncs !== 'fails')
        results.rejectsTornWrite =
          (await this.#resultOf(statesWithoutAtomicWrites(timeline, options), true)) === 'fails'
      results.hasTriedControls = this.#hasTime('required')
    })
    // A pass needs the other controls, so a time limit cannot leave out only this one.
    if (isFirst && this.#subject.hasUserCheck) this.#addDurabilityControl(timeline)
    if (isFirst) this.#jobs.add({priority: 'control', activity: 'check', categories: [], jobs: [controls]})
    const jobs = sites.map(site =>
      afterPass(`without ${site}`, async () => {
        const result = await this.#resultOf(statesWithoutSyncs(timeline, options, site), false)
        if (result) sensitivity.syncs.set(site, result)
      }),
    )
    this.#jobs.add({priority: 'optional', activity: 'sensitivity', categories: [], jobs})
  }

  /** An accepted finding shows that the check can fail, but not that it reads the acknowledgements. */
  #addDurabilityControl(timeline: Timeline): void {
    const {findings, results} = this.#search
    const run = async (): Promise<undefined> => {
      if (findings.hasFailure) return
      results.sensitivity.withoutChanges = await this.#resultOf(statesWithoutChanges(timeline), true)
    }
    this.#jobs.add({priority: 'control', activity: 'check', categories: [], jobs: [{key: 'durability', run}]})
  }

  #hasTime(work: 'required' | 'optional'): boolean {
    return !this.#search.isOver && this.#search.budget.allows(work)
  }

  /** `confirms`: the whole program repeats a pass of the lone node. Undefined: there was no time or no verdict. */
  async #resultOf(states: Iterable<CrashState>, confirms: boolean): Promise<ControlResult | undefined> {
    const search = this.#search
    const subject = this.#subject
    const hasTime = (): boolean => this.#hasTime(confirms ? 'required' : 'optional')
    const undecided: CrashState[] = []
    for (const state of states) {
      if (!hasTime()) return undefined
      const alone = await this.#screen?.resultOf(state)
      if (alone === 'fail') return 'fails'
      if (alone === undefined || confirms) undecided.push(state)
    }
    let result: ControlResult | undefined = 'passes'
    for (const state of undecided.slice(0, search.plan.checks.sensitivityStatesMax)) {
      if (!hasTime()) return undefined
      const outcome = await subject.check(state, {skipped: [], startsOnce: true, keys: 'sample'})
      if (outcome.result === 'fail') return 'fails'
      if (outcome.result === 'unknown') result = undefined
    }
    return result
  }
}
