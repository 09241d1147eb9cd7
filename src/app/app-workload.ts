import {EXIT, messageOf} from '../base/errors.ts'
import {untilAborted, type Workload} from '../workloads/workload.ts'
import {accountsOf, missingOn} from './checks/account.ts'
import type {AppCase} from './checks/app-case.ts'
import {learnBaseline} from './checks/baseline.ts'
import type {Baseline, Input} from './checks/evidence.ts'
import {differingKeys, type FinalValues, type FinalValuesCase, whyNotRepeatable} from './checks/final-values.ts'
import {started} from './readiness.ts'
import {Session, type SessionOptions} from './session.ts'
import {awaitDropouts, drain, drainWrites, quiesce} from './settle.ts'
import {runShell} from './shell.ts'
import {cannotTest} from './spec.ts'
import {KEYS} from './templates.ts'

/** How many records a service without inputs must write before and after each fault. */
const FEW_WRITES = 10
/** The baseline sends every kind of input at least this often. */
const REPEATS = 4

/** Drives the service under test: learns its baseline, sends inputs during each step, and reads the outputs. */
export class AppWorkload implements Workload {
  readonly #o: SessionOptions
  /** The session that gets the faults. */
  session: Session
  /** The session that runs now. */
  #current: Session
  #initial: FinalValues = new Map()
  isSetUp = false
  /** The current step: its first input, its start, and how it ended. */
  #first = 0
  #fromMs = 0
  #end: Pick<AppCase, 'stoodMs' | 'untilMs' | 'rejected' | 'unsent' | 'dropouts'> = {}
  readonly #reported = new Set<number>()
  readonly #reportedValues = new Set<string>()
  readonly #stopped = new AbortController()

  constructor(options: SessionOptions) {
    this.#o = options
    this.session = new Session(options, '')
    this.#current = this.session
  }

  /** Starts the service and learns its baseline. Throws if the service cannot be judged. */
  async setup(): Promise<void> {
    await this.#start(this.session)
    if (this.session.seen.source !== 'none') await this.#establishBaseline(this.session)
    this.isSetUp = true
  }

  /** Aggregates have no expected value per input, so the service runs twice to show that they are repeatable. */
  async #establishBaseline(first: Session): Promise<void> {
    const baseline = await this.#learn(first)
    first.progress.learned(baseline)
    if (baseline.aggregates.length === 0) return
    this.#initial = first.outputs.finalValues(baseline.aggregates)
    const again = await this.#replay('faults-', first.seen.inputs, baseline)
    this.session = this.#current
    const why = whyNotRepeatable(this.#initial, again)
    if (why !== undefined) throw this.session.untestable(why)
  }

  /**
   * Sends inputs for one step, and a few more after `stop`. Redelivered inputs precede those in their partitions, so
   * their duplicates are seen in the same step.
   */
  async run(stop: AbortSignal): Promise<void> {
    const {session} = this
    const {inputs, progress, seen, service, spec} = session
    progress.touch()
    if (seen.source !== 'none') {
      this.#first = seen.inputs.length
      inputs.flow()
    }
    await untilAborted(stop)
    progress.touch()
    if (seen.source === 'none') {
      const before = progress.processed
      await this.processed(FEW_WRITES, spec.standsMs)
      this.#end = {stoodMs: progress.processed > before ? undefined : spec.standsMs}
      return
    }
    const from = seen.inputs.length
    const acknowledged = (): Input[] => seen.inputs.slice(from).filter(input => input.result === 'ok')
    // Each instance that is fed must recover, not only one of them.
    const targets = new Set(seen.inputs.filter(input => input.result === 'ok').map(input => input.instance))
    const isAccepting = (): boolean => new Set(acknowledged().map(input => input.instance)).size >= targets.size
    await session.waits.whileWorking(
      'inputs to be accepted',
      () => acknowledged().length >= this.few && isAccepting(),
      spec.standsMs,
    )
    inputs.hold()
    const isRejected = !isAccepting() && service.instances.length > 0
    this.#end = {rejected: isRejected ? (inputs.lastError ?? 'no response') : undefined}
  }

  /** Waits until the service has processed this many more inputs. */
  processed(more: number, withinMs: number): Promise<boolean> {
    const {progress, seen} = this.session
    const goal = progress.processed + (seen.source === 'none' ? Math.min(more, FEW_WRITES) : more)
    return this.session.waits.whileWorking('more results', () => progress.processed >= goal, withinMs)
  }

  /** Waits for the outputs of the step, for as long as the service makes progress. */
  async finalRead(): Promise<void> {
    if (this.session.seen.source === 'none') return this.#readWrites()
    this.#end.stoodMs = await drain(this.session)
    if (this.#end.stoodMs === undefined) this.#end.dropouts = await awaitDropouts(this.session)
  }

  /** Returns the finished step for the checks. Whatever happens from now on belongs to the next one. */
  takeCase(): AppCase {
    const {progress, seen, spec} = this.session
    const end = this.#end
    const accounts = accountsOf(seen)
    const {duplicatesAllowed, anyOrder} = spec
    const about: AppCase = {
      seen,
      accounts,
      first: this.#first,
      fromMs: this.#fromMs,
      reported: new Set(this.#reported),
      duplicatesAllowed,
      anyOrder,
      hadRejection: progress.acceptsDeadLetters,
      ...end,
    }
    progress.acceptsDeadLetters = false
    for (const account of accounts) if (missingOn(account) !== undefined) this.#reported.add(account.input.number)
    this.#fromMs = performance.now()
    this.#first = seen.inputs.findLastIndex(input => input.sentAtMs <= (end.untilMs ?? this.#fromMs)) + 1
    return about
  }

  /** Stops the service, and runs it again without faults on the same inputs. A second run confirms a difference. */
  async rerun(): Promise<FinalValuesCase> {
    const {outputs, seen} = this.session
    const {baseline = {yields: [], aggregates: []}} = seen
    if (!(await quiesce(this.session))) throw cannotTest('it has not processed all inputs, so its values are not final')
    const actual = outputs.finalValues(baseline.aggregates)
    const references = [await this.#replay('reference-1-', seen.inputs, baseline)]
    if (differingKeys(actual, references[0]).length > 0)
      references.push(await this.#replay('reference-2-', seen.inputs, baseline))
    return {seen, initial: this.#initial, actual, references}
  }

  stop(): Promise<void> {
    this.#stopped.abort()
    return this.#current.end()
  }

  /** Enough inputs to cover every key of every topic twice, unless the rate is very low. */
  get few(): number {
    const {inputs, rate} = this.#o.spec
    return Math.min(2 * KEYS, Math.max(rate, KEYS / 2)) * Math.max(1, inputs.length)
  }

  async #start(session: Session): Promise<void> {
    const {cwd, env, reset} = session.spec
    const {signal} = this.#stopped
    if (reset !== undefined)
      await runShell(reset, {cwd, env, placeholders: {}, signal}).catch((error: unknown) => {
        throw cannotTest(`the --reset command failed: ${messageOf(error)}`, EXIT.usage)
      })
    signal.throwIfAborted()
    await session.start()
    await started(session)
    void session.done?.poll()
  }

  async #learn(session: Session): Promise<Baseline> {
    const {templates} = this.#o
    const {inputs, outputs, seen, spec} = session
    // The table may not exist before the first input.
    const earlier = (await session.done?.once().catch(() => undefined)) ?? []
    if (!templates.avoid(earlier.join('\n'))) throw cannotTest('--done prints too many nine-digit numbers for {int}')
    inputs.flow(Math.max(2 * this.few, REPEATS * templates.cycle))
    await session.waits.phase('the first inputs', () => inputs.areSettled || session.isStalled)
    if (inputs.lastError !== undefined && !seen.inputs.some(input => input.result === 'ok'))
      throw session.untestable(`no input was acknowledged: ${inputs.lastError}`)
    const isFinished = await quiesce(session)
    if (!isFinished || seen.lives.some(incarnation => incarnation.alone))
      throw session.untestable('without faults, it stopped reading its inputs')
    const learn = (): Baseline | string =>
      learnBaseline({seen, kinds: spec.kinds.length, aggregates: outputs.aggregates, discovered: session.discovered})
    // Outputs may follow their commit by a while.
    if (seen.outputs.length > 0)
      await session.waits.until('a repeatable baseline', () => typeof learn() !== 'string', spec.graceMs)
    const baseline = learn()
    if (typeof baseline === 'string') throw session.untestable(baseline)
    this.#fromMs = performance.now()
    return baseline
  }

  /** Replaces the running session with a new one, gives it these inputs, and returns its final values. */
  async #replay(prefix: string, inputs: readonly Input[], baseline: Baseline): Promise<FinalValues> {
    await this.#current.end({wipes: true})
    const session = new Session(this.#o, prefix)
    this.#current = session
    session.progress.learned(baseline)
    await this.#start(session)
    session.inputs.replay(inputs)
    const isFinished = await quiesce(session)
    const isSame = inputs.every(({number, result}) => result !== 'ok' || session.seen.inputs[number].result === 'ok')
    if (!isFinished || !isSame || session.seen.lives.some(incarnation => incarnation.alone))
      throw session.untestable('it did not process all inputs in a second run without faults')
    this.#fromMs = performance.now()
    return session.outputs.finalValues(baseline.aggregates)
  }

  async #readWrites(): Promise<void> {
    const {outputs, sent} = this.session
    const values = ((await sent?.read()) ?? [])
      .map(row => this.#o.serde.comparable(row))
      .filter(value => !this.#reportedValues.has(value))
    const untilMs = performance.now()
    await drainWrites(this.session, untilMs, values)
    const unsent = values.filter(value => !outputs.arrived.has(value))
    for (const value of unsent) this.#reportedValues.add(value)
    Object.assign(this.#end, {untilMs, unsent})
  }
}
