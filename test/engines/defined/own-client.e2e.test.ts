import {describe, expect, it} from 'vitest'
import {ENGINE, home, inMode, LAB} from './own-client.setup.ts'

describe('an engine with its own client', {timeout: 600_000}, () => {
  it.each([
    ['correct', 0, /0 failed, 0 unknown/],
    ['lossy', 1, /^FAIL .*lost/m],
    ['faulty-client', 3, /append\(\)\s+returned\s+'ok'/],
  ])('a lab in mode %s exits with %i', async (mode, expected, output) => {
    const {code, stderr, stdout} = await home.run(['verify', LAB, '--engine', ENGINE], inMode(mode))
    expect(stdout + stderr).toMatch(output)
    expect(code, stdout).toBe(expected)
  })
})
