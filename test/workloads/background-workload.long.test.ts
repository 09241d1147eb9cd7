import {describe, expect, it} from 'vitest'
import {verify} from './background-workload.setup.ts'

describe('a crowd that works on after the steady load', {timeout: 300_000}, () => {
  it('loses nothing when only the log of another group is put back', async () => {
    const {stdout} = await verify('[load.group()]')
    expect(stdout).toMatch(/^PASS: 13 passed, 0 failed, 0 unknown/m)
  })
})
