import {appendFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {packageRoot} from '../../../src/base/package-root.ts'
import {logFeed} from '../../../src/cli/dashboard/log-feed.ts'
import type {DecodedItem} from '../../../src/engines/disk/reader.ts'
import {builtInReader} from '../../../src/engines/find-reader.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const FIXTURES = join(packageRoot(), 'test', 'fixtures')

/** One node, whose reader takes `itemMs` of virtual time for each entry. An entry's term is the code of its letter. */
function node(itemMs = 0) {
  const dir = tempDir()
  const clock = {ms: 0}
  const reader = {reads: 0, error: undefined as Error | undefined}
  let log: string[] = []
  function* read(): Generator<DecodedItem> {
    reader.reads++
    if (reader.error) throw reader.error
    for (const [index, summary] of log.entries()) {
      clock.ms += itemMs
      const place = {file: 'log', at: index, bytes: 1}
      if (summary === 'torn' || summary === 'corrupt') yield {kind: 'Problem', problem: summary, why: summary, ...place}
      else yield {kind: 'Entry', index, term: summary.charCodeAt(0), summary, ...place}
    }
  }
  const entries = {[Symbol.iterator]: read}
  const open = () => ({group: 'm/0', entries, items: entries})
  const feed = logFeed(() => new Map([[1, dir]]), open, {now: () => clock.ms, cpu: () => clock.ms})
  const write = (...texts: string[]): void => {
    log = texts
    appendFileSync(join(dir, 'log'), 'x')
  }
  return {clock, reader, write, rows: (isShown = true) => feed(isShown).map(row => row.text.split(' ').at(-1))}
}

describe('the WAL pane', () => {
  it('shows appended and replaced entries once, and reads only changed files of a visible pane', () => {
    const {reader, rows, write} = node()
    write('a', 'b')
    expect([rows(false), rows(), rows()]).toEqual([[], ['a', 'b'], []])
    write('a', 'B', 'c')
    expect(rows()).toEqual(['B', 'c'])
    expect(reader.reads).toBe(2)
  })

  it('suspends a long read, and rests in proportion to its cost', () => {
    const {clock, rows, write} = node(30)
    write('a', 'b', 'c')
    expect([rows(), rows()]).toEqual([[], ['a', 'b', 'c']])
    write('d')
    expect([rows(), rows()].flat()).toEqual(['d'])
    write('e')
    expect(rows()).toEqual([])
    clock.ms += 600
    expect(rows()).toEqual(['e'])
  })

  it('shows damage once, but not a write that may be in progress', () => {
    const {rows, write} = node()
    write('a', 'torn')
    expect(rows()).toEqual(['a'])
    write('a', 'b', 'corrupt')
    expect(rows()).toEqual(['b', 'corrupt'])
    write('a', 'b', 'corrupt')
    expect(rows()).toEqual([])
  })

  it('shows the error of a reader once', () => {
    const {reader, rows} = node()
    reader.error = new Error('EACCES')
    expect([rows(), rows()]).toEqual([['EACCES'], []])
  })

  it.each([
    ['nats', 'nats/store', undefined, 'HardState'],
    ['etcd-wal', 'etcd', undefined, 'HardState'],
    ['kafka', 'kafka-volume', 'orders/0', 'Batch'],
    ['chronik-wal', 'chronik-server/before/node1', undefined, 'HardState'],
  ])('shows the end of a log of %s, once', (format, fixture, group, kind) => {
    const reader = builtInReader(format)
    const dirs = () => new Map([[1, join(FIXTURES, fixture)]])
    const feed = logFeed(dirs, dir => reader.logsAt(dir, group ?? reader.metadataGroup)[0], {
      now: () => 0,
      cpu: () => 0,
    })
    expect(feed(true).map(({text}) => text)).toContainEqual(expect.stringContaining(kind))
    expect(feed(true)).toEqual([])
  })
})
