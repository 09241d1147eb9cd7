// A store behind an adapter as the subject of the crash search. chronik supplies its workloads and its check.

import type {CrashAdapter} from '../../../../base/contracts/crash-search.ts'
import {formatDuration} from '../../../../base/units.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {ADAPTER_PLAN} from '../../plan/command-plan.ts'
import {FailedByItself, type Program, type TraceScript, Untraceable} from '../../subject.ts'
import {MAIN_SCRIPT} from '../../trace/timeline.ts'
import {
  type Conditions,
  DirectorySubject,
  hasCrashed,
  type Limits,
  type Part,
  type Performed,
  type SubjectOptions,
} from '../directory/directory-subject.ts'
import type {TracedDirectory} from '../directory/traced-directory.ts'
import type {ShellPeer, ShellResult} from '../directory/traced-shell.ts'
import {type AdapterState, AdapterTimeline} from './adapter-timeline.ts'
import {Broken, GivenUp, StoreClient} from './client.ts'
import {FirstConversation, SMALL_VALUE_BYTES, tryValueSize, VALUE_SIZES} from './conformance.ts'
import {Conversation, NoResponse} from './conversation.ts'
import {exampleOf, FailedRun} from './failed-run.ts'
import {limitsOfStore} from './limits.ts'
import {programOfAdapter} from './program.ts'
import {isWrite, outlineOf} from './protocol.ts'
import {Repeats} from './repeats.ts'
import {furtherScriptsFor, recover, reread, SCRIPTS, type Script, type ScriptContext, scriptOf} from './scripts.ts'
import {type Feature, PLAIN_VALUE_BYTES, type Store, survivesPowerLoss, without} from './store.ts'
import {
  breaksProtocol,
  type Ending,
  failureOf,
  filesOf,
  hasHung,
  logOf,
  mistakeIn,
  type Talk,
  whoIsWrong,
} from './talk.ts'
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
/** A script that fails only in some runs is given up after so many failures. */
const INTERMITTENT_FAILURES_MAX = 3
/** The time for a response while a hang is being shrunk. */
const TRIAL_OF_HANG_MS = 3_000

/** What the first subject finds out for all. */
export interface Learned {
  store?: Store
  /** The features that the store has refused, with its responses. */
  refused: Map<Feature, string>
  /** The features that make a script fail without any fault. Those of the main script are left out of all. */
  failing: Array<{feature: Feature; script: string}>
  longestResponseMs: number
  /** After an error, the store has not responded within its whole time limit. Further stalls get less time. */
  hasHung?: boolean
  writtenFiles: WrittenFiles
  notes: Set<string>
}

export class AdapterSubject extends DirectorySubject<AdapterTimeline> {
  readonly planner = ADAPTER_PLAN
  readonly program: Program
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

  get scripts(): TraceScript[] {
    const {store} = this.#learned
    return store ? furtherScriptsFor(without(store, this.#failingIn(MAIN_SCRIPT))) : []
  }

  /** If the store fails without any fault, the script is traced again without the feature that makes it fail. */
  override async trace(script = MAIN_SCRIPT): Promise<AdapterTimeline> {
    const failedRuns: AdapterTimeline[] = []
    for (let intermittent = 0; ; ) {
      try {
        return Object.assign(await this.#traceOnce(script), {failedRuns})
      } catch (error) {
        if (!(error instanceof FailedRun)) throw error
        const {timeline, needs, isIntermittent} = await exampleOf(error, (...trial) => this.#try(error, ...trial))
        const isNew = needs !== undefined && !this.#failingIn(script).includes(needs)
        if (isNew) this.#learned.failing.push({feature: needs, script: error.timeline.script})
        timeline.script = script
        timeline.failure &&= {...timeline.failure, ...this.withoutSecrets(timeline.failure)}
        failedRuns.push(timeline)
        const mayPass = isNew || (isIntermittent && ++intermittent < INTERMITTENT_FAILURES_MAX)
        if (!mayPass) return Object.assign(timeline, {failedRuns})
      }
    }
  }

  async #traceOnce(script: string): Promise<AdapterTimeline> {
    const timeline = await super.trace(script)
    const {writtenFiles, refused, failing} = this.#learned
    writtenFiles.add(timeline)
    const features = [...new Set(failing.map(({feature}) => feature))]
    timeline.limits.push(...limitsOfStore(timeline.store as Store, refused, features))
    return timeline
  }

  #failingIn(script: string): Feature[] {
    return this.#learned.failing.flatMap(one =>
      one.script === script || one.script === MAIN_SCRIPT ? one.feature : [],
    )
  }

  /** Sends a variation of a run that has failed. */
  async #try(original: FailedRun, workload: Workload, store: Store): Promise<FailedRun | undefined> {
    const timeline = new AdapterTimeline(await this.setUp())
    timeline.workload = {...workload, endsWithRead: true}
    timeline.store = store
    const conditions = {limits: this.limitsOf('run')}
    const talk = await this.#talk(timeline, conditions, conversation => {
      const context = this.#contextOf(timeline, conversation, conditions)
      if (original.failed.violations[0].anomalies?.includes('hang'))
        conversation.isStalled = ms => ms > TRIAL_OF_HANG_MS
      return scriptFor(timeline, conversation)(context)
    })
    return talk.ending && failedRunOf(timeline, talk, talk.ending)
  }

  protected override succeeding<R extends ShellResult>(part: Part, run: (limits: Limits) => Promise<R>): Promise<R> {
    return super.succeeding(part, async limits => {
      const result = await run(limits)
      if ('failedRun' in result && result.failedRun instanceof FailedRun) throw result.failedRun
      return result
    })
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
    const store = without(await this.#learnStore(image), this.#failingIn(MAIN_SCRIPT))
    this.#learned.store = {...store, valueBytesMax: await this.#largestValue(image, store)}
    if (!survivesPowerLoss(store)) this.promise.powerLoss = undefined
  }

  /** After a refusal, the state of the store is not known, so the conversation begins again. */
  async #learnStore(image: Image): Promise<Store> {
    const {refused} = this.#learned
    const timeline = new AdapterTimeline(image)
    let first = undefined as FirstConversation | undefined
    const talk = await this.#talk(timeline, {limits: this.limitsOf('check')}, async conversation => {
      conversation.isStrict = true
      conversation.isStalled = ms => ms > (this.#adapter.timeoutMs ?? FIRST_RESPONSE_MS)
      first = await FirstConversation.begin(conversation, new Set([...refused.keys(), ...this.#failingIn(MAIN_SCRIPT)]))
      timeline.store = first.store
      await first.run()
    })
    const {ending, run} = talk
    const mistake = mistakeIn(talk)
    if (first && mistake === undefined) {
      this.requireUsable(timeline, run)
      return first.store
    }
    if (first?.refusable && mistake !== undefined && !hasCrashed(run) && !hasHung(talk)) {
      refused.set(first.refusable, mistake)
      return this.#learnStore(image)
    }
    if (first?.hasBasics && ending && !run.isUntraced && !breaksProtocol(talk, ending))
      throw failedRunOf(timeline, talk, ending)
    throw new FailedByItself('exit', `${whoIsWrong(talk)}: ${mistake}`)
  }

  protected async testAfterRun(end: AdapterState): Promise<void> {
    await this.succeeding('check', limits => this.perform(new AdapterTimeline(end), {limits}))
  }

  protected whatFailed(part: string, ending: string): string {
    return part === 'setup' ? `the setup ${ending}` : `without any crash, ${ending}`
  }

  protected async perform(
    timeline: AdapterTimeline,
    conditions: Conditions<AdapterTimeline>,
  ): Promise<Performed & {failedRun?: FailedRun}> {
    const {injection, original, reusesProcess, needsTrace} = conditions
    if (!SCRIPTS[timeline.script]) throw new Untraceable(`an adapter has no script named ${timeline.script}`)
    timeline.workload ??= repeatedRunOf(conditions)?.workload
    timeline.store ??= repeatedRunOf(conditions)?.store ?? this.#storeFor(timeline.script)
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
    const log = logOf(talk)
    const evidence = () => filesOf(talk, timeline.earlier)
    const lacksOutput = reusesProcess && injection && timeline.printedBytes !== conversation.printedBytes
    // After an injected error, a store may exit. What counts is its recovery.
    if (ending instanceof NoResponse && run.hasMetFault) {
      const whyUndecided = hasHung(talk) ? this.#judgeHang(ending, talk) : undefined
      return {...run, log, evidence, lacksOutput, whyUndecided}
    }
    if (!ending && !run.isUntraced)
      return {...run, log, evidence, lacksOutput, isSuccess: true, responses: outlineOf(conversation.calls)}
    if (!ending || run.isUntraced) return {...run, ending: `the adapter ${run.ending}`}
    // The timeline of a run with an error has its requests already.
    const failed = failureOf(talk, ending, timeline.earlier, timeline.origin && !injection ? conversation.calls : [])
    const isLate = run.isLate && !!injection
    const failedRun = failedRunOf(timeline, talk, ending)
    return {...run, log, isSuccess: false, isLate, ending: failed.violations[0].message, failed, failedRun}
  }

  #storeFor(script: string): Store {
    return without(this.#learned.store as Store, this.#failingIn(script))
  }

  protected override endRecovery(recovery: AdapterTimeline): void {
    if (recovery.recoveryCalls) recovery.endAt(recovery.answeredAtMs(recovery.recoveryCalls - 1))
  }

  #traceWorkload(workload: Workload, script: string): Promise<AdapterTimeline | undefined> {
    return this.traceVariation(timeline => Object.assign(timeline, {workload, script}))
  }

  async #largestValue(image: Image, store: Store): Promise<number> {
    const {refused} = this.#learned
    const most = this.#failingIn(MAIN_SCRIPT).includes('large values') ? PLAIN_VALUE_BYTES : Infinity
    for (const valueBytesMax of VALUE_SIZES.filter(bytes => bytes <= most)) {
      const timeline = new AdapterTimeline(image)
      const tried = {...store, valueBytesMax}
      timeline.store = tried
      const talk = await this.#talk(timeline, {limits: this.limitsOf('check')}, one => tryValueSize(one, tried))
      if (!talk.ending) return valueBytesMax
      // A store may refuse a value, but not crash or hang. Once it has accepted one, it must reopen and return it.
      const {request} = talk.ending.call
      if (!isWrite(request) || request[0] === 'pop' || talk.run.isLate || hasCrashed(talk.run))
        throw failedRunOf(timeline, talk, talk.ending)
      if (!refused.has('large values')) refused.set('large values', mistakeIn(talk) as string)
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
    const client = new StoreClient(conversation, timeline.store as Store, timeline.earlier)
    client.hasShortKeys = timeline.workload?.hasShortKeys ?? false
    client.error = injection && {
      hasOccurred: () => directory.hasMetFault,
      isLasting: injection.rule.action === 'fill' || injection.rule.times !== 1,
      end: () => directory.endFault(),
    }
    if (injection || !timeline.origin) conversation.isStalled = ms => this.#isStalled(ms, reusesProcess)
    return {
      client,
      phase: (name, options) => void timeline.phases.push({name, fromMs: monotonicMs(), ...options}),
      repeats: new Repeats(timeline, directory, repeatedRunOf(conditions)),
    }
  }

  /** A store may wait for as long as its disk is full, so it gets space again before its silence counts. */
  #isStalled(waitedMs: number, reusesProcess = false): boolean {
    const {store, longestResponseMs} = this.#learned
    const stallMs = Math.max(STALL.minMs, STALL.factor * longestResponseMs)
    if (this.directory.hasMetFault && waitedMs > stallMs) {
      if (store?.mayBlock) return true
      this.directory.freeSpace()
      const hasLessTime = reusesProcess || (this.#learned.hasHung && !this.options.noShortcuts)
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
      const conversation = new Conversation(peer, this.directory, timeline.earlier.length + 1)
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
  if (!workload) return SCRIPTS[script]
  return scriptOf(workload, ({number}, call = conversation.nextNumber) => stepNumbers.set(call, number))
}

/** A check that follows a clean stop continues its run, so the failure has the calls of both. */
function failedRunOf(timeline: AdapterTimeline, talk: Talk, ending: Ending): FailedRun {
  const calls = [...timeline.earlier, ...talk.conversation.calls]
  return new FailedRun(timeline, failureOf(talk, ending, timeline.earlier, calls), ending.call.request[0])
}
