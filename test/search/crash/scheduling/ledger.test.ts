import {expect, it} from 'vitest'
import {Ledger} from '../../../../src/search/crash/scheduling/ledger.ts'

const PASS = {result: 'pass'} as const
const OPEN = {result: 'open', reason: 'not reached'} as const

function ledgerWith(key: string) {
  const ledger = new Ledger()
  ledger.require(key, {kind: 'state', name: 'a crash'})
  return ledger
}

it.each<[string, (ledger: Ledger) => unknown]>([
  ['claims an unknown key', ledger => ledger.claim('other')],
  ['ends an unknown key', ledger => ledger.end('other', PASS)],
  ['releases an unknown key', ledger => ledger.release('other', OPEN)],
  ['ends an item that it has not claimed', ledger => ledger.end('key', PASS)],
  ['releases an item that it has not claimed', ledger => ledger.release('key', OPEN)],
])('throws if a worker %s', (_, misuse) => {
  const ledger = ledgerWith('key')
  expect(() => misuse(ledger)).toThrow(expect.objectContaining({code: 'CHRONIK_BUG'}))
  expect([ledger.pending, ledger.items[0].result]).toEqual([1, 'open'])
})

it('never closes an item that has ended as open', () => {
  const ledger = ledgerWith('key')
  ledger.claim('key')
  ledger.end('key', OPEN)
  ledger.end('key', PASS)
  expect([ledger.pending, ledger.items]).toMatchObject([0, [OPEN]])
})

it.each([
  ['waits again if it had passed', PASS, 1, {result: 'open', reason: 'out of time'}],
  ['keeps its reason if it was open', OPEN, 0, OPEN],
])('an item that is planned again %s', (_, ending, pending, item) => {
  const ledger = ledgerWith('key')
  ledger.claim('key')
  ledger.end('key', ending)
  ledger.clear()
  ledger.require('key', {kind: 'state', name: 'key'})
  expect([ledger.pending, ledger.items]).toMatchObject([pending, [item]])
})
