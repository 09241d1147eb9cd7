import type {LogClient} from '../../base/contracts/log-client.ts'
import {storeKeyOf} from '../../checks/history/store-keys.ts'
import {ADAPTED_METHODS, type Adapter, requireMethods} from '../clients/guarded-client.ts'
import type {KvAddress, KvClient} from '../kv/client.ts'
import {accepted} from './results.ts'
import {StoreReader} from './store-reader.ts'
import type {Element, ValueSet, ValueSets} from './value-set.ts'

/** How far the reads of a healed store may lag, if it permits stale reads. */
export const STALE_MS = 3_000

/** Keeps each value under a key of its own. `open` returns another client like `store`. */
export function setsInStore(store: KvClient, sets: ValueSets, open?: () => Promise<KvClient>): LogClient & Adapter {
  requireMethods(store, ['get', 'put', 'close'])
  const reader = new StoreReader(store, open)
  return {
    [ADAPTED_METHODS]: {append: ['put'], read: [store.getMany ? 'getMany' : 'get']},
    async create(topic, {partitions, replicas, signal}) {
      for (let partition = 0; partition < partitions; partition++) {
        const set = sets.of({topic, partition})
        const guarantees = accepted(await store.create?.({bucket: set.name, replicas}, {signal}))
        if (guarantees?.staleReads) set.visibleWithinMs = STALE_MS
      }
    },
    append(log, value, {signal}) {
      const set = sets.of(log)
      return set.add(value, signal, () => store.put({...addressOf(set, value), value}, {signal}))
    },
    read(log, from, {signal}) {
      const set = sets.of(log)
      const keysOf = (elements: Element[]): string[] => elements.map(({value}) => addressOf(set, value).key)
      return set.read(
        from,
        elements => reader.read(set.name, keysOf(elements), signal),
        () => reader.batchSize,
      )
    },
    close() {
      reader.close()
      return store.close()
    },
  }
}

export function addressOf({name: bucket}: ValueSet, value: string): KvAddress {
  return {bucket, key: storeKeyOf(bucket, value)}
}
