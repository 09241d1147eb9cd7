import {existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {isAlive, startTimeOf} from '../../src/cluster/supervisor/processes/process-id.ts'
import {Home, outcome} from '../helpers/chronik.ts'
import {commandsOf, errorOf} from '../helpers/cluster-commands.ts'
import {until} from '../helpers/nodes.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {sampled} from '../helpers/sized.ts'

const SOON = {timeout: 20_000}

describe('cluster up where nothing can be written', {timeout: 60_000}, () => {
  const home = new Home()
  const at = (name: string): string => join(home.dir, name)

  beforeAll(() => {
    symlinkSync('/not/mounted', at('dangling'))
    writeFileSync(at('file'), '')
    mkdirSync(join(at('log'), 'chronik', 'clusters', 'default', 'events.jsonl'), {recursive: true})
    mkdirSync(join(at('record'), 'chronik', 'clusters', 'default', 'supervisor.json'), {recursive: true})
  })
  afterAll(() => home.remove(), 60_000)

  it.each(
    sampled([
      {state: 'dangling', named: 'dangling .*/not/mounted'},
      {state: 'file', named: 'file '},
      {state: 'log', named: 'log/chronik/clusters/default/events.jsonl'},
      {state: 'record', named: 'record/chronik/clusters/default/supervisor.json'},
    ]),
  )('$state is the environment, and is named', async ({state, named}) => {
    const up = await home.run(['cluster', 'up', '--new-ports'], {env: {XDG_STATE_HOME: at(state)}})
    expect([up.code, up.stderr]).toEqual([4, expect.stringMatching(`${home.dir}/${named}`)])
    expect((await home.run([], {env: {XDG_STATE_HOME: at(state)}})).code).toBe(0)
  })
})

describe('a cluster from the command line', {timeout: 60_000}, () => {
  const home = new Home()
  const {dir, refusal, rows, snapshot} = commandsOf(home)
  const health = async () => (await snapshot()).health
  const slow = sampledTests()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports')
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  slow('up again: exit 0, or 5 with other settings; nothing is killed without a valid target', async () => {
    expect(await rows('cluster up')).toMatchObject([{alreadyUp: true}])
    expect(await refusal('cluster up -n 5')).toMatchObject({exitCode: 5, message: expect.stringMatching(/3.*5/)})
    for (const line of ['kill', 'kill 9']) expect(await refusal(line)).toMatchObject({exitCode: 2})
    const flag = await home.run(['kill', '--lader'])
    expect([flag.code, flag.stderr]).toEqual([2, expect.stringContaining('--leader')])
    expect(await health()).toBe('HEALTHY')
  })

  slow('start of a node that nothing reaches ends before its own command gives up', async () => {
    const away = ((await snapshot()).leader % 3) + 1
    await home.ok('kill', `${away}`)
    await home.ok('topic', 'create', 'behind', '--partitions', '1')
    await home.ok('partition', `${away}`)
    expect(await rows(`start ${away} --timeout 4s`)).toMatchObject([{did: [{node: away, effect: 'started'}]}])
    expect(await health()).toBe('DEGRADED')
    await home.ok('heal')
    await expect.poll(health, SOON).toBe('HEALTHY')
  })

  slow('a partition with --for ends by itself', async () => {
    expect(await rows('partition 1 --for 1s')).toMatchObject([{did: [{node: 1, outcome: 'applied'}]}])
    await expect.poll(snapshot, SOON).toMatchObject({faults: [], health: 'HEALTHY'})
  })

  slow('a node dies at a named point or when a condition holds, and comes back', async () => {
    const point = 'metadata-wal.sync.before'
    const dying = rows(`kill 2 --at ${point}`)
    await expect.poll(() => readFileSync(join(dir, 'events.jsonl'), 'utf8'), SOON).toContain(point)
    await home.run(['topic', 'create', 'deadly', '--partitions', '1'])
    expect(await dying).toMatchObject([{did: [{node: 2, effect: 'killed'}]}])
    expect((await snapshot()).nodes[1]).toMatchObject({state: 'killed', detail: expect.stringContaining(point)})
    await home.ok('start')
    const unreached = await refusal('kill 2 --at snapshot.remove.before --timeout 200ms')
    expect(unreached).toMatchObject({code: 'CHRONIK_NOT_REACHED', exitCode: 3})
    const did = [1, 3].map(node => ({node, effect: 'killed'}))
    expect(await rows('kill 1 3 --when hardstate.term>=1')).toMatchObject([{did}])
    await home.ok('start')
  })

  slow('a process that dies by itself is CRASHED, not killed', async () => {
    process.kill((await snapshot()).nodes[0].pid as number, 'SIGKILL')
    await expect.poll(async () => (await snapshot()).nodes[0].state, SOON).toBe('CRASHED')
    await home.ok('start')
  })

  slow('the supervisor dies by SIGKILL, its nodes end, and `up` brings all back', async () => {
    const record = JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8'))
    const nodes = (await snapshot()).nodes.map(({pid = 0}) => ({pid, startTime: startTimeOf(pid) as string}))
    process.kill(record.pid, 'SIGKILL')
    await expect.poll(() => nodes.filter(isAlive), SOON).toEqual([])
    expect(await refusal('kill --leader')).toMatchObject({code: 'CHRONIK_NOT_UP', exitCode: 5})
    expect(await rows('cluster ls')).toMatchObject([{state: 'LOST'}])
    await home.ok('cluster', 'up')
    expect(await health()).toBe('HEALTHY')
  })

  slow('two ups at once end with one cluster', async () => {
    const {bootstrap} = await snapshot()
    await home.ok('cluster', 'down')
    const [[a], [b]] = await Promise.all([rows('cluster up'), rows('cluster up')])
    expect([a.bootstrap, a.nodes]).toEqual([bootstrap, b.nodes])
  })

  slow('Ctrl-C before it is ready: 130, and what it had made is gone; what lay there before stays', async () => {
    const dir = join(home.dir, 'early')
    mkdirSync(dir)
    writeFileSync(join(dir, 'mine.txt'), 'not a cluster')
    const child = home.start(['cluster', 'up', '-n', '5', '--new-ports', '--dir', dir])
    await until(async () => (existsSync(join(dir, 'cluster.json')) ? true : undefined), {
      what: 'a cluster in the making',
      withinMs: 10_000,
    })
    child.kill('SIGINT')
    expect((await outcome(child)).code).toBe(130)
    expect(readdirSync(dir)).toEqual(['mine.txt'])
  })

  slow('a first start that fails leaves its logs and no cluster: the next one begins anew', async () => {
    const dir = join(home.dir, 'failing')
    mkdirSync(dir, {mode: 0o700})
    // Node 1 finds a folder where its control socket should be.
    mkdirSync(join(dir, 'n1.sock'))
    expect(errorOf(await home.run(['cluster', 'up', '--new-ports', '--dir', dir, '--json']))).toMatchObject({
      exitCode: 4,
      message: expect.stringMatching(/n1 CRASHED.*\/node1\.log@\d+.*\n +\d{4}-/),
    })
    expect(existsSync(join(dir, 'node1.log'))).toBe(true)
    expect(existsSync(join(dir, 'cluster.json'))).toBe(false)
    rmdirSync(join(dir, 'n1.sock'))
    await home.ok('cluster', 'up', '--new-ports', '--dir', dir)
    await home.ok('cluster', 'purge', '--yes', '--dir', dir)
  })
})
