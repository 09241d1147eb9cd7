import type {CallOf, FaultEffects} from '../calls/definition.ts'
import type {QueueClient} from './client.ts'
import type {Queue, QueueCall} from './queues.ts'

type Receive = CallOf<QueueClient, 'receive' | 'listen'>

/** The calls that concern one value. */
export interface Message {
  value: string
  publishes: Array<CallOf<QueueClient, 'publish'>>
  receives: Receive[]
  /** For each of `receives`: the broker made that delivery after this time. */
  sentAfterMs: number[]
  replies: Array<CallOf<QueueClient, 'acknowledge' | 'reject'>>
}

/** In redelivery timeouts: how long a message may take to become available again. */
const AVAILABLE_WITHIN = 5

/** The calls on one queue, by message. */
export class QueueHistory {
  readonly queue: Queue
  readonly calls: readonly QueueCall[]
  readonly receives: readonly Receive[]
  /** There is at most one that was not rejected. */
  readonly purge: CallOf<QueueClient, 'purge'> | undefined
  readonly #endOfLimit: FaultEffects['endOfLimit']
  readonly #messages = new Map<string, Message>()
  /** By process: what its subscription returns next was sent after this time. */
  readonly #subscriptions = new Map<string, number>()

  constructor(queue: Queue, calls: readonly QueueCall[], faults?: Pick<FaultEffects, 'endOfLimit'>) {
    this.#endOfLimit = faults?.endOfLimit ?? ((fromMs, limitMs) => fromMs + limitMs)
    this.queue = queue
    this.calls = calls
      .filter(call => 'queue' in call.request && call.request.queue === queue.name)
      .sort((a, b) => a.number - b.number)
    this.receives = this.calls.filter(call => call.f === 'receive')
    this.purge = this.calls.filter(call => call.f === 'purge').find(call => call.result !== 'fail')
    for (const call of this.calls) {
      if (call.f === 'publish') this.#message(call.request.value).publishes.push(call)
      if (call.f === 'receive' || call.f === 'listen') this.#noteDeliveries(call)
      // The client is replaced, and its subscription ends.
      if (call.result !== 'ok' && !call.unsupported) this.#subscriptions.delete(call.process)
      if (call.f === 'acknowledge' || call.f === 'reject')
        for (const {value} of call.request.deliveries) this.#message(value).replies.push(call)
    }
  }

  get messages(): Message[] {
    return [...this.#messages.values()]
  }

  /** The messages that the broker must still deliver: it has stored them, and nothing may have removed them. */
  outstanding(): Message[] {
    return this.messages.filter(message => {
      const isStored = message.publishes.some(
        ({result}) => result === 'ok' || (result === 'info' && message.receives.length > 0),
      )
      const mayBeRemoved = message.replies.some(
        call => call.result !== 'fail' && (call.f === 'acknowledge' || !call.request.requeue),
      )
      return isStored && !mayBeRemoved && !this.#mayBePurged(message) && !this.#mayHaveReachedLimit(message)
    })
  }

  /**
   * A subscription may have received a message long before it returns it. But that was after it was opened, and after
   * the publish of each message that came before.
   */
  #noteDeliveries(call: Receive): void {
    const isSubscription = call.f === 'listen'
    let afterMs = (isSubscription ? this.#subscriptions.get(call.process) : undefined) ?? call.invokedAtMs
    for (const {value} of call.value ?? []) {
      const {publishes, receives, sentAfterMs} = this.#message(value)
      receives.push(call)
      sentAfterMs.push(afterMs)
      if (isSubscription) afterMs = Math.max(afterMs, publishes[0]?.invokedAtMs ?? afterMs)
    }
    if (isSubscription) this.#subscriptions.set(call.process, afterMs)
  }

  #mayBePurged({publishes, receives}: Message): boolean {
    if (!this.purge) return false
    return this.purge.result === 'info' || (receives.length === 0 && publishes[0].number < this.purge.number)
  }

  /**
   * Each receive with an unknown outcome may have been a delivery attempt. They count until the queue has passed over
   * the message while it would have been available; otherwise a few faults would excuse every earlier loss.
   */
  #mayHaveReachedLimit(message: Message): boolean {
    const {deliveryLimit, redeliveryMs} = this.queue
    if (deliveryLimit === undefined) return false
    const deliveries = message.receives.flatMap(call => call.value ?? []).filter(({value}) => value === message.value)
    let attempts = Math.max(deliveries.length, ...deliveries.map(({attempt = 0}) => attempt))
    const last = message.receives.at(-1) ?? message.publishes[0]
    let heldAtMs = last.endedAtMs
    for (const call of this.receives) {
      if (call.endedAtMs < last.invokedAtMs) continue
      if (call.result === 'info') {
        attempts++
        heldAtMs = Math.max(heldAtMs, call.endedAtMs)
      } else if (
        call.invokedAtMs > this.#endOfLimit(heldAtMs, AVAILABLE_WITHIN * redeliveryMs) &&
        this.#passesOver(call, message)
      )
        break
    }
    return attempts >= deliveryLimit
  }

  /** True if it has returned only messages that were published later, or none. */
  #passesOver({value: deliveries}: Receive, {publishes: [own]}: Message): boolean {
    return deliveries?.every(({value}) => this.#message(value).publishes[0]?.number > own.number) ?? false
  }

  #message(value: string): Message {
    const message = this.#messages.get(value) ?? {value, publishes: [], receives: [], sentAfterMs: [], replies: []}
    this.#messages.set(value, message)
    return message
  }
}
