import {
  appendFileSync,
  existsSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {LogIndex} from '../../../src/cluster/replica-logs/read/log-index.ts'
import type {LogSource} from '../../../src/cluster/replica-logs/read/source.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {replicaOf} from './sample.ts'

const BYTES = 10
let dir: string
let a: string
let b: string
let index: LogIndex
let reads: number

beforeEach(() => {
  dir = tempDir()
  ;[a, b, index] = [join(dir, 'a'), join(dir, 'b'), new LogIndex()]
})

function entries(from: number, to: number, term: number | string): string {
  return Array.from({length: to - from + 1}, (_, i) => `${from + i} ${term}`.padEnd(BYTES)).join('')
}

const source: LogSource = {
  kind: 'raft',
  canResume: true,
  describe: async () => '',
  *items(position) {
    const files = [a, b].filter(existsSync)
    for (const file of position && !files.includes(position.file)
      ? []
      : files.slice(files.indexOf(position?.file ?? files[0]))) {
      const start = file === position?.file ? position.at : 0
      const text = readFileSync(file, 'latin1')
      for (let at = start; at + BYTES <= text.length; at += BYTES) {
        reads++
        const [from, term] = text
          .slice(at, at + BYTES)
          .split(' ')
          .map(Number)
        yield Number.isNaN(term)
          ? {kind: 'problem', file, why: 'bad'}
          : {kind: 'entries', file, at, bytes: BYTES, from, to: from, term}
      }
    }
  },
}

function updated(isRunning = true) {
  reads = 0
  expect(index.update(source, {isRunning, untilMs: Infinity})).toBe(true)
  return index.log()
}

it('reads only what was appended, also in a new file', () => {
  writeFileSync(a, entries(1, 5_000, 1))
  updated()
  appendFileSync(a, entries(5_001, 5_002, 1))
  writeFileSync(b, entries(5_003, 5_005, 2))
  expect(updated().runs).toEqual(replicaOf('1x5002 2x3').runs)
  expect(reads).toBe(6)
})

it('continues a read that ran out of time', () => {
  writeFileSync(a, entries(1, 3_000, 1))
  const results = [1, 2, 3].map(() => index.update(source, {isRunning: true, untilMs: 0}))
  expect(results).toEqual([false, false, true])
  expect(index.log().runs).toEqual(replicaOf('1x3000').runs)
})

it('notices a truncation after which the file has grown again', () => {
  writeFileSync(a, entries(1, 5_000, 1))
  updated()
  truncateSync(a, 4_000 * BYTES)
  appendFileSync(a, entries(4_001, 5_010, 2))
  expect(updated().runs).toEqual(replicaOf('1x4000 2x1010').runs)
  expect(reads).toBeLessThan(2_500)
})

it('finds the newest of two entries with one index, and ignores the replaced one for fsync', () => {
  writeFileSync(a, entries(1, 9, 1) + entries(7, 8, 2))
  expect(updated().runs).toEqual(replicaOf('1x6 2x2').runs)
  expect([6, 7, 9].map(at => index.find(source, at)?.at)).toEqual([50, 90, undefined])
  expect([35, 80, 100, Infinity].map(length => index.syncedIndex(source, () => length))).toEqual([3, 6, 7, 8])
})

it('follows a file that was replaced, and then deleted', () => {
  writeFileSync(a, entries(1, 5, 1))
  writeFileSync(b, entries(6, 9, 1))
  updated()
  writeFileSync(`${a}.new`, entries(4, 5, 1))
  renameSync(`${a}.new`, a)
  expect(updated().runs).toEqual([{from: 4, to: 9, term: 1}])
  rmSync(a)
  expect(updated().runs).toEqual([{from: 6, to: 9, term: 1}])
})

it('sees damage in the middle of the file of a node that is down', () => {
  writeFileSync(a, entries(1, 9, 1))
  utimesSync(a, 0, 0)
  updated(false)
  writeFileSync(a, entries(1, 4, 1) + entries(5, 5, '?') + entries(6, 9, 1))
  expect(updated(false)).toMatchObject({runs: [{to: 4}, {from: 6}], problem: 'a: bad'})
})
