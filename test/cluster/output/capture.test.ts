import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it, vi} from 'vitest'
import {OutputCapture} from '../../../src/cluster/output/capture.ts'
import {OutputReader} from '../../../src/cluster/output/reader.ts'
import {Stamps, stampsFileOf} from '../../../src/cluster/output/stamps.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let log: string
let emptied: number[]
const open = new Set<OutputCapture>()

beforeEach(() => {
  log = join(tempDir(), 'node1.log')
  emptied = []
})
afterEach(() => {
  for (const capture of open) exit(capture)
})

function start(bytesMax = 1 << 20): OutputCapture {
  const capture = new OutputCapture(log, {bytesMax, emptied: bytes => emptied.push(bytes)})
  open.add(capture)
  return capture
}

function exit(capture: OutputCapture): void {
  open.delete(capture)
  closeSync(capture.descriptor)
  capture.close()
}

/** Writes as the node does, and returns once the bytes have a stamp and the clock has moved on. */
async function print(capture: OutputCapture, text: string): Promise<{fromMs: number; toMs: number}> {
  // The clock of a file system may be one tick behind.
  const fromMs = Date.now() - 20
  writeSync(capture.descriptor, text)
  const stamps = new Stamps(log)
  await vi.waitUntil(() => {
    stamps.readNew()
    return stamps.of(readFileSync(log).length - 1)
  })
  const toMs = Date.now()
  await vi.waitUntil(() => Date.now() > toMs + 20)
  return {fromMs, toMs}
}

const lines = () => [...new OutputReader(log).lines({isLastCall: true})]

it('gives a line the time of its first byte, and leaves the log as the program wrote it', async () => {
  const capture = start()
  const first = await print(capture, 'one\ntw')
  const second = await print(capture, 'o\nthree\n')
  expect(readFileSync(log, 'utf8')).toBe('one\ntwo\nthree\n')
  const isDuring = ({fromMs, toMs}: typeof first, wallMs = 0) => wallMs >= fromMs && wallMs <= toMs
  expect(lines().map(({at, text, wallMs}) => [at, text, isDuring(first, wallMs), isDuring(second, wallMs)])).toEqual([
    [0, 'one', true, false],
    [4, 'two', true, false],
    [8, 'three', false, true],
  ])
})

it('stamps and ends the last line of a process that has exited, so that the next process begins a new line', () => {
  const killed = start()
  writeSync(killed.descriptor, 'panic: cut sh')
  exit(killed)
  const stamps = new Stamps(log)
  stamps.readNew()
  expect(stamps.of(0)?.end).toBe(13)
  const next = start()
  writeSync(next.descriptor, 'starting\n')
  expect(next.from).toBe(14)
  expect(lines().map(({text}) => text)).toEqual(['panic: cut sh', 'starting'])
})

it('does not stamp what an earlier release has logged', async () => {
  writeFileSync(log, 'no time\n2020-01-02T03:04:05.678Z old\n  continued')
  await print(start(), 'new\n')
  const old = Date.parse('2020-01-02T03:04:05.678Z')
  expect(lines()).toMatchObject([
    {wallMs: undefined, isStamped: false},
    {wallMs: old, isStamped: false},
    {wallMs: old, isStamped: false},
    {text: 'new', isStamped: true},
  ])
})

it('stamps what a node has printed after the death of its supervisor', () => {
  exit(start())
  appendFileSync(log, 'the supervisor is gone\n')
  const [before] = lines()
  expect(before.isStamped).toBe(true)
  exit(start())
  expect(lines()).toEqual([before])
})

it('rotates a large log before a start, and forgets its stamps', async () => {
  writeFileSync(log, 'x'.repeat(200))
  const capture = start(100)
  expect([capture.from, readFileSync(`${log}.1`).length, emptied]).toEqual([0, 200, []])
  const {fromMs} = await print(capture, 'new\n')
  expect(lines()[0].wallMs).toBeGreaterThanOrEqual(fromMs)
})

it.each([
  ['chronik', (capture: OutputCapture) => void writeSync(capture.descriptor, 'x'.repeat(200))],
  ['somebody else', () => truncateSync(log)],
])('stamps anew after %s has emptied the log of a running node', async (who, empty) => {
  const capture = start(100)
  await print(capture, 'a line before\n')
  empty(capture)
  await vi.waitUntil(() => readFileSync(stampsFileOf(log), 'utf8').split('\n').length === 2)
  const {fromMs} = await print(capture, 'after\n')
  expect(emptied).toEqual(who === 'chronik' ? [214] : [])
  expect(lines().map(({text, wallMs = 0}) => [text, wallMs >= fromMs])).toEqual([['after', true]])
})

it('lets the node run if the stamps cannot be written, or the log is removed', () => {
  mkdirSync(stampsFileOf(log))
  const capture = start()
  writeSync(capture.descriptor, 'kept\n')
  expect(readFileSync(log, 'utf8')).toBe('kept\n')
  rmSync(log)
  exit(capture)
  expect(existsSync(log)).toBe(false)
})
