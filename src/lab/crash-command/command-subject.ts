// A command as the subject of the crash search. Its check is its recovery.
import {existsSync} from 'node:fs'
import {stripVTControlCharacters} from 'node:util'
import {formatBytes, formatDuration} from '../../base/units.ts'
import type {CrashCommand} from '../../contracts/crash-search.ts'
import type {Image} from '../../crash/model/image.ts'
import {COMMAND_PLAN} from '../../crash/plan/command-plan.ts'
import {hasHitOtherCall} from '../../crash/plan/injections.ts'
import {
  type CheckOptions,
  type Durability,
  type Failed,
  FailedByItself,
  type MissedReplay,
  type Outcome,
  type Program,
  type Replay,
  type Subject,
  Untraceable,
  type Violation,
} from '../../crash/subject.ts'
import type {GeneratedNames} from '../../crash/trace/generated-names.ts'
import {endOf, type Injection} from '../../crash/trace/timeline.ts'
import {given} from '../../io/node/given-time.ts'
import {some} from '../../judge/words.ts'
import {isCrash, isCrashSignal} from '../../supervisor/processes/crash.ts'
import {type CommandState, CommandTimeline, NODE} from './command-timeline.ts'
import {INPUT_FILE, programOf} from './program.ts'
import {type TracedDirectory, type TracedRun, WORK} from './traced-directory.ts'
import {OUTPUT_BYTES_MAX, type ShellCall, type ShellResult} from './traced-shell.ts'

const TIMEOUT_MS = 30_000
/** A command that has succeeded gets this multiple of its time, unless a failure by timeout is being confirmed. */
const USUAL_TIME = {factor: 10, minMs: 1_000}
/** The time for processes that a command leaves behind. Those of the run get its time limit, until they exceed that. */
const BACKGROUND_MS = {setup: 2_000, run: 2_000, check: 100}
const AFTER_RUN = 'after a complete run'
const EVIDENCE_LINES = 8
const LINE_CHARACTERS = 300
/** Of Node.js or Java. They would displace the message before them. */
const STACK_FRAME = /^\s+at \S.*[\d)]( \{)?$/

type Part = keyof typeof BACKGROUND_MS

/** What the first subject finds out for all. */
export interface Calibration {
  names: GeneratedNames
  longestMs: Record<Part, number>
  /** A process of the run has outlasted its time limit. */
  background: {isEndless: boolean}
}

interface SubjectOptions extends Calibration {
  signal: AbortSignal
  /** It tests the check, and learns the generated names. */
  isFirst: boolean
}

export class CommandSubject implements Subject {
  readonly promise: Durability = {powerLoss: 'all-nodes', replicas: 1}
  readonly planner = COMMAND_PLAN
  readonly program: Program
  /** The paths outside the directory that the run has changed, first those that still exist. */
  outside: string[] = []
  readonly #command: CrashCommand
  readonly #directory: TracedDirectory
  readonly #options: SubjectOptions
  #afterSetup: Image | undefined

  constructor(command: CrashCommand, directory: TracedDirectory, options: SubjectOptions) {
    this.#command = command
    this.#directory = directory
    this.#options = options
    this.program = programOf(command)
  }

  async trace(): Promise<CommandTimeline> {
    const calibrates = this.#options.isFirst && !this.#afterSetup
    const image = await this.#setUp()
    if (calibrates) {
      const when = this.#command.setup === undefined ? 'in the empty directory' : 'after the setup alone'
      await this.#testCheck(endOf(new CommandTimeline(image)) as CommandState, when)
      await this.#learn(image)
    }
    const timeline = new CommandTimeline(image)
    const run = await this.#succeeding('run', call => this.#directory.run(timeline, call))
    const paths = [...new Set(run.outside.map(({path}) => path))]
    this.outside = [...paths.filter(existsSync), ...paths.filter(path => !existsSync(path))]
    const why = this.#whyUnusable(timeline, run)
    if (why !== undefined) throw new Untraceable(`the run cannot be crashed: ${why}`)
    if (run.hasLeftProcesses)
      timeline.whyPartial =
        'background processes of the run did not end within --command-timeout, and were killed; let --run stop them'
    if (calibrates) {
      await this.#testCheck(endOf(timeline) as CommandState, AFTER_RUN)
      await this.#learn(endOf(timeline) as CommandState)
    }
    return timeline
  }

  async check(state: CommandState, {isThorough, wantsTrace}: CheckOptions): Promise<Outcome> {
    this.#options.signal.throwIfAborted()
    const recovery = new CommandTimeline(state)
    const call = this.#call('check', {isHurried: !isThorough, input: state.timeline.printedBy(state.atMs)})
    const result = await this.#directory.run(recovery, call)
    this.#options.signal.throwIfAborted()
    if (result.isSuccess) {
      const isTraced = wantsTrace?.(recovery) && this.#directory.whyIncomplete(recovery) === undefined
      return {result: 'pass', recovery: isTraced ? recovery : undefined}
    }
    const message = `the check ${result.isLate ? 'does not end' : result.ending}`
    return failedWith({harm: result.isLate ? 'unavailable' : 'wrong-data', message}, result, call.input)
  }

  /** A run that takes far longer than usual is repeated with its whole time limit. */
  async replay(injection: Injection, isHurried = true): Promise<Replay | MissedReplay> {
    this.#options.signal.throwIfAborted()
    const origin = injection.source.origin as CommandState | undefined
    const timeline = new CommandTimeline(origin ?? (await this.#setUp()))
    const part = origin ? 'check' : 'run'
    const call = this.#call(part, {isHurried, input: origin?.timeline.printedBy(origin.atMs)})
    const run = await this.#directory.run(timeline, call, injection.rule)
    const isCutShort = run.isLate || (part === 'run' && run.hasLeftProcesses && !this.#options.background.isEndless)
    if (isCutShort && isHurried) return this.replay(injection, false)
    if (!run.hasMetFault || hasHitOtherCall(timeline, injection)) return {missed: 'not reached'}
    timeline.injected = injection
    // A check is not expected to handle errors, but the library that it calls must not crash.
    const hasCrashed = part === 'run' ? isCrash(run.how, () => linesOf(run)) : isCrashSignal(run.how)
    if (injection.fault === 'error' && hasCrashed) {
      const message = `the ${part} crashes (${run.how})`
      return {timeline, failed: failedWith({harm: 'exit', message}, run, timeline.printedBy(Infinity))}
    }
    const detail = this.#directory.whyIncomplete(timeline)
    if (detail !== undefined) return {missed: 'inexact trace', detail}
    const limit = `${formatDuration(call.withinMs)} (--command-timeout)`
    return {
      timeline,
      whyUndecided: isCutShort ? `after the error, the ${part} does not end within ${limit}` : undefined,
    }
  }

  /** From the run on this disk, or from the check of this state. */
  #learn(start: Image | CommandState): Promise<void> {
    const existing = Array.from(new CommandTimeline(start).disk(NODE).current.walk(), ({path}) => path)
    return this.#options.names.learn(existing, async () => {
      const timeline = new CommandTimeline(start)
      const input = timeline.printedBy(Infinity)
      const run = (call: ShellCall): Promise<TracedRun> => this.#directory.run(timeline, {...call, input})
      await (timeline.origin ? this.#succeeding('check', run, AFTER_RUN) : this.#succeeding('run', run))
      return timeline.ownSteps(NODE).map(({operation}) => operation)
    })
  }

  async #setUp(): Promise<Image> {
    if (this.#afterSetup) return this.#afterSetup
    if (this.#command.setup !== undefined) await this.#succeeding('setup', call => this.#directory.runInPlace(call))
    this.#afterSetup = this.#directory.read()
    return this.#afterSetup
  }

  /** `when`: the state in which a check runs. */
  async #succeeding<T extends ShellResult>(
    part: Part,
    run: (call: ShellCall) => Promise<T>,
    when?: string,
  ): Promise<T> {
    this.#options.signal.throwIfAborted()
    const [call, beganMs] = [this.#call(part), given.now()]
    const result = await run(call)
    const {longestMs} = this.#options
    longestMs[part] = Math.max(longestMs[part], given.now() - beganMs)
    if (part === 'run' && result.hasLeftProcesses) this.#options.background.isEndless = true
    if (result.isSuccess) return result
    const ending = result.isLate
      ? `does not end within ${formatDuration(call.withinMs)} (--command-timeout)`
      : result.ending
    const what = when ? `the check is wrong: it must pass ${when}, but ${ending}` : `the ${part} ${ending}`
    throw new FailedByItself('exit', [what, ...lastLines(result).slice(-2)].join(': '))
  }

  /**
   * The directory must be in this state. The check also runs on its image, because every crash state would fail if it
   * depended on something that an image does not hold.
   */
  async #testCheck(state: CommandState, when: string): Promise<void> {
    const input = state.timeline.printedBy(state.atMs)
    await this.#succeeding('check', call => this.#directory.runInPlace({...call, input}), when)
    const outcome = await this.check(state, {skipped: [], isThorough: true})
    if (outcome.result !== 'fail') return
    const [{output = []}] = outcome.violations
    const why =
      `${when}, the check passes once, but not on a copy of the directory. ` +
      'A copy lacks owners, file times, devices, and all that is outside'
    throw new FailedByItself('exit', [why, ...output.slice(-2)].join(': '))
  }

  #whyUnusable(timeline: CommandTimeline, run: TracedRun): string | undefined {
    const incomplete = this.#directory.whyIncomplete(timeline)
    if (incomplete !== undefined) return incomplete
    if (run.output.length > OUTPUT_BYTES_MAX) return `it prints more than ${formatBytes(OUTPUT_BYTES_MAX)}`
    const paths = timeline
      .ownSteps(NODE)
      .flatMap(({operation: {path, to, kind}}) => (kind.endsWith('sync') ? [] : [path, to]))
    if (paths.some(path => path.startsWith(`${WORK}/`))) return this.#directory.whyDataIsOutside(timeline, run)
    return `it writes nothing in its directory${this.outside.length > 0 ? `, but changes ${some(this.outside)}` : ''}`
  }

  #call(
    part: Part,
    {isHurried = false, input = new Uint8Array()}: {isHurried?: boolean; input?: Uint8Array} = {},
  ): ShellCall {
    const {timeoutMs = TIMEOUT_MS} = this.#command
    const usualMs = Math.max(USUAL_TIME.minMs, USUAL_TIME.factor * this.#options.longestMs[part])
    const withinMs = isHurried ? Math.min(timeoutMs, usualMs) : timeoutMs
    return {
      command: this.#command[part] ?? '',
      input,
      tracesOutput: part === 'run',
      withinMs,
      backgroundMs: part === 'run' && !this.#options.background.isEndless ? withinMs : BACKGROUND_MS[part],
    }
  }
}

function failedWith(violation: Pick<Violation, 'harm' | 'message'>, result: ShellResult, input: Uint8Array): Failed {
  return {
    result: 'fail',
    violations: [{...violation, output: lastLines(result)}],
    evidence: () => ({[`n${NODE}.log`]: result.log, [INPUT_FILE]: Buffer.from(input).toString()}),
  }
}

function linesOf({log}: ShellResult): string[] {
  const lines = stripVTControlCharacters(log).split(/\r?\n/)
  return lines.filter(line => line.trim() !== '' && !STACK_FRAME.test(line))
}

function lastLines(result: ShellResult): string[] {
  return linesOf(result)
    .slice(-EVIDENCE_LINES)
    .map(line => line.slice(0, LINE_CHARACTERS))
}
