// raft-boltdb. The bucket `logs` has each entry as a msgpack map, under its big-endian index. `conf` has the rest.
import {EMPTY} from '../../base/bytes.ts'
import type {Pair} from '../disk/bolt.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import {affectsBoltFile, type BoltLeaf, checkPages, leavesOf} from './bolt-file.ts'
import {decodeFlatMap, isTime} from './msgpack.ts'
import {readStableState} from './stable-state.ts'
import {type Damage, entriesText, isCount, type LogItem, type LogStore, type RaftLog} from './store.ts'

export const BOLT_BUCKETS = ['conf', 'logs']

/** The values of the leaf that was read last, by their keys. */
interface DecodedLeaf {
  logs: Map<number | undefined, {value: Buffer; log: RaftLog | undefined}>
}

export function boltStore(path: string, cache: ReadCache): LogStore {
  const previous = cache.always(`last leaf of ${path}`, (): DecodedLeaf => ({logs: new Map()}))
  return {
    path,
    hasChecksums: false,
    *parts(isReversed) {
      for (const leaf of leavesOf(path, 'logs', isReversed)) {
        const items = itemsOf(path, leaf.pairs, previous)
        yield leaf.damage ? [damageOf(leaf, leaf.damage), ...items] : items
      }
    },
    stableState: () => readStableState(path, 'conf', 'BE'),
    files: () => [checkPages(path, 'the store of raft-boltdb')],
    isLeftOver: () => false,
    isAffectedBy: change => affectsBoltFile(path, change, cache),
  }
}

function damageOf({from, to, lost}: BoltLeaf, damage: Damage): Damage {
  if (!lost) return damage
  const unreadable = {from: indexOf(from) ?? 0, to: (indexOf(to) ?? Infinity) - 1, ...lost}
  return {...damage, why: `${damage.why}, so ${entriesText(unreadable)} cannot be read`, unreadable}
}

/** An append writes the last leaf anew, with mostly the same values. Those are not decoded again. */
function itemsOf(file: string, pairs: readonly Pair[], previous: DecodedLeaf): LogItem[] {
  const known = previous.logs
  previous.logs = new Map()
  return pairs.map(pair => {
    const index = indexOf(pair.key)
    const same = known.get(index)
    const decoded = same?.value.equals(pair.value) ? same : {value: pair.value, log: decodeLog(pair.value)}
    previous.logs.set(index, decoded)
    return itemOf(file, pair, decoded.log)
  })
}

function itemOf(file: string, {key, value, at}: Pair, log: RaftLog | undefined): LogItem {
  const index = indexOf(key)
  const bytes = value.length
  if (log && log.index === index)
    return {file, at, bytes, index, term: log.term, type: log.type, data: log.data, extensions: log.extensions}
  const damage = {file, at, bytes, problem: 'corrupt'} as const
  // The library skips fields that it does not know, so it accepts some entries that are damaged.
  if (!log && index !== undefined)
    return {...damage, why: `entry ${index} is malformed`, unreadable: {from: index, to: index, isCertain: false}}
  // Either of the two may be the one that has changed.
  const why = `the key ${index ?? `of ${key.length} bytes`} holds ${log ? `entry ${log.index}` : 'no entry'}`
  return {...damage, why, unreadable: {from: 0, to: Infinity, isCertain: false}}
}

function indexOf(key: Buffer | undefined): number | undefined {
  return key?.length === 8 ? key.readUInt32BE(0) * 2 ** 32 + key.readUInt32BE(4) : undefined
}

/** Older releases have neither `Extensions` nor `AppendedAt`. */
function decodeLog(value: Buffer): RaftLog | undefined {
  const fields = decodeFlatMap(value)
  if (!fields?.has('Data')) return undefined
  const [index, term, type] = [fields.get('Index'), fields.get('Term'), fields.get('Type')]
  const [data, extensions] = [fields.get('Data') ?? EMPTY, fields.get('Extensions') ?? EMPTY]
  if (!isCount(index) || !isCount(term) || !isCount(type) || !isTime(fields.get('AppendedAt'))) return undefined
  return data instanceof Uint8Array && extensions instanceof Uint8Array
    ? {index, term, type, data, extensions}
    : undefined
}
