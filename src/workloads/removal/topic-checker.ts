// Compares the reads of one topic with the expected log. The generator uses the checker too, to decide when to read
// again.

import {valueWords} from '../../checks/words.ts'
import type {Anomaly, CallOf} from '../calls/definition.ts'
import type {RemovalClient} from './client.ts'
import {type Append, ExpectedLog, type ExpectedRecord, type RemovalCall} from './expected-log.ts'

export type Read = CallOf<RemovalClient, 'read' | 'readReplica'>
type SuccessfulRead = Extract<Read, {result: 'ok'}>

/** A read takes several requests, so it may mix two states. An anomaly counts if this many reads in a row show it. */
export const READS_TO_CONFIRM = 10

/** How a message describes the calls that show a removal, but have not caused it. */
const EVIDENCE: Partial<Record<RemovalCall['f'], string>> = {
  read: 'an earlier read lacked it',
  readReplica: 'an earlier read lacked it',
  readLimits: 'every replica had applied a limit that removes it',
}

export interface RemovalAnomaly extends Anomaly {
  /** A key that is the same for each read that shows the anomaly. */
  id: string
  calls: RemovalCall[]
  record?: ExpectedRecord
}

export class TopicChecker {
  readonly topic: string
  readonly log: ExpectedLog
  /** The confirmed anomalies, by id. */
  readonly anomalies = new Map<string, RemovalAnomaly>()
  /** The acknowledged records that a read lacked because of a limit. */
  readonly removedByLimits = new Set<ExpectedRecord>()
  /** For each process and node that reads: in how many reads in a row it has seen each anomaly. */
  readonly #streaks = new Map<string, Map<string, number>>()
  /** The outcomes of the appends, by the value that a read would return. */
  readonly #sent = {ok: new Set<string>(), info: new Set<string>(), fail: new Set<string>()}
  #lastAcknowledged: Append | undefined
  /** The calls that have extended the log, with the end that each showed. */
  #ends: Array<{end: number; call: RemovalCall}> = []

  constructor(topic: string, overheadBytes?: number) {
    this.topic = topic
    this.log = new ExpectedLog(overheadBytes)
  }

  /** Takes the calls in the order of their invocation. */
  apply(call: RemovalCall): void {
    if (call.f === 'append' || call.f === 'rollup') this.#noteAppend(call)
    if (!isRead(call)) this.log.apply(call)
    // A leader's end of the log may lag after an election.
    else if (call.result === 'ok' && !(call.f === 'read' && this.isBehind(call))) this.#noteRead(call)
  }

  isBehind(read: Read): boolean {
    return (read.value?.end ?? 0) <= (this.#lastAcknowledged?.value?.offset ?? -1)
  }

  /**
   * Like `isBehind`, for a replica that reports the end of its last record as its end. If such a replica is empty, it
   * may have removed all records, and need not be behind.
   */
  lacksLastRecord(read: Read): boolean {
    if (!read.value || !this.isBehind(read)) return false
    if (read.value.records.length > 0) return true
    const last = this.log.certain.at(-1)
    return last !== undefined && !this.log.mayHaveExpired(last, read.request.timestamp)
  }

  /**
   * Says whether this read has returned a record that another read has shown to be removed, with no append since then.
   */
  mayLagBehindRemoval({value}: Read): boolean {
    const records = value?.records.flatMap(({offset}) => this.log.at(offset) ?? []) ?? []
    return records.some(({removedBy, removedAt}) => removedBy !== undefined && removedAt === undefined)
  }

  /** Has the last read of this process shown an anomaly that is not confirmed yet? */
  isInDoubt(read: Read): boolean {
    return [...(this.#streaks.get(sourceOf(read))?.keys() ?? [])].some(id => !this.anomalies.has(id))
  }

  #noteAppend(call: Append): void {
    this.#sent[call.result].add(call.request.value ?? '')
    if (call.result !== 'ok') return
    const {offset} = call.value
    if (offset < this.log.end) {
      const text = `${this.topic} had reached offset ${this.log.end - 1}, and then acknowledged offset ${offset}`
      const calls = [this.#lastAcknowledged ?? call, call]
      const lost = this.#ends
        .filter(({end}) => end > offset)
        .map(({call: write}) => ({topic: this.topic, write, missedBy: call}))
      const id = `reused ${call.number}`
      this.anomalies.set(id, {id, kind: 'reused', text, calls, lost})
      this.#ends = this.#ends.filter(({end}) => end <= offset)
    }
    this.#ends.push({end: offset + 1, call})
    this.#lastAcknowledged = call
  }

  #noteRead(read: SuccessfulRead): void {
    if (read.value.end > this.log.end) this.#ends.push({end: read.value.end, call: read})
    this.log.extendTo(read.value.end)
    const found = [...this.#wrongRecords(read), ...this.#lostRecords(read), ...this.#exceededLimits(read)]
    const before = this.#streaks.get(sourceOf(read))
    const streaks = new Map(found.map(({id}) => [id, (before?.get(id) ?? 0) + 1]))
    this.#streaks.set(sourceOf(read), streaks)
    for (const anomaly of found)
      if (streaks.get(anomaly.id) === READS_TO_CONFIRM && !this.anomalies.has(anomaly.id))
        this.anomalies.set(anomaly.id, anomaly)
  }

  #wrongRecords(read: SuccessfulRead): RemovalAnomaly[] {
    const {end, records} = read.value
    return records.flatMap(({offset, value}) => {
      const record = this.log.at(offset)
      if (!this.#sent.ok.has(value) && !this.#sent.info.has(value)) {
        const text = `holds ${valueWords(value)}, which was ${this.#sent.fail.has(value) ? 'rejected' : 'never sent'}`
        return this.#anomaly('unexpected', offset, text, read)
      }
      if (record?.append ? value !== (record.append.request.value ?? '') : !this.#sent.info.has(value))
        return this.#anomaly(
          'moved',
          offset,
          `holds ${value}, which was acknowledged at another offset`,
          read,
          this.#sent.info.has(value) ? record?.append : undefined,
        )
      if (!record?.removedBy || end <= (record.removedAt ?? Infinity)) return []
      const {removedBy, mayBeRemoved, mayBeRemovedBy = removedBy} = record
      const text = `is present, although ${EVIDENCE[removedBy.f] ?? `${removedBy.f} removed it`}`
      const {f: undone} = isRead(removedBy) && !mayBeRemoved ? mayBeRemovedBy : removedBy
      return {...this.#anomaly('returned', offset, text, read, removedBy), undone}
    })
  }

  /** Returns the lost records. Also notes which of the records that were allowed to be removed are gone. */
  #lostRecords(read: SuccessfulRead): RemovalAnomaly[] {
    const {end, records} = read.value
    const present = new Set(records.map(({offset}) => offset))
    // A record that has returned says nothing about how far a purge has got.
    const kept = records.filter(({offset}) => !this.log.at(offset)?.removedBy)
    const oldest = kept[0]?.offset ?? Infinity
    const oldestOfKey = new Map(kept.toReversed().map(({offset}) => [keyOf(this.log.at(offset)), offset]))
    const absent = this.log.retained.filter(({offset}) => offset < end && !present.has(offset))
    const hasExpired = (record: ExpectedRecord): boolean => this.log.mayHaveExpired(record, read.request.timestamp)
    const isPurged = (record: ExpectedRecord): boolean =>
      record.mayBeDeleted === true ||
      (record.mayBePurged === true && record.offset < oldest) ||
      (record.mayBePurgedByKey === true && record.offset < (oldestOfKey.get(keyOf(record)) ?? Infinity))
    const lost = new Set(absent.filter(record => !record.mayBeRemoved && !isPurged(record) && !hasExpired(record)))
    for (const record of absent)
      if (record.append && !lost.has(record) && !isPurged(record)) this.removedByLimits.add(record)
    const hasUniformLimits = this.log.retention?.isExact === true && !this.log.limits.mayDiffer
    const isSettled = (record: ExpectedRecord): boolean => {
      // Replicas expire records at different times. The end of a read may come from another replica than its records.
      if (lost.has(record) || hasExpired(record)) return false
      const isPassed = record.offset < (records.at(-1)?.offset ?? 0)
      return record.mayBeRemoved ? hasUniformLimits && isPassed : isPassed || read.f === 'read'
    }
    this.log.remove(absent.filter(isSettled), read)
    return [...lost].map(({offset, append}) =>
      this.#anomaly('lost', offset, 'is absent, although nothing removed it', read, append),
    )
  }

  #exceededLimits(read: SuccessfulRead): RemovalAnomaly[] {
    if (!this.log.retention?.isExact) return []
    const limits = this.log.limits.highest
    const appended = read.value.records.flatMap(({offset}) => this.log.at(offset)?.append?.request ?? [])
    const perKey = new Map<string, number>()
    for (const {key} of appended) perKey.set(key, (perKey.get(key) ?? 0) + 1)
    const held = {
      maxBytes: appended.reduce((sum, {bytes}) => sum + bytes, 0),
      maxRecords: appended.length,
      maxPerKey: Math.max(0, ...perKey.values()),
    }
    return (['maxBytes', 'maxRecords', 'maxPerKey'] as const).flatMap(name => {
      if (held[name] <= limits[name]) return []
      const text = `${this.topic} holds ${held[name]} with ${name} ${limits[name]}${where(read)}`
      return {id: name, kind: 'over a limit', text, calls: [read], nodes: nodesOf(read)}
    })
  }

  /** `write` is the call whose loss would explain the anomaly. */
  #anomaly(kind: string, offset: number, what: string, read: Read, write?: RemovalCall): RemovalAnomaly {
    const record = this.log.at(offset)
    const calls = [record?.append, record?.removedBy, read].filter(call => call !== undefined)
    const text = `offset ${offset} of ${this.topic} ${what}${where(read)}`
    const lost = write && [{topic: this.topic, write, missedBy: read}]
    return {id: `${kind} ${offset}`, kind, text, calls, nodes: nodesOf(read), record, lost}
  }
}

/** One checker for each topic that was created, with these calls applied. */
export function checkersOf(calls: readonly RemovalCall[], overheadBytes?: number): TopicChecker[] {
  const checkers = new Map<string, TopicChecker>()
  for (const call of calls) {
    const {topic} = call.request
    if (call.f === 'create' && call.result === 'ok' && !checkers.has(topic))
      checkers.set(topic, new TopicChecker(topic, overheadBytes))
    checkers.get(topic)?.apply(call)
  }
  return [...checkers.values()]
}

export function isRead(call: RemovalCall): call is Read {
  return call.f === 'read' || call.f === 'readReplica'
}

function keyOf(record: ExpectedRecord | undefined): string | undefined {
  return record?.append?.request.key
}

export function sourceOf({f, process, node}: Read): string {
  return `${f} ${process} ${node}`
}

function nodesOf({node}: Read): number[] {
  return node === undefined ? [] : [node]
}

function where({node}: Read): string {
  return node === undefined ? '' : ` (read through n${node})`
}
