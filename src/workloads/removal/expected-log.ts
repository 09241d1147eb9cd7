// Which records a topic must have, may have and must not have. Only one process writes to the topic.
import type {CallOf} from '../calls/definition.ts'
import type {RemovalClient, Retention} from './client.ts'
import {PossibleLimits} from './limits.ts'

export type RemovalCall = CallOf<RemovalClient>
export type Append = CallOf<RemovalClient, 'append' | 'rollup'>

/** An upper bound on the bytes that a broker adds to each record, unless the engine declares another bound. */
const OVERHEAD_BYTES = 256
/** Allows for the resolution of a broker's clock. */
const AGE_TOLERANCE_MS = 250

export interface ExpectedRecord {
  offset: number
  /**
   * Absent if no append was acknowledged at this offset. The offset may then hold an append whose outcome is unknown.
   */
  append?: Append
  /** A limit may have removed the record, or the offset may be unused. */
  mayBeRemoved?: boolean
  /**
   * The limit per key may have removed the record. Unlike the other limits, that limit leaves earlier records of other
   * keys.
   */
  mayBeOverwritten?: boolean
  /** A call may have deleted this one record. */
  mayBeDeleted?: boolean
  /** The record may be absent if all earlier records are absent too. */
  mayBePurged?: boolean
  /** The record may be absent if all earlier records of its key are absent too. */
  mayBePurgedByKey?: boolean
  /** The last call that may have purged or deleted the record. */
  mayBeRemovedBy?: RemovalCall
  /** The call that has removed the record, or the read that has shown the record to be gone. */
  removedBy?: RemovalCall
  /**
   * The first offset that was acknowledged after the removal. A replica that has reached this offset has applied the
   * removal.
   */
  removedAt?: number
}

/** Removes the oldest records of the topic, or of one key. */
interface Purge {
  call: RemovalCall
  key?: string
  before?: number
}

export class ExpectedLog {
  /** The retention with which the topic was created. */
  retention: Retention | undefined
  limits = new PossibleLimits({}, 1)
  /** The offset after the last record that is known to be committed. */
  end = 0
  /** The records that may be present, oldest first. */
  retained: ExpectedRecord[] = []
  readonly #byOffset = new Map<number, ExpectedRecord>()
  /** Appends with an unknown outcome. They may take effect at any time. */
  readonly #open = {count: 0, bytesMax: 0, keys: new Set<string>()}
  /** Purges with an unknown outcome that are not limited to an offset. They may take effect at any time too. */
  readonly #openPurges: Purge[] = []
  /** The records that were removed since the last acknowledged append. */
  #recentlyRemoved: ExpectedRecord[] = []
  #recentKeepLast: Purge | undefined
  readonly #overheadBytes: number

  constructor(overheadBytes = OVERHEAD_BYTES) {
    this.#overheadBytes = overheadBytes
  }

  at(offset: number): ExpectedRecord | undefined {
    return this.#byOffset.get(offset)
  }

  /** The records that no call can have removed, although they may have expired. */
  get certain(): ExpectedRecord[] {
    return this.retained.filter(record => !record.mayBeRemoved && !record.mayBeRemovedBy)
  }

  mayHaveExpired({append}: ExpectedRecord, timestamp: number): boolean {
    return timestamp - (append?.request.timestamp ?? 0) > this.limits.lowest.maxAgeMs - AGE_TOLERANCE_MS
  }

  apply(call: RemovalCall): void {
    if (call.result === 'fail') return
    if (call.f === 'create' && call.value) {
      this.retention = call.value
      this.limits = new PossibleLimits(call.value.limits, call.request.replicas)
    }
    if (call.f === 'configure') {
      this.limits.change(call)
      this.#applyLimits()
    }
    if (call.f === 'readLimits') {
      this.limits.confirm(call)
      if (this.retention?.isExact) this.remove(this.#beyondLimits(), call)
    }
    if (call.f === 'append' || call.f === 'rollup') this.#append(call)
    if (call.f === 'purge') this.#purge({call, before: call.request.before}, call.value?.start)
    if (call.f === 'purgeKey') this.#purge({call, key: call.request.key, before: call.request.before})
    if (call.f === 'keepLast') this.#keepLast(call)
    if (call.f === 'deleteRecord') this.#delete(call)
  }

  /** Accounts for offsets that were never acknowledged. */
  extendTo(end: number): void {
    if (end <= this.end) return
    const last = Math.min(end, this.end + this.#open.count) - 1
    for (let offset = this.end; offset <= last; offset++) this.#add({offset, mayBeRemoved: true})
    this.end = end
    // The latest `keepLast` may have kept these unacknowledged records, and removed older records in their place.
    if (this.#recentKeepLast) this.#mayPurge(this.#recentKeepLast, this.retained)
    this.#applyLimits()
  }

  remove(records: readonly ExpectedRecord[], call: RemovalCall): void {
    for (const record of records) record.removedBy = call
    this.#recentlyRemoved.push(...records)
    this.retained = this.retained.filter(record => !record.removedBy)
  }

  #append(call: Append): void {
    const {key, bytes} = call.request
    if (call.result === 'ok') this.#acknowledge(call, call.value.offset)
    else {
      this.#open.count++
      this.#open.bytesMax = Math.max(this.#open.bytesMax, bytes)
      this.#open.keys.add(key)
    }
    if (call.f === 'rollup')
      this.#purge({call, key: call.request.scope === 'key' ? key : undefined, before: call.value?.offset})
  }

  #acknowledge(append: Append, offset: number): void {
    if (offset < this.end) this.#truncate(offset)
    this.extendTo(offset)
    this.#add({offset, append})
    this.end = offset + 1
    for (const record of this.#recentlyRemoved) record.removedAt = offset
    this.#recentlyRemoved = []
    this.#recentKeepLast = undefined
    this.#applyLimits()
  }

  #add(record: ExpectedRecord): void {
    this.retained.push(record)
    this.#byOffset.set(record.offset, record)
    for (const purge of this.#openPurges) this.#mayPurge(purge, [record])
  }

  /** Follows a broker that has lost the end of its log. */
  #truncate(end: number): void {
    this.limits.truncate(end)
    this.retained = this.retained.filter(({offset}) => offset < end)
    for (const offset of this.#byOffset.keys()) if (offset >= end) this.#byOffset.delete(offset)
  }

  /**
   * `start` is the offset up to which the broker says it has purged. For a whole log, that is a high watermark, which
   * may lag.
   */
  #purge(purge: Purge, start?: number): void {
    const {call, key, before} = purge
    this.#mayPurge(purge, this.retained)
    if (call.result === 'ok') this.remove(coveredBy({key, before: before ?? start}, this.retained), call)
    else if (before === undefined) this.#openPurges.push(purge)
  }

  #keepLast(call: CallOf<RemovalClient, 'keepLast'>): void {
    const {key, count} = call.request
    if (call.result !== 'ok') {
      this.#purge({call, key})
      return
    }
    const oldestKept = (records: ExpectedRecord[]): number => records.at(-count)?.offset ?? 0
    // A record that may have expired also counts as present: it expires after all earlier ones.
    const certainly = oldestKept(coveredBy({key}, this.certain))
    const possibly = oldestKept(this.retained.filter(record => key === undefined || this.#mayHaveKey(record, key)))
    this.#mayPurge({call, key, before: possibly}, this.retained)
    this.remove(coveredBy({key, before: certainly}, this.retained), call)
    this.#recentKeepLast = {call, key}
  }

  #delete(call: CallOf<RemovalClient, 'deleteRecord'>): void {
    const record = this.at(call.request.offset)
    if (!record || record.removedBy) return
    record.mayBeDeleted = true
    record.mayBeRemovedBy = call
    if (call.result === 'ok') this.remove([record], call)
  }

  #mayPurge(purge: Purge, records: readonly ExpectedRecord[]): void {
    for (const record of coveredBy(purge, records)) {
      record[purge.key === undefined ? 'mayBePurged' : 'mayBePurgedByKey'] = true
      record.mayBeRemovedBy = purge.call
    }
  }

  #mayHaveKey({append}: ExpectedRecord, key: string): boolean {
    return append ? append.request.key === key : this.#open.keys.has(key)
  }

  /** A limit may remove a record if that record and all later records together exceed the limit. */
  #applyLimits(): void {
    const {maxBytes, maxRecords, maxPerKey} = this.limits.lowest
    if (Math.min(maxBytes, maxRecords, maxPerKey) === Infinity) return
    const perKey = new Map<string, number>()
    let [bytes, count] = [0, 0]
    for (const record of this.retained.toReversed()) {
      const own = record.append?.request
      bytes += (own?.bytes ?? this.#open.bytesMax) + this.#overheadBytes
      count++
      for (const key of own ? [own.key] : this.#open.keys) perKey.set(key, (perKey.get(key) ?? 0) + 1)
      const ofKey = own ? (perKey.get(own.key) ?? 0) : 0
      if (bytes > maxBytes || count > maxRecords || ofKey > maxPerKey) record.mayBeRemoved = true
      if (ofKey > maxPerKey) record.mayBeOverwritten = true
    }
  }

  /**
   * Returns the records that the limits have removed from every replica, even if each replica has applied a change of
   * the limits at another offset. A later record counts towards a limit only if a replica that has kept the earlier
   * record must have the later record too.
   */
  #beyondLimits(): ExpectedRecord[] {
    const {highest, appliedBefore} = this.limits
    const beyond: ExpectedRecord[] = []
    const perKey = new Map<string, number>()
    let [bytes, count] = [0, 0]
    for (const record of this.retained.toReversed()) {
      if (!record.append || record.offset >= appliedBefore) continue
      const own = record.append.request
      const ofKey = perKey.get(own.key) ?? 0
      if (bytes + own.bytes > highest.maxBytes || count >= highest.maxRecords || ofKey >= highest.maxPerKey)
        beyond.push(record)
      if (record.mayBeDeleted) continue
      perKey.set(own.key, ofKey + 1)
      if (record.mayBeOverwritten || record.mayBePurgedByKey) continue
      bytes += own.bytes
      count++
    }
    return beyond
  }
}

function coveredBy(
  {key, before = Infinity}: Omit<Purge, 'call'>,
  records: readonly ExpectedRecord[],
): ExpectedRecord[] {
  return records.filter(({offset, append}) => offset < before && (key === undefined || append?.request.key === key))
}
