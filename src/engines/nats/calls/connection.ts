// The requests of generated calls. script.ts has the same functions without a library.
import {connect, headers, type Msg, type NatsConnection} from '@nats-io/transport-node'
import type {EngineNode, Json} from '../../api.ts'

const REQUEST_MS = 12_000
const PULL_MS = 1_000
const NO_RESPONDERS = 503

// biome-ignore lint/suspicious/noExplicitAny: the API has many kinds of response
export type Response = {error?: {description: string; err_code?: number}} & Record<string, any>

export class Connection {
  readonly node: EngineNode<'http'>
  readonly #nats: NatsConnection
  readonly #inbox = `_INBOX.${crypto.randomUUID()}`
  /** By reply subject. A string says why there is no response. */
  readonly #waiting = new Map<string, (response: Msg | string) => void>()
  #sent = 0

  private constructor(node: EngineNode<'http'>, nats: NatsConnection) {
    this.node = node
    this.#nats = nats
    nats.subscribe(`${this.#inbox}.*`, {
      callback: (error, message) => void (error || this.#waiting.get(message.subject)?.(message)),
    })
    void nats.closed().then(() => {
      for (const resolve of this.#waiting.values()) resolve('the connection was closed')
    })
  }

  static async open(node: EngineNode<'http'>): Promise<Connection> {
    const options = {
      servers: `${node.listen.client}`,
      reconnect: false,
      ignoreClusterUpdates: true,
    }
    return new Connection(node, await connect(options))
  }

  close(): Promise<void> {
    return this.#nats.close()
  }

  api(subject: string, body?: Json, timeout = REQUEST_MS): Promise<Response> {
    return this.request(`$JS.API.${subject}`, body ? JSON.stringify(body) : '', {}, timeout)
  }

  /** The library's own `request` creates an error for each call, which costs more than the rest of it. */
  async request(
    subject: string,
    data: string,
    fields: Record<string, string | number> = {},
    timeout = REQUEST_MS,
  ): Promise<Response> {
    const all = Object.keys(fields).length > 0 ? headers() : undefined
    for (const [name, value] of Object.entries(fields)) all?.set(name, `${value}`)
    const reply = `${this.#inbox}.${++this.#sent}`
    let timer: NodeJS.Timeout | undefined
    const response = await new Promise<Msg | string>(resolve => {
      this.#nats.publish(subject, data, {reply, headers: all})
      this.#waiting.set(reply, resolve)
      timer = setTimeout(resolve, timeout, 'timeout')
    })
    clearTimeout(timer)
    this.#waiting.delete(reply)
    if (typeof response === 'string') throw new Error(response)
    if (response.data.length > 0) return response.json()
    return response.headers?.code === NO_RESPONDERS ? {error: {description: 'no responders'}} : {}
  }

  /** Returns the reply subjects of the messages that a consumer has ready. */
  pull(consumer: string, body: {batch: number; group?: string}): Promise<string[]> {
    const inbox = `_INBOX.pull.${crypto.randomUUID()}`
    const replies: string[] = []
    return new Promise(resolve => {
      const end = (): void => {
        clearTimeout(timer)
        subscription.unsubscribe()
        resolve(replies)
      }
      const callback = (error: Error | null, {reply}: Msg): void => {
        if (error || !reply || replies.push(reply) === body.batch) end()
      }
      const subscription = this.#nats.subscribe(inbox, {callback})
      // A paused consumer does not respond.
      const timer = setTimeout(end, PULL_MS)
      this.#nats.publish(`$JS.API.CONSUMER.MSG.NEXT.${consumer}`, JSON.stringify({...body, no_wait: true}), {
        reply: inbox,
      })
    })
  }
}
