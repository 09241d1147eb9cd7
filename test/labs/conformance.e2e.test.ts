import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('verify conformance', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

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
