import {spawn} from 'node:child_process'
import {randomUUID} from 'node:crypto'
import {once} from 'node:events'
import net from 'node:net'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {unixSockets} from '../../../../src/cluster/supervisor/processes/unix-sockets.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

it.for(['named', 'abstract'])('finds who is connected to a socket that is %s', async (kind, {skip}) => {
  skip(process.platform !== 'linux', 'Linux only')
  const dir = tempDir()
  const path = kind === 'named' ? join(dir, 'a peer') : `\0${randomUUID()}`
  const server = net.createServer(socket => socket.on('error', () => undefined).resume()).listen(path)
  await once(server, 'listening')
  const peer = spawn(process.execPath, ['-e', `net.connect(${JSON.stringify(path)})`], {stdio: 'ignore'})
  onTestFinished(() => {
    peer.kill()
    server.close()
  })
  await once(server, 'connection')
  const owners = new Map([process.pid, peer.pid as number].map((pid, at) => [pid, at + 1]))
  const name = path.replace('\0', '@')
  expect(await unixSockets(owners)).toEqual(
    expect.arrayContaining([
      {owner: 1, name, kind: 'listener'},
      {owner: 1, name, kind: 'other', peer: 2},
      {owner: 2, kind: 'other', peer: 1},
    ]),
  )
})
