import {execFileSync} from 'node:child_process'
import {readFileSync, rmSync, truncateSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterEach, beforeAll, beforeEach, describe, expect} from 'vitest'
import {cacheDir} from '../../../src/engines/releases.ts'
import type {Report} from '../../../src/report/report.ts'
import {verdictsOf} from '../../../src/report/report.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {requireKafka} from '../../helpers/installed-kafka.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {ENGINES, expectFullRecovery} from '../every-engine.ts'

beforeAll(requireKafka)

const slow = sampledTests()

// Most of a suite's time goes to starting JVMs, which takes several times as long on a busy machine.
describe('real Apache Kafka', {timeout: 1_200_000}, () => {
  let home: Home
  beforeEach(() => {
    home = new Home()
  })
  afterEach(async () => {
    await home.remove()
  })

  // Kafka, and the archive of its classes, are those of the user.
  const chronik = (...args: string[]) => home.run(args, {env: {XDG_CACHE_HOME: dirname(cacheDir())}})
  const report = (out: string): Report => JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  const javas = (): string[] =>
    execFileSync('ps', ['-eo', 'args'], {encoding: 'utf8'})
      .split('\n')
      .filter(line => line.includes('kafka.Kafka') && line.includes(home.dir) && !line.includes('chronik-guard'))

  slow('verify recovery passes in full', () => expectFullRecovery(ENGINES.kafka))

  slow('verify restart reports the settings that a recreated topic gets back, and nothing else', async () => {
    const run = await chronik(
      'verify',
      join(projectRoot, 'examples/findings/kafka-stale-retention.ts'),
      '--engine',
      'kafka@4.4.0',
    )
    expect(run.code, run.stdout + run.stderr).toBe(1)
    expect([...new Set(run.stdout.match(/(?<=-t1\/)[\w./]+\w/g))]).toEqual(['configs/retention.ms'])
  })

  slow('verify transactions passes: the leaders of its partitions are found', async () => {
    const run = await chronik('verify', 'transactions', '--engine', 'kafka')
    expect(run.stdout).toMatch(/EndTxn.* hazard.*\nPASS .*KIP-890/)
    expect(run.code, run.stdout).toBe(0)
  })

  slow('verify power-loss: what was acknowledged is lost when all lose their power, unless it was synced', async () => {
    const out = join(home.dir, 'power-loss')
    const run = await chronik('verify', 'power-loss', '--engine', 'kafka', '--out', out)
    // All of them, unless the machine was so slow that the system had written some back.
    const lost = {permitted: true, summary: expect.stringMatching(/ 2,000 .*flush\.messages=1/)}
    const steps = report(out).steps.map(({checks}) => checks.map(v => v.loss ?? v.result))
    // Each step checks its history, and then compares the replicas.
    const intact = ['pass', 'pass']
    expect(steps).toEqual([intact, intact, [lost, 'pass'], intact])
    expect(run.stdout).toMatch(/^LOST +3 .*^LOST: .* 8,000/ms)
    expect(run.code).toBe(0)
  })

  slow(
    'damage that Kafka goes on from fails: a vote forgotten or set back, entries cut and fetched again, metadata lost',
    async () => {
      const out = join(home.dir, 'damage')
      const lab = join(projectRoot, 'test/labs/user-labs/kafka-damage.ts')
      const run = await chronik('verify', lab, '--engine', 'kafka', '--out', out)
      expect(run.code).toBe(1)
      const failed = verdictsOf(report(out)).filter(v => v.result === 'fail')
      expect(failed.map(v => v.check)).toEqual([
        'hard-state-recovered',
        'hard-state-recovered',
        'entries-recovered',
        'persisted-state-kept',
      ])
      expect(failed[2].lines.map(({text}) => text).join('\n')).toMatch(/0+\.log@\d+/)
    },
  )

  slow('it has the features of its release; start and status tell what its nodes have lost', async () => {
    const said = async (...args: string[]) => (await chronik(...args, '-c', 'hurt')).stdout
    const file = (node: number, name: string) => join(home.clusters, `hurt/node${node}/data/__cluster_metadata-0`, name)
    await said('cluster', 'up', '--engine', 'kafka', '--new-ports')
    expect(await said('wal', 'dump', '1')).toContain('eligible.leader.replicas.version')
    await said('kill', '--all')
    expect(await said('start')).not.toContain('LOST')
    await said('kill', '2')
    rmSync(file(2, 'quorum-state'))
    expect(await said('start')).toMatch(/n2 .*LOST/)
    await said('kill', '--all')
    for (const node of [1, 2, 3]) truncateSync(file(node, '00000000000000000000.log'), 1_000)
    await said('start')
    expect(await said('status')).toMatch(/DEGRADED.*LOST/s)
    await said('cluster', 'purge', '--yes')
  })

  slow(
    'verify recovery goes through on a Kafka that the lab was only told of; what it cannot show is n/a',
    async () => {
      const up = await chronik('cluster', 'up', '-c', 'far', '--engine', 'kafka', '--new-ports', '--json')
      expect(up.code).toBe(0)
      const far = join(home.clusters, 'far')
      const program = `'${process.execPath}' '${join(projectRoot, 'bin/run.js')}'`
      const exec = {
        kill: `${program} kill {node} -c far`,
        stop: `${program} stop {node} -c far`,
        start: `${program} start {node} -c far --timeout 55s`,
        fetch: `cp -r '${far}'/node{node}/. {dir}`,
      }
      const told = [
        ...Object.entries(exec).flatMap(([verb, command]) => ['--exec', `${verb}=${command}`]),
        ...[1, 2, 3].flatMap(n => ['--node-log', `${n}=${join(far, `node${n}.log`)}`]),
      ]
      await home.ok(
        'cluster',
        'attach',
        '--bootstrap-server',
        JSON.parse(up.stdout).bootstrap[0],
        ...told,
        '-c',
        'seen',
      )
      const out = join(home.dir, 'attached')
      const run = await chronik('verify', 'recovery', '-c', 'seen', '--yes', '--out', out)
      expect(run.code, run.stdout).toBe(0)
      const all = verdictsOf(report(out))
      expect(all.filter(v => v.result === 'fail')).toEqual([])
      expect(new Set(all.flatMap(v => (v.lacks === 'per-node-state' ? v.check : [])))).toEqual(
        new Set(['term-monotonic', 'vote-kept', 'commit-monotonic']),
      )
      await home.ok('cluster', 'purge', '-c', 'seen', '--yes')
      await home.ok('cluster', 'purge', '-c', 'far', '--yes')
    },
  )

  slow(
    'a node is cut off, another leads and takes writes; a slow link is slow both ways; healed, all follow',
    async () => {
      const ok = async (...args: string[]): Promise<string> => {
        const {code, stdout, stderr} = await chronik(...args, '-c', 'cut')
        expect(code, `${args.join(' ')}\n${stderr}`).toBe(0)
        return stdout
      }
      await ok('cluster', 'up', '--engine', 'kafka', '--new-ports')
      await ok('topic', 'create', 'orders')
      await ok('partition', '--leader')
      const links = (await ok('link', 'ls', '--json')).split('\n').filter(Boolean)
      expect(links.filter(l => JSON.parse(l).seen === 'cut')).toHaveLength(4)
      expect((await home.run(['produce', 'orders', '-c', 'cut'], {input: 'one\ntwo\n'})).code).toBe(0)
      await ok('heal')
      await ok('link', 'set', '1:2', '--latency', '300ms')
      expect(JSON.parse(await ok('fault', 'ls', '--json'))).toMatchObject({state: 'in force'})
      await ok('heal')
      const read = await ok('consume', 'orders', '--from-beginning', '--max', '2')
      expect(read.split('\n').filter(Boolean).sort()).toEqual(['one', 'two'])
      await ok('cluster', 'purge', '--yes')
    },
  )

  slow('a supervisor that is killed takes its Java processes with it, a stopped one too', async () => {
    const up = await chronik('cluster', 'up', '-c', 'k', '--engine', 'kafka', '--new-ports', '--json')
    expect(up.code).toBe(0)
    expect(javas()).toHaveLength(3)
    const states = await home.ok('hardstate', '-c', 'k')
    expect(states.stdout.match(/quorum-state@0 {2}term \d+ vote (\d|none) commit \d+ +same, leader \d/g)).toHaveLength(
      3,
    )
    await home.ok('cluster', 'attach', '--bootstrap-server', JSON.parse(up.stdout).bootstrap[2], '-c', 'seen')
    const seen = JSON.parse((await home.ok('status', '-c', 'seen', '--json')).stdout)
    expect(seen).toMatchObject({health: 'HEALTHY', group: '__cluster_metadata/0'})
    expect(seen.leader).toBe(JSON.parse((await home.ok('status', '-c', 'k', '--json')).stdout).leader)
    await home.ok('cluster', 'purge', '-c', 'seen', '--yes')
    await home.ok('pause', '2', '-c', 'k')
    const {pid} = JSON.parse(readFileSync(join(home.clusters, 'k', 'supervisor.json'), 'utf8'))
    process.kill(pid, 'SIGKILL')
    const deadline = Date.now() + 5_000
    while (javas().length > 0 && Date.now() < deadline) await new Promise(resolve => setTimeout(resolve, 50))
    expect(javas()).toEqual([])
    await home.ok('cluster', 'purge', '-c', 'k', '--yes')
  })
})
