import {describe, expect, it} from 'vitest'
import {LogFollower} from '../../../src/engines/disk/follow.ts'
import type {DecodedItem, DecodedLog} from '../../../src/engines/disk/reader.ts'

type Entry = DecodedItem & {kind: 'Entry'}

const entry = (index: number, term = 1, at = index): Entry => ({kind: 'Entry', index, term, file: 'log', at, bytes: 1})
const range = (from: number, to: number, term = 1): Entry[] =>
  Array.from({length: to - from + 1}, (_, i) => entry(from + i, term))

/** Each way in which a reader can give the same entries. `read` counts those that are decoded. */
const READERS: Record<string, (items: Entry[], read: {count: number}) => DecodedLog> = {
  'only a list': (items, read) => logOf(items, read),
  fromEnd(items, read) {
    const log = logOf(items, read)
    function* fromEnd() {
      for (let end = items.length; end > 0; end -= 3) yield counted(items.slice(Math.max(0, end - 3), end), read)
    }
    return {...log, entries: Object.assign(log.entries!, {fromEnd})}
  },
  entriesFrom: (items, read) => ({
    ...logOf(items, read),
    entriesFrom: position =>
      counted(
        items.filter(({at}) => at >= (position?.at ?? 0)),
        read,
      ),
  }),
}

function* counted(items: Entry[], read: {count: number}): Generator<Entry> {
  for (const item of items) {
    read.count++
    yield item
  }
}

function logOf(items: Entry[], read: {count: number}): DecodedLog {
  const entries = {[Symbol.iterator]: () => counted(items, read)}
  return {group: 'm/0', entries, items: entries}
}

describe.each(Object.entries(READERS))('a follower of a reader with %s', (name, open) => {
  function following(first: Entry[]) {
    const follower = new LogFollower({from: 'start'})
    const read = {count: 0}
    const pass = (items: Entry[]) =>
      [...follower.pass(open(items, read))].flatMap(item =>
        item?.kind === 'Entry' ? `${item.index}:${item.term}` : [],
      )
    expect(pass(first)).toHaveLength(first.length)
    read.count = 0
    return {pass, read}
  }

  it('yields each appended entry once, in order', () => {
    const {pass, read} = following(range(1, 100))
    expect(pass(range(1, 107))).toEqual(range(101, 107).map(({index}) => `${index}:1`))
    expect(read.count < 20).toBe(name !== 'only a list')
    expect(pass(range(1, 107))).toEqual([])
  })

  it('yields the entries that replace a truncated tail, and none before them', () => {
    const {pass} = following(range(1, 10))
    expect(pass([...range(1, 6), ...range(7, 8, 2)])).toEqual(['7:2', '8:2'])
  })

  it('goes on after a compaction has removed all that it has seen', () => {
    const {pass} = following(range(1, 10))
    expect(pass(range(20, 21))).toEqual(['20:1', '21:1'])
  })

  it('knows an entry that the store has moved', () => {
    const {pass} = following(range(1, 3))
    expect(pass([1, 2, 3, 4].map(index => entry(index, 1, 100 + index)))).toEqual(['4:1'])
  })
})

it('a follower yields a HardState outside the log when it changes', () => {
  const follower = new LogFollower({from: 'start'})
  const pass = (term: number, at: number) =>
    [...follower.pass({group: 'm/0', items: [], hardState: {term, vote: 1, file: 'state', at, bytes: 1}})].length
  expect([pass(1, 0), pass(1, 8), pass(2, 8)]).toEqual([1, 0, 1])
})
