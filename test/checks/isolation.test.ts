import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {about, Book, evidence} from './evidence.ts'

const READ_COMMITTED = {lastStable: 4, next: 4, highWatermark: 4}
const FINAL = {...READ_COMMITTED, final: true, process: 'final', invokedAtMs: 200, endedAtMs: 201} as const
/** Both are open from the beginning, and their commits are asked for at the same time. */
const x = {transaction: 'x', process: 'x', commitAskedAtMs: 100, endedAtMs: 101}
const y = {...x, transaction: 'y', process: 'y'}
const SECOND = {partition: 1}

/** The checks of a client history that fail when these are the two partitions in the end. */
function failing(book: Book, first: Record<number, string>, second: Record<number, string> = {}): string[] {
  const history = book.read(0, first, FINAL).read(0, second, {...FINAL, ...SECOND}).operations
  return [...CHECKS.values()]
    .filter(c => c.source === 'client history' && runCheck(c, evidence({history}), about, 'again').result === 'fail')
    .map(c => c.name)
}

describe('the anomalies of transactions, by the names that Jepsen uses', () => {
  it('G0: two transactions in one order here and in the other there are allowed, as in Kafka', () => {
    const book = new Book()
      .sent('x/0', 0, x)
      .sent('y/0', 1, y)
      .sent('y/1', 0, {...y, ...SECOND})
      .sent('x/1', 1, {...x, ...SECOND})
    expect(failing(book, {0: 'x/0', 1: 'y/0'}, {0: 'y/1', 1: 'x/1'})).toEqual([])
  })

  it('G1a: a record of an aborted transaction is read', () => {
    const book = new Book().sent('x/0', undefined, {transaction: 'x', result: 'fail'})
    expect(failing(book, {0: 'x/0'})).toEqual(
      expect.arrayContaining(['no-aborted-read', 'no-uncommitted-read', 'transactions-atomic']),
    )
  })

  it('G1b: the first write of a transaction is read before its second one is made', () => {
    const book = new Book()
      .sent('x/0', 0, x)
      .read(0, {0: 'x/0'}, READ_COMMITTED)
      .sent('x/1', 0, {...x, ...SECOND})
    expect(failing(book, {0: 'x/0'}, {0: 'x/1'})).toEqual(['no-uncommitted-read'])
  })

  it('G1b: the first write of a transaction is all that is ever read of it', () => {
    const book = new Book().sent('x/0', 0, x).sent('x/1', 0, {...x, ...SECOND})
    expect(failing(book, {0: 'x/0'})).toContain('transactions-atomic')
  })

  it('G1c: each of two transactions reads what the other wrote', () => {
    const book = new Book()
      .sent('x/0', 0, x)
      .sent('y/1', 0, {...y, ...SECOND})
      .read(0, {0: 'y/1'}, {...READ_COMMITTED, ...SECOND, process: 'x'})
      .read(0, {0: 'x/0'}, {...READ_COMMITTED, process: 'y'})
    expect(failing(book, {0: 'x/0'}, {0: 'y/1'})).toEqual(['no-uncommitted-read'])
  })

  it('precommitted read: a transaction reads what it wrote itself', () => {
    const book = new Book().sent('x/0', 0, x).read(0, {0: 'x/0'}, {...READ_COMMITTED, process: 'x'})
    expect(failing(book, {0: 'x/0'})).toEqual(['no-uncommitted-read'])
  })
})
