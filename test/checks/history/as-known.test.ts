import {describe, expect, it} from 'vitest'
import type {Lacks} from '../../../src/base/contracts/capabilities.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {HISTORY_CHECKS} from '../../../src/checks/check-groups.ts'
import {CHECKS} from '../../../src/checks/definitions/index.ts'
import {storeKeyOf} from '../../../src/checks/history/store-keys.ts'
import {recordCounts} from '../../../src/checks/record-counts.ts'
import {about, Book, evidence} from '../evidence.ts'

const STORE: Lacks = {offsets: 'it has no log'}
const QUEUE: Lacks = {...STORE, 'repeatable-reads': 'reads consume'}
const TERMS_OF_LOGS = /offset|partition|consumer|record|watermark|t\/0/

const written = (): Book => new Book().sent('va', 0).sent('vb', 1).sent('vc', 2)
const ALL = {0: 'va', 1: 'vb', 2: 'vc'}

function failures({operations: history}: Book, lacks: Lacks, rules = {}) {
  const engine = {...about.engine, rules: {...about.engine.rules, ...rules}}
  return [...CHECKS.values()]
    .filter(({name}) => HISTORY_CHECKS.some(one => one === name))
    .map(check => runCheck(check, evidence({history}), {...about, engine, lacks}, ''))
    .filter(({result}) => result === 'fail')
}

describe.each([
  ['is lost', written().drained({0: 'va', 2: 'vc'}, 3)],
  ['is lost after a read', written().read(0, ALL).drained({0: 'va', 2: 'vc'}, 3)],
  ['is missed by one read', written().read(0, {0: 'va', 2: 'vc'}).drained(ALL, 3)],
  ['is replaced by one that nobody wrote', written().drained({...ALL, 1: 'vx'}, 3)],
  ['is replaced by that of another key', written().drained({...ALL, 1: 'vc'}, 3)],
])('a value that %s', (_, book) => {
  const textsOf = (lacks: Lacks): string[] => [
    ...failures(book, lacks).flatMap(v => [v.title, v.expected, v.seen, v.because, ...v.lines.map(l => l.text)]),
    ...recordCounts(book.operations, lacks).examples,
  ]

  it('is reported with its key by a store', () => {
    expect(textsOf(STORE).join()).toContain(storeKeyOf('t-0', 'vb'))
    expect(textsOf(STORE).join()).not.toMatch(TERMS_OF_LOGS)
  })

  it('fails the same checks as in a log', () => {
    const names = (lacks: Lacks): string[] => failures(book, lacks).map(({check}) => check)
    expect(names(STORE)).toEqual(names({}))
  })
})

it('a queue is told of neither offsets nor keys', () => {
  const [{seen, title}] = failures(written().drained({0: 'va', 2: 'vc'}, 3), QUEUE)
  expect(seen).toContain('vb')
  expect(`${title} ${seen}`).not.toMatch(new RegExp(`key|${TERMS_OF_LOGS.source}`))
})

it('a read of a store is not stale because chronik has ended it before a write in flight', () => {
  const book = written().read(0, {0: 'va'}, {highWatermark: 1}).drained(ALL, 3)
  expect(failures(book, {}, {linearizableReads: true})).toMatchObject([{check: 'real-time-order'}])
  expect(failures(book, STORE, {linearizableReads: true})).toEqual([])
  expect(recordCounts(book.operations, STORE).staleReads).toBeUndefined()
})
