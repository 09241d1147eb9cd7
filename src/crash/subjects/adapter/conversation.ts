// Sends requests to a running adapter, and records its responses.
import {timeoutClock} from '../../../io/node/timeout-clock.ts'
import {OUTPUT_BYTES_MAX, type ShellPeer} from '../directory/traced-shell.ts'
import {type Call, parseResponse, type Request, type Response, shortLine} from './protocol.ts'

const STRAY_LINES_MAX = 20
const POLL_MS = 100

export interface TimedCall extends Call {
  /** The number of bytes that the adapter had printed with its response. */
  outputEnd?: number
}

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
  readonly #firstNumber: number
  readonly #lines: Array<{text: string; end: number}> = []
  #hasEnded = false
  #wake = (): void => undefined

  constructor(peer: ShellPeer, dir: string, firstNumber = 1) {
    this.#peer = peer
    this.#dir = dir
    this.#firstNumber = firstNumber
    let rest = ''
    let end = 0
    peer.output.on('data', (chunk: Buffer) => {
      const [first, ...others] = chunk.toString('latin1').split('\n')
      const lines = [rest + first, ...others]
      rest = lines.pop() ?? ''
      for (const text of lines) {
        end += text.length + 1
        this.#lines.push({text, end})
      }
      if (rest.length > 4 * OUTPUT_BYTES_MAX) this.#kill()
      this.#wake()
    })
    peer.output.on('close', () => {
      this.#hasEnded = true
      this.#wake()
    })
  }

  get nextNumber(): number {
    return this.#firstNumber + this.calls.length
  }

  /** Sends all at once, so only requests that change nothing may be sent together. Throws `NoResponse`. */
  async *ask(requests: readonly Request[]): AsyncGenerator<Call & {response: Response}> {
    const lines = requests.map(request => `${request[0] === 'open' ? `open ${this.#dir}` : request.join(' ')}\n`)
    this.#peer.input.write(lines.join(''))
    for (const request of requests) {
      const call: TimedCall = {number: this.nextNumber, request}
      this.calls.push(call)
      const beganMs = timeoutClock.now()
      const response = await this.#unlessStalled(this.isStalled, () => this.#responseTo(call))
      this.longestMs = Math.max(this.longestMs, timeoutClock.now() - beganMs)
      yield Object.assign(call, {response})
    }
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

  async #responseTo(call: TimedCall): Promise<Response> {
    for (;;) {
      while (this.#lines.length === 0 && !this.#hasEnded) await this.#next()
      const line = this.#lines.shift()
      if (!line) throw new NoResponse(call)
      const response = parseResponse(line.text)
      if (response) {
        call.outputEnd = line.end
        if (response.is === 'ok') return response
        return {...response, words: response.words.map(word => decoded(word).replaceAll(this.#dir, 'DIR'))}
      }
      if (this.isStrict) throw new NoResponse(call, decoded(shortLine(line.text)))
      if (this.strayLines.length < STRAY_LINES_MAX) this.strayLines.push(decoded(shortLine(line.text)))
    }
  }

  #next(): Promise<void> {
    return new Promise(resolve => {
      this.#wake = resolve
    })
  }

  #unlessStalled<T>(isStalled: Conversation['isStalled'], work: () => Promise<T>): Promise<T> {
    if (!isStalled) return work()
    const beganMs = timeoutClock.now()
    const timer = setInterval(() => isStalled(timeoutClock.now() - beganMs) && this.#kill(), POLL_MS)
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
