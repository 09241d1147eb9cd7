// A traced conversation with an adapter. The trace has the time of each response.

import {createHash} from 'node:crypto'
import {partitionPoint} from '../../../../base/lists.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import type {Step} from '../../../../disk/power-loss/states/step.ts'
import type {Acknowledgement, CrashState, SentRequest} from '../../trace/timeline.ts'
import {CommandTimeline} from '../directory/command-timeline.ts'
import type {TimedCall} from './conversation.ts'
import {isOk} from './model.ts'
import {type Call, isRead, isWrite, requestText, responseText} from './protocol.ts'
import {stepsOf, type Workload, type WorkloadStep} from './workload.ts'

export type AdapterState = CrashState<AdapterTimeline>

/** What a check expects does not depend on these. */
const PLAIN_READS = new Set(['get', 'keys', 'voted'])

export class AdapterTimeline extends CommandTimeline {
  /** The calls before its origin. */
  readonly earlier: readonly Call[]
  /** How many steps each open-ended part of its script has made. */
  readonly repeats: number[] = []
  /** In a recovery: the number of calls that get second crashes. */
  recoveryCalls: number | undefined
  /** Present if this run, or the one that it recovers from, has sent a workload instead of its script. */
  workload: Workload | undefined
  /** For the first call of each step of that workload, the number of the step. */
  readonly stepNumbers = new Map<number, number>()
  #calls: Array<{call: Call; answeredAtMs: number}> = []
  /** The beginning and the end of each call that matters, with a digest of the history up to there. */
  #events: Array<{isAfter(atMs: number): boolean; digest: Buffer}> = []
  readonly #firstDigest: Buffer

  constructor(start: Image | AdapterState) {
    super(start)
    const origin = 'timeline' in start ? start : undefined
    this.earlier = origin?.timeline.historyAt(origin.atMs) ?? []
    this.workload = origin?.timeline.workload
    this.#firstDigest = origin?.timeline.printedBy(origin.atMs) ?? Buffer.alloc(0)
  }

  override setOutput(_: Buffer, writes: Parameters<CommandTimeline['setOutput']>[1]): void {
    super.setOutput(Buffer.alloc(0), writes)
  }

  /** After `setOutput`. A call begins right after the response to the one before it. */
  setCalls(calls: readonly TimedCall[]): void {
    this.#calls = calls.map(call => ({
      call,
      answeredAtMs: call.outputEnd === undefined ? Infinity : this.printedAtMs(call.outputEnd),
    }))
    let digest = this.#firstDigest
    const add = (text: string, isAfter: (atMs: number) => boolean): void => {
      digest = createHash('sha1').update(digest).update(text).digest()
      this.#events.push({isAfter, digest})
    }
    for (const [nth, {call, answeredAtMs}] of this.#calls.entries()) {
      const {request, response} = call
      const beganMs = this.#calls[nth - 1]?.answeredAtMs ?? -Infinity
      if (PLAIN_READS.has(request[0])) continue
      if (isWrite(request)) add(requestText(request), atMs => atMs > beganMs)
      if (!response) continue
      const text = response.is === 'ok' ? responseText({...response, words: response.words.slice(-1)}) : response.is
      add(`${request[0]} ${text}`, atMs => atMs >= answeredAtMs)
    }
  }

  /** The time of the response to its nth call. */
  answeredAtMs(nth: number): number {
    return this.#calls[nth].answeredAtMs
  }

  /** The calls that had begun, with the responses that had been printed. */
  historyAt(atMs: number): Call[] {
    const answered = partitionPoint(this.#calls, ({answeredAtMs}) => answeredAtMs <= atMs)
    const hasBegun = atMs > (this.#calls[answered - 1]?.answeredAtMs ?? -Infinity)
    const next = hasBegun ? this.#calls.at(answered)?.call : undefined
    const own = this.#calls.slice(0, answered).map(({call}) => call)
    return [...this.earlier, ...own, ...(next ? [{number: next.number, request: next.request}] : [])]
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

  override requestsBy(atMs: number): SentRequest[] {
    return this.historyAt(atMs)
      .slice(this.earlier.length)
      .map(({request, response}, nth) => ({request, response, nth}))
      .filter(({request}) => !isRead(request))
      .map(({request, response, nth}) => ({
        request: requestText(request),
        response: response && responseText(response),
        beganMs: this.#calls[nth - 1]?.answeredAtMs ?? this.phases[0].fromMs,
        endedMs: this.#calls[nth].answeredAtMs,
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
