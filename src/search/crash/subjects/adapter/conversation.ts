// Sends requests to a running adapter, and records its responses.
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import type {TracedDirectory} from '../directory/traced-directory.ts'
import {OUTPUT_BYTES_MAX, type ShellPeer} from '../directory/traced-shell.ts'
import {Overlap} from './overlap.ts'
import {type Call, parseResponse, type Request, type Response, shortLine} from './protocol.ts'

const STRAY_LINES_MAX = 20
const POLL_MS = 100

export interface TimedCall extends Call {
  /** The number of bytes that the adapter had printed with its response. */
  outputEnd?: number
}

export type AnsweredCall = Call & {response: Response}

/** The adapter has exited, was killed, or has printed what is no response. */
export class NoResponse extends Error {
  readonly call: Call
  readonly line: string | undefined

  constructor(call: Call, line?: string) {
    super('no response')
    this.call = call
    this.line = line
  }
}

export class Conversation {
  readonly calls: TimedCall[] = []
  /** The lines of its output that are no responses. A library may print them only after a crash. */
  readonly strayLines: string[] = []
  /** Such a line ends the conversation. */
  isStrict = false
  /** Says whether the adapter is to be killed, after a response has taken so long. */
  isStalled: ((waitedMs: number) => boolean) | undefined
  wasKilled = false
  longestMs = 0
  readonly #peer: ShellPeer
  readonly #dir: string
  readonly #overlap: Overlap
  readonly #firstNumber: number
  readonly #lines: Array<{text: string; end: number}> = []
  /** The last line of the output, which has not ended yet. */
  #rest = ''
  #linesEnd = 0
  /** The requests that have been sent, and whose responses were not read because an earlier one was wrong. */
  readonly #unanswered: Request[] = []
  #hasEnded = false
  #wake = (): void => undefined

  constructor(peer: ShellPeer, directory: TracedDirectory, firstNumber = 1) {
    this.#peer = peer
    this.#dir = directory.path
    this.#overlap = new Overlap(directory, peer)
    this.#firstNumber = firstNumber
    peer.output.on('data', this.#onData).on('close', this.#onClose)
  }

  /** The number of bytes that the adapter has printed in this conversation. */
  get printedBytes(): number {
    return this.#linesEnd + this.#rest.length
  }

  /** The last request has closed the store, and the adapter has printed nothing since its response. */
  get isClosed(): boolean {
    const last = this.calls.at(-1)
    return last?.request[0] === 'close' && last.response?.is === 'ok' && last.outputEnd === this.printedBytes
  }

  get nextNumber(): number {
    return this.#firstNumber + this.calls.length
  }

  /**
   * Sends all requests at once, so only those that change nothing may be sent together. It passes each call to
   * `onResponse`, and returns the last one. Throws `NoResponse`.
   */
  async ask(
    requests: readonly Request[],
    onResponse?: (call: AnsweredCall) => void,
  ): Promise<AnsweredCall | undefined> {
    this.#send(requests)
    this.#unanswered.push(...requests)
    let answered: AnsweredCall | undefined
    for (let request = this.#unanswered.shift(); request; request = this.#unanswered.shift()) {
      const call: TimedCall = {number: this.nextNumber, request}
      this.calls.push(call)
      answered = Object.assign(call, {response: this.#takeResponse(call) ?? (await this.#awaitResponse(call))})
      onResponse?.(answered)
    }
    return answered
  }

  /** Sends the other requests while the first one is in progress. Throws `NoResponse`. */
  async askConcurrently(requests: readonly Request[], onResponse: (call: AnsweredCall) => void): Promise<void> {
    const group = {number: this.nextNumber, request: requests[0]}
    const calls = requests.map((request, nth): TimedCall => ({number: group.number + nth, request, group}))
    this.calls.push(...calls)
    await this.#overlap.send({
      sendFirst: () => this.#send(requests.slice(0, 1)),
      hasEnded: () => this.#lines.length > 0 || this.#hasEnded,
      sendOthers: () => this.#send(requests.slice(1)),
    })
    for (const call of calls)
      onResponse(Object.assign(call, {response: this.#takeResponse(call) ?? (await this.#awaitResponse(call))}))
  }

  /** Ends its input, and waits for the end of its output. Returns the lines that it has printed without a request. */
  async end(withinMs: number): Promise<string[]> {
    this.#peer.input.destroy()
    await this.#unlessStalled(
      ms => ms > withinMs,
      async () => {
        while (!this.#hasEnded) await this.#next()
      },
    )
    return this.#lines.splice(0).map(({text}) => shortLine(text))
  }

  /** Leaves the adapter running for another conversation. */
  leave(): void {
    this.#peer.output.off('data', this.#onData).off('close', this.#onClose)
  }

  /** Says that the rest of the conversation need not be traced. Only a reused process makes use of that. */
  pauseTrace(): void {
    this.#peer.pauseTrace?.()
  }

  #send(requests: readonly Request[]): void {
    const lines = requests.map(request => `${request[0] === 'open' ? `open ${this.#dir}` : request.join(' ')}\n`)
    this.#peer.input.write(lines.join(''))
  }

  readonly #onData = (chunk: Buffer): void => {
    const [first, ...others] = chunk.toString('latin1').split('\n')
    const lines = [this.#rest + first, ...others]
    this.#rest = lines.pop() ?? ''
    for (const text of lines) {
      this.#linesEnd += text.length + 1
      this.#lines.push({text, end: this.#linesEnd})
    }
    if (this.#rest.length > 4 * OUTPUT_BYTES_MAX) this.#kill()
    this.#wake()
  }

  readonly #onClose = (): void => {
    this.#hasEnded = true
    this.#wake()
  }

  async #awaitResponse(call: TimedCall): Promise<Response> {
    const beganMs = performance.now()
    try {
      return await this.#unlessStalled(this.isStalled, async () => {
        for (;;) {
          if (this.#hasEnded) throw new NoResponse(call)
          await this.#next()
          const response = this.#takeResponse(call)
          if (response) return response
        }
      })
    } finally {
      // The counted time is never longer than the real time, which is cheaper to read.
      if (performance.now() - beganMs > this.longestMs)
        this.longestMs = Math.max(this.longestMs, timeoutClock.countedSince(beganMs))
    }
  }

  /** Returns undefined if the response has not arrived yet. */
  #takeResponse(call: TimedCall): Response | undefined {
    for (let line = this.#lines.shift(); line; line = this.#lines.shift()) {
      const response = parseResponse(line.text)
      if (response) {
        call.outputEnd = line.end
        if (response.is === 'ok') return response
        return {...response, words: response.words.map(word => decoded(word).replaceAll(this.#dir, 'DIR'))}
      }
      if (this.isStrict) throw new NoResponse(call, decoded(shortLine(line.text)))
      if (this.strayLines.length < STRAY_LINES_MAX) this.strayLines.push(decoded(shortLine(line.text)))
    }
    return undefined
  }

  #next(): Promise<void> {
    return new Promise(resolve => {
      this.#wake = resolve
    })
  }

  #unlessStalled<T>(isStalled: Conversation['isStalled'], work: () => Promise<T>): Promise<T> {
    if (!isStalled) return work()
    const beganMs = performance.now()
    const timer = setInterval(() => isStalled(timeoutClock.countedSince(beganMs)) && this.#kill(), POLL_MS)
    return work().finally(() => clearInterval(timer))
  }

  #kill(): void {
    this.wasKilled = true
    this.#peer.kill()
  }
}

/** Lines are read as single bytes, so that their lengths are those of the trace. */
function decoded(text: string): string {
  return Buffer.from(text.replace('…', '...'), 'latin1').toString()
}
