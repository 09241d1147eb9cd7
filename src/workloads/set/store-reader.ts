import {InvalidResult} from '../clients/guarded-client.ts'
import type {KvClient} from '../kv/client.ts'
import {accepted} from './results.ts'

const KEYS_MAX = 128
/** The numbers of clients. It goes on to the next while that makes reads faster by `SPEEDUP_MIN`. */
const CLIENTS = [1, 4, 8, 16]
const SPEEDUP_MIN = 1.4
/** A store is slow once each read in a row has taken `ms`, and there were `reads` of them, or they took `totalMs`. */
const SLOW = {reads: 20, ms: 1, totalMs: 250}

/**
 * Reads several keys at once: with `getMany`, or else through several clients, because each takes one call at a time.
 */
export class StoreReader {
  readonly #clients: KvClient[]
  #open: (() => Promise<KvClient>) | undefined
  #slow = {reads: 0, keys: 0, ms: 0}
  #level = 0
  /** The time for a key with the previous number of clients. */
  #keyMs = Infinity
  #isClosed = false

  constructor(store: KvClient, open?: () => Promise<KvClient>) {
    this.#clients = [store]
    this.#open = open
  }

  /** How many keys `read` takes now. */
  get batchSize(): number {
    return this.#clients[0].getMany ? KEYS_MAX : this.#clients.length
  }

  async read(bucket: string, keys: string[], signal: AbortSignal): Promise<Array<string | null>> {
    const [store] = this.#clients
    if (store.getMany) {
      const values = accepted(await store.getMany({bucket, keys}, {signal}))
      if (Array.isArray(values) && values.length === keys.length && [...values].every(isValue)) return values
      throw new InvalidResult('getMany()', values, 'a string or null for each key')
    }
    const beganMs = performance.now()
    const values = await Promise.all(keys.map((key, at) => get(this.#clients[at], bucket, key, signal)))
    if (keys.length === CLIENTS[this.#level]) this.#measured(keys.length, performance.now() - beganMs)
    return values
  }

  /** Closes the clients that it has opened. */
  close(): void {
    this.#isClosed = true
    for (const client of this.#clients.splice(1)) void closeQuietly(client)
  }

  #measured(keys: number, ms: number): void {
    const slow = {reads: this.#slow.reads + 1, keys: this.#slow.keys + keys, ms: this.#slow.ms + ms}
    const isSlow = ms >= SLOW.ms && (slow.reads >= SLOW.reads || (slow.reads > 1 && slow.ms >= SLOW.totalMs))
    this.#slow = isSlow || ms < SLOW.ms ? {reads: 0, keys: 0, ms: 0} : slow
    if (!isSlow) return
    const keyMs = slow.ms / slow.keys
    if (keyMs * SPEEDUP_MIN > this.#keyMs || this.#level === CLIENTS.length - 1) this.#open = undefined
    else this.#addClients(CLIENTS[++this.#level] - this.#clients.length)
    this.#keyMs = keyMs
  }

  /** A store may refuse them, and is then read with those that it has. */
  #addClients(wanted: number): void {
    const add = (client: KvClient): unknown => (this.#isClosed ? closeQuietly(client) : this.#clients.push(client))
    for (let n = 0; n < wanted; n++) this.#open?.().then(add, () => undefined)
  }
}

async function get(client: KvClient, bucket: string, key: string, signal: AbortSignal): Promise<string | null> {
  const value = accepted(await client.get({bucket, key}, {signal}))
  if (!isValue(value)) throw new InvalidResult('get()', value, 'a string or null')
  return value
}

function isValue(value: unknown): boolean {
  return value === null || typeof value === 'string'
}

async function closeQuietly(client: KvClient): Promise<void> {
  try {
    await client.close()
  } catch {
    // Its connection is gone already.
  }
}
