import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {TEST_CASES} from '../../src/workloads/conformance/test-cases.ts'
import {Home} from '../helpers/chronik.ts'

describe('verify conformance', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker in every scene', {tags: 'long'}, async () => {
    const {stdout} = await home.ok('verify', 'conformance')
    for (const {name} of TEST_CASES) expect(stdout).toMatch(new RegExp(`^PASS +\\d+ +${name} .* \\d+ responses`, 'm'))
    // Three steps follow the test cases, and then the comparison of replicas.
    expect(stdout.match(/^PASS /gm)).toHaveLength(TEST_CASES.length + 4)
  })

  it('fails one that appends a repeated batch again, and says which answer was wrong', async () => {
    const {code, stdout} = await home.run(['verify', 'conformance', '--plant', 'K12', '--fail-fast'])
    expect(stdout).toMatch(
      /^FAIL {2}4\.1 {2}every response is as expected +the first one again: "at 4" instead of "at 0"/m,
    )
    expect(code).toBe(1)
  })

  it('leaves a cluster of your own alone', async () => {
    await home.ok('cluster', 'up')
    const {code, stdout} = await home.run(['verify', 'conformance', '-c', 'default', '--yes'])
    expect(stdout).toMatch(/n\/a .*they need a temporary cluster/)
    expect(code).toBe(3)
  })
})
