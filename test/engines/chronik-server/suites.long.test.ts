import {describe, expect, it} from 'vitest'
import {home, launcher} from './suites.setup.ts'

describe('a stand-in for chronik-server', () => {
  it('so is a scratch cluster, as suites have them', async () => {
    const engine = launcher('stuck', 'echo waiting for a lock; sleep 600').slice(-4)
    const done = await home.run(['cluster', 'up', '--scratch', ...engine, '--timeout', '4s'])
    expect(done.code).toBe(3)
    expect(done.stderr).toContain('n2 starting; it printed last: waiting for a lock')
  })
})
