import {describe, expect, it} from 'vitest'
import {bootstrap, home, status, verb} from './attach.setup.ts'

// A cluster of the lab's own, of which `attach` is told nothing but an address, where files lie, and commands.
describe('a cluster that the lab did not start', {timeout: 120_000}, () => {
  it('a broker that is down is counted, and no suite runs without it', async () => {
    await home.ok('kill', '3', '-c', 'other')
    await home.ok('cluster', 'attach', '--bootstrap-server', bootstrap, ...verb('start'), '-c', 'short')
    expect((await status('short')).nodes).toMatchObject([{state: 'up'}, {state: 'up'}, {state: 'unknown'}])
    expect(await home.run(['verify', 'recovery', '-c', 'short', '--yes'])).toMatchObject({code: 5})
    await home.ok('start', '-c', 'short')
    expect(await status('short')).toMatchObject({health: 'HEALTHY'})
  })
})
