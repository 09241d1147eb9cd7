import {readFileSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {createNodeFolder} from '../../src/cluster/supervisor/files/plan.ts'
import {portsOfNewNode} from '../../src/cluster/supervisor/files/ports.ts'
import {type ClusterSpec, readSpec, writeSpec} from '../../src/cluster/supervisor/files/spec.ts'
import {Home} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'
import {statesIn} from '../helpers/logged-states.ts'

const home = new Home()
const {dir, refusal, snapshot} = commandsOf(home)
const produced: string[] = []

async function produce(value: string): Promise<void> {
  expect((await home.run(['produce', 'orders', '--acks', 'all'], {input: `${value}\n`})).code).toBe(0)
  produced.push(value)
}

async function expectHealthyWithAllRecords(): Promise<void> {
  const {stdout} = await home.ok('consume', 'orders', '--from-beginning', '--max', String(produced.length))
  expect(stdout.trim().split('\n').sort()).toEqual([...produced].sort())
  expect((await snapshot()).health).toBe('HEALTHY')
}

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports')
  await home.ok('topic', 'create', 'orders', '--partitions', '2')
  await produce('one')
}, 60_000)
afterAll(() => home.remove(), 60_000)

describe('members of a cluster from the command line', {timeout: 90_000}, () => {
  it('remove: with a replica for which there is no other place it is refused, and says what to type', async () => {
    expect(await refusal('cluster remove 2')).toMatchObject({
      code: 'CHRONIK_NO_PLACE',
      exitCode: 5,
      message: expect.stringContaining('orders/0 orders/1'),
      next: expect.stringContaining('cluster add'),
    })
    expect((await snapshot()).nodes.map(n => n.id)).toEqual([1, 2, 3])
  })

  it('a node that comes back with an empty disk is refused by the others, until it is replaced', async () => {
    await home.ok('kill', '3')
    rmSync(join(dir, 'node3'), {recursive: true})
    expect(await home.run(['start', '3'])).toMatchObject({
      code: 4,
      stderr: expect.stringContaining('cluster replace 3'),
    })
    expect((await snapshot()).nodes[2].state).toBe('refused')
    await produce('two')
    expect(await home.run(['cluster', 'replace', '3'])).toMatchObject({code: 2, stdout: ''})
    await home.ok('cluster', 'replace', '3', '--yes')
    await produce('three')
    await expectHealthyWithAllRecords()
  })

  it('up finishes an adding that the end of the supervisor cut off; then the leader hands over and is removed', async () => {
    await home.ok('cluster', 'down')
    // What `add` leaves when its supervisor is killed before anybody was told of the node.
    const spec = readSpec(dir) as ClusterSpec
    const node = {id: 4, directoryId: 'd'.repeat(32), ...(await portsOfNewNode(spec)), joining: true as const}
    createNodeFolder(dir, spec.clusterId, node)
    writeSpec(dir, {...spec, voters: [1, 2, 3], nodes: [...spec.nodes, node], lastNodeId: 4})
    expect((await home.ok('cluster', 'up')).stderr).toContain('n4')
    const {leader, nodes} = await snapshot()
    expect(nodes[3]).toMatchObject({id: 4, state: 'up'})
    expect(readSpec(dir)?.nodes.at(-1)).not.toHaveProperty('joining')

    const log = () => readFileSync(join(dir, `node${leader}.log`), 'utf8')
    const {length} = log()
    await home.ok('cluster', 'remove', `${leader}`)
    expect(statesIn(log().slice(length)).join()).toMatch(/handed over its leaderships.*changed members/)
    await produce('four')
    await expectHealthyWithAllRecords()
  })
})
