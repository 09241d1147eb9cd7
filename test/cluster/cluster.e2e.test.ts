import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'

const SOON = {timeout: 20_000}

describe('a cluster from the command line', {timeout: 90_000}, () => {
  const home = new Home()
  const {dir, refusal, rows, snapshot} = commandsOf(home)
  const health = async () => (await snapshot()).health
  const states = async () => (await snapshot()).nodes.map(({state}) => state)

  beforeAll(async () => {
    // With the normal timing, a stall of 150 ms can replace the leader that a test has just looked up.
    await home.ok('cluster', 'up', '--new-ports', '--set', 'timing=calm')
    await home.ok('topic', 'create', 'orders', '--partitions', '2')
    expect((await home.run(['produce', 'orders', '--acks', 'all'], {input: 'a\nb\n'})).code).toBe(0)
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  it('kill --leader: another leads a higher term, and the old one rejoins with what lay on its disk', async () => {
    const before = await snapshot()
    const node = before.leader
    const {pid} = before.nodes[node - 1]
    expect(await rows('kill --leader')).toMatchObject([{did: [{node, pid, effect: 'killed', was: 'leader'}]}])
    const [between] = await rows('cluster status')
    expect(between.leader).not.toBe(node)
    expect(between.leaderTerm).toBeGreaterThan(before.leaderTerm)
    expect(between.health).toBe('DEGRADED')
    expect(await rows('start')).toMatchObject([{did: [{node, recovery: {match: {result: 'same'}}}]}])
    expect(await health()).toBe('HEALTHY')
  })

  it('pause and resume, stop and restart', async () => {
    await home.ok('pause', '2')
    expect(await states()).toEqual(['up', 'paused', 'up'])
    await home.ok('resume')
    await home.ok('stop', 'n3')
    expect(await states()).toEqual(['up', 'up', 'stopped'])
    await home.ok('restart', 'n3')
    expect(await health()).toBe('HEALTHY')
  })

  it('a slow link, a moved clock and a slow disk are seen to be in force', async () => {
    await home.ok('link', 'set', '2', '--latency', '5ms')
    await home.ok('clock', '2', '--by', '1h')
    await home.ok('disk', 'slow', '2', '--by', '5ms')
    const faults = await rows('fault ls')
    await home.ok('heal')
    expect(faults.map(({kind, state}) => [kind, state])).toEqual(
      ['link', 'clock', 'disk'].map(kind => [kind, 'in force']),
    )
  })

  it('partition --leader: its links measure as cut, another leads, and the old leader follows after heal', async () => {
    const before = await snapshot()
    await home.ok('partition', '--leader')
    const cut = (await rows('link ls')).filter(link => link.seen === 'cut')
    expect(cut.map(link => [link.from, link.to].includes(before.leader))).toEqual([true, true, true, true])
    await expect.poll(async () => [0, before.leader].includes((await snapshot()).leader), SOON).toBe(false)
    await home.ok('heal')
    expect((await snapshot()).faults).toEqual([])
    const termOfOld = async () => (await snapshot()).nodes[before.leader - 1].term
    await expect.poll(termOfOld, SOON).toBeGreaterThan(before.leaderTerm)
    await expect.poll(health, SOON).toBe('HEALTHY')
  })

  it('nemesis: faults of a seed one after another, each a command, healed in the end', async () => {
    const printed = await rows('nemesis --faults pause,link --every 400ms --for 800ms --seed 7f')
    const fault = {command: expect.stringMatching(/^chronik (pause|link set) /), outcome: 'applied'}
    expect(printed).toMatchObject([fault, fault, {faults: 2, seed: '7f', again: expect.stringContaining('--seed 7f')}])
    expect((await snapshot()).faults).toEqual([])
  })

  it('add, remove the leader and replace a node: the replicas move', async () => {
    expect(await rows('cluster add')).toMatchObject([{did: [{node: 4, effect: 'added'}]}])
    const {leader} = await snapshot()
    await home.ok('cluster', 'remove', String(leader))
    expect(readdirSync(join(dir, 'aside')).some(name => name.startsWith(`n${leader}-`))).toBe(true)
    const left = [1, 2, 3, 4].filter(node => node !== leader)
    const identity = () => readFileSync(join(dir, `node${left[0]}`, 'node.json'), 'utf8')
    const before = identity()
    await home.ok('cluster', 'replace', String(left[0]), '--yes')
    expect(identity()).not.toBe(before)
    expect(await snapshot()).toMatchObject({health: 'HEALTHY', nodes: left.map(id => ({id}))})
  })

  it('down keeps nodes, ports and records', async () => {
    const before = await snapshot()
    await home.ok('cluster', 'down')
    expect(await rows('doctor')).toContainEqual(expect.objectContaining({what: 'cluster default', state: 'ok'}))
    const nodes = before.nodes.map(({id}) => ({id}))
    expect(await rows('cluster up')).toMatchObject([{created: false, bootstrap: before.bootstrap, nodes}])
    expect((await snapshot()).leaderTerm).toBeGreaterThanOrEqual(before.leaderTerm)
    const {stdout} = await home.ok('consume', 'orders', '--from-beginning', '--max', '2')
    expect(stdout.trim().split('\n').sort()).toEqual(['a', 'b'])
  })

  it('without a majority there is no quorum, and a load has proven nothing', async () => {
    await home.ok('kill', '--majority')
    expect(await health()).toBe('NO QUORUM')
    expect(await refusal('load --for 1s')).toMatchObject({code: 'CHRONIK_UNPROVEN', exitCode: 3})
  })

  it('purge asks, and without a terminal needs --yes', async () => {
    expect(await refusal('cluster purge')).toMatchObject({exitCode: 2, message: expect.stringContaining('--yes')})
    await home.ok('cluster', 'purge', '--yes')
    expect(await rows('cluster ls')).toEqual([])
  })
})
