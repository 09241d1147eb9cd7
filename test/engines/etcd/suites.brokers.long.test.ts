// Real etcd clusters. Installs the newest release, which needs Go. suites.brokers.test.ts is the short run of CI.

import {cpSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeAll, beforeEach, expect} from 'vitest'
import type {EngineNode} from '../../../src/engines/api.ts'
import {etcdCalls} from '../../../src/engines/etcd/calls/index.ts'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {findProgram, installProgram} from '../../../src/engines/go-program.ts'
import type {Report} from '../../../src/report/report.ts'
import {compare, flatten} from '../../../src/workloads/generated/differences.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {expectIntact} from '../../helpers/intact-files.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {runEtcd} from './real-etcd.ts'

const slow = sampledTests()

const ENGINE = `--engine etcd@${ETCD.latest}`
const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => void (await installProgram(ETCD, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

slow(
  'serves the commands through a failover and membership changes',
  async () => {
    await home.typed(`cluster up --new-ports ${ENGINE}`)
    expect(await home.rows('load --rate 50/s --for 2s')).toMatchObject([{missing: 0}])
    await home.typed('kill --leader')
    await home.typed('start')
    for (const change of ['add', 'remove 1', 'replace 2 --yes']) await home.typed(`cluster ${change}`)
    expect((await home.typed('hardstate')).match(/^n\d(?=.* (same|ahead))/gm)).toEqual(['n2', 'n3', 'n4'])
    expectIntact(await home.rows('wal verify'))
    const pairs = await home.rows<{verdict: string}>('wal diff')
    expect(pairs.length).toBeGreaterThan(0)
    expect(pairs.filter(({verdict}) => verdict !== 'same' && verdict !== 'behind')).toEqual([])
    expect(await home.typed('link ls --json')).not.toContain('bypassed')
  },
  5 * MINUTES,
)

for (const suite of ['network', 'power-loss'])
  slow(`passes ${suite}`, () => home.typed(`verify ${suite} ${ENGINE}`), 5 * MINUTES)

slow(
  'fails network with serializable reads',
  async () => {
    const report = await home.typed(`verify network ${ENGINE} --set consistency=serializable --fail-fast --json`, {
      exitCode: 1,
    })
    const checks = (JSON.parse(report) as Report).steps.flatMap(step => step.checks)
    expect(checks).toContainEqual(expect.objectContaining({check: 'workload-kv', result: 'fail'}))
  },
  5 * MINUTES,
)

slow(
  'reads the same state after a kill, and each loss of an older directory',
  async () => {
    const options = {release: ETCD.latest}
    const etcd = await etcdCalls(options)
    const signal = AbortSignal.timeout(2 * MINUTES)
    const scope = {name: 's', ownsServer: true, nodes: 1, memory: new Map(), signal, record() {}}
    const stateAfter = async (dir: string, steps: Record<string, object> = {}) => {
      let state = {}
      await runEtcd(findProgram(ETCD, options), join(home.dir, dir), async (_, port) => {
        const node = {listen: {client: {host: '127.0.0.1', port}}, options, settings: {}} as EngineNode
        const client = await etcd.connect(node, {running: [node], signal})
        const calls = typeof etcd.calls === 'function' ? await etcd.calls(client) : etcd.calls
        for (const [name, args] of Object.entries(steps)) {
          const call = calls.find(one => one.name === name) ?? expect.fail(name)
          expect(await call.make(client, args, scope), name).toBeUndefined()
        }
        state = flatten(await etcd.state(client, scope, {signal}))
        etcd.close?.(client)
      })
      return state
    }
    await stateAfter('new', {Put: {key: 's/a', value: 'v1'}})
    cpSync(join(home.dir, 'new'), join(home.dir, 'old'), {recursive: true})
    const before = await stateAfter('new', {
      LeaseGrant: {ID: 1, TTL: 3600},
      Put: {key: 's/a', value: 'v2', lease: 1},
      UserAdd: {name: 's-u1', password: 'first'},
      RoleAdd: {name: 's-r1'},
      Alarm: {action: 'ACTIVATE', alarm: 'NOSPACE', memberID: 0},
    })
    const changed = async (dir: string) => {
      const {differences} = compare(before, await stateAfter(dir), etcd.ignored ?? [], 'kill')
      // Each start of this test has other ports.
      const paths = differences.map(({path}) => path).filter(path => path !== 'server/members/infra/clientURLs')
      return [...new Set(paths.map(path => path.split('/')[0]))].sort()
    }
    expect(await changed('new')).toEqual([])
    expect(await changed('old')).toEqual(['events', 'history', 'keys', 'leases', 'roles', 'server', 'users'])
  },
  2 * MINUTES,
)
