import {afterAll, beforeEach, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import {Home} from '../../helpers/chronik.ts'
import {canTrace, QUEUE} from './subjects/programs/search.ts'

const home = new Home()
afterAll(() => home.remove())

async function crash(adapter: string, ...flags: string[]): Promise<{code: number | null; report: Report}> {
  const {code, stdout} = await home.run(['crash', '--adapter', adapter, '--json', ...flags])
  return {code, report: JSON.parse(stdout)}
}

describe('chronik crash --adapter', {timeout: 900_000}, () => {
  beforeEach(({skip}) => skip(!canTrace || !QUEUE, 'needs Linux with ptrace, and Python'))

  it('passes a correct queue, and leaves no required work open', async () => {
    const {code, report} = await crash(`${QUEUE}`)
    expect(verdictsOf(report).filter(verdict => verdict.result !== 'pass')).toEqual([])
    expect({code, report}).toMatchObject({code: 0, report: {result: 'pass', open: []}})
    expect(report.coverage?.states).toBeGreaterThan(100)
  })

  it('fails a queue that acknowledges without an fsync, and names that cause', async () => {
    const {code, report} = await crash(`${QUEUE} no-fsync`, '--fail-fast')
    const failed = verdictsOf(report).filter(verdict => verdict.result === 'fail')
    expect({code, failed}).toMatchObject({code: 1, failed: [{crash: {cause: 'not-synced'}}]})
  })
})
