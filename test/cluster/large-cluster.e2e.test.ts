import {describe, expect, it} from 'vitest'
import {consumed, home, observers, values} from './large-cluster.setup.ts'

describe('a cluster of more than nine nodes', {timeout: 120_000}, () => {
  it('has five voters; the others observe, and serve their partitions', async () => {
    expect(await observers()).toEqual([6, 7, 8, 9, 10, 11, 12])
    const {stdout} = await home.ok('status')
    expect(stdout).toMatch(/^n12 +up +observer /m)
    expect(stdout).toContain('quorum 3 of 5')
    expect(await consumed()).toEqual(values)
  })

  it('lists only the links that do not pass', async () => {
    await home.ok('partition', '12')
    const {stdout} = await home.ok('link', 'ls')
    expect(stdout).toMatch(/^n12 +cut \(f\d+\) +n1-n11$/m)
    await home.ok('heal')
  })

  it('is refused by suites, which count on every vote', async () => {
    const refused = await home.run(['verify', 'recovery', '-c', 'default', '--yes'])
    expect(refused.code).toBe(2)
    expect(refused.stderr).toContain('Suites require every node to be a voter')
  })
})
