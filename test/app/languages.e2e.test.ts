import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe('programs on trial, however they are started', {timeout: 400_000}, () => {
  it('words that are there twice stay where they were typed', async () => {
    const prints = 'console.log(process.argv.slice(1).join(" ")); process.exit(7)'
    const program = ['node', '-e', prints, 'a', 'b', 'a']
    const done = await home.run(['verify', 'app', '--input', 'orders', '--steps', 'quiet', '--', ...program])
    expect(done.stderr).toContain('ended with exit 7: a b a')
    expect(done.code).toBe(3)
  })
})
