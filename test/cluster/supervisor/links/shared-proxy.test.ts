import {execFile} from 'node:child_process'
import {once} from 'node:events'
import net from 'node:net'
import {networkInterfaces} from 'node:os'
import {afterEach, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {Diallers} from '../../../../src/cluster/supervisor/links/diallers.ts'
import {Relay} from '../../../../src/cluster/supervisor/links/relay.ts'
import {type Dialler, SharedProxy} from '../../../../src/cluster/supervisor/links/shared-proxy.ts'
import {whoDialled} from '../../../../src/cluster/supervisor/processes/port-owner.ts'
import {until} from '../../../helpers/nodes.ts'

const closing: Array<() => void> = []
afterEach(() => {
  for (const close of closing.splice(0)) close()
})

async function server(response: string): Promise<number> {
  const listening = net.createServer(socket => {
    socket.on('error', () => undefined)
    socket.on('data', () => socket.write(response))
  })
  listening.listen(0, '127.0.0.1')
  await once(listening, 'listening')
  closing.push(() => listening.close())
  return (listening.address() as net.AddressInfo).port
}

async function freePort(): Promise<number> {
  const held = net.createServer().listen(0, '127.0.0.1')
  await once(held, 'listening')
  const {port} = held.address() as net.AddressInfo
  held.close()
  await once(held, 'close')
  return port
}

/** What comes back for a question; `over` when the connection ended without an answer. */
function asked(socket: net.Socket): Promise<string> {
  closing.push(() => socket.destroy())
  return new Promise(resolve => {
    socket.on('error', () => resolve('over'))
    socket.on('close', () => resolve('over'))
    socket.on('data', bytes => resolve(bytes.toString()))
    socket.write('?')
  })
}

describe('a door', () => {
  it('takes each to its own relay, by who dials; who has none is let go', async () => {
    const at = {host: '127.0.0.1', port: await freePort()}
    const to = {host: '127.0.0.1', port: await server('here')}
    let dialler: Dialler = 2
    const door = new SharedProxy(at, async () => dialler)
    const [two, clients] = ([2, 'clients'] as const).map(who => new Relay(door.for(who), to, new SeededRandom(1)))
    closing.push(
      () => two.close(),
      () => clients.close(),
    )
    await Promise.all([two.up(), clients.up()])
    expect(await asked(net.connect(at))).toBe('here')
    expect([two.forth.passedBytes, clients.forth.passedBytes]).toEqual([1, 0])
    // The lab looks through the eyes of another one.
    expect(await asked(clients.dial())).toBe('here')
    expect([two.forth.passedBytes, clients.forth.passedBytes]).toEqual([1, 1])

    two.forth.cut = true
    await two.changed()
    void asked(net.connect(at))
    await until(async () => (two.forth.swallowedBytes > 0 ? true : undefined), {what: 'swallowed', withinMs: 20_000})
    dialler = 'clients'
    expect(await asked(net.connect(at))).toBe('here')
    dialler = 3
    expect(await asked(net.connect(at))).toBe('over')
  })

  it('waits for a target that is not there yet, when it is patient', async () => {
    const at = {host: '127.0.0.1', port: await freePort()}
    const to = {host: '127.0.0.1', port: await freePort()}
    const relay = new Relay(new SharedProxy(at, async () => 1).for(1), to, new SeededRandom(1), {waitsForPeer: true})
    closing.push(() => relay.close())
    await relay.starting()
    const response = asked(net.connect(at))
    await until(async () => (relay.connections === 1 ? true : undefined), {what: 'let in', withinMs: 20_000})
    const late = net.createServer(socket => socket.end('late')).listen(to.port, to.host)
    closing.push(() => late.close())
    expect(await response).toBe('late')
  })

  it('takes an intercepted connection to ::1 to a target that listens only there', async ({skip}) => {
    const addresses = Object.values(networkInterfaces()).flat()
    skip(process.platform !== 'linux' || !addresses.some(one => one?.address === '::1'), 'needs Linux with IPv6')
    const at = {host: '127.0.0.1', port: await freePort()}
    const to = {host: '127.0.0.1', port: await freePort()}
    const target = net.createServer(socket => socket.resume().end('six')).listen(to.port, '::1')
    const intercepted = {...at, host: '127.6.0.1'}
    const entrance = new SharedProxy(at, async () => 'clients').for(1, [intercepted])
    const relay = new Relay(entrance, to, new SeededRandom(1), {waitsForPeer: true})
    closing.push(
      () => relay.close(),
      () => target.close(),
    )
    await relay.up()
    expect(await asked(net.connect(intercepted))).toBe('six')
  })
})

describe('who dialled', () => {
  it('is found by its ports among processes that are looked at', async () => {
    const listening = net.createServer().listen(0, '127.0.0.1')
    closing.push(() => listening.close())
    await once(listening, 'listening')
    const {port} = listening.address() as net.AddressInfo
    const program = `require('net').connect(${port}, '127.0.0.1')`
    const child = execFile(process.execPath, ['-e', program])
    closing.push(() => child.kill('SIGKILL'))
    const [socket] = (await once(listening, 'connection')) as [net.Socket]
    closing.push(() => socket.destroy())
    const connection = {from: socket.remotePort ?? 0, to: port}
    const pid = child.pid ?? 0
    expect(await whoDialled([{from: 1, to: port}, connection], [process.pid, pid])).toEqual([undefined, pid])
    expect(await whoDialled([connection], [process.pid])).toEqual([undefined])
  })

  it('is looked up once for all connections that come during a look', async () => {
    const looks: number[] = []
    const diallers = new Diallers(async connections => {
      looks.push(connections.length)
      return connections.map(({from}) => from)
    })
    const ports = [1, 2, 3, 4, 5]
    expect(await Promise.all(ports.map(from => diallers.of({from, to: 9_092})))).toEqual(ports)
    expect(looks).toEqual([1, 4])
  })
})
