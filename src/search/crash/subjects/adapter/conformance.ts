// Tries each request once without any fault, and learns what the adapter supports.
import {Broken, StoreClient} from './client.ts'
import type {AnsweredCall, Conversation} from './conversation.ts'
import type {Intent} from './model.ts'
import {STORE_KINDS, type Store, type StoreKind} from './protocol.ts'
import {LARGEST_VALUE_BYTES} from './scripts.ts'

/** The largest that a store accepts is used. */
export const VALUE_SIZES = [LARGEST_VALUE_BYTES, 13_000, 4_000, 1_000, 200]
export const SMALL_VALUE_BYTES = 40

const OPTIONAL_WRITES: Record<StoreKind, Array<[name: string, intent: Intent]>> = {
  kv: [
    ['batch', 'batch'],
    ['delete', 'remove'],
  ],
  log: [
    ['truncate', 'replace'],
    ['compact', 'remove'],
    ['vote', 'other'],
  ],
  queue: [],
}

export function optionalRequests(kind: StoreKind): string[] {
  return [...OPTIONAL_WRITES[kind].map(([name]) => name), ...(kind === 'kv' ? ['keys'] : []), 'maintain']
}

/** Throws `Broken` or `NoResponse`. */
export async function learnStore(conversation: Conversation): Promise<Store> {
  const described = (await conversation.ask([['describe']])) as AnsweredCall
  const [kind, durability, ...rest] = described.response.words.filter(Boolean)
  const mayBlock = rest.join(' ') === 'may-block'
  const isValid =
    ['durable', 'buffered'].includes(durability) && (mayBlock || rest.length === 0) && described.response.is === 'ok'
  if (!isValid || !STORE_KINDS.includes(kind as StoreKind)) {
    const message = `it must be "ok", then one of ${STORE_KINDS.join(', ')}, then durable or buffered, and optionally may-block`
    throw new Broken({harm: 'wrong-data', message}, described)
  }
  const supports = new Set<string>()
  const store = {
    kind: kind as StoreKind,
    isBuffered: durability === 'buffered',
    mayBlock,
    supports,
    valueBytesMax: SMALL_VALUE_BYTES,
  }
  const client = new StoreClient(conversation, store)
  const syncAndRead = async (): Promise<void> => {
    await client.sync()
    await client.read()
  }
  await client.open()
  await client.readAll()
  for (let nth = 0; nth < 9; nth++) await client.write(nth === 8 ? 'batch' : 'add', SMALL_VALUE_BYTES)
  await syncAndRead()
  for (const [name, intent] of OPTIONAL_WRITES[store.kind]) {
    supports.add(name)
    const response = await client.send(await client.requestFor(intent, SMALL_VALUE_BYTES), true)
    if (response.is === 'unsupported') supports.delete(name)
    await syncAndRead()
  }
  for (const name of optionalRequests(store.kind).slice(OPTIONAL_WRITES[store.kind].length))
    if ((await client.send([name], true)).is === 'ok') supports.add(name)
  await client.reopen()
  await client.readAll()
  await client.close()
  return store
}

/** The same. */
export async function tryValueSize(conversation: Conversation, store: Store): Promise<void> {
  const client = new StoreClient(conversation, store)
  await client.open()
  for (const intent of ['add', 'batch'] as const) await client.write(intent, store.valueBytesMax)
  await client.sync()
  await client.reopen()
  await client.readAll()
  await client.close()
}
