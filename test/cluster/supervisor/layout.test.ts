import {describe, expect, it} from 'vitest'
import type {SelectorRole} from '../../../src/base/contracts/action.ts'
import {lacksOfSize, unmetNeed} from '../../../src/base/contracts/capabilities.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {statusJson} from '../../../src/cli/status-table.ts'
import {buildSnapshot} from '../../../src/cluster/supervisor/cluster-snapshot.ts'
import {create, newSpec, nodeConfigs} from '../../../src/cluster/supervisor/files/plan.ts'
import type {NodeHandle} from '../../../src/cluster/supervisor/processes/node-handle.ts'
import {select} from '../../../src/cluster/supervisor/select.ts'
import {dryRun} from '../../../src/cluster/supervisor/up.ts'
import {nodeOf} from '../../../src/engines/defined/node.ts'
import {kafkaDefinition} from '../../../src/engines/kafka/index.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const dir = tempDir()
const {spec} = await newSpec({name: 'x', engine: 'kafka', nodes: 2, controllers: 3, newPorts: true})
const configs = nodeConfigs(dir, spec, dir)

function status(down: number[], first: Partial<NodeHandle> = {}) {
  const nodes = configs.map(
    config =>
      ({config, state: down.includes(config.node) ? 'killed' : 'up', group: () => undefined}) as unknown as NodeHandle,
  )
  Object.assign(nodes[0], first)
  const cluster = {spec, dir, nodes, voters: nodes.slice(2), journal: {}, losses: {forGood: []}}
  return statusJson(buildSnapshot(cluster as never, 'meta/0', {node: nodes[4], term: 1}, []))
}

describe('two brokers with three separate controllers', () => {
  it('replicate on the brokers, and vote on the controllers', () => {
    expect(spec).toMatchObject({
      voters: [3, 4, 5],
      settings: {'default.replication.factor': 2, 'min.insync.replicas': 1},
    })
    const {members} = nodeOf(kafkaDefinition, configs[0], {dir, options: {}})
    expect(members.flatMap(m => m.roles)).toEqual(['broker', 'broker', 'controller', 'controller', 'controller'])
    expect(status([])).toMatchObject({
      quorum: 2,
      bootstrap: spec.nodes.slice(0, 2).map(n => `127.0.0.1:${n.kafkaPort}`),
      nodes: [{roles: ['broker'], raft: null}, {}, {roles: ['controller'], kafka: null}, {}, {}],
    })
  })

  it.each([
    ['HEALTHY', []],
    ['DEGRADED', [1, 3]],
    ['NO QUORUM', [3, 4]],
    ['DOWN', [1, 2]],
  ])('are %s without %j', (health, down) => {
    expect(status(down).health).toBe(health)
  })

  it('are selected by role', () => {
    const nodes = [1, 2, 3, 4, 5]
    const selected = (role: SelectorRole, voters = [3, 4, 5]) =>
      select(
        {role},
        {nodes, voters, controllers: voters, running: new Set(nodes), leader: 5, group: 'meta/0', leaderless: ''},
        new SeededRandom(1),
      )
    expect([selected('brokers'), selected('controllers'), selected('followers')]).toEqual([
      [1, 2],
      [3, 4, 5],
      [3, 4],
    ])
    expect(() => selected('follower', [5])).toThrowErrorMatchingInlineSnapshot(
      `[ChronikError: --follower selects no node: n5 is the only member of meta/0. Select brokers by id, with --brokers, or with -t TOPIC.]`,
    )
  })

  it('cannot be started again with another layout', async () => {
    create(dir, spec)
    const place = {name: 'x', dir}
    await expect(dryRun({place, nodes: 2, controllers: 3})).resolves.toContainEqual(expect.stringContaining(dir))
    for (const other of [{controllers: 0}, {controllers: 1}, {nodes: 5}])
      await expect(dryRun({place, ...other})).rejects.toMatchObject({
        exitCode: 5,
        message: expect.stringMatching(/x .*2 .*3 /),
      })
  })
})

it('an engine must support the layout', async () => {
  await expect(newSpec({name: 'x', controllers: 1})).rejects.toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: The engine embedded has no separate controllers. Use --engine kafka, or an engine file that sets separateControllers.]`,
  )
  await expect(newSpec({name: 'x', engine: 'kafka', controllers: 7})).rejects.toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: A new cluster of --engine kafka has at most 9 nodes, including its controllers.]`,
  )
})

it.each([
  [3, 0, ['broker-failover', 'failover']],
  [3, 3, ['broker-failover', 'failover']],
  [3, 1, ['broker-failover']],
  [2, 3, []],
])('%i brokers with %i separate controllers offer %j', (brokers, controllers, offered) => {
  const needs = ['broker-failover', 'failover'] as const
  expect(needs.filter(need => !unmetNeed(lacksOfSize(brokers, controllers), [need]))).toEqual(offered)
})

it('a running node that reports no state degrades the cluster', () => {
  const shown = status([], {stateError: {message: 'storage is off', isMistake: false}})
  expect(shown).toMatchObject({
    health: 'DEGRADED',
    nodes: [{detail: expect.stringContaining('storage is off')}, {}, {}, {}, {}],
  })
})
