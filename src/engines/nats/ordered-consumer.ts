// An ephemeral push consumer without acknowledgements, as NATS's libraries create for a watch. That of a slow reader
// has acknowledgements, so that the server holds messages back.
import {createInbox, type Msg, type NatsConnection, nanos, nuid, type Subscription} from '@nats-io/transport-node'
import type {WatchEvent, WatchRequest} from '../api.ts'
import {streamFor} from './names.ts'

export const DELETION = {header: 'KV-Operation', value: 'DEL'}
const HEARTBEAT_MS = 500
const SILENCE_MS = 4 * HEARTBEAT_MS
const INACTIVE_MS = 5_000
/** A server that is down may be chosen for the consumer. Then there is no response. */
const CREATE_MS = 2_000
const SLOW_READER = {ack_policy: 'all', max_ack_pending: 64, ack_wait: nanos(3_600_000)}

/** A delivery may be dropped on its way. That shows in the consumer's own sequence, and ends the subscription. */
export class OrderedConsumer {
  readonly #isSlow: boolean
  readonly #after: number
  readonly #inbox: Subscription
  readonly #created: Promise<void>
  readonly #events: WatchEvent[] = []
  #unacknowledged: Msg | undefined
  #delivered = 0
  #hasReachedStart = false
  #heardAtMs = Infinity
  #error: Error | undefined

  constructor(connection: NatsConnection, request: WatchRequest) {
    this.#isSlow = request.isSlow === true
    this.#after = request.after
    this.#inbox = connection.subscribe(createInbox(), {
      callback: (error, message) => {
        this.#error ??= error ?? this.#receive(message)
      },
    })
    this.#created = this.#create(connection, request)
  }

  /** The events that have arrived. Throws after the last of them if the subscription has ended. */
  async take(): Promise<WatchEvent[]> {
    await this.#created
    this.#unacknowledged?.respond('+ACK')
    this.#unacknowledged = undefined
    if (this.#events.length > 0) return this.#events.splice(0)
    if (performance.now() - this.#heardAtMs > SILENCE_MS) this.#error ??= new Error('the consumer sends no heartbeats')
    if (this.#error) throw this.#error
    return []
  }

  close(): void {
    this.#inbox.unsubscribe()
  }

  async #create(connection: NatsConnection, {bucket, mirror, prefix, after}: WatchRequest): Promise<void> {
    const stream = streamFor(mirror ?? bucket)
    const name = nuid.next()
    const config = {
      name,
      deliver_subject: this.#inbox.getSubject(),
      filter_subject: `${prefix}>`,
      deliver_policy: 'by_start_sequence',
      opt_start_seq: after + 1,
      ack_policy: 'none',
      max_deliver: 1,
      idle_heartbeat: nanos(HEARTBEAT_MS),
      inactive_threshold: nanos(INACTIVE_MS),
      num_replicas: 1,
      mem_storage: true,
      ...(this.#isSlow && SLOW_READER),
    }
    const body = JSON.stringify({stream_name: stream, config})
    const response = await connection.request(`$JS.API.CONSUMER.CREATE.${stream}.${name}`, body, {timeout: CREATE_MS})
    const {error} = response.json<{error?: {description: string}}>()
    if (error) throw new Error(error.description)
    this.#heardAtMs = performance.now()
  }

  #receive(message: Msg): Error | undefined {
    const {headers, reply = '', subject} = message
    this.#heardAtMs = performance.now()
    if (headers?.code) {
      const isComplete = headers.get('Nats-Last-Consumer') === `${this.#delivered}`
      return isComplete ? undefined : new Error(`status ${headers.status} after ${this.#delivered} deliveries`)
    }
    // `$JS.ACK.STREAM.CONSUMER.ATTEMPT.SEQUENCE.DELIVERY.TIME.PENDING`, perhaps with a domain and an account after ACK.
    const tokens = reply.split('.')
    const [revision, delivery] = tokens.slice(tokens.length > 9 ? 7 : 5).map(Number)
    if (delivery !== ++this.#delivered)
      return new Error(`expected delivery ${this.#delivered}, and received ${delivery}`)
    if (this.#isSlow) this.#unacknowledged = message
    // Before 2.11, a replica that lags lowers the start to its own end (selectStartingSeqNo in consumer.go).
    this.#hasReachedStart ||= revision > this.#after
    if (!this.#hasReachedStart) return undefined
    const value = headers?.has(DELETION.header) ? null : message.string().trimEnd()
    this.#events.push({key: subject, value, bytes: message.data.length, revision})
    return undefined
  }
}
