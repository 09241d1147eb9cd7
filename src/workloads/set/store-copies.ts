// Reads the values of the basic workload from one node's own copy of a key-value store, with `readReplica`.
import * as z from 'zod/mini'
import type {Broker, ClientFactory, LogAddress} from '../../base/contracts/log-client.ts'
import type {NodeId, Offset} from '../../base/ids.ts'
import {ClientSource, IncompleteResult, InvalidResult} from '../clients/guarded-client.ts'
import {KEYS_PER_PAGE, pageOf} from '../kv/bucket.ts'
import type {KvClient} from '../kv/client.ts'
import {addressOf} from './in-store.ts'
import {accepted} from './results.ts'
import type {ValueSet, ValueSets} from './value-set.ts'

const REQUEST_MS = 5_000
const PAGE = z.record(z.string(), z.string())

/** The keys that share a prefix, with the numbers of their values. */
type PageKeys = Map<string, Offset>
type Values = Map<Offset, string>

export class StoreCopies {
  readonly #source: ClientSource<KvClient>
  readonly #sets: ValueSets

  constructor(open: ClientFactory<KvClient>, brokers: () => readonly Broker[], sets: ValueSets) {
    this.#source = new ClientSource(open, brokers, ['close'])
    this.#sets = sets
  }

  /**
   * What the node has under the keys of a set, by the numbers of the values. Undefined: the client has no
   * `readReplica`. A copy may lag, so unlike a read of the set, this concludes nothing from a value that is missing.
   */
  async read(node: NodeId, log: LogAddress): Promise<{records: Values} | {error: string} | undefined> {
    const set = this.#sets.of(log)
    const client = this.#source.guarded(node)
    const records: Values = new Map()
    try {
      for (const [prefix, keys] of pagesOf(set)) {
        const called = await client.call('readReplica', REQUEST_MS, async (store, signal) => {
          if (!store.readReplica) return undefined
          return valuesIn(accepted(await store.readReplica({bucket: set.name, prefix}, {signal})), keys)
        })
        if ('error' in called) return {error: called.error}
        if (!called.value) return undefined
        for (const [offset, value] of called.value) records.set(offset, value)
      }
      return {records}
    } finally {
      await client.close()
    }
  }
}

function pagesOf(set: ValueSet): Map<string, PageKeys> {
  const pages = new Map<string, PageKeys>()
  for (const {offset, element} of set.readable()) {
    const {key} = addressOf(set, element.value)
    const keys: PageKeys = pages.get(pageOf(key)) ?? new Map()
    pages.set(pageOf(key), keys.set(key, offset))
  }
  return pages
}

function valuesIn(page: Record<string, string> | null, keys: PageKeys): Values {
  if (page === null) throw new IncompleteResult('it has no replica of the bucket')
  if (!PAGE.safeParse(page).success) throw new InvalidResult('readReplica()', page, 'an object of strings, or null')
  const values: Values = new Map()
  for (const [key, offset] of keys) if (Object.hasOwn(page, key)) values.set(offset, page[key])
  const mayBeTruncated = Object.keys(page).length === KEYS_PER_PAGE && values.size < keys.size
  if (mayBeTruncated) throw new IncompleteResult(`more than ${KEYS_PER_PAGE} keys have the same prefix`)
  return values
}
