import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {TEST_CASES} from '../../src/workloads/conformance/test-cases.ts'
import {Home} from '../helpers/chronik.ts'

describe('verify conformance', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker in every scene', async () => {
    const {steps}: Report = JSON.parse((await home.ok('verify', 'conformance', '--json')).stdout)
    expect(steps.slice(0, TEST_CASES.length).map(({title}) => title)).toEqual(TEST_CASES.map(({name}) => name))
    // Three steps follow the test cases, and then the comparison of replicas.
    expect(steps.map(({result}) => result)).toEqual(Array(TEST_CASES.length + 4).fill('pass'))
  })

  it('fails one that appends a repeated batch again', async () => {
    const {code, stdout} = await home.run(['verify', 'conformance', '--plant', 'K12', '--fail-fast', '--json'])
    const [failed] = verdictsOf(JSON.parse(stdout)).filter(({result}) => result === 'fail')
    expect([code, failed]).toMatchObject([1, {number: '4.1', seen: expect.stringMatching(/"at 4".*"at 0"/)}])
  })

  it('leaves a cluster of your own alone', async () => {
    await home.ok('cluster', 'up', '--new-ports')
    const {code, stdout} = await home.run(['verify', 'conformance', '-c', 'default', '--yes', '--json'])
    expect([code, JSON.parse(stdout).counts]).toMatchObject([3, {passed: 0, failed: 0, notApplicable: 1}])
  })
})
