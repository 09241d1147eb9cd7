import net from 'node:net'
import {ChronikError, type ErrorShape} from '../../errors.ts'
import {readLines} from './read-lines.ts'
import {timeoutClock} from './timeout-clock.ts'

/** A request got no response: the connection was closed, or it timed out. */
export class NoResponse extends Error {
  readonly reason: 'closed' | 'late'

  constructor(reason: 'closed' | 'late', message: string) {
    super(message)
    this.name = 'Unanswered'
    this.reason = reason
  }
}

interface Waiting {
  onResponse(reply: Reply): void
  refused(why: NoResponse): void
  progress?(seen: unknown): void
}

type Reply = {id: number} & ({ok: unknown} | {error: ErrorShape} | {progress: unknown})

export interface CallOptions {
  /** Absent: wait as long as the connection lasts. */
  withinMs?: number
  /** Called synchronously with the response, before any later line is handled. */
  first?(ok: unknown): void
  /** Called with each progress line of the request. */
  progress?(seen: unknown): void
}

/** A JSON-lines client for a unix socket: numbered requests, responses in any order, and unsolicited notifications. */
export class SocketClient {
  /** Resolves when the connection ends, for any reason. */
  readonly closed: Promise<void>
  readonly #socket: net.Socket
  readonly #waiting = new Map<number, Waiting>()
  #next = 1

  /**
   * `onNotification` receives every line that is not a response. A line that is invalid or longer than `bytesMax`
   * closes the connection.
   */
  static open(
    path: string,
    o: {withinMs?: number; bytesMax: number; onNotification(line: Record<string, unknown>): void},
  ): Promise<SocketClient> {
    return new Promise((resolve, reject) => {
      const client = new SocketClient(o)
      const socket = client.#socket.connect(path)
      let forget = (): void => undefined
      const failed = (error: Error): void => {
        forget()
        socket.destroy()
        reject(error)
      }
      if (o.withinMs !== undefined)
        forget = timeoutClock.after(o.withinMs, () => failed(new NoResponse('late', `nothing for ${o.withinMs} ms`)))
      socket.once('error', failed)
      socket.once('connect', () => {
        forget()
        socket.removeListener('error', failed)
        resolve(client)
      })
    })
  }

  private constructor(o: {bytesMax: number; onNotification(line: Record<string, unknown>): void}) {
    const socket = new net.Socket()
    this.#socket = socket
    const take = (text: string): void => {
      const line = JSON.parse(text) as Record<string, unknown>
      if (typeof line.id === 'number') this.#reply(line as Reply)
      else o.onNotification(line)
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

  /** Resolves to the response; rejects with the server's error, or with `NoResponse`. */
  async call(request: {call: string}, o: CallOptions = {}): Promise<unknown> {
    if (this.#socket.destroyed) throw new NoResponse('closed', 'the connection is closed')
    const id = this.#next++
    let forget = (): void => undefined
    try {
      return await new Promise<unknown>((resolve, reject) => {
        const onResponse = (reply: Reply): void => {
          if ('error' in reply) reject(ChronikError.fromShape(reply.error))
          else if ('ok' in reply) {
            o.first?.(reply.ok)
            resolve(reply.ok)
          }
        }
        this.#waiting.set(id, {onResponse, refused: reject, progress: o.progress})
        const late = (): void => reject(new NoResponse('late', `no answer to ${request.call} for ${o.withinMs} ms`))
        if (o.withinMs !== undefined) forget = timeoutClock.after(o.withinMs, late)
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
      waiting?.onResponse(reply)
    }
  }

  close(): void {
    this.#socket.end()
    this.#socket.destroy()
  }
}
