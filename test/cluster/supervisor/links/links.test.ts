import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {text} from 'node:stream/consumers'
import {expect, it, onTestFinished} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import {freePorts} from '../../../../src/cluster/supervisor/files/ports.ts'
import {Links} from '../../../../src/cluster/supervisor/links/links.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

it('a link whose responses are blocked names that fault, so healing another does not wait for it', async () => {
  const [a, b, c, d] = (await freePorts(4)).map(port => ({host: '127.0.0.1', port}))
  const doors = {listensAbove: 0, opaqueClients: true, more: []}
  const configs = [
    {node: 1, kafka: a, raft: b, doors, peers: [{node: 2}]},
    {node: 2, kafka: c, raft: d, doors, peers: [{node: 1}]},
  ] as unknown as NodeConfig[]
  const links = Links.of(configs, new SeededRandom(1)) as Links
  onTestFinished(() => links.close())
  await links.hold({fault: 'f1', links: [[2, 1]], clientsIn: [], clientsOut: []})
  expect(await links.probe()).toMatchObject([
    {from: 2, to: 1, faults: ['f1']},
    {from: 1, to: 2, faults: ['f1']},
    {from: 'clients', faults: []},
    {from: 'clients', faults: []},
  ])
})

it('an intercepted connection takes the link of its origin, whichever process owns it', async ({skip}) => {
  skip(process.platform !== 'linux', 'Linux only')
  const dir = tempDir()
  const sources: unknown[] = []
  const target = net
    .createServer(socket => {
      sources.push(socket.remoteAddress)
      socket.end('n2')
    })
    .listen(0, '127.0.0.1')
  await once(target, 'listening')
  const [a, b, c, d] = (await freePorts(4)).map(port => ({host: '127.0.0.1', port}))
  const bound = (target.address() as net.AddressInfo).port
  const doors = {listensAbove: 0, opaqueClients: true, more: []}
  const configs = [
    {node: 1, kafka: a, raft: b, doors, peers: [{node: 2}]},
    {node: 2, kafka: c, raft: d, doors: {...doors, listensAbove: bound - d.port}, peers: [{node: 1}]},
  ] as unknown as NodeConfig[]
  const routesFile = join(dir, 'routes')
  const links = Links.of(configs, new SeededRandom(1), {routesFile}) as Links
  onTestFinished(() => {
    links.close()
    target.close()
  })
  const routes = readFileSync(routesFile)
  expect([18, 20, 22].map(at => routes.readUInt16BE(at))).toEqual([2, bound, d.port])
  await expect(text(net.connect(d.port, '127.4.0.1'))).rejects.toMatchObject({code: 'ECONNREFUSED'})
  await links.up(2)
  for (const host of ['127.4.0.1', '127.6.0.1']) expect(await text(net.connect(d.port, host))).toBe('n2')
  await text(net.connect({host: '127.4.0.1', port: d.port, localAddress: '127.0.0.2'}))
  expect(sources).toEqual(['127.0.0.1', '127.0.0.1', '127.0.0.2'])

  await links.hold({fault: 'f1', links: [[1, 2]], clientsIn: [], clientsOut: []})
  await expect(text(net.connect(d.port, '127.4.0.1'))).rejects.toMatchObject({code: 'ECONNREFUSED'})
  expect(await text(net.connect(d))).toBe('n2')
  await links.release('f1')
  expect(await text(net.connect(d.port, '127.4.0.1'))).toBe('n2')
})

it('a partition cuts short connections to a port without a proxy, and is confirmed by one', async ({skip}) => {
  skip(process.platform !== 'linux', 'Linux only')
  const dir = tempDir()
  const program = `const server = net.createServer(socket => socket.end('n2'))
    server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`
  const node = spawn(process.execPath, ['-e', program], {stdio: ['ignore', 'pipe', 'inherit']})
  const [a, b, c, d] = (await freePorts(4)).map(port => ({host: '127.0.0.1', port}))
  const doors = {listensAbove: 0, opaqueClients: true, more: []}
  const configs = [
    {node: 1, kafka: a, raft: b, doors, peers: [{node: 2}]},
    {node: 2, kafka: c, raft: d, doors, peers: [{node: 1}]},
  ] as unknown as NodeConfig[]
  const routesFile = join(dir, 'routes')
  const links = Links.of(configs, new SeededRandom(1), {routesFile}) as Links
  onTestFinished(() => {
    links.close()
    node.kill()
  })
  const unnamed = Number((await once(node.stdout, 'data'))[0])
  links.setProcesses(() => [{node: 2, pid: node.pid as number}])
  await links.up(2)

  const hold = {fault: 'f1', links: [[1, 2] as [number, number]], clientsIn: [], clientsOut: []}
  await links.hold(hold)
  const routes = readFileSync(routesFile)
  const [to, port, proxyPort] = [6, 4, 2].map(back => routes.readUInt16BE(routes.length - back))
  expect([to, port]).toEqual([2, unnamed])
  expect(await links.probe(hold)).toMatchObject([{bypassed: true}])
  const cut = net.connect(proxyPort, '127.4.0.1').on('error', () => undefined)
  await once(cut.resume(), 'connect')
  await expect.poll(() => links.probe(hold)).toMatchObject([{seen: 'cut'}])
  await Promise.all([links.release('f1'), once(cut, 'close')])
  expect(cut.bytesRead).toBe(0)
  expect(await text(net.connect(proxyPort, '127.4.0.1'))).toBe('n2')
})
