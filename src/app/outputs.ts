import {utf8} from '../base/bytes.ts'
import {crc32c} from '../base/crc32c.ts'
import type {KafkaRecord} from '../protocol/kafka/record-batch.ts'
import type {Copy} from './checks/dead-letters.ts'
import {DONE_ROWS, type Output} from './checks/evidence.ts'
import type {FinalValues} from './checks/final-values.ts'
import {copyIn, type Original} from './copies.ts'
import type {Progress} from './progress.ts'
import type {Content, Decoded, Serde} from './serde/serde.ts'
import type {AppSpec} from './spec.ts'
import type {Templates} from './templates.ts'

const TEXT_MAX = 100
/** How many outputs of one input are kept for the comparison with its dead letter. */
const ATTEMPTS_KEPT = 16

export interface OutputsOptions {
  spec: Pick<AppSpec, 'outputs' | 'aggregates' | 'reset' | 'deadLetterTopics'>
  progress: Progress
  templates: Pick<Templates, 'ids' | 'render'>
  serde: Serde
  now(): number
}

/** Attributes output records and `--done` rows to inputs, and keeps the last value of each key. */
export class Outputs {
  readonly #o: OutputsOptions
  /** By topic, then key. */
  readonly #finals = new Map<string, Map<string, string>>()
  /** For each distinct row, the outputs of each of its occurrences. */
  #rows = new Map<string, Output[][]>()
  /** For a service without inputs: the number of each distinct record, and the values that have arrived. */
  readonly #numbers = new Map<string, number>()
  readonly arrived = new Set<string>()
  /** Topics with at least one record that has an id, and with one that has none. */
  readonly #withIds = new Set<string>()
  readonly withoutIds = new Set<string>()
  /** The inputs whose own record has been read from an input topic that the service also writes to. */
  readonly #originals = new Set<number>()
  /** By input: the last outputs that the service tried to write while writes were rejected. */
  readonly #attempts = new Map<number, Original[]>()
  /** By topic: when its last output with an id arrived, or a final value changed. */
  readonly changedAtMs = new Map<string, number>()

  constructor(options: OutputsOptions) {
    this.#o = options
  }

  prepare(topic: string, records: Iterable<Content>): Promise<void> {
    return this.#o.serde.prepare(topic, records)
  }

  /** The numbers of the inputs that a record in a produce request was made from. */
  identify(topic: string, partition: number, record: Content): number[] {
    try {
      const decoded = this.#o.serde.decode(topic, record)
      const numbers = this.#numbersOf(topic, partition, record, decoded)
      this.#remember(topic, numbers, record, decoded)
      return numbers
    } catch {
      // `record` reports it, if this is a topic that must be readable.
      return []
    }
  }

  record(topic: string, partition: number, record: KafkaRecord): void {
    const {now, progress, serde, spec} = this.#o
    const isNamed = spec.outputs.includes(topic)
    if (!isNamed && this.identify(topic, partition, record).length === 0) return
    const decoded = serde.decode(topic, record)
    const {key, value} = decoded
    const numbers = this.#numbersOf(topic, partition, record, decoded)
    if (progress.seen.source === 'none' && value !== undefined) this.arrived.add(value)
    if (numbers.length === 0) {
      this.#setFinal(topic, JSON.stringify(key ?? null), value)
      return
    }
    const digest = crc32c(utf8(`${key}\0${value}`))
    for (const number of numbers)
      if (!this.#takeOriginal(number, topic, partition))
        this.#add(
          {number, topic, key, digest, partition, offset: record.offset, atMs: now()},
          this.#copyIn(record, decoded, topic, number),
        )
  }

  /** Takes all rows that `--done` prints now, as a multiset from which rows may also disappear. */
  rows(lines: readonly string[]): void {
    const {now, progress, serde, spec, templates} = this.#o
    const before = this.#rows
    const totals = new Map<string, number>()
    this.#rows = new Map()
    for (const line of lines) {
      let outputs = before.get(line)?.shift()
      if (!outputs) {
        const row = {topic: DONE_ROWS, digest: crc32c(utf8(serde.comparable(line))), partition: 0, offset: 0}
        outputs = templates.ids.in(line).map(number => ({...row, number, atMs: now()}))
        for (const output of outputs) this.#add(output)
      }
      if (outputs.length > 0) this.#rows.set(line, [...(this.#rows.get(line) ?? []), outputs])
      else if (spec.reset !== undefined) {
        const row = JSON.stringify(serde.comparable(line))
        totals.set(row, (totals.get(row) ?? 0) + 1)
      }
    }
    progress.retract(new Set([...before.values()].flat(2)))
    for (const row of this.#finals.get(DONE_ROWS)?.keys() ?? [])
      if (!totals.has(row)) this.#setFinal(DONE_ROWS, row, undefined)
    for (const [row, times] of totals)
      this.#setFinal(DONE_ROWS, row, times === 1 ? 'present' : `present ${times} times`)
  }

  /** The named outputs that have records, none of them with an id. */
  get aggregates(): string[] {
    return [...this.withoutIds].filter(topic => !this.#withIds.has(topic))
  }

  finalValues(topics: readonly string[]): FinalValues {
    return new Map(
      topics.flatMap(topic =>
        [...(this.#finals.get(topic) ?? [])].map(([key, value]) => [`${topic} ${key}`, value] as const),
      ),
    )
  }

  #isExpected(topic: string, number: number): boolean {
    return this.#o.progress.accounts[number]?.expected.some(y => y.topic === topic) === true
  }

  #remember(topic: string, numbers: readonly number[], {value}: Content, decoded: Decoded): void {
    if (!this.#o.progress.acceptsDeadLetters) this.#attempts.clear()
    else if (value)
      for (const number of numbers.filter(one => this.#isExpected(topic, one))) {
        const attempt = {text: decoded.value ?? '', bytes: Buffer.from(value)}
        this.#attempts.set(number, [...(this.#attempts.get(number) ?? []), attempt].slice(-ATTEMPTS_KEPT))
      }
  }

  /** Undefined if the record cannot be a dead letter anyway. */
  #copyIn(record: Content, decoded: Decoded, topic: string, number: number): Copy | undefined {
    const {progress, serde, spec, templates} = this.#o
    if (!progress.acceptsDeadLetters || this.#isExpected(topic, number)) return undefined
    if (spec.deadLetterTopics?.includes(topic)) return 'present'
    const input = templates.render(number, progress.seen.inputs[number].timestamp)
    const original = {text: input.value, bytes: serde.encode(input).value ?? new Uint8Array()}
    const originals = [original, ...(this.#attempts.get(number) ?? [])]
    return copyIn(record, decoded.value ?? '', originals, Object.values(templates.ids.of(number)))
  }

  #add(output: Output, copy?: Copy): void {
    this.#withIds.add(output.topic)
    if (this.#o.progress.output(output, copy)) this.changedAtMs.set(output.topic, output.atMs)
  }

  /** In the partition of an input, the first record with its id is the input itself. */
  #takeOriginal(number: number, topic: string, partition: number): boolean {
    const {inputs, source} = this.#o.progress.seen
    const isThere = source === 'topics' && inputs[number].topic === topic && inputs[number].partition === partition
    if (!isThere || this.#originals.has(number)) return false
    this.#originals.add(number)
    return true
  }

  /** A tombstone removes its key. */
  #setFinal(topic: string, key: string, value: string | undefined): void {
    this.withoutIds.add(topic)
    if (this.#withIds.has(topic)) return
    const values = this.#finals.get(topic) ?? new Map<string, string>()
    this.#finals.set(topic, values)
    if (values.get(key) !== value) this.changedAtMs.set(topic, this.#o.now())
    if (value === undefined) values.delete(key)
    else values.set(key, value)
  }

  #numbersOf(topic: string, partition: number, record: Content, decoded: Decoded): number[] {
    const {now, progress, spec, templates} = this.#o
    const {inputs, source} = progress.seen
    if (source !== 'none')
      return spec.aggregates.includes(topic) ? [] : templates.ids.in(decoded.searchable).filter(n => n < inputs.length)
    if (!spec.outputs.includes(topic)) return []
    const content = `${topic}\0${decoded.key}\0${Buffer.from(record.value ?? []).toString('latin1')}`
    const number = this.#numbers.get(content) ?? inputs.length
    if (number === inputs.length) {
      this.#numbers.set(content, number)
      const text = (decoded.value ?? '').slice(0, TEXT_MAX)
      progress.sent({
        number,
        kind: 0,
        text,
        key: decoded.key ?? '',
        topic,
        partition,
        timestamp: 0,
        sentAtMs: now(),
        result: 'ok',
      })
    }
    return [number]
  }
}
