import type {Method, WorkloadClient} from '../calls/definition.ts'

export interface QueueSpec {
  queue: string
  replicas: number
  /** One of `QueueClient.kinds`. */
  kind?: string
  /** How soon an unacknowledged message should be delivered again, if the broker has such a timer. */
  redeliveryMs: number
  /** How many messages may await their acknowledgement, if the broker has such a limit. */
  unacknowledgedMax: number
}

/** What the broker promises for one queue. */
export interface QueueGuarantees {
  /** An unacknowledged message is available again at most this long after its consumer has closed. */
  redeliveryMs: number
  /** A message is never delivered after a confirmed acknowledgement. */
  acknowledgementIsFinal?: boolean
  /** Any client may use a receipt. Otherwise, only the one that received it. */
  receiptsArePortable?: boolean
  /** The broker drops a message after this many delivery attempts. */
  deliveryLimit?: number
}

export interface Delivery {
  value: string
  /** Identifies the delivery to the broker, such as a delivery tag. */
  receipt: string
  /** The broker's count of delivery attempts, from 1. Needed with a `deliveryLimit`. */
  attempt?: number
}

export interface QueueStatus {
  /** The messages that are waiting or unacknowledged. */
  backlog: number
  /** The `id` of the broker that makes the deliveries. */
  leader?: number
}

/** A queue whose consumers compete for its messages, each of which is delivered at least once. */
export interface QueueClient extends WorkloadClient {
  /** The broker's kinds of queue. The workload creates one of each. */
  kinds?: Method<object, string[]>
  /** Succeeds if the queue exists. */
  create: Method<QueueSpec, QueueGuarantees>
  /**
   * One attempt. Succeeds once the broker has confirmed the message. A client may pad the value with spaces to the
   * length `bytes`, if it removes them from its deliveries.
   */
  publish: Method<{queue: string; value: string; bytes?: number}>
  /** Waits briefly for up to `max` messages. Returns none only if the broker has responded that it has none. */
  receive: Method<{queue: string; max: number}, Delivery[]>
  /**
   * Returns what a subscription has received, perhaps nothing. The first call opens it, with at most `max`
   * unacknowledged messages, and it stays open until the client is closed.
   * Deliveries are returned in the order in which the broker sent them.
   */
  listen?: Method<{queue: string; max: number}, Delivery[]>
  /** `confirm` asks to wait for the broker's confirmation. `confirmed` says whether there was one. */
  acknowledge: Method<{queue: string; deliveries: Delivery[]; confirm: boolean}, {confirmed: boolean}>
  /** With `requeue`, the messages must be delivered again. Without, the broker may drop them. */
  reject: Method<{queue: string; deliveries: Delivery[]; requeue: boolean}>
  /** Removes all messages. It is called before the first delivery, and none may be delivered once it has returned. */
  purge?: Method<{queue: string}>
  /** Changes the limit. Called only on a client that has `status`. */
  configure?: Method<Pick<QueueSpec, 'queue' | 'unacknowledgedMax'>>
  status?: Method<{queue: string}, QueueStatus>
  /** Makes another broker the queue's leader. Called only on a client that has `status`. */
  transferLeadership?: Method<{queue: string}>
}
