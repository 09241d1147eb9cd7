// `crashStates` of the lab API: traces a cluster, searches its crash states on several clusters, and reports.
import {freemem} from 'node:os'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {formatCount} from '../../base/units.ts'
import {CRASH_FAULTS} from '../../contracts/crash-search.ts'
import {describeCause, keyOf} from '../../crash/diagnosis/causes.ts'
import {nameOfSite} from '../../crash/model/power-loss.ts'
import {cpusAllowed} from '../../io/node/cpus-allowed.ts'
import {given} from '../../io/node/given-time.ts'
import type {About} from '../../judge/evidence.ts'
import {type Judgement, notApplicable, pass, unknown} from '../../judge/verdict.ts'
import {count, some} from '../../judge/words.ts'
import type {HostLine} from '../../report/run-events.ts'
import type {CrashSelector, CrashStates} from './api.ts'
import {saveFinding} from './finding.ts'
import type {PlanOptions} from './plan.ts'
import {lifeScript, stopCleanly} from './scenario.ts'
import {Search, type SearchOptions, type Worker} from './search.ts'
import {Harm, Session} from './session.ts'
import {type NewCluster, TracedCluster} from './traced-cluster.ts'

export interface CrashStatesContext extends Pick<SearchOptions, 'signal' | 'fileSystem' | 'shard' | 'failFast'> {
  /** Absent on an existing cluster. */
  newCluster?(): Promise<NewCluster>
  about(): About
  runDir: string
  /** The time limit, and the number of clusters. By default both depend on the broker. */
  forMs?: number
  jobs?: number
  rerun(lab: string): string
  judged(title: string, judgement: Judgement): void
  note(text: string): void
  time(name: string, ms: number): void
  emit(line: HostLine): void
}

const TRACED = 'every file operation is traced'
const RECOVERS = 'the cluster recovers from each crash state'
/** The default time limit is that of so many states, within these bounds. */
const LIMIT = {states: 100, minMs: 100_000, maxMs: 500_000}
const TRACE_MS = 300_000
const PROGRESS_MS = {terminal: 1_000, pipe: 30_000}
const JOB_BYTES = 2 ** 31
const JOBS_PER_CPU_MAX = 3
/** The CPU use of an average recovery, relative to the first one, which has the most data. */
const AVERAGE_LOAD = 0.6
const NOTES_MAX = 5
const SITES_MAX = 12

/** The scenario or its trace is not good enough to derive crash states from. */
class Untraceable extends Error {}

export class LabCrashStates implements CrashStates {
  /** Observations for the report that are no verdicts. */
  readonly findings: string[] = []
  readonly #context: CrashStatesContext
  readonly #clusters = new Set<TracedCluster>()
  #first: Promise<Worker | undefined> | undefined
  #traceMs = 0

  constructor(context: CrashStatesContext) {
    this.#context = context
  }

  async trace(): Promise<boolean> {
    this.#first ??= this.#traceFirst()
    return (await this.#first) !== undefined
  }

  async check(only?: CrashSelector): Promise<void> {
    await this.trace()
    const first = await this.#first
    if (!first) return
    const {forMs, emit, jobs, signal} = this.#context
    const beganMs = performance.now()
    const before = {ms: given.now(), cpuMs: given.ranMs}
    const search = new Search({...this.#options(), only, occurrences: only ? 8 : 2})
    const afterRestart = await search.tryCleanRestart(first)
    const stateMs = performance.now() - beganMs
    const busyCpus = (given.ranMs - before.cpuMs) / (given.now() - before.ms)
    const limitMs = forMs ?? Math.min(Math.max(LIMIT.states * stateMs, LIMIT.minMs), LIMIT.maxMs)
    search.endBy(beganMs + limitMs - this.#traceMs)
    emit({say: 'extend', ms: 2 * limitMs})
    const width = jobs ?? (only || limitMs < 4 * this.#traceMs ? 1 : defaultJobs(stateMs, busyCpus))
    const others = Array.from({length: search.isOver ? 0 : width - 1}, () => this.#help(search))
    const stopReporting = this.#reportProgress(search)
    const report = (): void => this.#report(search, performance.now() - beganMs, only)
    // An interrupted lab takes no verdict once its abort listeners have run.
    const onAbort = (): unknown => search.findings.size > 0 && report()
    signal.addEventListener('abort', onAbort, {once: true})
    const ended = await Promise.allSettled(
      [search.run(first, afterRestart), ...others].map(running => running.catch(error => stopWith(search, error))),
    )
    stopReporting()
    signal.removeEventListener('abort', onAbort)
    if (signal.aborted) return
    report()
    for (const one of ended) if (one.status === 'rejected') throw one.reason
  }

  /** Removes the clusters. */
  async close(): Promise<void> {
    await Promise.all([...this.#clusters].map(cluster => cluster.close()))
  }

  #options(): Omit<SearchOptions, 'occurrences'> {
    const {signal, fileSystem, shard, failFast} = this.#context
    const about = this.#context.about()
    const fsyncs = about.promise?.unsynced === undefined
    const powerLoss: PlanOptions['powerLoss'] = fsyncs
      ? 'all-nodes'
      : about.engine?.rules.createsBeforeFsync
        ? undefined
        : 'one-node'
    return {signal, fileSystem, shard, failFast, about, fsyncs, powerLoss, replicas: about.replicas}
  }

  async #traceFirst(): Promise<Worker | undefined> {
    const {judged, note, emit} = this.#context
    emit({say: 'extend', ms: TRACE_MS})
    const beganMs = performance.now()
    try {
      const worker = await this.#newWorker()
      this.#traceMs = performance.now() - beganMs
      const {disks, phases} = worker.timeline
      const steps = [...disks.values()].flatMap(disk => disk.steps)
      const used = phases
        .map(({name}) => name)
        .filter(name => steps.some(step => worker.timeline.phaseOf(step) === name))
      const seen = `${count(steps.length, 'file operation')} at ${count(new Set(steps.map(nameOfSite)).size, 'site')}`
      judged(TRACED, pass({expected: 'the trace rebuilds each disk', seen}))
      note(`${seen}: ${[...new Set(used)].join(', ')}`)
      return worker
    } catch (error) {
      if (error instanceof ChronikError && error.code === 'CHRONIK_NOT_APPLICABLE')
        judged(TRACED, notApplicable(error.message))
      else if (error instanceof Untraceable)
        judged(
          TRACED,
          unknown({expected: 'a complete trace', seen: error.message, because: 'no crash state was tried'}),
        )
      else throw error
      return undefined
    }
  }

  async #newWorker(): Promise<Worker> {
    const {newCluster, signal} = this.#context
    if (!newCluster) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'crashStates needs a temporary cluster: omit -c')
    const cluster = await TracedCluster.of(await newCluster(), signal)
    this.#clusters.add(cluster)
    // A process that ignores its stop signal is killed, perhaps between an operation and its record.
    return this.#traceOnce(cluster).catch(error =>
      error instanceof Untraceable ? this.#traceOnce(cluster) : Promise.reject(error),
    )
  }

  async #traceOnce(cluster: TracedCluster): Promise<Worker> {
    const session = new Session(cluster, undefined, this.#options())
    const script = lifeScript()
    let why: string | undefined
    try {
      await script(session)
      why = cluster.whyUntracked()
      await stopCleanly(session)
    } catch (error) {
      if (!(error instanceof Harm)) throw error
      const output = error.details.output?.join(' ')
      why = `without any crash, ${error.message}${output ? `: ${output}` : ''}`
    } finally {
      await session.end()
    }
    why ??= cluster.clients.violation ?? cluster.whyIncomplete(session.timeline)
    if ([...session.timeline.disks.values()].every(disk => disk.steps.length === 0))
      why ??= 'the nodes changed no file in their directories'
    if (why !== undefined) throw new Untraceable(why)
    return {cluster, timeline: session.timeline, script}
  }

  /** One more cluster. If it cannot be traced, the others do its work. */
  async #help(search: Search): Promise<void> {
    const worker = await this.#newWorker().catch(error =>
      error instanceof Untraceable ? undefined : Promise.reject(error),
    )
    if (worker) await search.run(worker)
  }

  #reportProgress(search: Search): () => void {
    const {emit} = this.#context
    const progress = (): string => `${describeProgress(search)}, ${count(search.findings.size, 'bug')}`
    const timers = [
      setInterval(() => emit({say: 'progress', text: progress()}), PROGRESS_MS.terminal),
      setInterval(() => emit({say: 'waiting', text: `more recoveries; so far ${progress()}`}), PROGRESS_MS.pipe),
    ]
    return () => timers.forEach(clearInterval)
  }

  #report(search: Search, tookMs: number, only: CrashSelector | undefined): void {
    const {judged, note, rerun, runDir, time} = this.#context
    const seen = describeProgress(search)
    const summary = `${seen} in ${Math.round(tookMs / 1_000)} s`
    // The line of a step that fails shows no note.
    if (search.findings.size > 0) this.findings.push(`${summary}.`)
    else note(summary)
    time('crashStateMs', tookMs / search.states)
    if (search.startsMs.length > 0) time('recoveryMs', Math.min(...search.startsMs))
    for (const [at, finding] of [...search.findings.values()].entries()) {
      const {title, judgement} = saveFinding(finding, at + 1, runDir, rerun)
      judged(title, judgement)
    }
    const violation = [...this.#clusters].map(cluster => cluster.clients.violation).find(Boolean)
    const isTried = search.untriedSites.length < search.sites.size
    const because = violation ?? (only ? 'no site of the trace matches the selector' : 'there was no time for a crash')
    if (violation || (!isTried && search.findings.size === 0))
      judged(RECOVERS, unknown({expected: 'crash states', seen, because}))
    else if (search.findings.size === 0)
      judged(RECOVERS, {...pass({expected: 'no loss, and every node starts', seen}), source: 'client history'})
    if (!only) this.findings.push(...this.#notes(search))
  }

  #notes({findings, suspicions, sites, untriedSites: untried, omitsNames, left, flaky}: Search): string[] {
    const {about, failFast, powerLoss} = this.#options()
    if (failFast && findings.size > 0) return []
    const blamed = new Set([...findings.values()].map(({culprit}) => culprit?.file))
    const harmless = [...suspicions.values()].filter(one => !findings.has(keyOf(one)) && !blamed.has(one.file))
    const more = 'Raise --for, or use --shard.'
    const setting = about.promise?.unsynced?.setting
    return [
      harmless.length > 0 &&
        `These patterns did no harm in the states tried: ${some(harmless.map(describeCause), NOTES_MAX)}.`,
      untried.length > 0 &&
        `${count(untried.length, 'site')} not tried: ${some(untried, SITES_MAX)}.${left > 0 ? ` ${more}` : ''}`,
      left > 0 && untried.length === 0 && `Up to ${count(left, 'further crash', 'further crashes')} not tried. ${more}`,
      left > 0 && `Sites tried with each fault: ${describeFaults(sites)}.`,
      omitsNames && 'Only the first directory without an fsync is reported. Others may follow once it is fixed.',
      flaky > 0 && `${count(flaky, 'state')} timed out once, and recovered when repeated.`,
      powerLoss === undefined && `No power loss was tried: without ${setting}, the engine may lose any data in one.`,
      powerLoss === 'one-node' &&
        `Without ${setting}, a power loss may remove records, so only recovery from it was checked.`,
    ].filter(note => note !== false)
  }
}

function describeProgress({states, sites, untriedSites}: Search): string {
  const tried = sites.size - untriedSites.length
  return `${count(states, 'crash state')} at ${formatCount(tried)} of ${count(sites.size, 'site')}`
}

/** `kill 9 of 9, error 2 of 12` */
function describeFaults(sites: Search['sites']): string {
  return CRASH_FAULTS.flatMap(fault => {
    const planned = [...sites.values()].flatMap(faults => faults.get(fault) ?? [])
    return planned.length === 0 ? [] : `${fault} ${planned.filter(Boolean).length} of ${planned.length}`
  }).join(', ')
}

function stopWith(search: Search, error: unknown): never {
  search.stop()
  throw error
}

/** A broker that mostly waits for its own timeouts leaves room for more clusters. `busyCpus`: what one cluster uses. */
function defaultJobs(stateMs: number, busyCpus: number): number {
  const allowed = cpusAllowed()
  const fitting = stateMs < 2_000 ? 2 * allowed : allowed / Math.max(AVERAGE_LOAD * busyCpus, 1 / JOBS_PER_CPU_MAX)
  return Math.max(1, Math.min(Math.floor(fitting), 1 + Math.floor(freemem() / JOB_BYTES)))
}
