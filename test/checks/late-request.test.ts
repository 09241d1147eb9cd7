import {expect, it} from 'vitest'
import {judgeLateRequest, type LateRequestHistory, type ScriptedTransaction} from '../../src/checks/late-request.ts'

const ended = (commit: boolean, values: string[], acknowledged = true): ScriptedTransaction => ({
  writes: values.map(value => ({value, acknowledged: true})),
  end: {commit, acknowledged},
})

/** The commit of the first transaction arrives again during the second, which the producer then aborts. */
const LATE_COMMIT: LateRequestHistory = {
  protocol: 'old',
  transactions: [ended(true, ['a']), ended(false, ['b'])],
  late: {decides: ['b']},
  visible: ['a', 'b'],
  hanging: [],
  log: [],
}
const lateAbort = (acknowledged: boolean) => [ended(false, ['a']), ended(true, ['b', 'c'], acknowledged)]
const protocol = 'KIP-890'

it.each<[string, Partial<LateRequestHistory>, string]>([
  ['it has no effect', {visible: ['a']}, 'pass'],
  ['it commits the next transaction', {}, 'hazard'],
  ['it does so despite KIP-890', {protocol}, 'fail'],
  ['it does so although it was rejected', {late: {error: 'PRODUCER_FENCED', decides: ['b']}}, 'fail'],
  ['it arrived outside a transaction', {late: {decides: []}}, 'fail'],
  ['an earlier record is lost too', {visible: ['b']}, 'fail'],
  ['a record is duplicated too', {visible: ['a', 'b', 'b']}, 'fail'],
  ['a transaction hangs', {hanging: [{partition: 't/0', stable: 2, end: 3}]}, 'fail'],
  ['it tears the next transaction', {transactions: lateAbort(true), visible: ['c']}, 'hazard'],
  ['a later write is lost too', {transactions: lateAbort(true), visible: []}, 'fail'],
  ['the next commit is refused', {protocol, transactions: lateAbort(false), visible: []}, 'pass'],
  ['a refused commit is half visible', {protocol, transactions: lateAbort(false), visible: ['c']}, 'fail'],
])('a late request: %s', (_, more, verdict) => {
  const {judgement, hazard} = judgeLateRequest({...LATE_COMMIT, ...more})
  expect(hazard ? 'hazard' : judgement.result).toBe(verdict)
  expect(hazard ?? judgement.seen).toMatchSnapshot()
  expect(judgement.result === 'not applicable').toBe(hazard !== undefined)
})
