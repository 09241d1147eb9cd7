// A traced conversation with an adapter. The trace has the time of each response.

import {createHash} from 'node:crypto'
import {partitionPoint} from '../../../../base/lists.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import type {Step} from '../../../../disk/power-loss/states/step.ts'
import type {Acknowledgement, CrashState, SentRequest} from '../../trace/timeline.ts'
import {CommandTimeline, NODE} from '../directory/command-timeline.ts'
import type {TimedCall} from './conversation.ts'
import {isOk} from './model.ts'
import {type Call, concurrentWith, isRead, isWrite, requestText, responseText} from './protocol.ts'
import {replacingCalls} from './replacements.ts'
import type {Store} from './store.ts'
import {stepsOf, type Workload, type WorkloadStep} from './workload.ts'

export type AdapterState = CrashState<AdapterTimeline>

/** What a check expects does not depend on these. */
const PLAIN_READS = new Set(['get', 'keys', 'voted'])

export class AdapterTimeline extends CommandTimeline {
  /** The calls before its origin. */
  readonly earlier: readonly Call[]
  /** The store as this run has used it. Its replays and its checks use it in the same way. */
  store: Store | undefined
  /** How many steps each open-ended part of its script has made. */
  readonly repeats: number[] = []
  /** In a recovery: the number of calls that get second crashes. */
  recoveryCalls: number | undefined
  /** Present if this run, or the one that it recovers from, has sent a workload instead of its script. */
  workload: Workload | undefined
  /** For the first call of each step of that workload, the number of the step. */
  readonly stepNumbers = new Map<number, number>()
  #calls: Array<{call: Call; beganMs: number; answeredAtMs: number}> = []
  /** The beginning and the end of each call that matters, with a digest of the history up to there. */
  #events: Array<{isAfter(atMs: number): boolean; digest: Buffer}> = []
  readonly #firstDigest: Buffer
  #replacing: Set<Call> | undefined

  constructor(start: Image | AdapterState) {
    super(start)
    const origin = 'timeline' in start ? start : undefined
    const history = origin?.timeline.historyAt(origin.atMs) ?? []
    const mayLoseMore = origin?.timeline.mayLoseMoreIn(origin) ?? false
    this.earlier = mayLoseMore ? history.map(call => ({...call, precedesPowerLoss: true})) : history
    this.store = origin?.timeline.store
    this.workload = origin?.timeline.workload
    const printed = origin?.timeline.printedBy(origin.atMs) ?? Buffer.alloc(0)
    this.#firstDigest = mayLoseMore ? Buffer.concat([printed, Buffer.from('power loss')]) : printed
  }

  /** Like a power loss, the state of a kill lacks the unsynced writes to mapped files that the trace cannot observe. */
  override mayLoseMoreIn({losses}: CrashState): boolean {
    return this.store?.isBuffered === true && (losses.size > 0 || this.disk(NODE).unobserved.size > 0)
  }

  override setOutput(_: Buffer, writes: Parameters<CommandTimeline['setOutput']>[1]): void {
    super.setOutput(Buffer.alloc(0), writes)
  }

  /** After `setOutput`. A call, or a group of concurrent calls, begins right after the previous response. */
  setCalls(calls: readonly TimedCall[]): void {
    const answeredAtMs = calls.map(({outputEnd}) => (outputEnd === undefined ? Infinity : this.printedAtMs(outputEnd)))
    this.#calls = calls.map((call, nth) => {
      const firstOfGroup = (call.group ?? call).number - calls[0].number
      return {call, beganMs: answeredAtMs[firstOfGroup - 1] ?? -Infinity, answeredAtMs: answeredAtMs[nth]}
    })
    let digest = this.#firstDigest
    const add = (text: string, isAfter: (atMs: number) => boolean): void => {
      digest = createHash('sha1').update(digest).update(text).digest()
      this.#events.push({isAfter, digest})
    }
    for (const {call, beganMs, answeredAtMs} of this.#calls) {
      const {number, request, response, group, followsError} = call
      if (PLAIN_READS.has(request[0])) continue
      const begun = group ? calls.filter(one => one.group?.number === number) : [call]
      for (const one of begun) if (isWrite(one.request)) add(requestText(one.request), atMs => atMs > beganMs)
      if (!response) continue
      const text = response.is === 'ok' ? responseText({...response, words: response.words.slice(-1)}) : response.is
      const promisesLess = request[0] === 'close' && followsError && this.store?.isBuffered
      add(`${request[0]} ${text}${promisesLess ? ' after an error' : ''}`, atMs => atMs >= answeredAtMs)
    }
  }

  /** The time of the response to its nth call. */
  answeredAtMs(nth: number): number {
    return this.#calls[nth].answeredAtMs
  }

  /** The calls that had begun, with the responses that had been printed. */
  historyAt(atMs: number): Call[] {
    const answered = partitionPoint(this.#calls, ({answeredAtMs}) => answeredAtMs <= atMs)
    const begun = partitionPoint(this.#calls, ({beganMs}) => beganMs < atMs)
    const own = this.#calls.slice(0, answered).map(({call}) => call)
    const open = this.#calls
      .slice(answered, begun)
      .map(({call: {number, request, group}}) => ({number, request, group}))
    return [...this.earlier, ...own, ...open]
  }

  /** Returns the steps that had begun. A request that has failed is one of them. */
  stepsBy(atMs: number): WorkloadStep[] {
    const begun = this.historyAt(atMs)
    // A `close` is part of a reopening only if an `open` follows, even after this moment.
    const calls = this.#calls.slice(0, begun.length + 1).map(({call}) => call)
    const last = begun.at(-1)?.number ?? 0
    const numbers = new Set(calls.flatMap(call => (call.number <= last ? this.stepNumberOf(call.number) : [])))
    return stepsOf(calls, ({number}) => this.stepNumberOf(number)).filter(({number}) => numbers.has(number))
  }

  /** A run of a script numbers its steps like its calls. */
  stepNumberOf(call: number): number {
    if (!this.workload) return call
    const [, step] = [...this.stepNumbers].findLast(([first]) => first <= call) ?? []
    return step ?? 0
  }

  override requestNumberOf({operation}: Step): number | undefined {
    const nth = partitionPoint(this.#calls, ({answeredAtMs}) => answeredAtMs < operation.endedMs)
    const call = this.origin ? undefined : this.#calls.at(nth)?.call
    return call && this.stepNumberOf(call.number)
  }

  override replacesDataAt({operation}: Step): boolean {
    this.#replacing ??= replacingCalls(this.#calls.map(({call}) => call))
    const answered = partitionPoint(this.#calls, ({answeredAtMs}) => answeredAtMs < operation.endedMs)
    const begun = partitionPoint(this.#calls, ({beganMs}) => beganMs < operation.endedMs)
    return this.#calls.slice(answered, begun).some(({call}) => this.#replacing?.has(call))
  }

  override requestsBy(atMs: number): SentRequest[] {
    return this.historyAt(atMs)
      .slice(this.earlier.length)
      .map((call, nth) => ({call, times: this.#calls[nth]}))
      .filter(({call}) => !isRead(call.request))
      .map(({call, times}) => ({
        request: requestText(call.request),
        response: call.response && responseText(call.response),
        concurrentWith: concurrentWith(call),
        beganMs: Math.max(times.beganMs, this.phases[0].fromMs),
        endedMs: times.answeredAtMs,
      }))
  }

  /** A digest of the history, which takes the place of a command's output. */
  override printedBy(atMs: number): Buffer {
    return this.#events[this.responsesBy(atMs) - 1]?.digest ?? this.#firstDigest
  }

  override responsesBy(atMs: number): number {
    return partitionPoint(this.#events, event => event.isAfter(atMs))
  }

  override requestOf({id}: Acknowledgement, lost: readonly string[]): string | undefined {
    const calls = [...this.earlier, ...this.#calls.map(({call}) => call)]
    return lost.includes(id) ? calls.find(({number}) => `${number}` === id)?.request[0] : undefined
  }

  override hasValueOf(id: string, {operation: {data}}: Step): boolean {
    return data !== undefined && Buffer.from(data).includes(`v${id}.`)
  }

  override acknowledgements(): Acknowledgement[] {
    const all = [...this.earlier.map(call => ({call, answeredAtMs: -Infinity})), ...this.#calls]
    return all.flatMap(({call, answeredAtMs: atMs}) =>
      isWrite(call.request) && isOk(call) ? {id: `${call.number}`, atMs} : [],
    )
  }
}
