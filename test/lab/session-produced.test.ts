import {mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {type HistoryReading, readHistory} from '../../src/checks/history.ts'
import {completenessFileOf, sessionDirOf} from '../../src/cluster/supervisor/session/files.ts'
import {LoadRecord, recordDeletion} from '../../src/cluster/supervisor/session/load-record.ts'
import {type Destination, ProduceRecord} from '../../src/cluster/supervisor/session/produce-record.ts'
import type {LabClients} from '../../src/lab/clients.ts'
import {SessionClock} from '../../src/lab/session/clock.ts'
import {producedOf, recordedLoadsOf} from '../../src/lab/session/files.ts'
import {readBack} from '../../src/lab/session/final-read.ts'
import {replayHistory} from '../../src/lab/session/history.ts'
import {withoutSuperseded} from '../../src/lab/session/produced.ts'
import type {Sent} from '../../src/protocol/client/producer.ts'
import type {LogReader} from '../../src/workloads/clients/driver.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {tempDir} from '../helpers/temp-dir.ts'

type Line = string | Buffer
/** The records by offset, with `undefined` for a gap. */
type Log = Array<Line | undefined>

const LOG = {topic: 'orders', partition: 0}
const NO_RESPONSE: Sent = {result: 'info', error: 'timeout'}

let dir: string
beforeEach(() => {
  dir = tempDir()
  mkdirSync(sessionDirOf(dir))
  writeFileSync(completenessFileOf(dir), 'yes')
})

function send(record: ProduceRecord, lines: Line[], outcome: number | Sent): Promise<Sent> {
  const sent: Sent = typeof outcome === 'number' ? {result: 'ok', offset: outcome} : outcome
  const records = lines.map(line => ({value: Buffer.from(line)}))
  return record.recording({sendAll: async () => sent}).sendAll(LOG.topic, LOG.partition, records)
}

function produce(lines: Line[], outcome: number | Sent, more: Partial<Destination> = {}): Promise<Sent> {
  return send(new ProduceRecord(dir, {topic: LOG.topic, acks: -1, ...more}), lines, outcome)
}

function load(offsets: Record<string, number>): void {
  const common = {...LOG, process: 'writer', do: 'send', tookMs: 0, acks: -1, idempotent: false} as const
  for (const [value, offset] of Object.entries(offsets))
    new LoadRecord(dir, 'load-a').add({...common, values: [value], sent: {result: 'ok', offset}})
}

/** The reader of the load gets these values in one response. */
function read(offsets: Record<string, number>): void {
  const records = Object.entries(offsets).map(([value, offset]) => ({offset, value}))
  const next = Math.max(...Object.values(offsets)) + 1
  new LoadRecord(dir, 'load-a').add({...LOG, process: 'reader', do: 'read', tookMs: 0, from: 0, next, records})
}

function replayed(isCompacted = false) {
  const clock = new SessionClock({atMs: 0})
  const history = new Recorder(clock.now)
  const {writes, isIncomplete} = producedOf(dir)
  const produced = {writes: withoutSuperseded(writes, () => isCompacted), isIncomplete}
  const written = replayHistory(history, clock, {loads: recordedLoadsOf(dir).operations, produced}, {isStore: false})
  return {clock, history, written}
}

async function judged(
  log: Log,
  {isCompacted = false, kafkajs = true, logStart = 0} = {},
): Promise<HistoryReading & {truncated: string[]}> {
  const {clock, history, written} = replayed(isCompacted)
  const all = log.flatMap((line, offset) => (line === undefined ? [] : {offset, value: line.toString()}))
  const reader: LogReader = {
    fetch: async (_topic, _partition, from) => {
      return {records: all.filter(({offset}) => offset >= from), next: log.length, highWatermark: log.length}
    },
    logStart: async () => logStart,
    logEnd: async () => log.length,
    disconnect: async () => undefined,
  }
  const driver = {reader: async () => reader, drop: async () => undefined, closeAll: async () => undefined}
  const clients = {kafkajs, driver: () => driver} as unknown as LabClients
  const compaction = new Map(isCompacted ? [[LOG.topic, 'compacted' as const]] : [])
  const {signal} = new AbortController()
  const context = {clients, history, now: clock.now, signal, withinMs: 5_000, settledAtMs: 0, compaction}
  const truncated = await readBack(context, written)
  return {...readHistory(history.operations), truncated}
}

describe('the lines of produce', () => {
  it('may be equal, empty, binary or huge', async () => {
    const lines = ['a', 'a', '', Buffer.from([0xff, 0, 0xe2, 0x82]), '\uFEFFé', 'x'.repeat(1 << 20)]
    await produce(lines, 1)
    const reading = await judged(['a', ...lines, 'a'])
    expect(reading).toMatchObject({acknowledged: 6, readBack: 6, anomalies: [], sentTwice: [], truncated: []})
  })

  it('are found by a client that drops a byte order mark', async () => {
    await produce(['\uFEFFa'], 0)
    expect(await judged(['a'])).toMatchObject({readBack: 1, anomalies: []})
  })

  it.each<[string, Log]>([
    ['the log ends before it', ['a']],
    ['its offset is empty', ['a', undefined, 'a']],
    ['its offset has another record', ['a', 'b', 'a']],
  ])('are lost if %s', async (_, log) => {
    await produce(['a', 'a'], 0)
    expect(await judged(log)).toMatchObject({lost: 1, truncated: []})
  })

  it('are lost if an equal line has got the same offset since', async () => {
    await produce(['a'], 0)
    await produce(['a'], 0)
    expect(await judged(['a'])).toMatchObject({acknowledged: 2, lost: 1})
  })

  it('cause no skip and no phantom read when another record has replaced one', async () => {
    await produce(['a', 'b', 'c'], 0)
    const {counts} = await judged(['a', 'foreign', 'c'])
    expect(counts).toEqual({'lost-write': 1, 'inconsistent-offsets': 1})
  })

  it('are not expected without an acknowledgement, or after the deletion of their topic', async () => {
    await produce(['deleted'], 0)
    recordDeletion(dir, LOG.topic)
    await produce(['a'], 0)
    await produce(['a', 'b'], NO_RESPONSE)
    expect(await judged(['a', 'a'])).toMatchObject({acknowledged: 1, anomalies: []})
  })

  it('keep the acks that they were sent with', async () => {
    await produce(['a'], 0, {acks: 1})
    expect(replayed().history.operations).toMatchObject([{acks: 1, offset: 0}])
  })

  it('are in no file of the session and no history, and neither are their keys', async () => {
    await produce(['hunter2'], 0, {key: 'hunter3'})
    const files = readdirSync(sessionDirOf(dir)).map(name => readFileSync(join(sessionDirOf(dir), name), 'utf8'))
    expect(JSON.stringify([files, replayed().history.operations])).not.toContain('hunter')
  })
})

describe('beside a load', () => {
  it('no line counts as skipped or lost because the reader of the load has ignored it', async () => {
    load({v0: 0})
    await produce(['line'], 1)
    load({v2: 2})
    read({v0: 0, v2: 2})
    expect(readHistory(replayed().history.operations)).toMatchObject({lost: 0, anomalies: []})
    expect(await judged(['v0', 'line', 'v2'])).toMatchObject({readBack: 3, anomalies: []})
  })

  it('a value that this reader has skipped is still found', async () => {
    load({v0: 0})
    await produce(['line'], 1)
    load({v2: 2, v3: 3, v4: 4})
    read({v0: 0, v2: 2, v4: 4})
    expect((await judged(['v0', 'line', 'v2', 'v3', 'v4'])).counts).toEqual({'int-poll-skip': 1})
  })

  it('a copy of a value is no duplicate if produce has sent it', async () => {
    load({v0: 0, v1: 1})
    await produce(['v0'], 2)
    await produce(['v0'], NO_RESPONSE)
    expect((await judged(['v0', 'v1', 'v0', 'v0'])).counts).toEqual({})
    expect((await judged(['v0', 'v1', 'v0', 'v0', 'v1'])).counts).toEqual({duplicate: 1})
    expect(await judged([undefined, 'v1', 'v0', 'v0'])).toMatchObject({lost: 1})
  })
})

describe('in a compacted topic', () => {
  const compacted = {isCompacted: true}

  it('only the last value of a key is expected', async () => {
    await produce(['a', 'b'], 0, {key: 'k'})
    await produce(['c'], 2, {key: 'other'})
    expect(await judged([undefined, 'b', 'c'], compacted)).toMatchObject({acknowledged: 2, lost: 0, truncated: []})
    expect(await judged([undefined, 'b', 'c'])).toMatchObject({lost: 1})
    expect(await judged([undefined, 'b'], compacted)).toMatchObject({lost: 1})
  })

  it('a gap in place of that value cannot be judged', async () => {
    await produce(['a'], 0, {key: 'k'})
    expect(await judged([undefined, 'foreign'], compacted)).toMatchObject({lost: 0, truncated: ['orders/0']})
  })

  it('an older value is lost if its offset was assigned again', async () => {
    await produce(['a'], 0, {key: 'k'})
    await produce(['b', 'c'], 0, {key: 'k'})
    expect(await judged(['b', 'c'], compacted)).toMatchObject({lost: 1})
  })
})

it.each([
  [{logStart: 1}, {lost: 0, truncated: ['orders/0']}],
  [{kafkajs: false}, {lost: 0, truncated: ['orders/0']}],
  [{logStart: 0}, {lost: 1, truncated: []}],
])('a missing first record may be due to retention, unless the log starts before it: %o', async (cluster, expected) => {
  await produce(['a', 'b'], 0)
  expect(await judged([undefined, 'b'], cluster)).toMatchObject(expected)
})

describe('the record is incomplete', () => {
  it('once a command has exceeded the limit', async () => {
    const record = new ProduceRecord(dir, {topic: LOG.topic, acks: -1}, 2)
    await send(record, ['a', 'b'], 0)
    expect(producedOf(dir).isIncomplete).toBe(false)
    await send(record, ['c'], 2)
    expect(producedOf(dir)).toMatchObject({isIncomplete: true, writes: {length: 2}})
  })

  it('once all commands together have', async () => {
    await produce(['a', 'b'], 0)
    await produce(['c'], 2)
    expect([2, 3].map(limit => producedOf(dir, limit).isIncomplete)).toEqual([true, false])
  })

  it('if it cannot be written, which does not affect the write', async () => {
    const record = new ProduceRecord(dir, {topic: LOG.topic, acks: -1})
    await send(record, ['a'], 0)
    const [file] = readdirSync(sessionDirOf(dir)).filter(name => name.startsWith('produce-'))
    rmSync(join(sessionDirOf(dir), file))
    mkdirSync(join(sessionDirOf(dir), file))
    expect(await send(record, ['b'], 1)).toEqual({result: 'ok', offset: 1})
    rmSync(join(sessionDirOf(dir), file), {recursive: true})
    expect(producedOf(dir)).toEqual({writes: [], isIncomplete: true})
  })
})

it('nothing is sent if neither the record nor its gap can be written', async () => {
  rmSync(completenessFileOf(dir))
  mkdirSync(completenessFileOf(dir))
  const record = new ProduceRecord(dir, {topic: LOG.topic, acks: -1}, 0)
  expect(await send(record, ['a'], 0)).toMatchObject({result: 'fail'})
})
