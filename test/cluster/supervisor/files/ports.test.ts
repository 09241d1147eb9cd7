import {writeFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, describe, expect, it, vi} from 'vitest'
import {newSpec} from '../../../../src/cluster/supervisor/files/plan.ts'
import {
  claimPorts,
  freePorts,
  needPorts,
  newPorts,
  portsOfNewNode,
} from '../../../../src/cluster/supervisor/files/ports.ts'
import {type ClusterSpec, readSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {portOwner} from '../../../../src/cluster/supervisor/processes/port-owner.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const servers: net.Server[] = []
afterEach(async () => {
  await Promise.all(servers.splice(0).map(s => new Promise(done => s.close(done))))
})

const listen = (port: number, host: string) =>
  new Promise<void>((resolve, reject) => {
    const server = net.createServer()
    server.once('error', reject)
    servers.push(server)
    server.listen(port, host, resolve)
  })

/** A base whose six ports are free now. */
async function freeBase(): Promise<number> {
  for (;;) {
    const [base] = await freePorts(1)
    if (base < 65_000 && base > 1_100) {
      try {
        await newSpec({name: 'x', basePort: base})
        return base
      } catch {
        // Taken: draw again.
      }
    }
  }
}

describe('ports', () => {
  it('free ones lie below those that systems give to the ends of connections, and are all different', async () => {
    const ports = await freePorts(50)
    expect(new Set(ports).size).toBe(50)
    expect(ports.filter(p => p < 20_000 || p >= 32_768)).toEqual([])
    for (const port of ports.slice(0, 3)) await listen(port, '127.0.0.1')
  })

  it('one that is in use is told with its node, its use and its owner, before anything exists; exit 4', async () => {
    const base = await freeBase()
    await listen(base + 101, '127.0.0.1')
    await expect(newSpec({name: 'x', basePort: base})).rejects.toMatchObject({
      code: 'CHRONIK_PORT_IN_USE',
      exitCode: 4,
      message: expect.stringMatching(`${base + 101}.*n2, raft.*${process.pid}`),
      next: 'chronik cluster up --base-port 19092',
    })
  })

  it('one that every address of the machine listens on is in use; one of ::1 alone is not ours', async () => {
    const base = await freeBase()
    await listen(base, '0.0.0.0')
    await expect(newSpec({name: 'x', basePort: base})).rejects.toMatchObject({exitCode: 4})
    const other = await freeBase()
    try {
      await listen(other, '::1')
    } catch {
      return
    }
    expect((await newSpec({name: 'x', basePort: other})).spec.nodes[0].kafkaPort).toBe(other)
  })

  it('ports that a cluster remembers are looked at together, before its first node starts', async () => {
    const {spec} = await newSpec({name: 'x', newPorts: true})
    await needPorts(spec, 0)
    await listen(spec.nodes[2].raftPort, '127.0.0.1')
    await expect(needPorts(spec, 0)).rejects.toMatchObject({
      exitCode: 4,
      message: expect.stringMatching(`${spec.nodes[2].raftPort}.*n3, raft`),
    })
    expect(new Set(spec.nodes.flatMap(n => [n.kafkaPort, n.raftPort])).size).toBe(6)
  })

  it('those that end above 65535, and a specification that gives one twice or 0, are refused', async () => {
    await expect(newSpec({name: 'x', basePort: 65_500})).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringMatching(/65500.*65535/),
    })
    const dir = tempDir()
    const {spec} = await newSpec({name: 'x', newPorts: true})
    const [first] = spec.nodes
    writeFileSync(
      join(dir, 'cluster.json'),
      JSON.stringify({...spec, nodes: [first, {...spec.nodes[1], raftPort: first.kafkaPort}]}),
    )
    expect(() => readSpec(dir)).toThrow(`${first.kafkaPort}`)
    writeFileSync(join(dir, 'cluster.json'), JSON.stringify({...spec, nodes: [{...first, raftPort: 0}]}))
    expect(() => readSpec(dir)).toThrow('nodes.0.raftPort')
  })

  it('a port that cannot be listened on for another reason is told with that reason', async () => {
    const {spec} = await newSpec({name: 'x', newPorts: true})
    vi.spyOn(net, 'createServer').mockImplementation(() => {
      const server = new net.Server()
      server.listen = () => {
        setImmediate(() => server.emit('error', Object.assign(new Error('no'), {code: 'EACCES'})))
        return server
      }
      return server
    })
    await expect(needPorts(spec, 0)).rejects.toMatchObject({
      exitCode: 4,
      message: expect.stringMatching(`${spec.nodes[0].kafkaPort}.*n1, kafka.*EACCES`),
    })
  })

  it('a cluster keeps the ports of its dead nodes: no other one is given them', async () => {
    let spec: ClusterSpec
    let beside: ClusterSpec
    let next: number
    // Again when something else listens on the port behind the last one.
    do {
      spec = (await newSpec({name: 'x', basePort: await freeBase()})).spec
      next = spec.nodes[0].kafkaPort
      beside = {...spec, nodes: [{...spec.nodes[0], kafkaPort: next - 1, raftPort: next - 3}]}
    } while ((await portsOfNewNode(beside)).kafkaPort !== next)
    claimPorts(spec)
    expect((await portsOfNewNode(beside)).kafkaPort).not.toBe(next)
    // By its own supervisor each is listened on as ever.
    await needPorts(spec, 0)
  })

  it('clusters that look for a block at the same moment get one each', async () => {
    const of = {kafka: await freeBase(), raftOffset: 100, step: 1, more: []}
    const blocks = await Promise.all([1, 2, 3].map(() => newPorts(3, {}, of, [])))
    expect(new Set(blocks.flatMap(block => block.kafka)).size).toBe(9)
  })

  it('the owner of a port is found by number; a port that nobody listens on has none', async () => {
    const [port] = await freePorts(1)
    expect(portOwner(port)).toBeUndefined()
    await listen(port, '127.0.0.1')
    expect(portOwner(port)?.pid).toBe(process.pid)
  })
})
