import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

describe('verify power-loss', () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker, with a crowd behind its steps', async () => {
    const {stdout} = await home.ok('verify', 'power-loss')
    expect(stdout).toMatch(/^PASS +5 +background workload/m)
  })
})
