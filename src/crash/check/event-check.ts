// Traces Raft's events on one subject, and checks their crash states on the whole cluster. They add no site to those
// that a pass needs.
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import type {EventCoverage} from '../../contracts/crash-search.ts'
import {FILE_SYSTEM_MODELS} from '../../contracts/power-loss.ts'
import {crashesDuring} from '../plan/events.ts'
import type {Crash} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import {type Failed, type Subject, Untraceable} from '../subject.ts'
import type {TracedEvent} from '../trace/event.ts'
import {endOf, type Timeline} from '../trace/timeline.ts'
import type {FullCheck} from './full-check.ts'

/** So many states of an event are checked before the next event is traced. */
const FIRST_STATES = 3
/** Harm without a crash may depend on a race, so its regression test has several runs. */
const REGRESSION_TRACES = 3

interface OpenEvent {
  event: TracedEvent
  coverage: EventCoverage
  crashes: Iterator<Crash>
  firstLeaders: Set<NodeId>
  isRepeat: boolean
}

export class EventCheck {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #full: FullCheck
  readonly #open = new Set<OpenEvent>()

  constructor(subject: Subject, search: SearchState, full: FullCheck) {
    this.#subject = subject
    this.#search = search
    this.#full = full
  }

  /** An event has been traced, and its most telling states have not been checked. */
  get isDue(): boolean {
    return (this.#leastChecked?.coverage.states ?? Infinity) < FIRST_STATES
  }

  get #leastChecked(): OpenEvent | undefined {
    return [...this.#open]
      .filter(one => !one.isRepeat)
      .sort((a, b) => a.coverage.states - b.coverage.states)
      .at(0)
  }

  next(mayTrace: boolean): (() => Promise<unknown>) | undefined {
    const open = this.#leastChecked
    const script = mayTrace && !this.isDue ? this.#search.events.claim() : undefined
    if (script !== undefined) return () => this.#trace(script)
    return open && (() => this.#checkNext(open))
  }

  /** Runs a script again, or checks the next state of such a run. */
  nextRepeat(mayTrace: boolean): (() => Promise<unknown>) | undefined {
    const open = [...this.#open].find(one => one.isRepeat)
    if (open) return () => this.#checkNext(open)
    const script = mayTrace ? this.#search.events.claimAgain() : undefined
    return script === undefined ? undefined : () => this.#trace(script, true)
  }

  /** For a selector that names the script of an event. Unless it names only a site, all its states are checked. */
  async checkSelected(timeline: Timeline): Promise<void> {
    const search = this.#search
    const {finding, file, call} = search.options.only ?? {}
    if (!finding && (file ?? call) !== undefined && !timeline.event?.failed) return
    const isDecisive = (event?: TracedEvent): boolean => Boolean(event?.isReached || event?.failed)
    let isReached = isDecisive(timeline.event)
    this.#add(timeline)
    for (let traces = 1; !search.isOver && search.budget.period !== 'over'; ) {
      const work = this.next(false)
      if (work) await work()
      else if (!finding || (isReached && file !== undefined) || traces++ === REGRESSION_TRACES) break
      else isReached = isDecisive(await this.#trace(timeline.script)) || isReached
    }
    if (finding && !isReached) search.unknown.push(`the event was not reached: ${timeline.event?.detail}`)
  }

  async #trace(script: string, isRepeat = false): Promise<TracedEvent | undefined> {
    try {
      const timeline = await this.#subject.trace(script)
      this.#add(timeline, isRepeat)
      return timeline.event
    } catch (error) {
      if (!(error instanceof Untraceable)) throw error
      const {events} = this.#search
      if (!events.of(script).isReached) events.of(script).detail = error.message
      events.release(script)
      return undefined
    }
  }

  #add(timeline: Timeline, isRepeat = false): void {
    const [{event, script}, {events, options}] = [timeline, this.#search]
    if (!event) return
    const [coverage, firstLeaders] = [events.of(script), new Set<NodeId>()]
    if (event.failed) {
      Object.assign(coverage, {isReached: true, detail: event.failed.violations[0].message})
      this.#report(timeline, event.failed)
      return
    }
    for (const disk of timeline.disks.values()) disk.compact()
    this.#search.noteImplied(timeline)
    const crashes = crashesDuring(timeline, event, options, firstLeaders)
    const open = {event, coverage, firstLeaders, crashes, isRepeat}
    if (!coverage.isReached) coverage.isCutShort = true
    updateCoverage(open)
    this.#open.add(open)
  }

  #report(timeline: Timeline, {violations: [violation], evidence}: Failed): void {
    this.#search.findings.add({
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

  async #checkNext(open: OpenEvent): Promise<void> {
    const next = open.crashes.next()
    const statesBefore = this.#full.states
    const outcome = next.done ? undefined : await this.#full.outcomeOf(next.value)
    open.coverage.states += this.#full.states - statesBefore
    if (outcome?.result === 'pass' && outcome.firstLeader) open.firstLeaders.add(outcome.firstLeader)
    if (next.done) {
      open.coverage.isCutShort = undefined
      this.#search.events.release(open.coverage.name)
    }
    updateCoverage(open)
    // The states after a failure would mostly show the same bug.
    if (next.done || outcome?.result === 'fail') this.#open.delete(open)
  }
}

function updateCoverage({event, coverage, firstLeaders}: OpenEvent): void {
  if (coverage.isReached) return
  const left = event.correlated?.replicas.filter(node => !firstLeaders.has(node)) ?? []
  coverage.isReached = event.isReached && left.length === 0
  const advice = coverage.isCutShort ? '; a longer --for tries more' : ''
  coverage.detail = left.length > 0 ? `${nodeNames(left)} did not lead first after any crash${advice}` : event.detail
}
