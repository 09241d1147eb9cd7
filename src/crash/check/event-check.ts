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

  next(mayTrace: boolean): (() => Promise<unknown>) | undefined {
    const open = [...this.#open].sort((a, b) => a.coverage.states - b.coverage.states).at(0)
    const isDue = open !== undefined && open.coverage.states < FIRST_STATES
    const script = mayTrace && !isDue ? this.#search.events.claim() : undefined
    if (script !== undefined) return () => this.#trace(script)
    return open && (() => this.#checkNext(open))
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

  async #trace(script: string): Promise<TracedEvent | undefined> {
    try {
      const timeline = await this.#subject.trace(script)
      this.#add(timeline)
      return timeline.event
    } catch (error) {
      if (!(error instanceof Untraceable)) throw error
      this.#search.events.of(script).detail = error.message
      return undefined
    }
  }

  #add(timeline: Timeline): void {
    const [{event, script}, {events, options}] = [timeline, this.#search]
    if (!event) return
    const [coverage, firstLeaders] = [events.of(script), new Set<NodeId>()]
    if (event.failed) {
      Object.assign(coverage, {isReached: true, detail: event.failed.violations[0].message})
      this.#report(timeline, event.failed)
      return
    }
    for (const disk of timeline.disks.values()) disk.compact()
    const open = {event, coverage, firstLeaders, crashes: crashesDuring(timeline, event, options, firstLeaders)}
    coverage.isCutShort = true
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
    updateCoverage(open)
    if (next.done) open.coverage.isCutShort = undefined
    // The states after a failure would mostly show the same bug.
    if (next.done || outcome?.result === 'fail') this.#open.delete(open)
  }
}

function updateCoverage({event, coverage, firstLeaders}: OpenEvent): void {
  const left = event.correlated?.replicas.filter(node => !firstLeaders.has(node)) ?? []
  coverage.isReached = event.isReached && left.length === 0
  coverage.detail = left.length > 0 ? `${nodeNames(left)} did not lead first after any crash` : event.detail
}
