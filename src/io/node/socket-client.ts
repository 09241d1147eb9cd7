import net from 'node:net'
import {ChronikError, type ErrorShape} from '../../base/errors.ts'
import {given} from './given-time.ts'
import {readLines} from './read-lines.ts'

/** A request without an answer: the connection was closed, or the time was over. */
export class NoResponse extends Error {
  readonly reason: 'closed' | 'late'

  constructor(reason: 'closed' | 'late', message: string) {
    super(message)
    this.name = 'Unanswered'
    this.reason = reason
  }
}

interface Waiting {
  answered(reply: Reply): void
  refused(why: NoResponse): void
  progress?(seen: unknown): void
}

type Reply = {id: number} & ({ok: unknown} | {error: ErrorShape} | {progress: unknown})

export interface CallOptions {
  /** Absent: wait as long as the connection lasts. */
  withinMs?: number
  /** Called with the answer at once, before any later line is handled. */
  first?(ok: unknown): void
  /** Called with each progress line of the request. */
  progress?(seen: unknown): void
}

/** Talks to a unix socket in JSON lines: numbered requests, answers in any order, and lines that nobody asked for. */
export class SocketClient {
  /** Settles when the connection ends, for whatever reason. */
  readonly closed: Promise<void>
  readonly #socket: net.Socket
  readonly #waiting = new Map<number, Waiting>()
  #next = 1

  /**
   * `told` is called with every line that does not answer a request. The connection is closed when a line is longer
   * than `bytesMax` or not of this protocol.
   */
  static open(
    path: string,
    o: {withinMs?: number; bytesMax: number; told(line: Record<string, unknown>): void},
  ): Promise<SocketClient> {
    return new Promise((settle, refuse) => {
      const client = new SocketClient(o)
      const socket = client.#socket.connect(path)
      let forget = (): void => undefined
      const failed = (error: Error): void => {
        forget()
        socket.destroy()
        refuse(error)
      }
      if (o.withinMs !== undefined)
        forget = given.after(o.withinMs, () => failed(new NoResponse('late', `nothing for ${o.withinMs} ms`)))
      socket.once('error', failed)
      socket.once('connect', () => {
        forget()
        socket.removeListener('error', failed)
        settle(client)
      })
    })
  }

  private constructor(o: {bytesMax: number; told(line: Record<string, unknown>): void}) {
    const socket = new net.Socket()
    this.#socket = socket
    const take = (text: string): void => {
      const line = JSON.parse(text) as Record<string, unknown>
      if (typeof line.id === 'number') this.#reply(line as Reply)
      else o.told(line)
    }
    readLines(socket, take, o.bytesMax)
    socket.on('error', () => undefined)
    this.closed = new Promise(done => {
      socket.once('close', () => {
        for (const {refused} of this.#waiting.values())
          refused(new NoResponse('closed', 'the connection ended before the answer'))
        this.#waiting.clear()
        done()
      })
    })
  }

  /** Settles with the answer; rejects with the other side's error, or with `Unanswered`. */
  async call(request: {call: string}, o: CallOptions = {}): Promise<unknown> {
    if (this.#socket.destroyed) throw new NoResponse('closed', 'the connection is closed')
    const id = this.#next++
    let forget = (): void => undefined
    try {
      return await new Promise<unknown>((settle, refuse) => {
        const answered = (reply: Reply): void => {
          if ('error' in reply) refuse(ChronikError.fromShape(reply.error))
          else if ('ok' in reply) {
            o.first?.(reply.ok)
            settle(reply.ok)
          }
        }
        this.#waiting.set(id, {answered, refused: refuse, progress: o.progress})
        const late = (): void => refuse(new NoResponse('late', `no answer to ${request.call} for ${o.withinMs} ms`))
        if (o.withinMs !== undefined) forget = given.after(o.withinMs, late)
        this.#socket.write(`${JSON.stringify({id, ...request})}\n`)
      })
    } finally {
      forget()
      this.#waiting.delete(id)
    }
  }

  #reply(reply: Reply): void {
    const waiting = this.#waiting.get(reply.id)
    if ('progress' in reply) waiting?.progress?.(reply.progress)
    else {
      this.#waiting.delete(reply.id)
      waiting?.answered(reply)
    }
  }

  close(): void {
    this.#socket.end()
    this.#socket.destroy()
  }
}
