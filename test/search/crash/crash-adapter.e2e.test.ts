import {afterAll, beforeEach, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import {Home} from '../../helpers/chronik.ts'
import {canTrace, QUEUE} from './subjects/programs/search.ts'

const home = new Home()
afterAll(() => home.remove())

describe('chronik crash --adapter', {timeout: 900_000}, () => {
  beforeEach(({skip}) => skip(!canTrace || !QUEUE, 'needs Linux with ptrace, and Python'))

  it('passes a correct queue, and leaves no required work open', async () => {
    const {code, stdout, stderr} = await home.run(['crash', '--adapter', `${QUEUE}`, '--json'])
    expect(stdout, stderr).not.toBe('')
    const report: Report = JSON.parse(stdout)
    const others = verdictsOf(report).filter(verdict => verdict.result !== 'pass')
    const {result, open, error} = report
    expect({code, result, open, error, others}, stderr).toEqual({
      code: 0,
      result: 'pass',
      open: [],
      error: undefined,
      others: [],
    })
    expect(report.coverage?.states).toBeGreaterThan(100)
  })
})
