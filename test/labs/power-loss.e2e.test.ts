import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('verify power-loss', () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('fails a broker that keeps every record but does not show the newest ones', async () => {
    const {code, stdout} = await home.run(['verify', 'power-loss', '--plant', 'newest-batch-not-shown', '--fail-fast'])
    expect(stdout).toMatch(/^FAIL +1\.1 +acknowledged records survive: LOST 100 of 2,000/m)
    expect(code).toBe(1)
  })
})
