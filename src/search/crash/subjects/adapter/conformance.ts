// Tries each request once without any fault, and learns what the adapter supports.
import {Broken, StoreClient} from './client.ts'
import type {AnsweredCall, Conversation} from './conversation.ts'
import type {Intent} from './model.ts'
import {type Request, STORE_KINDS, type StoreKind} from './protocol.ts'
import {LARGEST_VALUE_BYTES} from './scripts.ts'
import {type Feature, PLAIN_VALUE_BYTES, type Store} from './store.ts'

/** The largest that a store accepts is used. */
export const VALUE_SIZES = [LARGEST_VALUE_BYTES, 13_000, 4_000, 1_000, PLAIN_VALUE_BYTES]
export const SMALL_VALUE_BYTES = 40

const PROMISES = ['durable', 'in-page-cache', 'buffered']
const FURTHER_WORDS = ['concurrent', 'snapshots', 'close-discards', 'may-block']

export const OPTIONAL_REQUESTS: Record<StoreKind, readonly Feature[]> = {
  kv: ['batch', 'delete', 'keys', 'maintain'],
  log: ['truncate', 'compact', 'vote', 'snapshot', 'maintain'],
  queue: ['maintain'],
}

/** Its methods throw `Broken` or `NoResponse`. */
export class FirstConversation {
  /** What is known so far. */
  readonly store: Store & {supports: Set<Feature>}
  /** One value has been written and read. Until then, any failure is taken for a mistake in the adapter. */
  hasBasics = false
  /** The use of a request that is being tried, if a store may refuse that in any way. */
  refusable: Feature | undefined
  readonly #client: StoreClient
  readonly #words: readonly string[]
  readonly #omitted: ReadonlySet<Feature>

  static async begin(conversation: Conversation, omitted: ReadonlySet<Feature>): Promise<FirstConversation> {
    const described = (await conversation.ask([['describe']])) as AnsweredCall
    const words = described.response.words.filter(Boolean)
    const [kind, promise, ...further] = words
    const isValid =
      described.response.is === 'ok' &&
      STORE_KINDS.includes(kind as StoreKind) &&
      PROMISES.includes(promise) &&
      further.every(word => FURTHER_WORDS.includes(word))
    if (isValid) return new FirstConversation(conversation, words, omitted)
    const [kinds, promises, others] = [STORE_KINDS, PROMISES, FURTHER_WORDS].map(all => all.join(', '))
    const message = `it must be "ok", then one of ${kinds}, then one of ${promises}, and then any of ${others}`
    throw new Broken({harm: 'wrong-data', message}, described)
  }

  private constructor(conversation: Conversation, words: readonly string[], omitted: ReadonlySet<Feature>) {
    this.#words = words
    this.#omitted = omitted
    this.store = {
      kind: words[0] as StoreKind,
      isBuffered: words.includes('buffered'),
      isInPageCache: words.includes('in-page-cache'),
      closeDiscards: words.includes('close-discards'),
      mayBlock: words.includes('may-block'),
      supports: new Set(words.includes('concurrent') ? ['concurrent writers'] : []),
      valueBytesMax: SMALL_VALUE_BYTES,
    }
    this.#client = new StoreClient(conversation, this.store)
  }

  async run(): Promise<void> {
    const client = this.#client
    const {store} = this
    await client.open()
    if (store.kind === 'kv') await client.send(['get', 'absent'])
    if (store.isInPageCache) store.isBuffered = (await client.send(['sync'], true)).is === 'ok'
    await client.readAll()
    await this.#add(1)
    await client.readAll()
    this.hasBasics = true
    await this.#add(8)
    await client.write('batch', SMALL_VALUE_BYTES)
    await this.#syncAndRead()
    if (store.kind === 'kv') await this.#tryKvRequests()
    if (store.kind === 'log') await this.#tryLogRequests()
    await this.#try('maintain', ['maintain'])
    // The close has to keep this write, which no sync covers.
    await client.write('add', SMALL_VALUE_BYTES)
    await client.reopen()
    await client.readAll()
    await client.close()
  }

  async #tryKvRequests(): Promise<void> {
    await this.#try('batch', 'batch')
    await this.#try('delete', 'remove')
    await this.#try('keys', ['keys'])
  }

  async #tryLogRequests(): Promise<void> {
    const truncates = await this.#try('truncate', 'replace')
    // A store may keep compacted entries, so only the first of these two truncations is sure to remove every entry.
    if (truncates) await this.#tryRefusable('truncation of the whole log', 'replace all')
    await this.#add(5)
    if (await this.#try('compact', 'remove')) {
      if (truncates) await this.#tryRefusable('truncation of the whole log', 'replace all')
      await this.#tryRefusable('compaction of the whole log', 'remove all')
    }
    if (await this.#try('vote', 'other')) await this.#tryRefusable('a term without a vote', 'new term', 'other')
    if (this.#words.includes('snapshots')) await this.#try('snapshot', 'snapshot')
  }

  /** Returns whether the adapter supports the request. */
  async #try(feature: Feature, wanted: Intent | Request): Promise<boolean> {
    const {supports} = this.store
    if (this.#omitted.has(feature)) return false
    supports.add(feature)
    const request = typeof wanted === 'string' ? await this.#client.requestFor(wanted, SMALL_VALUE_BYTES) : wanted
    if ((await this.#client.send(request, true)).is === 'unsupported') supports.delete(feature)
    await this.#syncAndRead()
    return supports.has(feature)
  }

  async #tryRefusable(feature: Feature, ...intents: Intent[]): Promise<void> {
    if (this.#omitted.has(feature)) return
    this.store.supports.add(feature)
    for (const intent of intents) {
      this.refusable = feature
      await this.#client.write(intent, SMALL_VALUE_BYTES)
      // A store may have no way to show a term without a vote.
      if (intent !== 'new term') this.refusable = undefined
      await this.#syncAndRead()
    }
  }

  async #add(count: number): Promise<void> {
    for (let nth = 0; nth < count; nth++) await this.#client.write('add', SMALL_VALUE_BYTES)
    await this.#client.sync()
  }

  async #syncAndRead(): Promise<void> {
    await this.#client.sync()
    await this.#client.read()
  }
}

/** Throws `Broken` or `NoResponse`. */
export async function tryValueSize(conversation: Conversation, store: Store): Promise<void> {
  const client = new StoreClient(conversation, store)
  await client.open()
  for (const intent of ['add', 'batch'] as const) await client.write(intent, store.valueBytesMax)
  await client.sync()
  await client.reopen()
  await client.readAll()
  await client.close()
}
