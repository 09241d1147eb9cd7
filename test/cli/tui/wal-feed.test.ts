import {appendFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import {packageRoot} from '../../../src/base/package-root.ts'
import {decodedItems, kafkaBatches} from '../../../src/cli/dashboard/log-items.ts'
import {type LogItem, rereadFeed} from '../../../src/cli/dashboard/reread-feed.ts'
import {ownDiskReader} from '../../../src/engines/find-reader.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const FIXTURES = join(packageRoot(), 'test', 'fixtures')

/** One node, whose reader takes `itemMs` of virtual time for each item. */
function node(itemMs = 0) {
  const dir = tempDir()
  const clock = {ms: 0}
  let log: string[] = []
  const read = vi.fn(function* (): Generator<LogItem> {
    for (const text of log) {
      clock.ms += itemMs
      yield {file: 'log', at: 0, text, isDamage: text === 'TORN'}
    }
  })
  const feed = rereadFeed(() => new Map([[1, dir]]), read, {now: () => clock.ms, cpu: () => clock.ms})
  const write = (...texts: string[]): void => {
    log = texts
    appendFileSync(join(dir, 'log'), 'x')
  }
  return {clock, read, write, rows: (isShown = true) => feed(isShown).map(row => row.text.split(' ').at(-1))}
}

describe('WAL pane of an external engine', () => {
  it('shows appended and replaced entries once, and reads only changed files of a visible pane', () => {
    const {read, rows, write} = node()
    write('a', 'b')
    expect([rows(false), rows(), rows()]).toEqual([[], ['a', 'b'], []])
    write('a', 'B', 'c')
    expect(rows()).toEqual(['B', 'c'])
    expect(read).toHaveBeenCalledTimes(2)
  })

  it('suspends a long read, and rests in proportion to its cost', () => {
    const {clock, rows, write} = node(30)
    write('a', 'b', 'c')
    expect([rows(), rows()]).toEqual([[], ['a', 'b', 'c']])
    write('d')
    expect(rows()).toEqual(['d'])
    write('e')
    expect(rows()).toEqual([])
    clock.ms += 600
    expect(rows()).toEqual(['e'])
  })

  it('shows damage only if no write overlapped the read', () => {
    const {clock, rows, write} = node(30)
    write('a', 'TORN')
    rows()
    write('a', 'TORN')
    expect([rows(), rows()]).toEqual([['a'], []])
    clock.ms += 2_000
    expect(rows()).toEqual(['TORN'])
  })

  it('shows the error of a reader', () => {
    const {read, rows} = node()
    read.mockImplementation(() => {
      throw new Error('EACCES')
    })
    expect(rows()).toEqual(['EACCES'])
  })

  it('reads the files of NATS, and resumes at an entry that is still there', async () => {
    const read = await ownDiskReader({engine: 'nats'})
    const itemsFrom = (from?: LogItem): LogItem[] => [
      ...decodedItems({...read!, logsOfNode: read!.logsAt}, join(FIXTURES, 'nats/store'), undefined, from),
    ]
    const items = itemsFrom()
    expect(itemsFrom(items[1])).toEqual(items.slice(1))
    expect(itemsFrom({...items[1], text: 'replaced'})).toEqual(items)
    expect(items.map(item => item.text.split(' ')[0])).toEqual(expect.arrayContaining(['Entry', 'HardState']))
  })

  it('reads the files of Kafka', () => {
    const batches = (group: string): LogItem[] => [...kafkaBatches(join(FIXTURES, 'kafka-volume'), group)]
    expect(batches('orders/0')[0]).toMatchObject({at: 0, isDamage: false})
    expect(batches('absent/0')).toEqual([])
  })
})
