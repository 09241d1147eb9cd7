// native/routes.h: small Python programs connect, and report where they have arrived.
import {execFile, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import net from 'node:net'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {directConnects, interceptedHosts, writeRoutes} from '../../../../src/cluster/supervisor/links/routes.ts'
import {WRITE_TRACKING} from '../../../../src/disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../../../../src/disk/tracer/control.ts'
import {trackingPrefix} from '../../../../src/engines/write-tracking.ts'
import {PYTHON, UNAVAILABLE} from '../../../disk/power-loss/undo/machine.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const HAS_IPV6 =
  !!PYTHON && spawnSync(PYTHON, ['-c', "from socket import *; socket(AF_INET6).bind(('::1', 0))"]).status === 0

const PRELUDE = `
import ctypes, json, mmap, os, select, struct, sys
from socket import *
libc = ctypes.CDLL(None, use_errno=True)
def arrived(s):
  s.setblocking(True)
  return [s.recv(99).decode(), s.getpeername()[0], s.getpeername()[1] == PEER]
def dial(host, port, family=AF_INET):
  s = socket(family); s.connect((host, port))
  return arrived(s)
`

let dir: string
let servers: net.Server[]
let ports: {OWN: number; PEER: number; FOREIGN: number}
let proxyPort: number

async function listen(name: string, host = '127.0.0.1', port = 0): Promise<number> {
  const server = net.createServer(socket => socket.on('error', () => undefined).write(name)).listen(port, host)
  servers.push(server)
  await once(server, 'listening')
  return (server.address() as net.AddressInfo).port
}

describe.for(['ptrace', 'preload'] as const)('with %s', mechanism => {
  beforeEach(async ({skip}) => {
    servers = []
    dir = tempDir()
    skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism])
    vi.stubEnv(WRITE_TRACKING, mechanism)
    ports = {OWN: await listen('own'), PEER: await listen('peer'), FOREIGN: await listen('foreign')}
    proxyPort = await listen('advertised')
    for (const host of interceptedHosts(12)) await listen(host, host, proxyPort)
    writeRoutes(join(dir, 'routes'), [
      {node: 12, port: ports.OWN, proxyPort: 1},
      {node: 2, port: ports.PEER, proxyPort},
    ])
  })
  afterEach(() => {
    for (const server of servers) server.close()
  })

  /** Runs as node 12, and returns the value of `result`. */
  async function run(code: string, unsyncedDir?: string): Promise<unknown> {
    const config = {node: 12, dataDir: dir, unsyncedDir} as NodeConfig
    const [command, ...args] = await trackingPrefix(config, PYTHON, {routesFile: join(dir, 'routes')})
    const constants = Object.entries({...ports, PROXY: proxyPort}).map(([name, port]) => `${name} = ${port}`)
    const program = [PRELUDE, ...constants, code, 'print(json.dumps(result))'].join('\n')
    return JSON.parse((await promisify(execFile)(command, [...args, PYTHON, '-S', '-c', program], {cwd: dir})).stdout)
  }
  const VIA_PROXY = ['127.4.0.12', '127.0.0.1', true]

  it('redirects only TCP connections to the port of a peer', async () => {
    const code = `
result = [dial('127.0.0.1', port) for port in (PEER, OWN, FOREIGN, PROXY)] + [dial('0.0.0.0', PEER)]
result.append(socket().connect_ex(('127.0.0.2', PEER)) != 0)
inbox = socket(AF_INET, SOCK_DGRAM); inbox.bind(('127.0.0.1', PEER)); inbox.settimeout(20)
s = socket(AF_INET, SOCK_DGRAM); s.connect(('127.0.0.1', PEER)); s.send(b'udp')
result.append(inbox.recv(9).decode())
local = socket(AF_UNIX); local.bind('a-unix-socket-with-a-long-name'); local.listen()
s = socket(AF_UNIX); s.connect('a-unix-socket-with-a-long-name')
result.append(s.getpeername())`
    const untouched = ['own', 'foreign', 'advertised'].map(name => [name, '127.0.0.1', false])
    expect(await run(code)).toEqual([VIA_PROXY, ...untouched, VIA_PROXY, true, 'udp', 'a-unix-socket-with-a-long-name'])
  })

  it('redirects IPv6 and mapped addresses, and leaves a socket that is IPv6-only', async ({skip}) => {
    skip(!HAS_IPV6, 'needs IPv6')
    await listen('peer', '::1', ports.PEER)
    const code = `
result = [dial(host, PEER, AF_INET6) for host in ('::ffff:127.0.0.1', '::1')]
s = socket(AF_INET6); s.setsockopt(IPPROTO_IPV6, IPV6_V6ONLY, 1); s.connect(('::1', PEER))
t = socket(AF_INET6); t.bind(('::1', 0)); t.connect(('::1', PEER))
result += [arrived(s), arrived(t), dial('127.0.0.1', PEER)]`
    expect(await run(code)).toEqual([
      ['127.4.0.12', '::ffff:127.0.0.1', true],
      ['127.6.0.12', '::1', true],
      ['peer', '::1', true],
      ['peer', '::1', true],
      VIA_PROXY,
    ])
    expect(directConnects(join(dir, 'routes'))).toEqual([{from: 12, port: ports.PEER}])
  })

  it('redirects a read-only address, a non-blocking connect and a child process, and rereads the routes', async () => {
    const code = `
os.environ.clear()
address = struct.pack('H', AF_INET) + struct.pack('!H4B8x', PEER, 127, 0, 0, 1)
page = mmap.mmap(-1, 4096); page[-16:] = address
at = ctypes.addressof(ctypes.c_char.from_buffer(page))
libc.mprotect(ctypes.c_void_p(at), 4096, mmap.PROT_READ)
s = socket(); libc.connect(s.fileno(), ctypes.c_void_p(at + 4080), 16)
short = ctypes.create_string_buffer(b'x' * 15); libc.getpeername(s.fileno(), short, ctypes.byref(ctypes.c_int(2)))
result = [arrived(s), page[-16:] == address, short.raw[2:15] == b'x' * 13]
s = socket(); s.setblocking(False); s.connect_ex(('127.0.0.1', PEER)); select.select([], [s], [])
result.append(arrived(s))
if os.fork() == 0: os._exit(dial('127.0.0.1', PEER)[0] != '127.4.0.12')
result.append(os.wait()[1])
os.truncate('routes', 0)
result.append(dial('127.0.0.1', PEER)[0])`
    expect(await run(code)).toEqual([VIA_PROXY, true, true, VIA_PROXY, 0, 'peer'])
  })

  it('redirects beside write tracking, and on a disk that will be discarded', async () => {
    const control = new TraceControl(join(dir, 'side'))
    const code = "open('f', 'w').close(); result = dial('127.0.0.1', PEER)"
    expect(await run(code, join(dir, 'side'))).toEqual(VIA_PROXY)
    expect(control.readFrom(0).operations).toContainEqual(expect.objectContaining({kind: 'create'}))
    control.setTracking('none')
    expect(await run(code, join(dir, 'side'))).toEqual(VIA_PROXY)
  })
})
