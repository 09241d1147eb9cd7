import {describe, expect, it} from 'vitest'
import {consumed, home, observers, status, values} from './large-cluster.setup.ts'

describe('a cluster of more than nine nodes', {timeout: 120_000}, () => {
  it('keeps its quorum without seven observers, and loses it without three voters', async () => {
    await home.ok('kill', '6', '7', '8', '9', '10', '11', '12')
    expect((await status()).health).toBe('DEGRADED')
    await home.ok('start')
    expect((await home.ok('kill', '--majority')).stdout).toContain('2 of 5 nodes running: no quorum')
    expect((await status()).health).toBe('NO QUORUM')
    await home.ok('start')
  })

  it('takes a new node as an observer, and has its records after down and up', async () => {
    expect((await home.ok('cluster', 'add')).stdout).toContain('n13 is an observer of __raft_metadata/0')
    await home.ok('cluster', 'remove', '7')
    expect((await home.ok('cluster', 'down')).stdout).toContain('n13 stopped')
    await home.ok('cluster', 'up')
    expect(await observers()).toEqual([6, 8, 9, 10, 11, 12, 13])
    expect(await consumed()).toEqual(values)
  })
})
