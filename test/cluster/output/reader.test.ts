import {appendFileSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {withoutLeadingTime} from '../../../src/cluster/output/own-time.ts'
import {OutputReader} from '../../../src/cluster/output/reader.ts'
import {stampsFileOf} from '../../../src/cluster/output/stamps.ts'
import {appendStamped} from '../../helpers/stamped-log.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const T = Date.parse('2026-11-23T21:15:00.010Z')
let log: string
beforeEach(() => {
  log = join(tempDir(), 'node1.log')
})

const read = (options?: {lastBytes: number}) => [...new OutputReader(log, options).lines({isLastCall: true})]
const times = () => read().map(({wallMs = 0}) => Math.floor(wallMs) - T)

it.each([
  ['etcd', '{"level":"info","ts":"2026-11-23T21:15:00.003123Z","msg":"voted"}', -7],
  ['NATS, in India', '[41] 2026/11/24 02:45:00.003123 [INF] voted', -7],
  ['Kafka, across a quarter of an hour', '[2026-11-23 13:14:59,998] INFO voted', -12],
  ['a clock that is five seconds behind', '2026-11-23T21:14:55.003Z voted', 0],
  ['a clock that is ahead', '2026-11-23T21:15:00.503Z voted', 0],
  ['whole seconds', '2026/11/23 21:15:00 voted', 0],
  ['no time', 'voted', 0],
])("uses a line's own time only if it is precise and agrees with the stamp: %s", (_, line, offsetMs) => {
  appendStamped(log, T, `${line}\n`)
  expect(times()).toEqual([offsetMs])
})

it('keeps a stack trace with the line before it, but not a line that arrived later', () => {
  appendStamped(log, T, '21:15:00.003 error\n  at main\n')
  appendStamped(log, T + 50, 'later\n')
  expect(times()).toEqual([-7, -7, 50])
})

it('gives no line an earlier time than the line before it, unless the clock was set back', () => {
  appendStamped(log, T, '21:15:00.008 one thread\n21:15:00.003 another thread\n')
  appendStamped(log, T - 60_000, 'later\n')
  expect(times()).toEqual([-2, -2, -60_000])
})

it('reads CR LF, colours, invalid UTF-8 and a very long line, with their byte positions', () => {
  const long = `start ${'x'.repeat(3 << 20)}\n`
  appendStamped(
    log,
    T,
    Buffer.concat([Buffer.from('\u001b[31mred\u001b[0m\r\n'), Buffer.of(0xff, 10), Buffer.from(long)]),
  )
  appendStamped(log, T + 1, 'end')
  expect(read().map(({at, text, wallMs}) => [at, text.slice(0, 6), wallMs])).toEqual([
    [0, 'red', T],
    [14, '\ufffd', T],
    [16, 'start ', T],
    [16 + long.length, 'end', T + 1],
  ])
})

it('yields a line once, when it is complete', () => {
  const reader = new OutputReader(log)
  expect([...reader.lines()]).toEqual([])
  appendStamped(log, T, Buffer.from('one\né').subarray(0, -1))
  expect([...reader.lines()]).toMatchObject([{text: 'one'}])
  appendStamped(log, T + 1, Buffer.from('é\n').subarray(1))
  expect([...reader.lines()]).toMatchObject([{at: 4, text: 'é', wallMs: T}])
})

it('begins with a whole line near the end', () => {
  appendStamped(log, T, 'one\ntwo\nsix\n')
  const texts = (lastBytes: number) => read({lastBytes}).map(({text}) => text)
  expect([7, 8, 11, 12].map(texts)).toEqual([['six'], ['two', 'six'], ['two', 'six'], ['one', 'two', 'six']])
})

it('ignores a torn stamp, and the stamps of bytes that were cut off', () => {
  appendStamped(log, T, 'one\n')
  appendStamped(log, T + 1, 'a line that is cut off\n')
  truncateSync(log, 4)
  appendFileSync(stampsFileOf(log), '30 17')
  appendStamped(log, T + 2, '')
  appendStamped(log, T + 3, 'two\n')
  expect(times()).toEqual([0, 3])
})

it.each([
  ['2026-11-23T21:15:00.003Z INFO up', 'INFO up'],
  ['[41] 2026/11/24 02:45:00.003123 [INF] up', '[INF] up'],
  ['[2026-11-23 13:14:59,998] INFO up', 'INFO up'],
  ['12:00:00 is the time of the backup', '12:00:00 is the time of the backup'],
  ['ERROR 2026-11-23 13:14:59 down', 'ERROR 2026-11-23 13:14:59 down'],
])('removes only a leading date and time from %s', (line, text) => {
  expect(withoutLeadingTime(line)).toBe(text)
})
