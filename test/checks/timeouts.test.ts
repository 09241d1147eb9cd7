import {expect, it} from 'vitest'
import {ANOMALY_HARMS, EXCUSES} from '../../src/base/contracts/anomaly.ts'
import {anomaly, described, type ReportedAnomaly} from '../../src/checks/anomalies/index.ts'
import {excused, isExcusable} from '../../src/checks/timeouts.ts'
import {fail} from '../../src/checks/verdict.ts'

const failure = (...anomalies: ReportedAnomaly[]) => fail({expected: '', anomalies})
const NO_LEADER = anomaly('no-leader', {}, {withinMs: 5_000})

it.for(['busy machine', 'overloaded', 'stalled'] as const)('%s excuses only a timeout', excuse => {
  const harms = ANOMALY_HARMS.filter(harm => isExcusable(failure(described('any', harm, '')), excuse))
  expect(harms).toEqual(['timeout'])
})

it.for(EXCUSES)('%s makes a missing leader unknown, but not beside a term that has decreased', excuse => {
  const fallen = anomaly('term-decreased', {nodes: [1]}, {group: 'g', from: 3, to: 2, isAfterRestart: true})
  expect(excused(failure(NO_LEADER), excuse)).toMatchObject({result: 'unknown', reason: excuse})
  expect(excused(failure(NO_LEADER, fallen), excuse).result).toBe('fail')
})

it('a timeout that the run has confirmed is not put down to a busy machine', () => {
  expect(isExcusable(failure({...NO_LEADER, isConfirmed: true}), 'busy machine')).toBe(false)
})

it('a failure without anomalies has no excuse', () => {
  expect(EXCUSES.filter(excuse => isExcusable(failure(), excuse))).toEqual([])
})
