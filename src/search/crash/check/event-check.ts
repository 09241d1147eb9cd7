// Traces Raft's events on one subject, and checks their crash states. They add no site to the coverage.

import {FILE_SYSTEM_MODELS} from '../../../base/contracts/power-loss.ts'
import {type Ending, OUT_OF_TIME} from '../../../base/contracts/work.ts'
import type {NodeId} from '../../../base/ids.ts'
import {crashesDuring, type EventCrash} from '../plan/events.ts'
import type {Job, Jobs} from '../scheduling/jobs.ts'
import {eventKey} from '../scheduling/ledger.ts'
import type {SearchState} from '../search-state.ts'
import type {Checks} from '../shortcuts/checks.ts'
import {type Failed, FailedByItself, SearchTimeOver, type Subject, Untraceable} from '../subject.ts'
import type {TracedEvent} from '../trace/event.ts'
import {endOf, type Timeline} from '../trace/timeline.ts'
import {endingOf} from './full-check.ts'

/** A required event gets so many runs, because a script can miss it by chance. */
const ATTEMPTS = 3

export class EventCheck {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #checks: Checks

  constructor(subject: Subject, search: SearchState, jobs: Jobs, checks: Checks) {
    this.#subject = subject
    this.#search = search
    this.#jobs = jobs
    this.#checks = checks
    for (const script of search.events.results.keys())
      if (search.ledger.has(eventKey(script))) this.#offer(script, eventKey(script))
      else this.#offerOptional(script, eventKey(script))
  }

  /** Takes the first trace of a search, if that is the trace of an event. */
  addSelected(timeline: Timeline): void {
    const {ledger, plan} = this.#search
    const runs = plan.work.runsOfFirstEvent?.(timeline) ?? 0
    if (runs === 0) return
    const keys = Array.from({length: runs}, (_, nth) => `${eventKey(timeline.script)} ${nth}`)
    for (const key of keys) ledger.require(key, {kind: 'event', name: timeline.script, isEssential: true})
    for (const key of keys.slice(1)) this.#offer(timeline.script, key)
    ledger.claim(keys[0])
    const ending = this.#settle(timeline.script, keys[0], this.#add(timeline, keys[0]))
    if (ending) ledger.end(keys[0], ending)
  }

  #offer(script: string, key: string): void {
    const run = async (): Promise<Ending | undefined> => this.#settle(script, key, await this.#trace(script, key))
    const priority = this.#search.plan.work.events.some(one => one.name === script && one.isSlow) ? 'required' : 'broad'
    this.#jobs.add({priority, activity: 'event', categories: ['trace', script], traces: true, jobs: [{key, run}]})
  }

  #offerOptional(script: string, key: string): void {
    const jobs = [{key, run: () => this.#trace(script)}]
    this.#jobs.add({priority: 'optional', activity: 'event', categories: [script], traces: true, jobs})
  }

  /** A script may miss its event by chance, so it gets further attempts. */
  #settle(script: string, key: string, ending: Ending): Ending | undefined {
    const {ledger, events} = this.#search
    if (ending.result !== 'open' || ending.reason !== 'not reached') return ending
    if (events.addMiss(key) === ATTEMPTS || events.resultOf(script).isUnreachable) return ending
    ledger.release(key, ending)
    this.#offer(script, key)
    return undefined
  }

  /** `key` is that of the event in the ledger. An optional run has none. */
  async #trace(script: string, key?: string): Promise<Ending> {
    try {
      const {traces, isOver} = this.#search.budget
      return this.#add(await traces.time(() => this.#subject.trace(script, isOver)), key)
    } catch (error) {
      if (error instanceof SearchTimeOver) return OUT_OF_TIME
      if (!(error instanceof Untraceable)) throw error
      const reason = error instanceof FailedByItself ? 'no verdict' : 'not reached'
      const ending = {result: 'open', reason, detail: error.message} as const
      if (reason === 'no verdict' && key === undefined)
        this.#search.ledger.note(`failed ${script}`, {kind: 'event', name: script}, ending)
      return ending
    }
  }

  #add(timeline: Timeline, key: string | undefined): Ending {
    const {event = {isReached: false, detail: 'its script has no event', moments: []}, script} = timeline
    const result = this.#search.events.resultOf(script)
    if (event.failed) {
      result.confirmedBy = event.failed.violations[0].message
      this.#report(timeline, event.failed)
      return {result: 'fail'}
    }
    for (const disk of timeline.disks.values()) disk.compact()
    this.#search.traces.add(timeline)
    if (event.isReached) result.confirmedBy ??= event.detail
    result.isUnreachable = event.isUnreachable
    if (event.isDeclaredAbsent) return {result: 'not applicable', detail: event.detail}
    this.#addCrashes(timeline, event, event.isReached ? key : undefined)
    return event.isReached ? {result: 'pass'} : {result: 'open', reason: 'not reached', detail: event.detail}
  }

  #addCrashes(timeline: Timeline, event: TracedEvent, ofEvent: string | undefined): void {
    const {ledger, options, plan, knownBugs} = this.#search
    const requiresEveryCrash = plan.work.runsOfFirstEvent !== undefined
    const full = requiresEveryCrash ? this.#checks.full : this.#checks.reusing
    const {script} = timeline
    const firstLeaders = new Set<NodeId>()
    const result = this.#search.events.resultOf(script)
    const run = `${script} ${++result.runs}`
    let hasFailed = false
    const check = async (crash: EventCrash, key?: string): Promise<Ending> => {
      // The states after a failure would mostly show the same bug.
      if (hasFailed && !requiresEveryCrash) return {result: 'open', reason: 'after a failure'}
      const screen = key !== undefined && crash.isLocal ? this.#checks.screen : undefined
      const isScreened = (await screen?.resultOf(full.stateOf(crash))) === 'pass'
      const outcome = isScreened ? ({result: 'pass'} as const) : await full.outcomeOf({...crash, key})
      if (event.isReached) result.states++
      if ('firstLeader' in outcome && outcome.firstLeader) firstLeaders.add(outcome.firstLeader)
      hasFailed ||= outcome.result === 'fail' && knownBugs.areSkipped
      return endingOf(outcome)
    }
    const required = [...crashesDuring(timeline, event, options, new Set(event.correlated?.replicas))]
      .filter(crash => ofEvent !== undefined && (crash.isRequired || requiresEveryCrash))
      .map((crash, nth) => ({crash, key: `${ofEvent} state ${nth}`}))
    for (const {key} of required) ledger.require(key, {kind: 'state', name: `the event ${script}`})
    // No other worker can check these, so the first precedes this worker's next event, and the others its sites.
    const jobs = required.map(({crash, key}): Job => ({key, run: () => check(crash, key)}))
    this.#jobs.add({priority: 'first', activity: 'event', categories: [], jobs: jobs.slice(0, 1)})
    this.#jobs.add({priority: 'required', activity: 'event', categories: [script], jobs: jobs.slice(1)})
    if (requiresEveryCrash) return
    const mayReach = (): boolean => result.runs < ATTEMPTS && !result.isUnreachable
    const repeat = async (): Promise<undefined> => {
      // Each run has other timings.
      if (options.forMs !== undefined && (result.confirmedBy !== undefined || mayReach()) && !hasFailed)
        this.#offerOptional(script, `repeat ${run}`)
    }
    function* optional(): Generator<Job> {
      let nth = 0
      for (const crash of crashesDuring(timeline, event, options, firstLeaders))
        if (!hasFailed && (ofEvent === undefined || !crash.isRequired || crash.isLocal))
          yield {key: `${run} ${nth++}`, run: () => check(crash)}
      result.isExhausted ||= event.isReached && !hasFailed
      yield {key: `end ${run}`, run: repeat}
    }
    this.#jobs.add({priority: 'optional', activity: 'event', categories: [script], jobs: optional()})
  }

  #report(timeline: Timeline, {violations: [violation], evidence}: Failed): void {
    this.#search.addFinding({
      state: endOf(timeline, violation.nodes?.[0]),
      violation,
      evidence,
      subject: this.#subject,
      scope: {skipped: []},
      fileSystems: [...FILE_SYSTEM_MODELS],
      repeats: {tried: 1, failed: 1},
      undecided: 'no crash',
    })
  }
}
