import {expect, it} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import {SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {anomaliesOf} from '../helpers/verdict-text.ts'
import {judgedAgain} from './judged-again.ts'
import {storedRun} from './stored-runs.ts'

it.for(SELF_TEST_CASES)('the evidence of the planted bug $plant fails one of $checks', ({plant, checks}) => {
  const {exitCode, failed} = judgedAgain(`plants/${plant}`)
  expect(failed.map(({check}) => check)).toContainEqual(expect.toBeOneOf([...checks]))
  expect(exitCode).toBe(1)
  expect(failed.filter(({check}) => checks.includes(check)).flatMap(anomaliesOf)).toMatchSnapshot()
})

it('each check that is listed first for a planted bug has failed in the run of one', () => {
  const unproven = new Set(SELF_TEST_CASES.map(({checks}) => checks[0]))
  for (const {plant, checks} of SELF_TEST_CASES) {
    if (!checks.some(check => unproven.has(check))) continue
    const failed = verdictsOf(storedRun(`plants/${plant}`).report).filter(({result}) => result === 'fail')
    for (const {check} of failed) unproven.delete(check)
  }
  expect([...unproven]).toEqual([])
})
