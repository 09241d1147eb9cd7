import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

interface Status {
  health: string
  quorum: number
  nodes: Array<{id: number; observer?: true}>
}

describe('a cluster of more than nine nodes', {timeout: 120_000}, () => {
  const home = new Home()
  const status = async (): Promise<Status> => JSON.parse((await home.run(['status', '--json'])).stdout)
  const observers = async (): Promise<number[]> => (await status()).nodes.flatMap(n => (n.observer ? n.id : []))
  const values = Array.from({length: 24}, (_, n) => `value ${n}`).sort()
  const consumed = async (): Promise<string[]> =>
    (await home.ok('consume', 't', '--from-beginning', '--max', '24')).stdout.trim().split('\n').sort()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '-n', '12', '--new-ports')
    await home.ok('topic', 'create', 't', '--partitions', '12')
    expect((await home.run(['produce', 't'], {input: `${values.join('\n')}\n`})).code).toBe(0)
  }, 120_000)
  afterAll(() => home.remove(), 60_000)

  it('has five voters; the others observe, and serve their partitions', async () => {
    expect(await observers()).toEqual([6, 7, 8, 9, 10, 11, 12])
    const {stdout} = await home.ok('status')
    expect(stdout).toMatch(/^n12 +up +observer /m)
    expect(stdout).toContain('quorum 3 of 5')
    expect(await consumed()).toEqual(values)
  })

  it('keeps its quorum without seven observers, and loses it without three voters', {tags: 'long'}, async () => {
    await home.ok('kill', '6', '7', '8', '9', '10', '11', '12')
    expect((await status()).health).toBe('DEGRADED')
    await home.ok('start')
    expect((await home.ok('kill', '--majority')).stdout).toContain('2 of 5 nodes running: no quorum')
    expect((await status()).health).toBe('NO QUORUM')
    await home.ok('start')
  })

  it('lists only the links that do not pass', async () => {
    await home.ok('partition', '12')
    const {stdout} = await home.ok('link', 'ls')
    expect(stdout).toMatch(/^n12 +cut \(f\d+\) +n1-n11$/m)
    await home.ok('heal')
  })

  it('takes a new node as an observer, and has its records after down and up', {tags: 'long'}, async () => {
    expect((await home.ok('cluster', 'add')).stdout).toContain('n13 is an observer of __raft_metadata/0')
    await home.ok('cluster', 'remove', '7')
    expect((await home.ok('cluster', 'down')).stdout).toContain('n13 stopped')
    await home.ok('cluster', 'up')
    expect(await observers()).toEqual([6, 8, 9, 10, 11, 12, 13])
    expect(await consumed()).toEqual(values)
  })

  it('is refused by suites, which count on every vote', async () => {
    const refused = await home.run(['verify', 'recovery', '-c', 'default', '--yes'])
    expect(refused.code).toBe(2)
    expect(refused.stderr).toContain('Suites require every node to be a voter')
  })
})
