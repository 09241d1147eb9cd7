import {tmpdir} from 'node:os'
import {describe, expect, it, onTestFinished} from 'vitest'
import type {AttachedOptions} from '../../../src/base/contracts/attached.ts'
import {describeLeader, describeQuorum} from '../../../src/base/contracts/describe-quorum.ts'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {attachedConfigs, attachedSpec} from '../../../src/cluster/supervisor/attached/attached.ts'
import {withSeparateControllers} from '../../../src/cluster/supervisor/attached/controllers.ts'
import {invalidField} from '../../../src/cluster/supervisor/files/spec-schema.ts'
import {type BootstrapAddress, discover} from '../../../src/engines/attached/discover.ts'
import {commandEnvironment, targetsIn} from '../../../src/engines/attached/environment.ts'
import {attached} from '../../../src/engines/attached/index.ts'
import {type Answers, fakeBroker} from '../../helpers/fake-broker.ts'

const host = '127.0.0.1'
const voters = (lastFetch: Record<number, number>): Answers => {
  const currentVoters = Object.entries(lastFetch).map(([id, ms]) => ({replicaId: Number(id), lastFetchTimestamp: ms}))
  return {DescribeQuorum: () => ({topics: [{partitions: [{leaderId: currentVoters[0].replicaId, currentVoters}]}]})}
}

/** Broker 1 of a Kafka cluster, which lists only itself in Metadata. */
async function discovered(responses: Answers, replicaNodes = [1], more: BootstrapAddress[] = []) {
  const topics = [{name: 't', partitions: [{replicaNodes}]}]
  const apis = [3, 18, 55, 64, ...(responses.DescribeCluster ? [60] : []), ...(responses.DescribeConfigs ? [32] : [])]
  const broker = await fakeBroker({Metadata: at => ({brokers: [{nodeId: 1, ...at}], topics}), ...responses}, apis)
  const {nodes, runs: _, ...rest} = await discover([broker.at, ...more], 20_000).finally(broker.close)
  return {others: nodes.slice(1), ...rest}
}

describe('a broker that is down when its cluster is attached', () => {
  const unknown = {node: 2, host, port: 0}

  it('is found as a fenced broker, with its address', async () => {
    const DescribeCluster = () => ({brokers: [{brokerId: 2, host, port: 7, isFenced: true}]})
    expect(await discovered({...voters({1: 9_000, 2: 9_000}), DescribeCluster})).toEqual({
      others: [{...unknown, port: 7}],
    })
  })

  it('is found as a replica, and the user may give its address', async () => {
    expect(await discovered(voters({9: 9_000}), [1, 2])).toEqual({others: [unknown], separateControllers: true})
    expect((await discovered(voters({9: 9_000}), [1, 2], [{broker: 2, host, port: 7}])).others[0].port).toBe(7)
  })

  it('is found as a silent voter, unless the controllers are separate', async () => {
    expect(await discovered(voters({1: 9_000, 2: 1_000}))).toEqual({others: [unknown]})
    expect(await discovered(voters({1: 9_000, 2: 8_900}))).toEqual({others: [], separateControllers: true})
    expect(await discovered(voters({8: 9_000, 9: 1_000}))).toEqual({others: [], separateControllers: true})
  })

  it('gets no command with a guessed address, and is watched once the others list it', async () => {
    const back = await fakeBroker({Metadata: () => ({})})
    const other = await fakeBroker({Metadata: () => ({brokers: [{nodeId: 2, ...back.at}]})})
    const options = {nodes: [{node: 1, ...other.at}, unknown], exec: {start: 'echo {port}'}, cwd: tmpdir()}
    const spec = attachedSpec('x', options)
    const cluster = {dir: tmpdir(), options: {attached: options}}
    const [, config] = attachedConfigs(cluster.dir, spec, options)
    expect(invalidField(spec)).toBeUndefined()
    await expect(attached.run('start', config, cluster, {})).rejects.toThrow('2@HOST:PORT')
    const incarnation = {pid: 0, logFile: '', logFrom: 0, reportState: () => undefined, changed: () => undefined}
    const monitor = attached.monitor(config, incarnation, cluster)
    onTestFinished(() => {
      for (const open of [monitor, back, other]) open.close()
    })
    await monitor.ready
    expect((await attached.run('start', config, cluster, {})).output).toBe(`${back.at.port}\n`)
  })
})

describe('an attached cluster with separate controllers', () => {
  const seen = (groups: object[], uptimeMs: number) => {
    const nodes = [
      {id: 1, state: 'up', uptimeMs, live: {groups}},
      {id: 2, state: 'killed'},
    ]
    const s = withSeparateControllers({
      leader: 0,
      nodes,
      attached: {separateControllers: true, shift: 1},
    } as ClusterSnapshot)
    return [s.health, describeLeader(s), describeQuorum(s)]
  }

  it('is recognised by process.roles while the controllers are down', async () => {
    const DescribeConfigs = () => ({results: [{configs: [{name: 'process.roles', value: 'broker'}]}]})
    const found = await discovered({DescribeQuorum: () => ({errorCode: 7}), DescribeConfigs})
    expect(found.separateControllers).toBe(true)
  })

  it('counts controllers for the quorum, not brokers', () => {
    expect(seen([{leader: 8, term: 4, voters: [8, 9, 10]}], 60_000)).toEqual([
      'DEGRADED',
      'controller 7 leads, term 4',
      'quorum 2 of 3 (controllers: 7 8 9)',
    ])
  })

  it('has no leader once the controllers have had time to respond', () => {
    expect(seen([], 1_000)[0]).toBe('DEGRADED')
    expect(seen([], 60_000)).toEqual(['NO LEADER', undefined, 'quorum unknown'])
  })
})

it('a quorum that the user may not describe is not a quorum without a leader', async () => {
  expect(await discovered({DescribeQuorum: () => ({errorCode: 31})})).toEqual({others: [], quorumDenied: true})
})

it('--exec keeps the Docker daemon of the attach, and takes other variables from the current shell', () => {
  const targets = targetsIn({DOCKER_CONTEXT: 'lab', AWS_SESSION_TOKEN: 'old'})
  expect(commandEnvironment({DOCKER_HOST: 'prod', AWS_SESSION_TOKEN: 'new'}, {targets} as AttachedOptions)).toEqual({
    DOCKER_CONTEXT: 'lab',
    AWS_SESSION_TOKEN: 'new',
  })
})
