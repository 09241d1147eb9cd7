// Traces of any length that resemble those of NATS and Kafka: many small files, few syncs, and concurrent writers.
import type {NodeId} from '../../src/base/ids.ts'
import {DiskHistory} from '../../src/disk/power-loss/states/disk-history.ts'
import {markerRecord, type OperationKind, parseRecords} from '../../src/disk/tracer/records.ts'
import {type Acknowledgement, Timeline} from '../../src/search/crash/trace/timeline.ts'

export const SHAPES = {
  /** Small appends and many replaced files, with hardly any sync. */
  NATS: {prefix: 'S-R3F-', appendBytes: 150, replacesEvery: 4, syncsEvery: 5_000},
  /** Larger appends, and checkpoints that are synced. */
  Kafka: {prefix: 'orders-', appendBytes: 900, replacesEvery: 20, syncsEvery: 1},
}
type Shape = (typeof SHAPES)[keyof typeof SHAPES]

const DIRECTORIES = 60
const SEGMENT_BYTES = 65_536
const SMALL_FILES = [...'abcdefghijklmnopqrst'].map(letter => `state-${letter}`)
const PHASES = 8

/** Writes records as the tracer does, so that they are parsed like real ones. */
class TraceWriter {
  readonly records: Buffer[] = []
  readonly #inodes = new Map<string, number>()

  add(kind: OperationKind, path: string, {to = '', at = 0, data = ''} = {}): void {
    const record = Buffer.concat([markerRecord(kind), Buffer.from(path + to + data)])
    const number = this.records.push(record)
    if (kind === 'create' || kind === 'mkdir') this.#inodes.set(path, number)
    record.writeUInt32LE(record.length, 0)
    record[5] = Number(kind === 'mkdir')
    record.writeUInt16LE(path.length, 8)
    record.writeUInt16LE(to.length, 10)
    record.writeUInt32LE(0o700, 12)
    const fields = [number * 1e6 + 1, number * 1e6 + 2, 2_049, 1e7 + (this.#inodes.get(path) ?? 0), at, data.length]
    for (const [nth, value] of fields.entries()) record.writeBigUInt64LE(BigInt(value), 16 + 8 * nth)
  }
}

export class SyntheticTimeline extends Timeline {
  readonly #acknowledgements: Acknowledgement[] = []

  constructor(shape: Shape, steps: number) {
    const disk = new DiskHistory()
    super(new Map([[1 as NodeId, disk]]))
    for (const operation of parseRecords(this.#run(shape, steps))) disk.add(operation)
    for (let nth = 0; nth < PHASES; nth++) this.phases.push({name: `phase ${nth}`, fromMs: (nth * steps) / PHASES})
    this.endedAtMs = disk.steps.length + 1
  }

  acknowledgements(): Acknowledgement[] {
    return this.#acknowledgements
  }

  idsIn(data: Uint8Array): string[] {
    return Buffer.from(data).toString('latin1').match(/^\d+/) ?? []
  }

  #run({prefix, appendBytes, replacesEvery, syncsEvery}: Shape, steps: number): Buffer {
    const trace = new TraceWriter()
    const logs = Array.from({length: DIRECTORIES}, (_, nth) => ({dir: `data/${prefix}${nth}`, segment: 0, size: 0}))
    for (const dir of ['data', ...logs.map(log => log.dir)]) trace.add('mkdir', dir)
    let seed = 1
    const below = (limit: number): number => {
      seed = (seed * 48_271) % 2_147_483_647
      return seed % limit
    }
    for (let id = 0; trace.records.length < steps; id++) {
      const log = logs[below(DIRECTORIES)]
      const segment = (offset: number): string => `${log.dir}/${String(log.segment + offset).padStart(20, '0')}.log`
      if (log.size > SEGMENT_BYTES) Object.assign(log, {segment: log.segment + 1, size: 0})
      if (log.size === 0) trace.add('create', segment(0))
      if (log.size === 0 && log.segment > 1) trace.add('unlink', segment(-2))
      trace.add('write', segment(0), {at: log.size, data: String(id).padEnd(appendBytes, '.')})
      log.size += appendBytes
      this.#acknowledgements.push({id: String(id), atMs: trace.records.length + 0.5})
      if (below(replacesEvery) > 0) continue
      const to = `${log.dir}/${SMALL_FILES[below(SMALL_FILES.length)]}`
      trace.add('create', `${to}.tmp`)
      trace.add('write', `${to}.tmp`, {data: `state ${id}`})
      if (below(syncsEvery) === 0) trace.add('fsync', `${to}.tmp`)
      trace.add('rename', `${to}.tmp`, {to})
    }
    return Buffer.concat(trace.records)
  }
}
