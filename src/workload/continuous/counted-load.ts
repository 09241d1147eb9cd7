import {utf8} from '../../base/bytes.ts'
import type {Offset} from '../../base/ids.ts'
import {endOf, type Fetched, fetchFrom} from '../../client/consumer.ts'
import type {KafkaCluster, TopicSeen} from '../../client/metadata.ts'
import {Producer} from '../../client/producer.ts'
import {after} from '../after.ts'

const LATENCIES_KEPT = 512
const BATCH_MAX = 500
const STALLED_MS = 5_000
/** A leader that is cut off or asleep answers nothing: after this time the others are asked who leads now. */
const ANSWER_MS = 500
/** A write that cannot be sent again without being written twice (acks=1) has longer. */
const ONLY_ANSWER_MS = 1_500
/** For so long an idempotent write is sent again. */
const DELIVERY_MS = 20_000
const AGAIN_MS = 50

export interface CountedLoadSpec {
  topics: readonly TopicSeen[]
  /** Records a second, over all topics. */
  rate: number
  acks: -1 | 0 | 1
  /** Appears in every value, so that values of two loads never meet. */
  tag: string
  /** Monotonic milliseconds. */
  now(): number
  /** A client of its own: a broker answers one connection in order, and a fetch that waits would hold up writes. */
  client(): KafkaCluster
}

/** What became of the writes so far. */
export interface LoadFigures {
  acked: number
  readBack: number
  /** Acknowledged, and not at the place where it was acknowledged. */
  missing: number
  /** Sent and not yet answered. */
  open: number
  perSecond: number
  p50Ms: number
}

export interface LoadTotals {
  acked: number
  /** Of the acknowledged, in the last reading of all. */
  readBack: number
  /** Of the acknowledged, below where the log begins by now: deleted by the topic's retention, or by somebody. */
  deleted: number
  missing: string[]
  /** Values that are there more than once. */
  twice: number
  /** Sent, never answered: may be there or not. */
  unanswered: number
  /** False when the last reading did not reach the end of every partition. */
  whole: boolean
  p50Ms: number
}

/** A duplicate is the broker's fault: with acks=all the producer is idempotent, and otherwise it never sends again. */
export function isBroken({missing, twice}: LoadTotals): boolean {
  return missing.length > 0 || twice > 0
}

/** One partition: a writer that waits for each answer before it sends on, and a reader behind it. */
interface Lane {
  topic: string
  partition: number
  writer: KafkaCluster
  producer: Producer
  reader: KafkaCluster
  sent: number
  open: number
  first: Offset | undefined
  /** Reads all of it again after a fault; made when it is needed first. */
  again: KafkaCluster | undefined
  /** Sequence number → offset at which it was acknowledged. */
  readonly acked: Map<number, Offset>
  readonly unread: Set<number>
  readonly early: Set<number>
  from: Offset
  /** The first offset that is still there, as far as that is known. */
  begins: Offset
  /** Highest offset that was acknowledged. */
  last: Offset
}

/** How far one partition had been acknowledged at a moment. */
interface Reached {
  lane: Lane
  first: Offset
  last: Offset
}

/** A moment of a load, such as a fault. */
export class Moment {
  readonly #lanes: readonly Lane[]
  readonly #silent = new Set<Lane>()
  #reached: Reached[] = []
  #acked = 0
  #atMs = 0
  #stoodMs = 0

  constructor(lanes: readonly Lane[], atMs: number) {
    this.#lanes = lanes
    this.inForce(atMs)
  }

  /** The fault is in force only now: what was acknowledged until here was acknowledged before it. */
  inForce(nowMs: number): void {
    this.#atMs = nowMs
    this.#stoodMs = 0
    this.#acked = this.#lanes.reduce((sum, lane) => sum + lane.acked.size, 0)
    this.#reached = this.#lanes.flatMap(lane =>
      lane.first === undefined ? [] : [{lane, first: lane.first, last: lane.last}],
    )
    for (const lane of this.#lanes) this.#silent.add(lane)
  }

  acknowledged(lane: Lane, begunMs: number, nowMs: number): void {
    if (begunMs >= this.#atMs && this.#silent.delete(lane)) this.#stoodMs = Math.max(this.#stoodMs, nowMs - this.#atMs)
  }

  /** Writes that had been acknowledged by then. */
  get acked(): number {
    return this.#acked
  }

  get reached(): readonly Reached[] {
    return this.#reached
  }

  /**
   * How long no write was acknowledged on the partition that was served again last; undefined while one is still
   * silent.
   */
  get stoodMs(): number | undefined {
    return this.#silent.size > 0 ? undefined : this.#stoodMs
  }
}

/** Steady writes, read back while they go on, and every one accounted for. */
export class CountedLoad {
  readonly #spec: CountedLoadSpec
  readonly #clients: KafkaCluster[] = []
  readonly #lanes: Lane[] = []
  readonly #latencies: number[] = []
  readonly #recent: number[] = []
  readonly #moments = new Set<Moment>()
  /** What was acknowledged and is not there: `TOPIC/PARTITION@OFFSET VALUE`. */
  readonly #missing = new Set<string>()
  /** Acknowledged, and deleted before it was read. */
  #deleted = 0
  #ended = false
  #workers: Array<Promise<void>> = []

  constructor(spec: CountedLoadSpec) {
    this.#spec = spec
    for (const {name: topic, partitions} of spec.topics)
      for (const {partition} of partitions) {
        const writer = this.#client()
        this.#lanes.push({
          topic,
          partition,
          writer,
          producer: this.#producer(writer),
          reader: this.#client(),
          sent: 0,
          open: 0,
          first: undefined,
          again: undefined,
          acked: new Map(),
          unread: new Set(),
          early: new Set(),
          from: 0,
          begins: 0,
          last: -1,
        })
      }
  }

  start(): void {
    for (const [i, lane] of this.#lanes.entries()) this.#workers.push(this.#write(lane, i), this.#read(lane))
  }

  #client(): KafkaCluster {
    const client = this.#spec.client()
    this.#clients.push(client)
    return client
  }

  #producer(writer: KafkaCluster): Producer {
    const {acks} = this.#spec
    const idempotent = acks === -1
    const requestMs = idempotent ? ANSWER_MS : ONLY_ANSWER_MS
    return new Producer(writer, {acks, idempotent, requestMs, deliveryMs: DELIVERY_MS})
  }

  figures(): LoadFigures {
    const now = this.#spec.now()
    while (this.#recent.length > 0 && now - this.#recent[0] > 1_000) this.#recent.shift()
    const acked = this.#sum(lane => lane.acked.size)
    return {
      acked,
      readBack: acked - this.#sum(lane => lane.unread.size) - this.#missing.size - this.#deleted,
      missing: this.#missing.size,
      open: this.#sum(lane => lane.open),
      perSecond: this.#recent.length,
      p50Ms: this.#p50(),
    }
  }

  /** Remembers now: when is each partition written again, and is all there that was acknowledged before? */
  moment(): Moment {
    const moment = new Moment(this.#lanes, this.#spec.now())
    this.#moments.add(moment)
    return moment
  }

  forget(moment: Moment): void {
    this.#moments.delete(moment)
  }

  /**
   * Reads again, from the first record on, all that had been acknowledged by a moment; settles with what is not there.
   * Fetches that fail are tried again: it settles when everything was seen, or when a leader that answers has not shown
   * more for 5 s.
   */
  async readBack(moment: Moment): Promise<string[]> {
    const found = await Promise.all(moment.reached.map(r => this.#readAgain(r)))
    return found.flat()
  }

  async #readAgain({lane, first, last}: Reached): Promise<string[]> {
    lane.again ??= this.#client()
    const there = new Set<number>()
    let movedMs = this.#spec.now()
    for (let from = first; from <= last && !this.#ended; ) {
      const answer = await fetched(lane.again, lane, from, 50)
      if ('error' in answer) {
        // The log ends before this offset: that is an answer.
        if (answer.error !== 'OFFSET_OUT_OF_RANGE') movedMs = this.#spec.now()
      } else {
        for (const {offset, value} of answer.records) {
          const number = this.#numberOf(value)
          if (number !== undefined && lane.acked.get(number) === offset) there.add(number)
        }
        if (answer.next > from) movedMs = this.#spec.now()
        from = answer.next
      }
      if (this.#spec.now() - movedMs > STALLED_MS) break
    }
    if (this.#ended) throw new Error('the load ended before all was read again')
    const lost = [...lane.acked].filter(
      ([number, offset]) => offset <= last && offset >= lane.begins && !there.has(number),
    )
    const names = lost.map(([number]) => this.#named(lane, number))
    for (const name of names) this.#missing.add(name)
    return names
  }

  /** How many of the writes that had been acknowledged by a moment were deleted since. */
  deletedSince({reached}: Moment): number {
    return reached.reduce((sum, {lane, last}) => sum + deletedIn(lane, last), 0)
  }

  /** Ends the writing, waits for what is open, and reads all of it once more from the first record on. */
  async stop(withinMs: number): Promise<LoadTotals> {
    const untilMs = this.#spec.now() + withinMs
    this.#ended = true
    await Promise.race([Promise.all(this.#workers), after(Math.min(5_000, withinMs))])
    const totals: LoadTotals = {
      acked: this.#sum(lane => lane.acked.size),
      readBack: 0,
      deleted: 0,
      missing: [],
      twice: 0,
      unanswered: this.#sum(lane => lane.open),
      whole: true,
      p50Ms: this.#p50(),
    }
    await Promise.all(this.#lanes.map(lane => this.#account(lane, totals, untilMs)))
    return totals
  }

  close(): void {
    this.#ended = true
    for (const client of this.#clients) client.close()
  }

  async #write(lane: Lane, place: number): Promise<void> {
    const {now, rate, acks, tag} = this.#spec
    const everyMs = (1_000 * this.#lanes.length) / rate
    let next = now() + (everyMs * place) / this.#lanes.length
    while (!this.#ended) {
      if (next > now()) await after(next - now())
      if (this.#ended) return
      const due = Math.min(BATCH_MAX, 1 + Math.floor(Math.max(0, now() - next) / everyMs))
      // What could not be written while writes were blocked is not caught up with in one blow.
      next = Math.max(next + due * everyMs, now() - everyMs * BATCH_MAX)
      const base = lane.sent
      lane.sent += due
      lane.open += due
      const records = Array.from({length: due}, (_, i) => ({value: utf8(`${tag}.${lane.partition}.${base + i}`)}))
      const begun = now()
      const sent = await lane.producer.sendAll(lane.topic, lane.partition, records)
      // What was not answered stays open, which claims nothing.
      if (sent.result !== 'info' || acks === 0) lane.open -= due
      if (sent.result === 'ok') this.#acknowledged(lane, base, due, sent.offset, begun)
      else if (acks !== 0) await after(AGAIN_MS)
      if (lane.producer.spent) lane.producer = this.#producer(lane.writer)
    }
  }

  #acknowledged(lane: Lane, base: number, count: number, offset: Offset, begunMs: number): void {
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
      lane.acked.set(base + i, offset + i)
      if (lane.early.delete(base + i)) continue
      // The reader has been past this place and did not find it there.
      if (offset + i < lane.from) this.#notFound(lane, base + i)
      else lane.unread.add(base + i)
    }
  }

  #notFound(lane: Lane, number: number): void {
    if ((lane.acked.get(number) ?? 0) < lane.begins) this.#deleted++
    else this.#missing.add(this.#named(lane, number))
  }

  /** Follows one partition; what was acknowledged has to be found at its place. */
  async #read(lane: Lane): Promise<void> {
    while (!this.#ended) {
      if (lane.first === undefined) {
        await after(20)
        continue
      }
      const answer = await fetched(lane.reader, lane, lane.from, 100)
      if ('error' in answer) continue
      for (const {value} of answer.records) {
        const number = this.#numberOf(value)
        if (number !== undefined && !lane.unread.delete(number) && !lane.acked.has(number)) lane.early.add(number)
      }
      if (answer.next > lane.from) {
        lane.from = answer.next
        for (const number of lane.unread)
          if ((lane.acked.get(number) ?? 0) < lane.from) {
            lane.unread.delete(number)
            this.#notFound(lane, number)
          }
      }
      await after(20)
    }
  }

  /** What is acknowledged from now on may stand behind the end that is read to: it is not judged. */
  async #account(lane: Lane, totals: LoadTotals, untilMs: number): Promise<void> {
    if (lane.first === undefined) return
    const acked = [...lane.acked]
    const {last} = lane
    const times = new Map<number, number>()
    let from = lane.first
    let high: Offset | undefined
    let movedMs = this.#spec.now()
    // A new leader may not know yet how far its log is committed: one that answers, and shows no more, has no more.
    while (from <= last ? this.#spec.now() - movedMs <= STALLED_MS : high === undefined || from < high) {
      if (this.#spec.now() > untilMs) {
        totals.whole = false
        return
      }
      const answer = await fetched(lane.reader, lane, from, 50)
      if ('error' in answer) {
        if (answer.error !== 'OFFSET_OUT_OF_RANGE') movedMs = this.#spec.now()
        continue
      }
      high ??= answer.highWatermark
      for (const {value} of answer.records) {
        const number = this.#numberOf(value)
        if (number !== undefined) times.set(number, (times.get(number) ?? 0) + 1)
      }
      if (answer.next > from) movedMs = this.#spec.now()
      from = answer.next
    }
    for (const [number, offset] of acked)
      if (times.has(number)) totals.readBack++
      else if (offset < lane.begins) totals.deleted++
      else totals.missing.push(this.#named(lane, number))
    for (const n of times.values()) if (n > 1) totals.twice++
  }

  #named(lane: Lane, number: number): string {
    return `${lane.topic}/${lane.partition}@${lane.acked.get(number)} ${this.#spec.tag}.${lane.partition}.${number}`
  }

  #numberOf(value: string): number | undefined {
    const parts = value.split('.')
    return parts.length === 3 && parts[0] === this.#spec.tag ? Number(parts[2]) : undefined
  }

  #p50(): number {
    const sorted = [...this.#latencies].sort((a, b) => a - b)
    return Math.round((sorted[sorted.length >> 1] ?? 0) * 10) / 10
  }

  #sum(of: (lane: Lane) => number): number {
    return this.#lanes.reduce((sum, lane) => sum + of(lane), 0)
  }
}

function deletedIn({acked, begins}: Lane, last: Offset): number {
  let deleted = 0
  for (const offset of acked.values()) if (offset <= last && offset < begins) deleted++
  return deleted
}

/** An error comes after a pause, so that it can be tried again at once. What was deleted meanwhile is passed over. */
async function fetched(
  client: KafkaCluster,
  lane: Lane,
  from: Offset,
  waitMs: number,
): Promise<(Omit<Fetched, 'highWatermark'> & Partial<Fetched>) | {error: string}> {
  const {topic, partition} = lane
  const answer = await fetchFrom(client, topic, partition, from, {withinMs: ANSWER_MS, waitMs})
  if (!('error' in answer)) return answer
  if (answer.error === 'OFFSET_OUT_OF_RANGE') {
    const begin = await endOf(client, 'earliest', {topic, partition, withinMs: ANSWER_MS})
    if (!('error' in begin) && begin.offset > from) {
      lane.begins = Math.max(lane.begins, begin.offset)
      return {records: [], next: begin.offset}
    }
  }
  await after(AGAIN_MS)
  return answer
}
