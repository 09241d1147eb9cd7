import type {LogAddress} from '../../base/contracts/log-client.ts'
import type {Offset} from '../../base/ids.ts'
import {countWrites, type LoadTotals, type WriteCounts} from '../../checks/numbered-writes.ts'
import type {Fetched} from '../../protocol/client/consumer.ts'
import type {Sent} from '../../protocol/client/producer.ts'
import {after} from '../after.ts'
import type {Workload} from '../workload.ts'
import type {PartitionClient} from './partition-client.ts'

const LATENCIES_KEPT = 512
/** At most this many overdue records are written after writes were blocked. */
const BACKLOG_MAX = 500
const STALLED_MS = 5_000
const RETRY_MS = 50
/** A value of any load: `TAG.PARTITION.NUMBER`. */
const VALUE = /^[\w-]+\.\d+\.\d+$/

export interface CountedLoadSpec {
  /** Creates the topics unless they exist, and returns their partitions. */
  partitions(): Promise<readonly LogAddress[]>
  /** Records per second, over all topics. */
  rate: number
  acks: -1 | 0 | 1
  /** Part of every value, so that two workloads never write the same value. */
  tag: string
  /** Monotonic milliseconds. */
  now(): number
  /**
   * Creates a separate client: a broker responds in order on each connection, so a waiting fetch would delay writes.
   */
  client(log: LogAddress): PartitionClient
  /** Receives each write, and each read that followed a partition or was the final one. */
  completed?(operation: CompletedOperation): void
}

/** One request, or a whole final read. */
export type CompletedOperation = LogAddress & {process: string; tookMs: number} & (
    | {do: 'send'; values: string[]; acks: -1 | 0 | 1; idempotent: boolean; sent: Sent}
    | {do: 'read'; from: Offset; next: Offset; records: Array<{offset: Offset; value: string}>; isFinal?: true}
  )

/** Running totals of the writes. */
export interface LoadFigures {
  acked: number
  readBack: number
  /** Acknowledged, but not found at the acknowledged offset. */
  missing: number
  /** In flight. */
  open: number
  perSecond: number
  p50Ms: number
}

/** One partition, with a writer that has one request in flight and a reader that follows it. */
interface PartitionState {
  topic: string
  partition: number
  writer: PartitionClient
  reader: PartitionClient
  open: number
  first: Offset | undefined
  /** For each record sent, by its number: the offset at which it was acknowledged. */
  readonly offsets: Array<Offset | undefined>
  acked: number
  readonly unread: Set<number>
  readonly early: Set<number>
  from: Offset
  /** The log start offset, as far as it is known. */
  begins: Offset
  /** Highest offset that was acknowledged. */
  last: Offset
}

/** A partition's acknowledged position at a checkpoint. */
interface Reached {
  lane: PartitionState
  first: Offset
  last: Offset
  /** How many records had been sent and had an outcome. */
  records: number
}

/** A point in time of a workload, such as the injection of a fault. */
export class Checkpoint {
  readonly #lanes: readonly PartitionState[]
  readonly #silent = new Set<PartitionState>()
  #reached: Reached[] = []
  #acked = 0
  #atMs = 0
  #stoodMs = 0

  constructor(lanes: readonly PartitionState[], atMs: number) {
    this.#lanes = lanes
    this.inForce(atMs)
  }

  /** Moves the checkpoint to now, when the fault has taken effect. */
  inForce(nowMs: number): void {
    this.#atMs = nowMs
    this.#stoodMs = 0
    this.#acked = this.#lanes.reduce((sum, lane) => sum + lane.acked, 0)
    this.#reached = this.#lanes.flatMap(reachedBy)
    for (const lane of this.#lanes) this.#silent.add(lane)
  }

  acknowledged(lane: PartitionState, begunMs: number, nowMs: number): void {
    if (begunMs >= this.#atMs && this.#silent.delete(lane)) this.#stoodMs = Math.max(this.#stoodMs, nowMs - this.#atMs)
  }

  /** Writes that had been acknowledged by then. */
  get acked(): number {
    return this.#acked
  }

  get reached(): readonly Reached[] {
    return this.#reached
  }

  /** The write outage of the partition that recovered last; undefined until all have recovered. */
  get stoodMs(): number | undefined {
    return this.#silent.size > 0 ? undefined : this.#stoodMs
  }
}

/** Writes at a steady rate, reads back concurrently, and accounts for every write. */
export class CountedLoad implements Workload {
  /** The result of the final read. */
  totals: LoadTotals | undefined
  /** The most recent error of a write or read. */
  lastError: string | undefined
  readonly #spec: CountedLoadSpec
  readonly #clients = new Set<PartitionClient>()
  readonly #lanes: PartitionState[] = []
  readonly #latencies: number[] = []
  readonly #recent: number[] = []
  readonly #moments = new Set<Checkpoint>()
  /** Lost acknowledged writes, as `TOPIC/PARTITION@OFFSET VALUE`. */
  readonly #missing = new Set<string>()
  /** Acknowledged, and deleted before it was read. */
  #deleted = 0
  #ended = false

  constructor(spec: CountedLoadSpec) {
    this.#spec = spec
  }

  async setup(): Promise<void> {
    for (const log of await this.#spec.partitions())
      this.#lanes.push({
        ...log,
        writer: this.#client(log),
        reader: this.#client(log),
        open: 0,
        first: undefined,
        offsets: [],
        acked: 0,
        unread: new Set(),
        early: new Set(),
        from: 0,
        begins: 0,
        last: -1,
      })
  }

  async run(stop: AbortSignal): Promise<void> {
    const workers = this.#lanes.flatMap((lane, n) => [this.#write(lane, n, stop), this.#read(lane, stop)])
    await Promise.all(workers)
  }

  #client(log: LogAddress): PartitionClient {
    const client = this.#spec.client(log)
    this.#clients.add(client)
    return client
  }

  figures(): LoadFigures {
    const now = this.#spec.now()
    while (this.#recent.length > 0 && now - this.#recent[0] > 1_000) this.#recent.shift()
    const acked = this.#sum(lane => lane.acked)
    return {
      acked,
      readBack: acked - this.#sum(lane => lane.unread.size) - this.#missing.size - this.#deleted,
      missing: this.#missing.size,
      open: this.#sum(lane => lane.open),
      perSecond: this.#recent.length,
      p50Ms: this.#p50(),
    }
  }

  /** Takes a checkpoint, for measuring the outage that follows and verifying the writes before it. */
  moment(): Checkpoint {
    const moment = new Checkpoint(this.#lanes, this.#spec.now())
    this.#moments.add(moment)
    return moment
  }

  forget(moment: Checkpoint): void {
    this.#moments.delete(moment)
  }

  /**
   * Rereads everything that was acknowledged before a checkpoint, and resolves to the missing records. Failed fetches
   * are retried until everything was seen, or a responsive leader has returned nothing new for 5 s.
   */
  async readBack(moment: Checkpoint): Promise<string[]> {
    const found = await Promise.all(moment.reached.map(reached => this.#count(reached)))
    const lost = found.flatMap(counts => {
      if (!counts) throw new Error('the load ended before all was read again')
      return counts.missing
    })
    for (const name of lost) this.#missing.add(name)
    return lost
  }

  /** How many of the writes acknowledged before a checkpoint have been deleted since. */
  deletedSince({reached}: Checkpoint): number {
    return reached.reduce((sum, {lane, last}) => sum + deletedIn(lane, last), 0)
  }

  /** Writes that are acknowledged from now on may lie beyond the end of this read, and are not checked. */
  async finalRead(withinMs: number): Promise<void> {
    const untilMs = this.#spec.now() + withinMs
    const {acked, open: unanswered, p50Ms} = this.figures()
    const found = await Promise.all(this.#lanes.flatMap(reachedBy).map(reached => this.#count(reached, untilMs)))
    const sum = (name: Exclude<keyof WriteCounts, 'lost'>): number =>
      found.reduce((n, one) => n + (one?.[name] ?? 0), 0)
    this.totals = {
      acked,
      readBack: sum('readBack'),
      deleted: sum('deleted'),
      missing: found.flatMap(one => one?.missing ?? []),
      twice: sum('twice'),
      misplaced: sum('misplaced'),
      unanswered,
      whole: found.every(Boolean),
      p50Ms,
    }
  }

  /** In place of the final read: the totals are the running ones. */
  abandon(): void {
    const {acked, readBack, open: unanswered, p50Ms} = this.figures()
    const missing = [...this.#missing]
    this.totals = {
      acked,
      readBack,
      deleted: this.#deleted,
      missing,
      twice: 0,
      misplaced: 0,
      unanswered,
      whole: false,
      p50Ms,
    }
  }

  close(): void {
    this.#ended = true
    for (const client of this.#clients) client.close()
  }

  async #write(lane: PartitionState, place: number, stop: AbortSignal): Promise<void> {
    const {now, rate, acks} = this.#spec
    const everyMs = (1_000 * this.#lanes.length) / rate
    let next = now() + (everyMs * place) / this.#lanes.length
    for (;;) {
      // A client may respond without any I/O, and timers must still get their turn.
      await (next > now() ? after(next - now()) : new Promise(setImmediate))
      if (stop.aborted) return
      const due = Math.min(lane.writer.batchMax, 1 + Math.floor(Math.max(0, now() - next) / everyMs))
      next = Math.max(next + due * everyMs, now() - everyMs * BACKLOG_MAX)
      const base = lane.offsets.length
      lane.open += due
      const values = Array.from({length: due}, (_, i) => this.#valueOf(lane, base + i))
      const begun = now()
      const sent = await lane.writer.append(values)
      const idempotent = lane.writer.isIdempotent ?? false
      this.#spec.completed?.({...this.#completion(lane, 'writer', begun), do: 'send', values, acks, idempotent, sent})
      for (let i = 0; i < due; i++) lane.offsets.push(sent.result === 'ok' ? sent.offset + i : undefined)
      // A write without a response keeps an unknown outcome.
      if (sent.result !== 'info' || acks === 0) lane.open -= due
      if (sent.result === 'ok') this.#acknowledged(lane, base, due, sent.offset, begun)
      else if (acks !== 0) await this.#failed(sent.error)
    }
  }

  #acknowledged(lane: PartitionState, base: number, count: number, offset: Offset, begunMs: number): void {
    const now = this.#spec.now()
    if (this.#latencies.push(now - begunMs) > LATENCIES_KEPT) this.#latencies.shift()
    for (const moment of this.#moments) moment.acknowledged(lane, begunMs, now)
    if (lane.first === undefined) {
      lane.first = offset
      lane.from = offset
    }
    lane.last = Math.max(lane.last, offset + count - 1)
    for (let i = 0; i < count; i++) {
      this.#recent.push(now)
      lane.acked++
      if (lane.early.delete(base + i)) continue
      // The reader has already passed this offset without finding the record.
      if (offset + i < lane.from) this.#notFound(lane, base + i)
      else lane.unread.add(base + i)
    }
  }

  #notFound(lane: PartitionState, number: number): void {
    if ((lane.offsets[number] ?? 0) < lane.begins) this.#deleted++
    else this.#missing.add(this.#named(lane, number))
  }

  /** Follows one partition for the running totals, which are not a verdict. */
  async #read(lane: PartitionState, stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      if (lane.first === undefined) {
        await after(20)
        continue
      }
      const [from, begunMs] = [lane.from, this.#spec.now()]
      const response = await this.#fetch(lane.reader, lane, from, 100)
      if ('error' in response) continue
      const records = response.records
        .filter(({value}) => VALUE.test(value))
        .map(({offset, value}) => ({offset, value}))
      if (records.length > 0)
        this.#spec.completed?.({
          ...this.#completion(lane, 'reader', begunMs),
          do: 'read',
          from,
          next: response.next,
          records,
        })
      for (const {value} of response.records) {
        const number = this.#numberOf(value)
        if (number !== undefined && !lane.unread.delete(number) && lane.offsets[number] === undefined)
          lane.early.add(number)
      }
      if (response.next > lane.from) {
        lane.from = response.next
        for (const number of lane.unread)
          if ((lane.offsets[number] ?? 0) < lane.from) {
            lane.unread.delete(number)
            this.#notFound(lane, number)
          }
      }
      await after(20)
    }
  }

  /** Reads the partition with a new client and passes it to the judge. Undefined if the read did not finish. */
  async #count(reached: Reached, untilMs = Infinity): Promise<(WriteCounts & {missing: string[]}) | undefined> {
    const {lane, last} = reached
    const {now} = this.#spec
    const client = this.#client(lane)
    const read = {numbers: [] as number[], offsets: [] as Offset[]}
    let from = reached.first
    let end: Offset | undefined
    const begunMs = now()
    let movedMs = begunMs
    try {
      // A new leader's high watermark may lag. A log that stays short while its leader responds has ended.
      while (from <= last ? now() - movedMs <= STALLED_MS : end === undefined || from < end) {
        if (now() > untilMs || this.#ended) return undefined
        const fetched = await this.#fetch(client, lane, from, 50)
        if ('error' in fetched) {
          if (!fetched.isAbsent) movedMs = now()
          continue
        }
        end ??= fetched.highWatermark
        for (const {offset, value} of fetched.records) {
          const number = this.#numberOf(value)
          if (number === undefined) continue
          read.numbers.push(number)
          read.offsets.push(offset)
        }
        if (fetched.next > from) movedMs = now()
        else await after(RETRY_MS)
        from = fetched.next
      }
    } finally {
      this.#clients.delete(client)
      client.close()
    }
    if (untilMs < Infinity && this.#spec.completed) {
      const records = read.offsets.map((offset, n) => ({offset, value: this.#valueOf(lane, read.numbers[n])}))
      const range = {from: reached.first, next: from}
      this.#spec.completed({...this.#completion(lane, 'final', begunMs), do: 'read', ...range, records, isFinal: true})
    }
    const counts = countWrites({acknowledged: lane.offsets.slice(0, reached.records), read, logStart: lane.begins})
    return {...counts, missing: counts.lost.map(number => this.#named(lane, number))}
  }

  /** Skips deleted records. An error is returned after a pause, so that the caller can retry at once. */
  async #fetch(
    client: PartitionClient,
    lane: PartitionState,
    from: Offset,
    waitMs: number,
  ): Promise<(Omit<Fetched, 'highWatermark'> & Partial<Fetched>) | {error: string; isAbsent: boolean}> {
    const fetched = await client.read(from, waitMs)
    if ('error' in fetched) await this.#failed(fetched.error)
    if (!('logStart' in fetched)) return fetched
    lane.begins = Math.max(lane.begins, fetched.logStart)
    return {records: [], next: fetched.logStart}
  }

  #failed(error: string): Promise<void> {
    this.lastError = error
    return after(RETRY_MS)
  }

  #named(lane: PartitionState, number: number): string {
    return `${lane.topic}/${lane.partition}@${lane.offsets[number]} ${this.#valueOf(lane, number)}`
  }

  #valueOf({partition}: PartitionState, number: number): string {
    return `${this.#spec.tag}.${partition}.${number}`
  }

  /** The fields that all completed operations have. */
  #completion({topic, partition}: PartitionState, role: string, begunMs: number): Omit<CompletedOperation, 'do'> {
    return {topic, partition, process: `${this.#spec.tag}-${role}-${partition}`, tookMs: this.#spec.now() - begunMs}
  }

  #numberOf(value: string): number | undefined {
    const parts = value.split('.')
    return parts.length === 3 && parts[0] === this.#spec.tag ? Number(parts[2]) : undefined
  }

  #p50(): number {
    const sorted = [...this.#latencies].sort((a, b) => a - b)
    return Math.round((sorted[sorted.length >> 1] ?? 0) * 10) / 10
  }

  #sum(of: (lane: PartitionState) => number): number {
    return this.#lanes.reduce((sum, lane) => sum + of(lane), 0)
  }
}

function reachedBy(lane: PartitionState): Reached[] {
  return lane.first === undefined ? [] : [{lane, first: lane.first, last: lane.last, records: lane.offsets.length}]
}

function deletedIn({begins, offsets}: PartitionState, last: Offset): number {
  return offsets.filter(offset => offset !== undefined && offset <= last && offset < begins).length
}
