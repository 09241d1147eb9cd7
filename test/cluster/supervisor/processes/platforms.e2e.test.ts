import {execFileSync, spawn, spawnSync} from 'node:child_process'
import {createSocket} from 'node:dgram'
import {once} from 'node:events'
import {writeFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {childrenByPs, processTree} from '../../../../src/base/io/node/process-tree.ts'
import {signalTree} from '../../../../src/base/io/node/signal-tree.ts'
import {Diallers} from '../../../../src/cluster/supervisor/links/diallers.ts'
import {openSockets, whoDialled} from '../../../../src/cluster/supervisor/processes/port-owner.ts'
import {
  isAlive,
  type ProcessId,
  signalProcess,
  startTimeOf,
} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {projectRoot} from '../../../helpers/chronik.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const asMacOs = (): unknown => vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
const idOf = (pid: number): ProcessId => ({pid, startTime: startTimeOf(pid) ?? ''})

/** Replaces a program by one that rejects its options, as BusyBox does. */
function breakProgram(name: string): void {
  const dir = tempDir()
  writeFileSync(join(dir, name), '#!/bin/sh\necho unrecognized option >&2\nexit 1\n', {mode: 0o755})
  vi.stubEnv('PATH', `${dir}:${process.env.PATH}`)
}

async function launcherScript(): Promise<{launcher: number; child: ProcessId}> {
  const shell = spawn('sh', ['-c', 'sleep 600 & echo $!; wait'])
  const child = idOf(Number(await once(shell.stdout, 'data')))
  onTestFinished(() => void signalProcess(child, 'SIGKILL'))
  return {launcher: shell.pid as number, child}
}

describe('the macOS code path', () => {
  it('recognises a process after the time zone has changed, and by an id of an earlier release', ({skip}) => {
    skip(!onPath('ps'), 'needs ps')
    asMacOs()
    vi.stubEnv('TZ', 'JST-9')
    const id = idOf(process.pid)
    vi.stubEnv('TZ', 'PST8')
    expect(isAlive(id)).toBe(true)
    expect(isAlive({...id, startTime: 'Mon Jan  1 00:00:00 2001 UTC'})).toBe(false)
    expect(isAlive({...id, pid: spawnSync('true').pid})).toBe(false)
    const local = execFileSync('ps', ['-o', 'lstart=', '-p', `${id.pid}`], {encoding: 'utf8'})
    expect(isAlive({...id, startTime: local.trim()})).toBe(true)
  })

  it('neither declares a process dead nor signals it when ps fails', () => {
    const id = idOf(process.pid)
    asMacOs()
    breakProgram('ps')
    expect([isAlive(id), signalProcess(id, 'SIGCONT')]).toEqual([true, false])
  })

  it('finds the child of a launcher script', async ({skip}) => {
    skip(!onPath('ps'), 'needs ps')
    const {child, launcher} = await launcherScript()
    expect(processTree(launcher, await childrenByPs())).toEqual([launcher, child.pid])
  })

  it('finds the source of connections, although one of the processes has ended', async ({skip}) => {
    skip(!onPath('lsof'), 'needs lsof')
    const server = net.createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const to = (server.address() as net.AddressInfo).port
    const socket = net.connect(to, '127.0.0.1')
    onTestFinished(() => {
      socket.destroy()
      server.close()
    })
    await once(socket, 'connect')
    asMacOs()
    const connections = [socket.localPort as number, 1].map(from => ({from, to}))
    expect(await whoDialled(connections, [spawnSync('true').pid, process.pid])).toEqual([process.pid, undefined])
  })

  it('lists the same sockets as Linux', async ({skip}) => {
    skip(!onPath('lsof'), 'needs lsof')
    const [server, udp] = [net.createServer().listen(0, '127.0.0.1'), createSocket('udp4').bind(0, '127.0.0.1')]
    await Promise.all([once(server, 'listening'), once(udp, 'listening')])
    const {port} = server.address() as net.AddressInfo
    const socket = net.connect(port, '127.0.0.1')
    onTestFinished(() => {
      for (const open of [server, udp]) open.close()
      socket.destroy()
    })
    await once(socket, 'connect')
    const expected = [
      {kind: 'listener', local: port, remote: 0},
      {kind: 'connection', local: socket.localPort, remote: port},
      {kind: 'udp', local: udp.address().port, remote: 0},
    ].map(one => expect.objectContaining({...one, pid: process.pid}))
    expect(await openSockets([process.pid], [])).toEqual(expect.arrayContaining(expected))
    asMacOs()
    expect(await openSockets([process.pid], [])).toEqual(expect.arrayContaining(expected))
  })

  it('does not take a connection for that of a client when lsof fails', async () => {
    asMacOs()
    breakProgram('lsof')
    vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const diallers = new Diallers(async all => (await whoDialled(all, [process.pid])).map(pid => pid ?? 'clients'))
    expect(await diallers.of({from: 1, to: 2})).toBeUndefined()
  })
})

it('kills the child of a launcher script with the ps of BusyBox', async ({skip}) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const {child, launcher} = await launcherScript()
  breakProgram('ps')
  await signalTree(launcher, 'SIGKILL')
  await expect.poll(() => isAlive(child), {timeout: 10_000}).toBe(false)
})

it.each([
  ['22.2.0', 4],
  ['22.3.0', 0],
])('on Node.js %s the command exits with %i', (version, code) => {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`
  expect(spawnSync(process.execPath, ['--import', pretend, join(projectRoot, 'bin/run.js'), '-V']).status).toBe(code)
})
