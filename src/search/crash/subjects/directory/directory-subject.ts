// A program that runs in a traced directory, as the subject of the crash search. Its check is its recovery.

import {existsSync} from 'node:fs'
import type {CrashProgram} from '../../../../base/contracts/crash-search.ts'
import type {Limit} from '../../../../base/contracts/limits.ts'
import {errorKind} from '../../../../base/error-kind.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {some} from '../../../../base/lists.ts'
import {explainCommand, linesOf, withLastLines} from '../../../../base/program-output.ts'
import {knownSecrets} from '../../../../base/redaction/known-secrets.ts'
import {withoutFrames} from '../../../../base/stack-frames.ts'
import {formatDuration} from '../../../../base/units.ts'
import {isCrash, isCrashSignal} from '../../../../cluster/supervisor/processes/crash.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {hasHitOtherCall} from '../../plan/injections.ts'
import type {Planner} from '../../plan/search-plan.ts'
import {
  type CheckOptions,
  type CheckOutcome,
  type Failed,
  FailedByItself,
  type HookedRun,
  type HookedRunLimits,
  type MissedReplay,
  type Passed,
  type Program,
  type PromisedDurability,
  type Replay,
  type Subject,
  Untraceable,
} from '../../subject.ts'
import type {GeneratedNames} from '../../trace/generated-names.ts'
import {hookedRun} from '../../trace/hooked-run.ts'
import {type CrashState, endOf, type Injection, MAIN_SCRIPT} from '../../trace/timeline.ts'
import {type CommandTimeline, NODE} from './command-timeline.ts'
import {type TracedDirectory, type TracedRun, WORK} from './traced-directory.ts'
import type {ShellCall, ShellResult} from './traced-shell.ts'

const TIMEOUT_MS = 30_000
const PATHS_MAX = 8
/** A command that has succeeded gets this multiple of its time, unless a failure by timeout is being confirmed. */
const USUAL_TIME = {factor: 10, minMs: 1_000}
/** The time for processes that a command leaves behind. Those of the run get its time limit, until they exceed that. */
const BACKGROUND_MS = {setup: 2_000, run: 2_000, check: 100}

export type Part = keyof typeof BACKGROUND_MS
export type Limits = Pick<ShellCall, 'withinMs' | 'backgroundMs'>

/** What the first subject finds out for all. */
export interface Calibration {
  names: GeneratedNames
  longestMs: Record<Part, number>
  /** A process of the run has outlasted its time limit. */
  background: {isEndless: boolean}
}

export interface SubjectOptions extends Calibration {
  signal: AbortSignal
  /** It tests the user's commands, and learns the generated names. */
  isFirst: boolean
  noShortcuts?: boolean
}

export interface Performed extends TracedRun {
  /** What a check has found, or what the run has shown by itself. */
  failed?: Failed
  /** The files for a finding's folder, if the run has crashed. */
  evidence?(): Record<string, string>
  responses?: Passed['responses']
  /** The trace does not have the time of each acknowledgement. */
  lacksOutput?: boolean
  /** It has stopped responding after the injected error, and was killed. */
  whyUndecided?: string
}

/** How a run or a check is made. */
export interface Conditions<T> {
  limits: Limits
  injection?: Injection
  /** The run only repeats this one, with hooks. */
  original?: T
  reusesProcess?: boolean
  /** In a reused process, a check is traced only with this. */
  needsTrace?: boolean
}

export function hasCrashed({how, log}: ShellResult): boolean {
  return isCrash(how, () => withoutFrames(linesOf(log)))
}

export abstract class DirectorySubject<T extends CommandTimeline> implements Subject {
  readonly promise: PromisedDurability = {powerLoss: 'all-nodes', replicas: 1}
  readonly canPreload = true
  abstract readonly planner: Planner
  abstract readonly program: Program
  protected readonly directory: TracedDirectory
  protected readonly options: SubjectOptions
  readonly #given: CrashProgram
  #afterSetup: Image | undefined
  #isCalibrated = false

  constructor(program: CrashProgram, directory: TracedDirectory, options: SubjectOptions) {
    this.#given = program
    this.directory = directory
    this.options = options
  }

  protected abstract newTimeline(start: Image | CrashState<T>): T
  /** Makes the run, or the check if the timeline has an origin. */
  protected abstract perform(timeline: T, conditions: Conditions<T>): Promise<Performed>
  /** These throw if the user's part is wrong. */
  protected abstract testBeforeRun(image: Image): Promise<void>
  protected abstract testAfterRun(end: CrashState<T>): Promise<void>
  /** The sentence for a part that fails without any fault. */
  protected abstract whatFailed(part: Part, ending: string): string
  /** May shorten a recovery to the part that gets second crashes. */
  protected endRecovery(_recovery: T): void {}

  async trace(script = MAIN_SCRIPT): Promise<T> {
    const calibrates = this.options.isFirst && !this.#isCalibrated
    if (calibrates) {
      await this.testBeforeRun(await this.setUp())
      await this.#learn(await this.setUp())
    }
    const timeline = this.newTimeline(await this.setUp())
    timeline.script = script
    timeline.needsReads = true
    const run = await this.succeeding('run', limits => this.perform(timeline, {limits}))
    this.requireUsable(timeline, run)
    timeline.limits.push(...outsideLimitOf(run))
    if (run.hasLeftProcesses)
      timeline.whyPartial =
        'background processes of the run did not end within --command-timeout, and were killed; let --run stop them'
    if (calibrates) {
      await this.testAfterRun(endOf(timeline) as CrashState<T>)
      await this.#learn(endOf(timeline) as CrashState<T>)
      this.#isCalibrated = true
    }
    return timeline
  }

  async check(state: CrashState<T>, options: CheckOptions): Promise<CheckOutcome> {
    const {isThorough, wantsTrace, reusesProcess} = options
    this.options.signal.throwIfAborted()
    const recovery = this.newTimeline(state)
    recovery.needsReads = wantsTrace !== undefined
    const beganMs = performance.now()
    const conditions = {
      limits: this.limitsOf('check', !isThorough),
      reusesProcess,
      needsTrace: wantsTrace !== undefined,
    }
    const {failed, isSuccess, ending, responses, lacksWrites} = await this.perform(recovery, conditions)
    this.options.signal.throwIfAborted()
    if (lacksWrites) return this.check(state, options)
    if (failed) return this.withoutSecrets(failed)
    if (!isSuccess) return {result: 'unknown', because: ending}
    // The store of a long script takes longer to read than that of the first one.
    if (isThorough)
      this.options.longestMs.check = Math.max(this.options.longestMs.check, timeoutClock.countedSince(beganMs))
    const whole = recovery.disk(NODE)
    this.endRecovery(recovery)
    const isTraced = wantsTrace?.(recovery) && !reusesProcess && this.directory.whyIncomplete(whole) === undefined
    return {result: 'pass', recovery: isTraced ? recovery : undefined, responses}
  }

  async traceRecovery(state: CrashState<T>): Promise<T> {
    this.options.signal.throwIfAborted()
    const recovery = this.newTimeline(state)
    recovery.needsReads = true
    await this.perform(recovery, {limits: this.limitsOf('check', true), needsTrace: true})
    this.endRecovery(recovery)
    return recovery
  }

  replay(injection: Injection, {reusesProcess = false} = {}): Promise<Replay | MissedReplay> {
    return this.#replay(injection, {reusesProcess, usesShortTimeout: !this.options.noShortcuts})
  }

  /** A run in a new process that takes far longer than usual is repeated with its whole time limit. */
  async #replay(
    injection: Injection,
    {reusesProcess = false, usesShortTimeout = false},
  ): Promise<Replay | MissedReplay> {
    this.options.signal.throwIfAborted()
    const origin = injection.source.origin as CrashState<T> | undefined
    const timeline = this.newTimeline(origin ?? (await this.setUp()))
    timeline.script = injection.source.script
    const part = origin ? 'check' : 'run'
    const limits = this.limitsOf(part, usesShortTimeout)
    const run = await this.perform(timeline, {limits, injection, reusesProcess})
    const isCutShort = run.isLate || (part === 'run' && run.hasLeftProcesses && !this.options.background.isEndless)
    if (isCutShort && usesShortTimeout && !reusesProcess) return this.#replay(injection, {usesShortTimeout: false})
    if (run.lacksOutput) return {missed: 'inexact trace'}
    const failsByItself = run.failed !== undefined && !run.hasMetFault
    if (!failsByItself && (!run.hasMetFault || hasHitOtherCall(timeline, injection))) return {missed: 'not reached'}
    timeline.injected = injection
    if (failsByItself) return {timeline, whyUndecided: `before any error was injected, ${run.ending}`}
    const detail = this.directory.whyIncomplete(timeline.disk(NODE))
    // A check is not expected to handle errors, but the library that it calls must not crash.
    const isCrashed = part === 'run' ? hasCrashed(run) : isCrashSignal(run.how)
    if (injection.fault === 'error' && isCrashed) {
      const said = explainCommand(run.log, {hasExited: !isCrashSignal(run.how)})
      const anomalies = said.error ? [errorKind(said.error)] : undefined
      const violation = {harm: 'exit', message: `the ${part} crashes (${run.how})`, anomalies, ...said} as const
      const evidence = () => run.evidence?.() ?? {}
      return {
        timeline,
        failed: this.withoutSecrets({result: 'fail', violations: [violation], evidence}),
        whyInexact: detail,
      }
    }
    if (run.failed) return {timeline, failed: this.withoutSecrets(run.failed), whyInexact: detail}
    if (detail !== undefined) return {missed: 'inexact trace', detail}
    const limit = `${formatDuration(limits.withinMs)} (--command-timeout)`
    return {
      timeline,
      whyUndecided: isCutShort ? `after the error, the ${part} does not end within ${limit}` : run.whyUndecided,
    }
  }

  async repeatWithHooks(original: T, {withinMs, isPreloaded}: HookedRunLimits): Promise<HookedRun> {
    this.options.signal.throwIfAborted()
    const {origin, script, injected} = original
    const timeline = this.newTimeline((origin as CrashState<T> | undefined) ?? (await this.setUp()))
    timeline.script = script
    const backgroundMs = Math.min(withinMs, this.limitsOf(origin ? 'check' : 'run').backgroundMs)
    return hookedRun(timeline, new Map([[NODE, this.directory.hooks]]), async () => {
      const perform = () => this.perform(timeline, {limits: {withinMs, backgroundMs}, injection: injected, original})
      const run = await (isPreloaded ? this.directory.preloaded(perform) : perform())
      if (origin && !injected) this.endRecovery(timeline)
      const isComplete = injected ? run.hasMetFault && !run.isLate : run.isSuccess
      return isComplete ? Infinity : undefined
    })
  }

  /** Makes a run that `prepare` has changed. Returns undefined if it fails, or if its trace is incomplete. */
  protected async traceVariation(prepare: (timeline: T) => void): Promise<T | undefined> {
    this.options.signal.throwIfAborted()
    const timeline = this.newTimeline(await this.setUp())
    timeline.needsReads = true
    prepare(timeline)
    const {isSuccess} = await this.perform(timeline, {limits: this.limitsOf('run', true)})
    return isSuccess && this.directory.whyIncomplete(timeline.disk(NODE)) === undefined ? timeline : undefined
  }

  /** `words`: the sentence for its failure. */
  protected async succeeding<R extends ShellResult>(
    part: Part,
    run: (limits: Limits) => Promise<R>,
    words = (ending: string): string => this.whatFailed(part, ending),
  ): Promise<R> {
    this.options.signal.throwIfAborted()
    const limits = this.limitsOf(part)
    const beganMs = performance.now()
    const result = await run(limits)
    const {longestMs} = this.options
    longestMs[part] = Math.max(longestMs[part], timeoutClock.countedSince(beganMs))
    if (part === 'run' && result.hasLeftProcesses) this.options.background.isEndless = true
    if (result.isSuccess) return result
    const ending = result.isLate
      ? `does not end within ${formatDuration(limits.withinMs)} (--command-timeout)`
      : result.ending
    throw new FailedByItself('exit', withLastLines(words(ending), explainCommand(result.log).output))
  }

  protected requireUsable(timeline: T, run: TracedRun): void {
    const why = this.#whyUnusable(timeline, run)
    if (why !== undefined) throw new Untraceable(`the run cannot be crashed: ${why}`)
  }

  protected timeLimitOf(_part: Part): number {
    return this.#given.timeoutMs ?? TIMEOUT_MS
  }

  protected limitsOf(part: Part, usesShortTimeout = false): Limits {
    const timeoutMs = this.timeLimitOf(part)
    const usualMs = Math.max(USUAL_TIME.minMs, USUAL_TIME.factor * this.options.longestMs[part])
    const withinMs = usesShortTimeout && !this.options.noShortcuts ? Math.min(timeoutMs, usualMs) : timeoutMs
    const backgroundMs = part === 'run' && !this.options.background.isEndless ? withinMs : BACKGROUND_MS[part]
    return {withinMs, backgroundMs}
  }

  /** The anomalies quote the program, and are stored in files that the user commits. */
  protected withoutSecrets(failed: Failed): Failed {
    const redact = (text: string): string => knownSecrets.redact(text)
    const violations = failed.violations.map(one => ({...one, anomalies: one.anomalies?.map(redact)}))
    return {...failed, violations}
  }

  /** Learns the generated names from the run on this disk, or from the check of this state. */
  async #learn(start: Image | CrashState<T>): Promise<void> {
    let timeline = this.newTimeline(start)
    const existing = Array.from(timeline.disk(NODE).current.walk(), ({path}) => path)
    await this.options.names.learn(existing, async () => {
      timeline = this.newTimeline(start)
      await this.succeeding(timeline.origin ? 'check' : 'run', limits => this.perform(timeline, {limits}))
      return timeline.ownSteps(NODE).map(({operation}) => operation)
    })
  }

  protected async setUp(): Promise<Image> {
    if (this.#afterSetup) return this.#afterSetup
    const {setup: command} = this.#given
    if (command !== undefined)
      await this.succeeding('setup', limits =>
        this.directory.runInPlace({...limits, command, input: new Uint8Array(), tracesOutput: false}),
      )
    this.#afterSetup = this.directory.read()
    return this.#afterSetup
  }

  #whyUnusable(timeline: T, run: TracedRun): string | undefined {
    const incomplete = this.directory.whyIncomplete(timeline.disk(NODE))
    if (incomplete !== undefined) return incomplete
    const paths = timeline
      .ownSteps(NODE)
      .flatMap(({operation: {path, to, kind}}) => (kind.endsWith('sync') ? [] : [path, to]))
    if (paths.some(path => path.startsWith(`${WORK}/`))) return this.directory.whyDataIsOutside(timeline, run)
    const outside = outsidePathsOf(run)
    return `it writes nothing in its directory${outside.length > 0 ? `, but changes ${some(outside)}` : ''}`
  }
}

/** Those that still exist come first. */
function outsidePathsOf({outside}: TracedRun): string[] {
  const paths = outside.map(({path}) => path)
  return [...new Set([...new Set(paths)].filter(existsSync).concat(paths))]
}

function outsideLimitOf(run: TracedRun): Limit[] {
  const paths = outsidePathsOf(run).filter(existsSync)
  const why = `The run also changed ${some(paths, PATHS_MAX)}, outside its directory. No crash state reverts that.`
  return paths.length > 0 ? [{id: 'outside-files', what: 'files outside the directory', why}] : []
}
