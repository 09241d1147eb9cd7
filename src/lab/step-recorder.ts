import type {UnknownReason} from '../base/contracts/anomaly.ts'
import type {Need, UnmetNeed} from '../base/contracts/capabilities.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {described} from '../checks/anomalies/index.ts'
import {ASSERTION, NOT_SEEN} from '../checks/timeouts.ts'
import {
  crashOf,
  fail,
  type Judgement,
  notApplicable,
  notOffered,
  unknown,
  type Verdict,
  worstLoss,
  worstOfStep,
} from '../checks/verdict.ts'
import type {AssertionOptions, Check, Impact, LabContext} from './api.ts'
import {NotSeen} from './cluster-observer.ts'
import {LACKS} from './evidence/lacking.ts'
import {isMistakeOfLab} from './mistake-of-lab.ts'
import {type OpenStep, withTimes} from './open-step.ts'
import type {NumberedVerdict, StepReport} from './results.ts'
import type {HostLine} from './run-events.ts'
import {inPlace, labLine, messageInPlace} from './source-location.ts'
import {type Comparison, compared, notAValue, shown} from './values.ts'

export type StepName = Pick<StepReport, 'id' | 'title'>

/** The options of `step`, with their defaults filled in. */
export interface StepOptions {
  needs: readonly Need[]
  needsLeader: boolean
  isFinalRead: boolean
  titleIfGuessed?: string
}

/** A verdict that is about to be recorded. */
export interface NewVerdict extends Verdict {
  /** The state of the cluster or of the machine cannot explain it. A mistake in the lab is such a case. */
  onAnyMachine?: boolean
  /** Present if it has been printed with this number. */
  number?: string
}

export interface StepRecorderOptions {
  /** The title of the only step of a lab that defines none. */
  title: string
  /** The command that repeats the run, for each verdict. */
  again: string
  failFast: boolean
  signal: AbortSignal
  /** The lab's monotonic clock, in milliseconds. */
  now: () => number
  emit: (line: HostLine) => void
}

/** The lab was ended early, by an interrupt or by `--fail-fast`. */
export class LabStopped extends ChronikError {
  constructor(why: string) {
    super('CHRONIK_LAB_STOPPED', EXIT.interrupted, why)
  }
}

/**
 * Records the steps of a run, with their notes, times and verdicts, and emits each as it happens. It needs no cluster.
 * `LabRun` and `LabWithoutCluster` extend it to the context that a lab receives.
 */
export class StepRecorder {
  readonly signal: AbortSignal
  readonly times: Record<string, number> = {}
  protected readonly title: string
  protected readonly again: string
  protected readonly finishedSteps: StepReport[] = []
  protected openStep: OpenStep | undefined
  /** The last error that was reported. One that ends a step may also end the lab, and is reported once. */
  protected failure: unknown
  protected isClosed = false
  readonly #failFast: boolean
  readonly #now: () => number
  readonly #emit: (line: HostLine) => void
  readonly #beganMs: number
  /** Notes made between steps. They belong to the checks made there, if there are any. */
  #notesBetweenSteps: string[] = []

  constructor(options: StepRecorderOptions) {
    this.signal = options.signal
    this.title = options.title
    this.again = options.again
    this.#failFast = options.failFast
    this.#now = options.now
    this.#emit = options.emit
    this.#beganMs = options.now()
    // Labs destructure the context: `async ({step, note}) => …`.
    this.step = this.step.bind(this)
    this.note = this.note.bind(this)
    this.missed = this.missed.bind(this)
    this.impact = this.impact.bind(this)
    this.time = this.time.bind(this)
    this.now = this.now.bind(this)
  }

  now(): number {
    return this.#now()
  }

  /** The verdicts so far. */
  get verdicts(): NumberedVerdict[] {
    return [...this.finishedSteps, ...(this.openStep ? [this.openStep] : [])].flatMap(step => step.checks)
  }

  step(named: Parameters<LabContext['step']>[0], run: () => Promise<unknown>): Promise<void> {
    const {
      id,
      title,
      needs = [],
      needsLeader = true,
      isFinalRead = false,
      titleIfGuessed,
    } = typeof named === 'string' ? {title: named} : named
    if (this.openStep?.betweenSteps) this.finish(this.openStep)
    if (!this.openStep) return this.runStep({id, title}, run, {needs, needsLeader, isFinalRead, titleIfGuessed})
    const open = `"${this.openStep.title}" is still running`
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `step "${title}" was started while ${open}: await each step`)
  }

  /** Reports a step that needs something that the engine or the cluster does not offer. */
  skip(name: StepName, unmet: UnmetNeed): void {
    const step = this.begin(name)
    this.found(name.title, notOffered(unmet))
    this.finish(step)
  }

  note(text: string): void {
    if (this.openStep) {
      this.openStep.note = this.openStep.note ? `${this.openStep.note}, ${text}` : text
      return
    }
    this.#notesBetweenSteps.push(text)
    this.#emit({say: 'progress', text})
  }

  missed(why: string): void {
    if (!this.openStep) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'missed must be called inside a step')
    this.openStep.missed = why
    this.note(`missed: ${why}`)
  }

  impact(measured: Impact): void {
    if (!this.openStep) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'impact must be called inside a step')
    this.openStep.impact = measured
  }

  time(name: string, ms: number | undefined): void {
    if (ms !== undefined) this.times[name] = Math.round(ms)
  }

  /** Adds the verdict of a check that collects its own evidence. */
  found(title: string, judgement: Judgement): void {
    this.add({...this.ownFields(title), ...judgement})
  }

  /** Adds the verdict of a search. A search starts programs of its own, so the lab's cluster cannot explain it. */
  foundElsewhere(title: string, judgement: Judgement, number?: string): void {
    this.add({...this.ownFields(title), ...judgement, number, onAnyMachine: true})
  }

  /** Prints a verdict that a search will add later, and returns the number to add it with. */
  show(title: string, judgement: Judgement, known?: string): string | undefined {
    if (this.isClosed) return undefined
    const number = known ?? this.#nextNumber()
    this.#emit({say: 'show', verdict: {...this.ownFields(title), ...judgement, number}})
    return number
  }

  #nextNumber(): string {
    const step = this.#stepOfVerdict()
    return `${step.number}.${++step.numbered}`
  }

  #stepOfVerdict(): OpenStep {
    return this.openStep ?? this.begin({title: this.title}, true)
  }

  /** Turns an error of the lab into a verdict, unless it has one already. */
  failed(thrown: unknown): void {
    if (thrown instanceof LabStopped || (thrown !== undefined && thrown === this.failure)) return
    // The work that an interruption has cancelled is not a failure of the lab.
    if (this.signal.aborted && thrown === this.signal.reason) return
    this.failure = thrown
    this.reportError(thrown)
  }

  /** The lab has ended without awaiting these calls, so their outcome is unknown. */
  notAwaited(calls: readonly string[]): void {
    if (calls.length === 0) return
    this.add({
      ...this.ownFields('every action of the lab was awaited'),
      ...unknown({
        reason: 'error',
        expected: 'an await for each',
        seen: calls.join(', '),
        because: 'its outcome is unknown: await it',
      }),
      onAnyMachine: true,
    })
  }

  /** Ends the open step, for a lab that made checks outside of steps or ended early. */
  close(): void {
    if (this.openStep) this.finish(this.openStep)
    // A lab that ended early may still be running. Its later checks are ignored.
    this.isClosed = true
  }

  /** Runs one step. The options are all about a cluster, so only subclasses use them. */
  protected async runStep(name: StepName, run: () => Promise<unknown>, _options: StepOptions): Promise<void> {
    this.throwIfStopped()
    const step = this.begin(name)
    try {
      await run()
    } catch (thrown) {
      this.failed(thrown)
      if (!endsOnlyItsStep(thrown)) throw thrown
    } finally {
      this.finish(step)
    }
  }

  protected throwIfStopped(): void {
    if (this.signal.aborted || this.isClosed) throw new LabStopped('interrupted')
    if (this.#failFast && this.verdicts.some(v => v.result === 'fail')) throw new LabStopped('a check failed')
  }

  protected reportError(thrown: unknown): void {
    this.addError(thrown, 'lab', judgeError(thrown))
  }

  /** `ended` says whether the error has ended the whole lab, or only one of its steps. */
  protected addError(thrown: unknown, ended: 'lab' | 'step', judgement: Judgement): void {
    this.add({
      check: 'lab-assertion',
      title: thrown instanceof NotSeen ? 'the condition is met in time' : `the ${ended} runs to its end`,
      again: this.again,
      ...judgement,
      ...(thrown instanceof ChronikError && {errorCode: thrown.code}),
      onAnyMachine: isMistakeOfLab(thrown),
    })
  }

  /** The methods of `check` that use no evidence. */
  protected assertions(): Pick<Check, 'equal' | 'that' | 'notApplicable'> {
    return {
      equal: (title, a, b) => {
        const found = compared(a, b)
        const because = found.because && `${found.because}${inPlace()}`
        const isMistake = (notAValue(a) ?? notAValue(b)) !== undefined
        return this.#asserted(title, {...found, because}, isMistake)
      },
      that: (title, holds, words) => {
        const expected = shown(words?.expected ?? 'true')
        const seen = shown(words?.seen ?? holds)
        const unfit = Array.isArray(holds) ? 'was given an array: pass a boolean condition' : notAValue(holds)
        const because = unfit ? `${unfit}${inPlace()}` : holds === undefined ? 'it could not be seen' : ''
        const result = because !== '' ? 'unknown' : holds ? 'pass' : 'fail'
        const cause = holds === undefined ? {cause: `${title}: ${seen}`} : {}
        return this.#asserted(title, {result, expected, seen, because, ...cause}, unfit !== undefined, words ?? {})
      },
      notApplicable: (title, because) => this.add({...this.ownFields(title), ...notApplicable(because)}),
    }
  }

  #asserted(
    title: string,
    found: Comparison & Pick<Verdict, 'cause'>,
    isMistake: boolean,
    options: AssertionOptions = {},
  ): Verdict {
    const {expected, result, seen} = found
    const {harm = 'wrong result', anomalies = [described(ASSERTION, harm, `${title}: ${seen}`, {identity: [title]})]} =
      options
    const reason: UnknownReason = isMistake ? 'error' : 'no evidence'
    const more = result === 'fail' ? fail({expected, seen, anomalies}) : result === 'unknown' && {reason}
    return this.add({...this.ownFields(title), ...more, ...found, onAnyMachine: isMistake})
  }

  /** The common fields of a verdict for the lab's own assertion. */
  protected ownFields(title: string): Omit<Verdict, 'result' | 'expected' | 'seen' | 'because'> {
    return {check: 'lab-assertion', title, again: this.again, nodes: [], lines: [], cites: []}
  }

  /** Numbers and emits a verdict. One that is made outside of a step begins a step, which the next one ends. */
  protected add({onAnyMachine: _, number, ...verdict}: NewVerdict): Verdict {
    const line = verdict.result === 'fail' && !crashOf(verdict) ? labLine() : undefined
    if (line !== undefined) verdict.lines = [...verdict.lines, {label: 'lab', text: line, context: true}]
    if (this.isClosed) return verdict
    const step = this.#stepOfVerdict()
    const numbered: NumberedVerdict = {...verdict, number: number ?? this.#nextNumber()}
    step.checks.push(numbered)
    this.#emit({say: 'verdict', step: step.number, verdict: numbered})
    return verdict
  }

  /** The number of the open step, or of the next one if none is open. */
  protected get stepNumber(): number {
    return this.finishedSteps.length + 1
  }

  protected begin({id, title}: StepName, betweenSteps = false): OpenStep {
    const number = this.stepNumber
    const beganWithLab = betweenSteps && number === 1
    const step: OpenStep = {
      number,
      id,
      title,
      result: 'unknown',
      tookMs: 0,
      note: betweenSteps ? this.#notesBetweenSteps.join(', ') : '',
      checks: [],
      numbered: 0,
      betweenSteps,
      beganMs: beganWithLab ? this.#beganMs : this.now(),
    }
    this.#notesBetweenSteps = []
    this.openStep = step
    this.#emit({say: 'step', number, id, title, atMs: Math.round(step.beganMs)})
    return step
  }

  /** Ends a step, unless it has ended already. `details` are added to its report. */
  protected finish(step: OpenStep, details: Pick<StepReport, 'powerLosses' | 'followsRandomFaults'> = {}): void {
    if (this.openStep !== step) return
    this.openStep = undefined
    const report = withTimes(step, this.now())
    // A step may only prepare the next one.
    const isUnchecked = report.checks.length === 0 && !this.signal.aborted
    report.result = isUnchecked ? 'not applicable' : worstOfStep(report.checks, {endedEarly: this.signal.aborted})
    if (isUnchecked) report.note = [report.note, 'no checks in this step'].filter(Boolean).join(', ')
    report.loss = worstLoss(report.checks)
    Object.assign(report, details)
    this.finishedSteps.push(report)
    this.#emit({say: 'stepDone', step: report})
  }
}

/** A wait that has timed out fails. Any other error is unknown. */
export function judgeError(thrown: unknown): Judgement {
  const seen = messageInPlace(thrown)
  return thrown instanceof NotSeen
    ? fail({
        anomalies: [described(NOT_SEEN, 'timeout', seen)],
        expected: 'the awaited condition is met',
        because: 'the wait timed out',
      })
    : unknown({reason: 'error', expected: 'the lab runs to its end', seen, because: 'the lab could not continue'})
}

/** A lab continues after a step that has used a capability which is not offered. */
export function endsOnlyItsStep(thrown: unknown): boolean {
  return thrown instanceof ChronikError && thrown.code === LACKS
}
