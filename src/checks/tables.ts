import type {Offset} from '../base/ids.ts'
import {anomaly, type KnownAnomaly} from './anomalies/index.ts'
import type {Operation} from './evidence.ts'

/** One write of a client to a compacted topic. */
export interface Put {
  /** The partition, such as `table/0`. */
  at: string
  key: string
  /** Undefined: it removes the key. */
  value: string | undefined
  invokedAtMs: number
  endedAtMs?: number
  /** `info`: it may have been written or not, and may still be. */
  result: 'open' | 'ok' | 'fail' | 'info'
  /** Unknown for what was written in a transaction. */
  offset?: number
}

/** What the clients wrote to compacted topics, and what a consumer saw afterwards: by partition, the newest values. */
export interface SeenTables {
  written: Put[]
  read: Map<string, ReadonlyMap<string, {value: string; offset: number}>>
}

/** Was `later` certainly written after `put`? */
function isAfter(later: Put, put: Pick<Put, 'endedAtMs' | 'offset' | 'result'>): boolean {
  if (later.result !== 'ok') return false
  if (later.offset !== undefined && put.offset !== undefined) return later.offset > put.offset
  return put.result === 'ok' && later.invokedAtMs > (put.endedAtMs ?? Number.POSITIVE_INFINITY)
}

/** The keys whose final value cannot be their newest write. */
export function lostValues({read, written}: SeenTables): Array<KnownAnomaly<'outdated-value'>> {
  const byKey = new Map<string, Put[]>()
  for (const put of written) {
    if (put.result === 'fail') continue
    const name = `${put.at} ${put.key}`
    byKey.set(name, [...(byKey.get(name) ?? []), put])
  }
  return [...byKey.values()].flatMap(puts => {
    const [{at, key}] = puts
    const values = read.get(at)
    if (!values) return []
    const found = values.get(key)
    // The offset at which a value was read orders its write, even if the write was indeterminate.
    const placed = puts.map(put => (found && put.value === found.value ? {...put, offset: found.offset} : put))
    const newest = placed.filter(put => !placed.some(later => isAfter(later, put)))
    const neverWritten = !found && puts.every(put => put.result !== 'ok')
    if (neverWritten || newest.some(put => put.value === found?.value)) return []
    const latest = newest.map(put => put.value)
    return [anomaly('outdated-value', {atMs: newest[0]?.endedAtMs}, {at, key, value: found?.value, latest})]
  })
}

/**
 * What clients wrote to the keys of a history, and what its final reads found. A record without a value removes its
 * key.
 */
export function tablesIn(history: readonly Operation[]): SeenTables {
  const written: Put[] = []
  const read = new Map<string, Map<string, {value: string; offset: Offset}>>()
  for (const o of history) {
    const {do: what, endedAtMs, final, invokedAtMs, key, offset, partition, records = [], result, topic, value} = o
    const at = `${topic}/${partition}`
    if (what === 'send' && key !== undefined) written.push({at, key, value, invokedAtMs, endedAtMs, result, offset})
    if (!final || !o.table || result !== 'ok') continue
    const values = read.get(at) ?? new Map()
    read.set(at, values)
    for (const r of records)
      if (r.value === '') values.delete(r.key ?? '')
      else values.set(r.key ?? '', {value: r.value, offset: r.offset})
  }
  return {written, read}
}
