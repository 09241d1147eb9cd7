import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {TEST_CASES} from '../../src/workloads/conformance/test-cases.ts'
import {Home} from '../helpers/chronik.ts'

describe('verify conformance', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker in every scene', async () => {
    const {stdout} = await home.ok('verify', 'conformance')
    for (const {name} of TEST_CASES) expect(stdout).toMatch(new RegExp(`^PASS +\\d+ +${name} .* \\d+ responses`, 'm'))
    // Three steps follow the test cases, and then the comparison of replicas.
    expect(stdout.match(/^PASS /gm)).toHaveLength(TEST_CASES.length + 4)
  })
})
