// The search of `verify restart`. Each worker either tests new sequences or investigates a difference.

import {setMaxListeners} from 'node:events'
import type {RestartCase, ServerPlan} from '../../base/contracts/restart-case.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import {afterRealMs, realMs} from '../../base/io/node/real-time.ts'
import {SeededRandom} from '../../base/random.ts'
import {timeLeftWords} from '../../base/time-left.ts'
import {formatCount} from '../../base/units.ts'
import {rankOfKind} from '../../workloads/generated/differences.ts'
import {findingsWords} from '../findings-words.ts'
import {AcceptedCases, kindsIn} from './accepted-cases.ts'
import {Batches, type BatchOptions, type BatchResult} from './batch.ts'
import {Control} from './control.ts'
import {describeEvidence} from './finding/describe.ts'
import {type VerdictHost, Verdicts} from './finding/verdicts.ts'
import {
  excuse,
  Investigation,
  isAcrossRestart,
  kindOfExit,
  kindsOf,
  type Suspect,
  sequencesPerServer,
} from './investigation.ts'
import {planOf} from './plans.ts'
import type {Servers} from './server.ts'
import {Tally} from './tally.ts'
import {Trigger} from './triggers.ts'

/** Without a time limit: how many servers of each size are tried for the required work, and for how long. */
const SERVERS_MAX: Readonly<Record<number, number>> = {1: 15, 3: 3}
export const DEFAULT_LIMIT_MS = 900_000
/** The most that investigations, and clusters, get of the workers' time while there is other work. */
const SHARES = {investigations: 0.65, clusters: 0.15}
/** In this last part of the time, investigations come first. */
const LAST_PART = 0.2
/** Servers of one node before the first cluster, so that a short run has results. */
const ON_ONE_NODE_FIRST = 3
/** The first server has this share of the usual sequences, so that a slow broker soon has a result. */
const FIRST_SHARE = 0.25
const COPIES_OF_CASE = 8

export interface SearchHost extends VerdictHost {
  seed: string
  signal: AbortSignal
  workers: number
  failFast?: boolean
  /** It is optional work of `verify all`, and has no verdict if its time ends before the first comparison. */
  isShare?: boolean
  progress(text: string): void
  /** Prints a difference that has yet to be confirmed. */
  suspected(text: string): void
}

export class RestartSearch {
  readonly tally: Tally
  readonly #host: SearchHost
  readonly #ended = new AbortController()
  readonly #batches: Batches
  readonly #verdicts: Verdicts
  readonly #accepted: AcceptedCases
  readonly #beganMs = realMs()
  readonly #triggers: Trigger[] = []
  readonly #suspects = new Map<Suspect, 'waiting' | 'active' | 'not repeated' | 'not shrunk'>()
  /** How often each kind of difference was investigated. */
  readonly #attempts = new Map<string, number>()
  readonly #started: Record<number, number> = {1: 0, 3: 0}
  readonly #tasks: Array<{type: number | 'investigation'; beganMs: number; tookMs?: number}> = []

  constructor(servers: Servers, host: SearchHost) {
    const signal = AbortSignal.any([host.signal, this.#ended.signal])
    setMaxListeners(0, signal)
    this.#host = host
    this.#batches = new Batches(servers, signal)
    this.#verdicts = new Verdicts(this.#batches, host)
    this.#accepted = new AcceptedCases(host.accepted, this.#batches)
    this.tally = new Tally(servers, sequencesPerServer(this.#batches))
  }

  async search(): Promise<void> {
    const cancelTimer = afterRealMs(this.#leftMs(), () => this.#ended.abort())
    let failure: {error: unknown} | undefined
    const end = (error: unknown): void => {
      if (!this.#ended.signal.aborted) failure ??= {error}
      this.#ended.abort()
    }
    await this.#runListed().catch(end)
    await Promise.all(Array.from({length: this.#host.workers}, () => this.#work().catch(end)))
    cancelTimer()
    if (failure) throw failure.error
    for (const {kind, seen, plan} of this.#suspects.keys())
      if (seen.exit?.isCrash) this.#verdicts.unshrunkCrash(kind, seen.exit, plan)
    if (this.#host.isShare && this.tally.counts.sequences + this.#suspects.size === 0) return
    const isOutOfTime = this.#host.forMs !== undefined || this.#leftMs() <= 0
    this.#verdicts.summarise([...this.tally.work(isOutOfTime), ...this.#undecided()], this.tally.summary)
  }

  /** Runs one case, as the regression test of a finding does. */
  async check(one: RestartCase): Promise<void> {
    const result = await this.#runCase(one)
    this.tally.add(one, result)
    this.#verdicts.judgeCase(one, result)
  }

  async #runListed(): Promise<void> {
    for (const entry of this.#accepted.entries) {
      const {result = 'pass'} = this.#verdicts.judgeListed(entry, await this.#runCase(entry.case)) ?? {}
      if (result !== 'pass') this.#accepted.avoid(entry.case)
      if (result === 'fail' && this.#host.failFast) return this.#ended.abort()
    }
  }

  /** Fields that also change in a control are left out, as they were when the case was found. */
  async #runCase(one: RestartCase, controls: readonly Control[] = []): Promise<BatchResult> {
    const copies = new Array(one.ownsServer ? 1 : COPIES_OF_CASE).fill(one)
    const sequences = (): RestartCase[] => {
      for (const {call} of one.steps) this.#batches.catalogue.named(call)
      return copies
    }
    const run = (options?: BatchOptions): Promise<BatchResult> =>
      this.#batches.run(one, sequences, {...options, controls})
    const result = await run()
    const hasDifference = result.runs.some(each => isAcrossRestart({run: each, exit: result.exit}))
    // Each control reaches one more round.
    if (!hasDifference || controls.length > one.restarts.length) return result
    const control = new Control((await run({controlMs: result.restartMs})).runs)
    if (!control.showsChange) return result
    for (const each of result.runs) excuse(each, control)
    return result.runs.some(each => each.failure) ? result : this.#runCase(one, [...controls, control])
  }

  #leftMs(): number {
    return this.#beganMs + (this.#host.forMs ?? DEFAULT_LIMIT_MS) - realMs()
  }

  async #work(): Promise<void> {
    while (!this.#ended.signal.aborted) {
      const [suspect, nodes] = [this.#nextSuspect(), this.#nextSize()]
      const isLate = this.#leftMs() < LAST_PART * (this.#host.forMs ?? DEFAULT_LIMIT_MS)
      const mayInvestigate = isLate || this.#host.failFast || this.#shareOf('investigation') < SHARES.investigations
      if (suspect && (nodes === undefined || mayInvestigate))
        await this.#timed('investigation', () => this.#investigate(suspect))
      else if (nodes !== undefined) await this.#timed(nodes, () => this.#testServer(nodes))
      else return
      this.#host.progress(this.#progress())
    }
  }

  /** `420 of 1,200 comparisons, 3 min left, 1 finding`. Investigations take further time, which is not known. */
  #progress(): string {
    const {done, total} = this.tally.progress
    const estimateMs = ((realMs() - this.#beganMs) / done) * (total - done)
    const hasEstimate = this.#host.forMs === undefined && done > 0 && done < total
    const left = hasEstimate ? Math.min(estimateMs, this.#leftMs()) : this.#host.forMs && this.#leftMs()
    const work = `${formatCount(done)} of ${formatCount(total)} comparisons`
    return [
      work,
      ...(left ? [timeLeftWords(left)] : []),
      findingsWords(this.#verdicts.count, this.#suspects.size),
    ].join(', ')
  }

  async #timed(type: number | 'investigation', work: () => Promise<void>): Promise<void> {
    const task = {type, beganMs: realMs(), tookMs: undefined as number | undefined}
    this.#tasks.push(task)
    await work()
    task.tookMs = realMs() - task.beganMs
  }

  #shareOf(type: number | 'investigation'): number {
    const spentMs = (only?: typeof type): number =>
      this.#tasks
        .filter(task => only === undefined || task.type === only)
        .reduce((sum, {beganMs, tookMs}) => sum + (tookMs ?? realMs() - beganMs), 0)
    return spentMs(type) / (spentMs() || 1)
  }

  /** The size of the next server. Undefined: no further one is needed, or would end in time. */
  #nextSize(): number | undefined {
    const sizes = this.#batches.servers.sizes.filter(nodes => {
      const tasks = this.#tasks.filter(task => task.type === nodes)
      if (nodes > 1 && tasks.some(task => task.tookMs === undefined)) return false
      if (this.#host.forMs === undefined) return this.tally.lacks(nodes) && this.#started[nodes] < SERVERS_MAX[nodes]
      return this.#leftMs() > (tasks.findLast(task => task.tookMs !== undefined)?.tookMs ?? 0)
    })
    const isClusterDue = this.#started[1] >= ON_ONE_NODE_FIRST && this.#shareOf(3) < SHARES.clusters
    return isClusterDue ? sizes.at(-1) : sizes.at(0)
  }

  async #testServer(nodes: number): Promise<void> {
    const number = this.#started[nodes]++
    const random = new SeededRandom(`${this.#host.seed} ${nodes} ${number}`)
    const {plan, emphasis} = planOf(this.#batches.servers, nodes, number, random)
    const share = this.#tasks.length === 1 ? FIRST_SHARE : nodes === 1 ? 1 : 0.5
    const count = Math.ceil(share * sequencesPerServer(this.#batches))
    const sequences = (): ReturnType<Batches['catalogue']['generate']> =>
      this.#batches.catalogue
        .generate(random, plan, count, emphasis)
        .map(sequence => this.#accepted.removedFrom(plan, sequence))
        .map(sequence => this.#triggers.reduce((rest, trigger) => trigger.removedFrom(plan, rest), sequence))
    const result = await this.#batches.run(plan, sequences, {repairs: true, mayBeCutShort: true})
    this.tally.add(plan, result)
    for (const suspect of suspectsIn(plan, result)) this.#suspects.set(suspect, 'waiting')
    this.#dropExplained()
  }

  /** New kinds come first, then serious ones, then short sequences. */
  #nextSuspect(): Suspect | undefined {
    const active = [...this.#suspects].flatMap(([{kind}, state]) => (state === 'active' ? kind : []))
    const cost = ({kind, plan, sequences}: Suspect): number =>
      (this.#attempts.get(kind) ?? 0) + 3 * rankOfKind(kind) + 2 * plan.nodes + sequences[0].steps.length / 100
    return [...this.#suspects]
      .flatMap(([suspect, state]) => (state === 'waiting' && !active.includes(suspect.kind) ? suspect : []))
      .sort((a, b) => cost(a) - cost(b))
      .at(0)
  }

  async #investigate(suspect: Suspect): Promise<void> {
    const {kind} = suspect
    this.#suspects.set(suspect, 'active')
    if (!this.#attempts.has(kind)) this.#host.suspected(describeEvidence(suspect.seen)[0])
    this.#attempts.set(kind, (this.#attempts.get(kind) ?? 0) + 1)
    const diagnosis = await new Investigation(this.#batches, suspect, () => this.#leftMs()).diagnose()
    // The suspect stays active, so the verdict lists it as not confirmed.
    if (diagnosis.result === 'out of time') return
    if (diagnosis.result === 'not repeated') {
      this.#suspects.set(suspect, 'not repeated')
      return
    }
    const kinds = kindsIn(diagnosis.repeated)
    // A long sequence may well contain a known bug.
    const mayBeKnown = this.#verdicts.count > 0 || this.#accepted.listing(kinds).length > 0
    if (diagnosis.result === 'finding' && !diagnosis.isShrunk && mayBeKnown) {
      this.#suspects.set(suspect, 'not shrunk')
      return
    }
    if (diagnosis.result === 'changes by itself') {
      this.tally.counts.changeByThemselves++
      this.#verdicts.dismissed(kind, diagnosis.repeated)
      // The suspect stays open until then, in case the time ends.
      const further = await this.#furtherSuspects(suspect, diagnosis.controls)
      this.#suspects.delete(suspect)
      for (const one of further) this.#suspects.set(one, 'waiting')
      return
    }
    this.#suspects.delete(suspect)
    const entry = this.#accepted.entryFor(diagnosis.repeated.case, kinds)
    if (entry) {
      this.#verdicts.foundAccepted(entry, kind, diagnosis.repeated)
      this.#accepted.avoid(diagnosis.repeated.case)
      // The other differences of that sequence may come from another bug.
      const all = kindsIn(suspect.seen)
      const other = all.slice(all.indexOf(kind) + 1).find(one => !kinds.includes(one))
      if (other === undefined) this.tally.counts.explained++
      else this.#suspects.set({...suspect, kind: other}, 'waiting')
      return
    }
    const trigger = new Trigger(diagnosis.repeated.case, this.#batches.catalogue)
    const isKnown = this.#triggers.some(known => known.isIn(diagnosis.repeated.case, diagnosis.repeated.case))
    this.#triggers.push(trigger)
    this.tally.counts.explained++
    this.#dropExplained()
    if (!isKnown) await this.#verdicts.report(kind, diagnosis, trigger)
    if (this.#host.failFast) this.#ended.abort()
  }

  /** What else is wrong with a sequence, apart from the fields that these controls have shown to change. */
  async #furtherSuspects(suspect: Suspect, added: readonly Control[]): Promise<Suspect[]> {
    const {seen, whole, owner} = suspect
    const controls = [...(suspect.controls ?? []), ...added]
    for (const control of added) if (seen.run) excuse(seen.run, control)
    if (seen.run?.failure) return [{...suspect, kind: kindsOf(seen.run.failure)[0], controls}]
    if (!whole) return []
    const {steps, ownsServer, ...plan} = whole
    const result = await this.#batches.run(plan, () => [{steps, ownsServer}], {repairs: true, controls})
    this.tally.addUnknown(result.runs)
    return suspectsIn(plan, result).map(one => ({...one, owner, controls}))
  }

  /** Only a finding that fails the run has a trigger, so this never lets a run pass. */
  #dropExplained(): void {
    for (const [suspect, state] of this.#suspects) {
      const {plan, sequences, seen} = suspect
      if (state === 'active' || seen.exit || !this.#triggers.some(trigger => trigger.isIn(plan, sequences[0]))) continue
      this.#suspects.delete(suspect)
      this.tally.counts.explained++
    }
  }

  #undecided(): WorkItem[] {
    const items = new Map<string, WorkItem>()
    for (const [suspect, state] of this.#suspects) {
      const detail = state.startsWith('not ') ? `it was ${state}` : 'the search ended before it was confirmed'
      const key = `${suspect.kind} ${detail}`
      const count = (items.get(key)?.count ?? 0) + 1
      if (count === 1) this.#verdicts.undecided(suspect)
      items.set(key, {kind: 'difference', name: suspect.kind, result: 'open', reason: 'no verdict', detail, count})
    }
    return [...items.values()]
  }
}

function suspectsIn(plan: ServerPlan, {runs, exit}: BatchResult): Suspect[] {
  const until = (round: number): ServerPlan => ({...plan, restarts: plan.restarts.slice(0, round + 1)})
  const owner = runs.find(run => run.scope.ownsServer)
  const suspects = runs.flatMap((run): Suspect[] => {
    if (!run.failure) return []
    const {round} = run.failure
    const isCutShort = round < plan.restarts.length - 1 || plan.nodes > 1 || run.failure.isOfCopy
    const whole = isCutShort ? {...plan, ...run.sequence} : undefined
    const others = owner && owner !== run ? {steps: owner.asMade.steps.filter(step => step.round <= round)} : undefined
    const [kind] = kindsOf(run.failure)
    return [{plan: until(round), kind, sequences: [run.asMade], owner: others, seen: {run}, whole}]
  })
  if (!exit) return suspects
  return [
    ...suspects,
    {plan: until(exit.round), kind: kindOfExit(exit), sequences: runs.map(run => run.asMade), seen: {exit}},
  ]
}
