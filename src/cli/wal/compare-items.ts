// Compares two replicas of a log item by item.
import {createHash} from 'node:crypto'
import {appendRun, type TermRun} from '../../base/term-runs.ts'
import type {DiskRecord} from '../../engines/api.ts'
import type {DecodedItem, DecodedLog} from '../../engines/disk/reader.ts'
import type {Comparison} from '../../engines/disk/results.ts'
import {EntryTable, type Fingerprint} from './entry-table.ts'

export const LISTS = ['entries', 'records'] as const
export type List = (typeof LISTS)[number]

interface Item extends Fingerprint {
  key?: string
  expires?: boolean
}

/** The items of one replica, by index and by offset. */
export class DecodedReplica {
  readonly entries = new EntryTable()
  readonly runs: TermRun[] = []
  /** The index of the newest snapshot, or 0. */
  snapshot = 0
  #snapshotTerm: number | undefined
  /** A deleted record is null. */
  readonly records = new Map<number, Item | null>()
  /** The last offset of each range of deleted records, by its first offset. */
  readonly deletedRanges = new Map<number, number>()
  /** For each key, the offset below which later records of that key have replaced its records. */
  readonly replacedBelow = new Map<string, number>()
  /** The first bytes that were not decoded, apart from a torn tail. */
  problem: (DecodedItem & {kind: 'Problem'}) | undefined
  /** Its records are numbered by the broker's own sequences, in place of their offsets. */
  hasSequences = false
  /** The last index that is known to be committed. */
  commit: number
  /** Entries up to this index may have been removed from the log. */
  compactable: number
  /** The offsets of the newest records of each key, up to its limit. */
  readonly #retained = new Map<string, number[]>()

  constructor({hardState, items}: DecodedLog) {
    this.commit = hardState?.commit ?? 0
    for (const item of items)
      if (item.kind === 'Problem')
        this.problem ??= item.problem === 'torn' || item.problem === 'warning' ? undefined : item
      else if (item.kind === 'Record') this.#addRecord(item)
      else if (item.kind === 'Entry' && !item.overwritten) {
        this.entries.set(item.index, {term: item.term, ...itemOf(item)})
        appendRun(this.runs, {from: item.index, to: item.index, term: item.term})
        this.commit = Math.max(this.commit, item.commit ?? 0)
      } else if (item.kind === 'Snapshot' && item.index > this.snapshot)
        [this.snapshot, this.#snapshotTerm] = [item.index, item.term]
    this.compactable = Math.max(hardState?.commit ?? 0, this.snapshot)
    this.commit = Math.max(this.commit, this.compactable)
  }

  #addRecord(record: DecodedItem & {kind: 'Record'}): void {
    const {deleted, deletedFrom, retention: {key, perKey = Infinity, expires} = {}} = record
    const offset = record.sequence ?? record.offset
    this.hasSequences ||= record.sequence !== undefined
    // A copy by spreading takes several times the memory and the time, for each of millions of records.
    const {file, at, digest} = itemOf(record)
    this.records.set(offset, deleted ? null : {file, at, digest, key, expires})
    if (deletedFrom !== undefined) this.deletedRanges.set(deletedFrom + offset - record.offset, offset)
    if (key === undefined || perKey === Infinity) return
    const retained = this.#retained.get(key) ?? []
    this.#retained.set(key, retained)
    retained.push(offset)
    retained.splice(0, retained.length - perKey)
    if (retained.length === perKey) this.replacedBelow.set(key, retained[0])
  }

  termAt(index: number): number | undefined {
    return index === this.snapshot ? this.#snapshotTerm : this.entries.get(index)?.term
  }

  range(list: List): {first: number; last: number} {
    let [first, last] = [Infinity, -1]
    for (const at of this[list].keys())
      if (this[list].get(at)) [first, last] = [Math.min(first, at), Math.max(last, at)]
    return {first, last}
  }
}

/** A summary may leave things out, so it can show only that two items differ. */
function itemOf({
  file,
  at,
  summary = '',
  value,
  content = value,
}: DecodedItem & Pick<DiskRecord, 'content' | 'summary' | 'value'>): Fingerprint {
  const digest =
    1 +
    createHash('sha1')
      .update(content ?? summary)
      .digest()
      .readUIntBE(0, 6)
  return {file, at, digest: content === undefined ? -digest : digest}
}

function differ(x: Fingerprint, y: Fingerprint): boolean {
  return x.term !== y.term || (Math.sign(x.digest) === Math.sign(y.digest) && x.digest !== y.digest)
}

export interface Result extends Pick<Comparison, 'verdict' | 'same' | 'sameWithoutContents' | 'hasGaps' | 'at'> {
  /** The first record that only one replica has, and that may have expired on the other. */
  unmatched?: number
  /** The first item that both have, and whose content is not known. */
  withoutContent?: number
}

export function compareDecoded(list: List, a: DecodedReplica, b: DecodedReplica): Result {
  const {same, ...result} = compareItems(list, a, b)
  if (same) return {...result, ...(result.withoutContent === undefined ? {same} : {sameWithoutContents: same})}
  if (result.at !== undefined) return result
  return {...result, ...((list === 'entries' && compareAtSnapshot(a, b)) || {verdict: 'apart'})}
}

function compareItems(list: List, a: DecodedReplica, b: DecodedReplica): Result {
  const [left, right] = [a.range(list), b.range(list)]
  const shared = sortedKeys(list, [a, b], Math.max(left.first, right.first), Math.min(left.last, right.last))
  const result: Result = {verdict: left.last === right.last ? 'same' : 'behind'}
  const isDeletedOn = new Map([a, b].map(replica => [replica, deletionCursor(replica)]))
  for (const at of shared) {
    const [x, y] = [a[list].get(at), b[list].get(at)]
    if (x === null || y === null) continue
    if (x && y) {
      // Records are committed. Entries of different terms may not be, but one term has only one entry at an index.
      if (differ(x, y))
        return {...result, at, verdict: x.term !== y.term && at > Math.min(a.commit, b.commit) ? 'tail' : 'DIVERGED'}
      if (x.digest < 0 || y.digest < 0) result.withoutContent ??= at
      if (result.same && at > result.same.to + 1) result.hasGaps = true
      result.same = {from: result.same?.from ?? at, to: at}
      continue
    }
    const {key, expires} = (x ?? y) as Item
    const lacking = x ? b : a
    // The item may be in bytes that were not decoded.
    if (lacking.problem) continue
    if (list === 'entries' ? at <= lacking.compactable : isDeletedOn.get(lacking)?.(at)) continue
    // Each replica frees the space of replaced records at its own time. The one that still has the record may lag.
    if (key !== undefined && [a, b].some(replica => at < (replica.replacedBelow.get(key) ?? 0))) continue
    if (!expires) return {...result, at, verdict: 'DIVERGED'}
    result.unmatched ??= at
  }
  return result
}

/** A replica that has just installed a snapshot has no entry in common with the others, but the snapshot's term. */
function compareAtSnapshot(a: DecodedReplica, b: DecodedReplica): Result | undefined {
  const index = [a.snapshot, b.snapshot].find(one => one > 0 && a.termAt(one) && b.termAt(one))
  if (index === undefined) return undefined
  if (a.termAt(index) !== b.termAt(index))
    return {at: index, verdict: index > Math.min(a.commit, b.commit) ? 'tail' : 'DIVERGED'}
  const [left, right] = [a, b].map(replica => Math.max(replica.range('entries').last, replica.snapshot))
  return {verdict: left === right ? 'same' : 'behind', sameWithoutContents: {from: index, to: index}}
}

/** The indexes or offsets in a range that either replica has. */
function* sortedKeys(list: List, [a, b]: DecodedReplica[], from: number, to: number): Generator<number> {
  const all = new Float64Array(a[list].size + b[list].size)
  let count = 0
  for (const replica of [a, b]) for (const at of replica[list].keys()) if (at >= from && at <= to) all[count++] = at
  all.subarray(0, count).sort()
  for (let i = 0; i < count; i++) if (all[i] !== all[i - 1]) yield all[i]
}

/** Returns whether an offset is in a deleted range. Offsets must be passed in ascending order. */
function deletionCursor({deletedRanges}: DecodedReplica): (offset: number) => boolean {
  const ranges = [...deletedRanges].sort(([a], [b]) => a - b)
  let next = 0
  return offset => {
    while (next < ranges.length && ranges[next][1] < offset) next++
    return next < ranges.length && ranges[next][0] <= offset
  }
}
