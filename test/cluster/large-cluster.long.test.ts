import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'

const home = new Home()
const {rows, snapshot} = commandsOf(home)
const observers = async (): Promise<number[]> => (await snapshot()).nodes.flatMap(n => (n.observer ? n.id : []))
const values = Array.from({length: 24}, (_, n) => `value ${n}`).sort()
const consumed = async (): Promise<string[]> =>
  (await home.ok('consume', 't', '--from-beginning', '--max', '24')).stdout.trim().split('\n').sort()

beforeAll(async () => {
  await home.ok('cluster', 'up', '-n', '12', '--new-ports')
  await home.ok('topic', 'create', 't', '--partitions', '12')
  expect((await home.run(['produce', 't'], {input: `${values.join('\n')}\n`})).code).toBe(0)
}, 120_000)
afterAll(() => home.remove(), 60_000)

describe('a cluster of more than nine nodes', {timeout: 120_000}, () => {
  const slow = sampledTests()

  it('has five voters; the others observe, and serve their partitions', async () => {
    expect(await observers()).toEqual([6, 7, 8, 9, 10, 11, 12])
    expect(await rows('status')).toMatchObject([{quorum: 3}])
    expect(await consumed()).toEqual(values)
  })

  it('is refused by suites, which count on every vote', async () => {
    const {code, stdout} = await home.run(['verify', 'recovery', '-c', 'default', '--yes', '--json'])
    expect(JSON.parse(stdout).error).toMatchObject({code: 'CHRONIK_USAGE', message: expect.stringContaining('voter')})
    expect(code).toBe(2)
  })

  slow('lists only the links that do not pass', async () => {
    await home.ok('partition', '12')
    const {stdout} = await home.ok('link', 'ls')
    expect(stdout).toMatch(/^n12 +cut \(f\d+\) +n1-n11$/m)
    await home.ok('heal')
  })

  slow('keeps its quorum without seven observers, and loses it without three voters', async () => {
    await home.ok('kill', '6', '7', '8', '9', '10', '11', '12')
    expect((await snapshot()).health).toBe('DEGRADED')
    await home.ok('start')
    expect((await rows('kill --majority'))[0].did).toHaveLength(3)
    expect((await snapshot()).health).toBe('NO QUORUM')
    await home.ok('start')
  })

  slow('takes a new node as an observer, and has its records after down and up', async () => {
    await home.ok('cluster', 'add')
    await home.ok('cluster', 'remove', '7')
    expect((await rows('cluster down'))[0].stopped).toContain(13)
    await home.ok('cluster', 'up')
    expect(await observers()).toEqual([6, 8, 9, 10, 11, 12, 13])
    expect(await consumed()).toEqual(values)
  })
})
