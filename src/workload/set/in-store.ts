import {createHash} from 'node:crypto'
import type {LogClient} from '../../contracts/log-client.ts'
import {ADAPTED_METHODS, type Adapter, InvalidResult, requireMethods} from '../clients/guarded-client.ts'
import type {KvAddress, KvClient} from '../kv/client.ts'
import {accepted} from './results.ts'
import type {ValueSet, ValueSets} from './value-set.ts'

/** How far the reads of a healed store may lag, if it permits stale reads. */
const STALE_MS = 3_000

/** Keeps each value under a key of its own. */
export function setsInStore(store: KvClient, sets: ValueSets): LogClient & Adapter {
  requireMethods(store, ['get', 'put', 'close'])
  return {
    [ADAPTED_METHODS]: {append: ['put'], read: ['get']},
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
      return set.read(from, async ({value}) => {
        const stored = accepted(await store.get(addressOf(set, value), {signal}))
        if (stored !== null && typeof stored !== 'string') throw new InvalidResult('get()', stored, 'a string or null')
        return stored
      })
    },
    close: () => store.close(),
  }
}

function addressOf({name: bucket}: ValueSet, value: string): KvAddress {
  return {bucket, key: `${bucket}.${createHash('sha1').update(value).digest('hex').slice(0, 16)}`}
}
