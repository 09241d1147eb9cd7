import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('verify power-loss', () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker, with a crowd behind its steps', {tags: 'long'}, async () => {
    const {stdout} = await home.ok('verify', 'power-loss')
    expect(stdout).toMatch(/^PASS +5 +background workload/m)
  })

  it('fails a broker that keeps every record but does not show the newest ones', async () => {
    const {code, stdout} = await home.run(['verify', 'power-loss', '--plant', 'newest-batch-not-shown', '--fail-fast'])
    expect(stdout).toMatch(/^FAIL +1\.1 +acknowledged records survive: LOST 100 of 2,000/m)
    expect(code).toBe(1)
  })
})
