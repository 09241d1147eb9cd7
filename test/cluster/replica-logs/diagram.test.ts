import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {includes, termAt} from '../../../src/base/term-runs.ts'
import {compareReplicas, referenceOf, removedTail} from '../../../src/cluster/replica-logs/compare.ts'
import {diagramOf} from '../../../src/cluster/replica-logs/diagram.ts'
import {lastIndexOf} from '../../../src/cluster/replica-logs/model.ts'
import {drawLogs} from '../../../src/cluster/replica-logs/text.ts'
import {logsOf, replicaOf} from './sample.ts'

/** The notes of each replica, which must have these numbers in them. */
function withNumbers(notes: string[][], numbers: number[][]): string[][] {
  expect(notes.map(some => some.join(' ').match(/\d+/g)?.map(Number) ?? [])).toEqual(numbers)
  return notes
}

const notesOf = (...logs: string[]) => compareReplicas(logsOf(...logs)).map(({notes}) => notes)

describe('comparing replica logs', () => {
  it("marks a deposed leader's tail, although it is longer and still claims to lead", () => {
    const [old, current] = compareReplicas(logsOf('LEADER 4x8 | 4x9', 'LEADER 4x9 5x2 |'))
    expect(old.marks).toMatchObject([{from: 10, to: 17}])
    expect(withNumbers([old.notes], [[10, 8]])).toMatchInlineSnapshot(`
      [
        [
          "diverges at 10",
          "8 uncommitted",
        ],
      ]
    `)
    expect(current.marks).toEqual([])
  })

  it('finds the divergence through a follower if the leader has compacted it', () => {
    expect(
      withNumbers(notesOf('LEADER S35 2x9 |', '1x34 2x10 |', '1x34 | 1'), [[], [], [35, 1]]),
    ).toMatchInlineSnapshot(`
      [
        [],
        [],
        [
          "diverges at 35",
          "1 uncommitted",
        ],
      ]
    `)
  })

  it('does not call entries uncommitted that the leader has committed', () => {
    expect(withNumbers(notesOf('LEADER 1x9 | 1', '1x5 | 1x2 ~ 1'), [[1], [1, 2]])).toMatchInlineSnapshot(`
      [
        [
          "1 uncommitted",
        ],
        [
          "1 not fsynced",
          "2 behind",
        ],
      ]
    `)
  })

  it('says nothing about a commit index or an fsync that is not known', () => {
    expect(withNumbers(notesOf('1x9', '1x9', ''), [[], [], [9]])).toMatchInlineSnapshot(`
      [
        [],
        [],
        [
          "9 behind",
        ],
      ]
    `)
  })

  it('sets the log of a deleted topic apart, although its term is higher', () => {
    const logs = logsOf('7x9', '1x2', '1')
    for (const [i, topicId] of ['old', 'new', 'new'].entries()) logs.replicas[i].topicId = topicId
    const notes = compareReplicas(logs).map(({notes}) => notes)
    expect(withNumbers(notes, [[], [], [1]])).toMatchInlineSnapshot(`
      [
        [
          "another topic ID",
        ],
        [],
        [
          "1 behind",
        ],
      ]
    `)
  })

  it('counts missing entries, and only existing ones as not fsynced', () => {
    const replicas = [
      {name: 'a', runs: [{from: 5, to: 6, term: 1}], synced: 0},
      {name: 'b', runs: [], synced: -1},
    ]
    const notes = compareReplicas({...logsOf(), replicas}).map(({notes}) => notes)
    expect(withNumbers(notes, [[4, 2], [6]])).toMatchInlineSnapshot(`
      [
        [
          "4 missing",
          "2 not fsynced",
        ],
        [
          "6 behind",
        ],
      ]
    `)
  })

  it('prefers a later term to a longer log when there is no leader', () => {
    expect(referenceOf(logsOf('1x99', '1 2', '1 2x2').replicas).name).toBe('n3')
  })

  it.each([
    ['1x9', '1x12', undefined],
    ['1x9', 'S20 2', undefined],
    ['1x9', '1x6', {from: 7, to: 9}],
    ['1x9', '1x6 2x20', {from: 7, to: 9}],
    ['S4 1x5', '', {from: 5, to: 9}],
  ])('from %s to %s, the removed tail is %j', (before, after, removed) => {
    expect(removedTail(replicaOf(before), replicaOf(after))).toEqual(removed)
  })
})

describe('the diagram', () => {
  const run = fc.tuple(fc.integer({min: 1, max: 120}), fc.constantFrom(1, 2, 7, 300, 1_000_000))
  const word = fc.oneof({weight: 4, arbitrary: run.map(pair => pair.join('x'))}, fc.constantFrom('|', '~'))
  const replica = fc.tuple(fc.constantFrom('', 'S5', 'S90000'), fc.array(word, {maxLength: 12}))
  const logs = fc
    .array(replica, {minLength: 1, maxLength: 9})
    .map(all => logsOf(...all.map(([start, words]) => `follower ${start} 1 ${words.join(' ')}`)))

  it('fits the width, shows the cursor, and collapses only entries that are equal', () => {
    fc.assert(
      fc.property(logs, fc.integer({min: 59, max: 200}), fc.option(fc.nat()), (logs, width, seed) => {
        const last = Math.max(...logs.replicas.map(lastIndexOf))
        const cursor = seed === null ? undefined : {name: 'n1', index: 1 + (seed % last)}
        const {diagram, lines} = drawLogs(logs, {width, cursor})
        const {columns, rows, omits} = diagram
        for (const line of lines) expect(line.map(({text}) => text).join('').length).toBeLessThanOrEqual(width)
        expect(columns.slice(1).map(({from}) => from - 1)).toEqual(columns.slice(0, -1).map(({to}) => to))
        expect(omits).toEqual({earlier: columns[0].from > 1, later: columns[columns.length - 1].to < last})
        if (cursor) expect(columns.some(({from, to}) => from === cursor.index && to === from)).toBe(true)
        for (const {replica, cells} of rows) {
          const terms = cells.map(({term}) => term)
          expect(columns.map(({from}) => termAt(replica.runs, from))).toEqual(terms)
          expect(columns.map(({to}) => termAt(replica.runs, to))).toEqual(terms)
          expect(columns.map(column => includes(column, replica.commit ?? 0))).toEqual(cells.map(c => c.isCommit))
        }
      }),
      {numRuns: 40},
    )
  })

  it('opens on a divergence that is far from the end', () => {
    const later = Array.from({length: 60}, (_, i) => `${i + 3}x500`).join(' ')
    const {columns, rows, omits} = diagramOf(logsOf('1x1000 | 1x3', `1x1000 ${later} |`), {width: 40})
    expect(columns[rows[0].cells.findIndex(cell => cell.isMarked)].from).toBe(1_001)
    expect(omits.later).toBe(true)
  })

  it('has no columns for empty logs', () => {
    expect(diagramOf(logsOf('', ''), {width: 40}).columns).toEqual([])
  })
})
