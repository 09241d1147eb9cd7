// A store behind an adapter as the subject of the crash search. chronik supplies its workloads and its check.

import type {CrashAdapter} from '../../../../base/contracts/crash-search.ts'
import type {Limit} from '../../../../base/contracts/limits.ts'
import {type Explanation, explainCommand, shownLine, withLastLines} from '../../../../base/program-output.ts'
import {formatCount, formatDuration} from '../../../../base/units.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {ADAPTER_PLAN} from '../../plan/command-plan.ts'
import {type Failed, FailedByItself, type Program, type TraceScript, Untraceable} from '../../subject.ts'
import {NODE} from '../directory/command-timeline.ts'
import {
  type Conditions,
  DirectorySubject,
  hasCrashed,
  type Part,
  type Performed,
  type SubjectOptions,
} from '../directory/directory-subject.ts'
import type {TracedDirectory, TracedRun} from '../directory/traced-directory.ts'
import type {ShellPeer} from '../directory/traced-shell.ts'
import {type AdapterState, AdapterTimeline} from './adapter-timeline.ts'
import {Broken, GivenUp, StoreClient} from './client.ts'
import {learnStore, optionalRequests, SMALL_VALUE_BYTES, tryValueSize, VALUE_SIZES} from './conformance.ts'
import {Conversation, NoResponse} from './conversation.ts'
import type {Anomaly} from './model.ts'
import {evidenceOf, linesUntil, programOfAdapter} from './program.ts'
import {isWrite, outlineOf, requestText, responseText, type Store} from './protocol.ts'
import {Repeats} from './repeats.ts'
import {
  LARGEST_VALUE_BYTES,
  LONG_SCRIPT,
  recover,
  reread,
  SCRIPTS,
  type Script,
  type ScriptContext,
  scriptOf,
} from './scripts.ts'
import {workloadsOf} from './variations.ts'
import type {Workload} from './workload.ts'
import type {WrittenFiles} from './written-files.ts'

const EXIT_MS = 2_000
/** The time for a response in the first conversation, unless the user has set one. */
const FIRST_RESPONSE_MS = 10_000
/** After an error, a response counts as stalled after a multiple of the slowest one without any. */
const STALL = {factor: 10, minMs: 1_000}
/** In a script, `--command-timeout` limits each response, and so many times as much the whole of it. */
const SCRIPT_TIMEOUTS = 20

/** What the first subject finds out for all. */
export interface Learned {
  store?: Store
  longestResponseMs: number
  /** After an error, the store has not responded within its whole time limit. Further stalls get less time. */
  hasHung?: boolean
  writtenFiles: WrittenFiles
  notes: Set<string>
  limits: Limit[]
}

/** How a conversation has ended. */
interface Talk {
  run: TracedRun
  conversation: Conversation
  ending: Broken | NoResponse | undefined
  /** What it printed after its input had ended. */
  lateLines: string[]
}

export class AdapterSubject extends DirectorySubject<AdapterTimeline> {
  readonly planner = ADAPTER_PLAN
  readonly program: Program
  readonly scripts: readonly TraceScript[] = [{name: LONG_SCRIPT}]
  readonly workloads = workloadsOf((workload, script) => this.#traceWorkload(workload, script))
  readonly #adapter: CrashAdapter
  readonly #learned: Learned

  constructor(adapter: CrashAdapter, directory: TracedDirectory, options: SubjectOptions, learned: Learned) {
    super(adapter, directory, options)
    this.#adapter = adapter
    this.#learned = learned
    this.program = programOfAdapter(adapter)
  }

  stopReusedProcesses(): Promise<void> {
    return this.directory.stopReusedProcesses()
  }

  override async trace(script?: string): Promise<AdapterTimeline> {
    const timeline = await super.trace(script)
    this.#learned.writtenFiles.add(timeline)
    timeline.limits.push(...this.#learned.limits)
    return timeline
  }

  protected override timeLimitOf(part: Part): number {
    return super.timeLimitOf(part) * (part === 'run' ? SCRIPT_TIMEOUTS : 1)
  }

  protected newTimeline(start: Image | AdapterState): AdapterTimeline {
    return new AdapterTimeline(start)
  }

  protected async testBeforeRun(image: Image): Promise<void> {
    if (/\s/.test(this.directory.path))
      throw new Untraceable('the path of the temporary directory has a space, which no request may have; set TMPDIR')
    let store = undefined as Store | undefined
    const timeline = new AdapterTimeline(image)
    const first = await this.#talk(timeline, {limits: this.limitsOf('check')}, async conversation => {
      conversation.isStrict = true
      conversation.isStalled = ms => ms > (this.#adapter.timeoutMs ?? FIRST_RESPONSE_MS)
      store = await learnStore(conversation)
    })
    const mistake = mistakeIn(first)
    if (mistake !== undefined || !store) throw new FailedByItself('exit', `${whoIsWrong(first)}: ${mistake}`)
    this.requireUsable(timeline, first.run)
    this.#learned.store = {...store, valueBytesMax: await this.#largestValue(image, store)}
    const {kind, supports} = store
    const lacking = optionalRequests(kind).filter(name => !supports.has(name))
    if (lacking.length > 0)
      this.#learned.limits.push({
        id: 'unsupported-requests',
        what: lacking.join(', '),
        why: `Not tested, because the adapter lacks them: ${lacking.join(', ')}.`,
      })
  }

  protected async testAfterRun(end: AdapterState): Promise<void> {
    await this.succeeding('check', limits => this.perform(new AdapterTimeline(end), {limits}))
  }

  protected whatFailed(part: string, ending: string): string {
    return part === 'setup' ? `the setup ${ending}` : `without any crash, ${ending}`
  }

  protected async perform(timeline: AdapterTimeline, conditions: Conditions<AdapterTimeline>): Promise<Performed> {
    const {injection, original, reusesProcess, needsTrace} = conditions
    if (!SCRIPTS[timeline.script]) throw new Untraceable(`an adapter has no script named ${timeline.script}`)
    timeline.workload ??= repeatedRunOf(conditions)?.workload
    const talk = await this.#talk(timeline, conditions, async conversation => {
      const context = this.#contextOf(timeline, conversation, conditions)
      if (!timeline.origin) return scriptFor(timeline, conversation)(context)
      if (!injection && !needsTrace) conversation.pauseTrace()
      await recover(context)
      // The trace of a reused process ends here by itself.
      if (!reusesProcess || injection) timeline.recoveryCalls = conversation.calls.length
      if (injection) return
      conversation.pauseTrace()
      await reread(context)
    })
    const {run, conversation, ending} = talk
    if (original) return {...run, isSuccess: !ending}
    if (!injection && !reusesProcess && !ending)
      this.#learned.longestResponseMs = Math.max(this.#learned.longestResponseMs, conversation.longestMs)
    const log = [...conversation.strayLines, run.log].join('\n')
    const evidence = () => ({...evidenceOf(timeline.earlier, conversation.calls, ending?.call), [`n${NODE}.log`]: log})
    const lacksOutput = reusesProcess && injection && timeline.printedBytes !== conversation.printedBytes
    // After an injected error, a store may exit. What counts is its recovery.
    if (ending instanceof NoResponse && run.hasMetFault) {
      const hasHung = conversation.wasKilled || run.isLate
      return {...run, log, evidence, lacksOutput, whyUndecided: hasHung ? this.#judgeHang(ending, talk) : undefined}
    }
    if (!ending && !run.isUntraced)
      return {...run, log, evidence, lacksOutput, isSuccess: true, responses: outlineOf(conversation.calls)}
    if (!ending || run.isUntraced) return {...run, ending: `the adapter ${run.ending}`}
    const hasHung = run.isLate || conversation.wasKilled
    const anomaly = anomalyOf(ending, run, hasHung)
    // The timeline of a run with an error has its requests already.
    const requests = linesUntil(ending.call, timeline.origin && !injection ? conversation.calls : [])
    const failed: Failed = {
      result: 'fail',
      violations: [{...anomaly, ...explanationOf(ending, hasHung, log), requests}],
      evidence,
    }
    return {...run, log, isSuccess: false, isLate: run.isLate && !!injection, ending: anomaly.message, failed}
  }

  protected override endRecovery(recovery: AdapterTimeline): void {
    if (recovery.recoveryCalls) recovery.endAt(recovery.answeredAtMs(recovery.recoveryCalls - 1))
  }

  #traceWorkload(workload: Workload, script: string): Promise<AdapterTimeline | undefined> {
    return this.traceVariation(timeline => Object.assign(timeline, {workload, script}))
  }

  async #largestValue(image: Image, store: Store): Promise<number> {
    for (const valueBytesMax of VALUE_SIZES) {
      const limits = this.limitsOf('check')
      const tried = await this.#talk(new AdapterTimeline(image), {limits}, one =>
        tryValueSize(one, {...store, valueBytesMax}),
      )
      if (!tried.ending) return valueBytesMax
      // A store may refuse a value, but not crash or hang. Once it has accepted one, it must reopen and return it.
      const {request} = tried.ending.call
      if (!isWrite(request) || request[0] === 'pop' || tried.run.isLate || hasCrashed(tried.run))
        throw new FailedByItself('exit', `${whoIsWrong(tried)}: ${mistakeIn(tried)}`)
      if (valueBytesMax === LARGEST_VALUE_BYTES)
        this.#learned.limits.push({
          id: 'large-values',
          what: 'large values',
          why: `Values of ${formatCount(valueBytesMax)} bytes were not used: ${mistakeIn(tried)}.`,
        })
    }
    return SMALL_VALUE_BYTES
  }

  #contextOf(
    timeline: AdapterTimeline,
    conversation: Conversation,
    conditions: Conditions<AdapterTimeline>,
  ): ScriptContext {
    const {injection, reusesProcess} = conditions
    const {directory} = this
    const client = new StoreClient(conversation, this.#learned.store as Store, timeline.earlier)
    client.hasShortKeys = timeline.workload?.hasShortKeys ?? false
    if (injection) client.mayFail = () => directory.hasMetFault
    if (injection || !timeline.origin) conversation.isStalled = ms => this.#isStalled(ms, reusesProcess)
    return {
      client,
      phase: (name, options) => void timeline.phases.push({name, fromMs: monotonicMs(), ...options}),
      repeats: new Repeats(timeline, directory, repeatedRunOf(conditions)),
      // The adapter has proved itself in the main script. The checks of this trace turn wrong data into a finding.
      onWrongRead(error) {
        if (!(error instanceof Broken) || injection || error.anomaly.harm === 'unavailable') throw error
        timeline.whyUndecided = `without any crash, ${error.message}`
      },
    }
  }

  /** A store may wait for as long as its disk is full, so it gets space again before its silence counts. */
  #isStalled(waitedMs: number, reusesProcess = false): boolean {
    const {store, longestResponseMs, hasHung} = this.#learned
    const stallMs = Math.max(STALL.minMs, STALL.factor * longestResponseMs)
    if (this.directory.hasMetFault && waitedMs > stallMs) {
      if (store?.mayBlock) return true
      this.directory.freeSpace()
      const hasLessTime = reusesProcess || (hasHung && !this.options.noShortcuts)
      if (hasLessTime && waitedMs > 2 * stallMs) return true
    }
    return waitedMs > this.timeLimitOf('check')
  }

  /** Returns why the error has no verdict, or undefined if the adapter has declared that its store may block. */
  #judgeHang({call}: NoResponse, {conversation}: Talk): string | undefined {
    if (this.#learned.store?.mayBlock) {
      this.#learned.notes.add('After some injected errors, the store stopped responding, as its adapter allows.')
      return undefined
    }
    const limitMs = this.timeLimitOf('check')
    this.#learned.hasHung ||= conversation.longestMs >= limitMs
    return (
      `after the error, ${call.request[0]} gets no response within ${formatDuration(limitMs)}, although the disk works ` +
      'again; if that is intended, add may-block to the response to describe'
    )
  }

  async #talk(
    timeline: AdapterTimeline,
    {limits, injection, reusesProcess}: Conditions<AdapterTimeline>,
    script: (conversation: Conversation) => Promise<void>,
  ): Promise<Talk> {
    let talked = undefined as Omit<Talk, 'run'> | undefined
    const talk = async (peer: ShellPeer): Promise<void> => {
      const conversation = new Conversation(peer, this.directory.path, timeline.earlier.length + 1)
      talked = {conversation, ending: undefined, lateLines: []}
      try {
        await script(conversation)
      } catch (error) {
        if (error instanceof Broken || error instanceof NoResponse) talked.ending = error
        else if (!(error instanceof GivenUp)) throw error
        // A store that only lacks data can still be closed, which saves the start of another process.
        if (reusesProcess && !injection && isLoss(talked.ending))
          await conversation.ask([['close']]).catch(() => undefined)
      } finally {
        if (reusesProcess && conversation.isClosed && (!talked.ending || isLoss(talked.ending))) conversation.leave()
        else talked.lateLines = await conversation.end(EXIT_MS)
      }
    }
    const call = {...limits, command: this.#adapter.adapter, cwd: process.cwd(), tracesOutput: true, input: talk}
    const run = reusesProcess
      ? await this.directory.runInReusedProcess(timeline, call, injection ? 'errors' : 'checks', injection?.rule)
      : await this.directory.run(timeline, call, injection?.rule)
    this.options.signal.throwIfAborted()
    // No crash state is derived from a check in a reused process.
    if (!reusesProcess || injection) timeline.setCalls(talked?.conversation.calls ?? [])
    return {...(talked as Omit<Talk, 'run'>), run}
  }
}

function isLoss(ending: Talk['ending']): boolean {
  return ending instanceof Broken && ending.anomaly.harm === 'loss'
}

function repeatedRunOf({injection, original}: Conditions<AdapterTimeline>): AdapterTimeline | undefined {
  return (injection?.source as AdapterTimeline | undefined) ?? original
}

function scriptFor({workload, script, stepNumbers}: AdapterTimeline, conversation: Conversation): Script {
  return workload ? scriptOf(workload, ({number}) => stepNumbers.set(conversation.nextNumber, number)) : SCRIPTS[script]
}

function anomalyOf(ending: Broken | NoResponse, run: TracedRun, hasHung: boolean): Anomaly {
  if (ending instanceof Broken) return ending.anomaly
  const {request} = ending.call
  if (hasHung) return {harm: 'unavailable', message: `"${requestText(request)}" does not return`, anomalies: ['hang']}
  const when = request[0] === 'open' ? 'while it opens the store' : `in "${requestText(request)}"`
  return {harm: 'exit', message: `the program ${run.ending} ${when}`, anomalies: [`${request[0]}: ${run.how}`]}
}

/** A store that still responds gives its error message in its response. */
function explanationOf(ending: Broken | NoResponse, hasHung: boolean, log: string): Explanation {
  const said = explainCommand(log, {hasExited: ending instanceof NoResponse && !hasHung})
  if (ending instanceof NoResponse) return said
  const {response} = ending.call
  return {...said, error: (response?.is === 'error' && shownLine(response.words.join(' '))) || undefined}
}

function whoIsWrong({ending}: Talk): string {
  const isOfStore = ending instanceof Broken && ending.call.request[0] !== 'describe'
  return isOfStore ? 'the adapter or its library fails without any fault' : 'the adapter is wrong'
}

/** Quotes the request and the response. Undefined: all is well. */
function mistakeIn({run, conversation, ending, lateLines}: Talk): string | undefined {
  const withLog = (text: string): string => withLastLines(text, explainCommand(run.log).output)
  if (run.isUntraced) return `it ${run.ending}`
  if (!ending) {
    if (lateLines.length > 0) return `it prints more lines than it gets requests, such as "${lateLines[0]}"`
    return conversation.wasKilled ? 'it does not exit at the end of its input' : undefined
  }
  const {request, response} = ending.call
  const asked = `to "${requestText(request)}"`
  if (ending instanceof Broken) {
    const hasNoReason = response?.is !== 'ok' && request[0] !== 'describe'
    return `${asked}, it responds "${response && responseText(response)}"${hasNoReason ? '' : `: ${ending.message}`}`
  }
  if (ending.line !== undefined)
    return `${asked}, it responds "${ending.line}". A response begins with ok, error or unsupported, and logs belong on standard error`
  if (!conversation.wasKilled && !run.isLate) return withLog(`${asked}, it does not respond, and ${run.ending}`)
  return `${asked}, it does not respond in time (--command-timeout). End each response with a line break, and flush it`
}
