import {describe, expect, it} from 'vitest'
import {createNodeFolder} from '../../src/cluster/supervisor/files/plan.ts'
import {portsOfNewNode} from '../../src/cluster/supervisor/files/ports.ts'
import {type ClusterSpec, readSpec, writeSpec} from '../../src/cluster/supervisor/files/spec.ts'
import {consumed, folder, home, produced, status} from './cluster-members.setup.ts'

describe('members of a cluster from the command line', {timeout: 90_000}, () => {
  it('up: an adding that the end of the supervisor cut off is finished, and said', async () => {
    await home.ok('cluster', 'down')
    // What `add` leaves when its supervisor is killed before anybody was told of the node.
    const spec = readSpec(folder()) as ClusterSpec
    const id = Math.max(...spec.nodes.map(n => n.id)) + 1
    const node = {id, directoryId: 'd'.repeat(32), ...(await portsOfNewNode(spec)), joining: true as const}
    createNodeFolder(folder(), spec.clusterId, node)
    writeSpec(folder(), {...spec, voters: spec.nodes.map(n => n.id), nodes: [...spec.nodes, node], lastNodeId: id})
    const {stderr} = await home.ok('cluster', 'up')
    expect(stderr).toContain(`Finished adding n${id}.\n`)
    const {nodes} = JSON.parse((await home.ok('cluster', 'status', '--json')).stdout)
    expect(nodes.map((n: {id: number; state: string}) => [n.id, n.state])).toContainEqual([id, 'up'])
    expect(readSpec(folder())?.nodes.at(-1)).not.toHaveProperty('joining')
    expect((await status()).health).toBe('HEALTHY')
    expect(await consumed()).toEqual([...produced].sort())
  })
})
