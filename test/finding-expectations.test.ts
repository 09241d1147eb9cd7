import {expect, it} from 'vitest'
import {isFrequent, unexpectedFailures} from '../scripts/findings/expectations.ts'
import {FINDINGS} from '../scripts/findings/index.ts'

const controlOf = (id: string) => FINDINGS.find(finding => finding.id === id)!.control!

const STEP = 'FAIL  4  rolling restart  9 checks  31.0 s  2 failed'
const BEHIND = 'FAIL  4.1  the restarted node rejoins and catches up  n2 did not\n      seen  no leader'
const LOST = 'FAIL  4.2  no acknowledged record is lost: LOST 3 of 900\n      seen  orders/0'

it('a control may fail only for its stated reason', () => {
  const control = controlOf('nats-lost-stream')
  expect(unexpectedFailures(control, `${STEP}\n${BEHIND}\n`)).toEqual([])
  expect(unexpectedFailures(control, `${STEP}\n${BEHIND}\n${LOST}\n`)).toEqual([LOST])
  expect(unexpectedFailures(controlOf('nats-lost-retry'), BEHIND)).toEqual([BEHIND])
})

it('output without checks counts as one failure', () => {
  const control = controlOf('etcd-consistent-index')
  expect(unexpectedFailures(control, 'run 1  FAIL  panic: nil pointer dereference')).toEqual([])
  expect(unexpectedFailures(control, 'run 1  FAIL  a stale read')).toHaveLength(1)
})

it.each([
  [undefined, false],
  [{shown: 1, runs: 3}, false],
  [{shown: 1, runs: 2}, true],
])('an intermittent finding with the rate %j is required: %s', (rate, isRequired) => {
  expect(isFrequent(rate)).toBe(isRequired)
})
