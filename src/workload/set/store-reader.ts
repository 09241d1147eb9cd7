import {InvalidResult} from '../clients/guarded-client.ts'
import type {KvClient} from '../kv/client.ts'
import {accepted} from './results.ts'

const KEYS_MAX = 128
const EXTRA_CLIENTS = 3
/** More clients are opened after so many reads in a row have each taken so long. */
const SLOW = {reads: 20, ms: 1}

/**
 * Reads several keys at once: with `getMany`, or else through several clients, because each takes one call at a time.
 */
export class StoreReader {
  readonly #clients: KvClient[]
  #open: (() => Promise<KvClient>) | undefined
  #slowReads = 0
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
    this.#slowReads = performance.now() - beganMs >= SLOW.ms ? this.#slowReads + 1 : 0
    if (this.#slowReads >= SLOW.reads) this.#addClients()
    return values
  }

  /** Closes the clients that it has opened. */
  close(): void {
    this.#isClosed = true
    for (const client of this.#clients.splice(1)) void closeQuietly(client)
  }

  /** A store may refuse them, and is then read with those that it has. */
  #addClients(): void {
    const add = (client: KvClient): unknown => (this.#isClosed ? closeQuietly(client) : this.#clients.push(client))
    for (let n = 0; n < EXTRA_CLIENTS; n++) this.#open?.().then(add, () => undefined)
    this.#open = undefined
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
