import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {bootstrap, home, status, verb} from './attach.setup.ts'

// A cluster of the lab's own, of which `attach` is told nothing but an address, where files lie, and commands.
describe('a cluster that the lab did not start', {timeout: 120_000}, () => {
  const other = (...path: string[]) => join(home.clusters, 'other', ...path)

  it('is watched, loaded, killed and started by the commands that were given; goes on after down and purge', async () => {
    const files = [1, 2, 3].flatMap(n => [
      '--node-dir',
      `${n}=${other(`node${n}`)}`,
      '--node-log',
      `${n}=${other(`node${n}.log`)}`,
    ])
    const attached = await home.ok(
      'cluster',
      'attach',
      '--bootstrap-server',
      bootstrap,
      ...files,
      ...verb('kill'),
      ...verb('start'),
      '-c',
      'seen',
      '--json',
    )
    expect(JSON.parse(attached.stdout)).toMatchObject({
      cluster: 'seen',
      runs: 'embedded',
      verbs: ['kill', 'start'],
      files: [1, 2, 3],
    })
    const before = await status('seen')
    expect(before).toMatchObject({engine: 'attached', health: 'HEALTHY', leader: (await status('other')).leader})

    const load = await home.ok('load', '--for', '1s', '-c', 'seen', '--json')
    expect(JSON.parse(load.stdout)).toMatchObject({missing: 0, whole: true})

    const killed = await home.ok('kill', '--leader', '-c', 'seen', '--json')
    expect(JSON.parse(killed.stdout).did).toMatchObject([{node: before.leader}])
    const dead = (await status('other')).nodes.find((n: {id: number}) => n.id === before.leader)
    expect(dead).toMatchObject({state: 'killed'})
    const started = await home.ok('start', '-c', 'seen', '--json')
    expect(JSON.parse(started.stdout).did).toMatchObject([{recovery: {match: {result: 'same'}}}])
    expect((await home.ok('hardstate', '-c', 'seen')).stdout.match(/ (same|ahead)/g)).toHaveLength(3)
    const pause = await home.run(['pause', '1', '-c', 'seen'])
    expect(pause).toMatchObject({code: 5})
    expect(pause.stderr).toMatch(/--exec pause='CMD'/)

    await home.ok('cluster', 'down', '-c', 'seen')
    await home.ok('cluster', 'up', '-c', 'seen')
    await home.ok('cluster', 'purge', '-c', 'seen', '--yes')
    expect(existsSync(join(home.clusters, 'seen'))).toBe(false)
    expect(existsSync(other('node1', 'wal'))).toBe(true)
    expect(await status('other')).toMatchObject({health: 'HEALTHY'})
  })
})
