import {execFileSync} from 'node:child_process'
import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect} from 'vitest'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {bootstrap, home, status, verb} from './attach.setup.ts'

const slow = sampledTests()

// A cluster of the lab's own, of which `attach` is told nothing but an address, where files lie, and commands.
describe('a cluster that the lab did not start', {timeout: 120_000}, () => {
  slow('a broker that is down is counted, and no suite runs without it', async () => {
    await home.ok('kill', '3', '-c', 'other')
    await home.ok('cluster', 'attach', '--bootstrap-server', bootstrap, ...verb('start'), '-c', 'short')
    expect((await status('short')).nodes).toMatchObject([{state: 'up'}, {state: 'up'}, {state: 'unknown'}])
    expect(await home.run(['verify', 'recovery', '-c', 'short', '--yes'])).toMatchObject({code: 5})
    await home.ok('start', '-c', 'short')
    expect(await status('short')).toMatchObject({health: 'HEALTHY'})
  })

  slow('a suite goes as far as there are means, and every check without evidence says what it would need', async () => {
    await home.ok('cluster', 'attach', '--bootstrap-server', bootstrap, '-c', 'bare')
    const out = join(home.dir, 'bare')
    const run = await home.run(['verify', 'recovery', '-c', 'bare', '--yes', '--out', out])
    expect(run.code).toBe(3)
    const report: Report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
    // Snapshots come often enough on a scratch cluster alone.
    const snapshots = 'not applicable'
    expect(report.steps.map(s => s.result)).toEqual([
      ...Array(5).fill('unknown'),
      snapshots,
      ...Array(3).fill('unknown'),
      'pass',
      'not applicable',
    ])
    for (const v of verdictsOf({steps: report.steps.filter(s => s.id !== 'power-loss')}))
      if (v.result === 'unknown') expect(v.seen).toMatch(/--exec (kill|stop)='CMD'/)
    expect(report.claims?.filter(c => c.result === 'open').map(c => c.id)).toEqual(['kill', 'power-loss', 'recovery'])
    // Without their files, only the replicas that lead can be read.
    expect(report.steps.at(-1)?.checks).toMatchObject([{check: 'replicas-agree', result: 'not applicable'}])
    expect(report.steps.at(-2)?.checks.at(-1)).toMatchObject({result: 'not applicable'})
    expect(await status('other')).toMatchObject({health: 'HEALTHY'})
  })

  slow('a command that fails, and one after which the node still answers, are told with the command', async () => {
    const address = ['--bootstrap-server', bootstrap]
    await home.ok(
      'cluster',
      'attach',
      ...address,
      '--exec',
      'kill=echo no such host {host} >&2; exit 255',
      '-c',
      'fails',
    )
    const failed = await home.run(['kill', '1', '-c', 'fails'])
    expect(failed.code).toBe(4)
    expect(failed.stderr).toMatch(/n1.* 255 .*no such host 127\.0\.0\.1.*echo no such/)
    expect(await home.run(['disk', 'flip', '1', '-c', 'fails'])).toMatchObject({code: 5})
    expect(await home.run(['partition', '1', '-c', 'fails'])).toMatchObject({code: 5})
    expect(await status('fails')).toMatchObject({health: 'HEALTHY'})
    const again = await home.run(['cluster', 'attach', ...address, '-c', 'fails'])
    expect(again.code).toBe(5)
  })

  slow('a secured cluster needs its properties; secrets stay out of arguments and the journal', async () => {
    const up = JSON.parse(
      (await home.ok(...'cluster up -c tls -n 1 --security sasl --new-ports --json'.split(' '))).stdout,
    )
    const file = join(up.dir, 'admin.properties')
    const [, password] = /password="(.*)"/.exec(readFileSync(file, 'utf8')) ?? []
    const attach = ['cluster', 'attach', '-c', 'secured', '--bootstrap-server', `SASL_SSL://${up.bootstrap}`]
    expect((await home.run(attach)).stderr).toContain('--command-config')
    const exec = `kill=echo $COMPOSE_FILE $KAFKA_HEAP_OPTS $MY_TOKEN ${password}; exit 1`
    const env = {COMPOSE_FILE: 'lab.yml', KAFKA_HEAP_OPTS: '-Xmx1g', MY_TOKEN: 'hunter22'}
    expect(await home.run([...attach, '--command-config', file, '--exec', exec], {env})).toMatchObject({code: 0})
    await home.ok('topic', 'create', 't', '-c', 'secured')
    expect((await home.run(['kill', '1', '-c', 'secured'])).stderr).toContain('lab.yml -Xmx1g [hidden] [hidden]')
    const stored = (name: string): string => readFileSync(join(home.clusters, 'secured', name), 'utf8')
    const {pid} = JSON.parse(stored('supervisor.json'))
    expect(execFileSync('ps', ['-ww', '-o', 'args=', '-p', `${pid}`]) + stored('events.jsonl')).not.toContain(password)
  })

  slow('files of a dead node are fetched, shown, and gone when it is started', async () => {
    const fetch = ['--exec', `fetch=cp -r '${join(home.clusters, 'other')}'/node{node}/. {dir}`]
    await home.ok(
      'cluster',
      'attach',
      '--bootstrap-server',
      bootstrap,
      ...verb('kill'),
      ...verb('start'),
      ...fetch,
      '-c',
      'far',
    )
    const fetched = join(home.clusters, 'far', 'fetched', 'n3')
    await home.ok('kill', '3', '-c', 'far')
    expect(existsSync(join(fetched, 'node.json'))).toBe(true)
    expect((await home.ok('wal', 'dump', '3', '--tail', '1', '-c', 'far')).stdout).toContain(
      '/clusters/far/fetched/n3/',
    )
    await home.ok('start', '3', '-c', 'far')
    expect(existsSync(fetched)).toBe(false)
  })
})
