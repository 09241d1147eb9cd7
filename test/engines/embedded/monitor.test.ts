import net from 'node:net'
import {beforeEach, expect, it} from 'vitest'
import type {NodeLive} from '../../../src/base/contracts/node-state.ts'
import {embedded} from '../../../src/engines/built-in.ts'
import {scriptedConfig} from '../../helpers/scripted-node.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

it('a watcher whose connection ends while the node lives watches again, and learns what it missed', async () => {
  const config = scriptedConfig(dir)
  const watching: net.Socket[] = []
  const server = net.createServer(socket => {
    watching.push(socket)
    const sequence = watching.length
    socket.on('error', () => undefined)
    socket.on('data', line => socket.write(`${JSON.stringify({id: JSON.parse(String(line)).id, ok: {sequence}})}\n`))
  })
  await new Promise<void>(resolve => server.listen(config.controlPath, resolve))
  const pictures: number[] = []
  let second: () => void = () => undefined
  const told = new Promise<void>(resolve => {
    second = resolve
  })
  const node = embedded.monitor(
    config,
    {
      pid: 0,
      logFile: '',
      logFrom: 0,
      reportState: (live: NodeLive) => {
        pictures.push(live.sequence)
        if (pictures.length === 2) second()
      },
      changed: () => undefined,
    },
    {dir: '', options: {}},
  )
  await node.watch()
  watching[0].destroy()
  await told
  expect(pictures).toEqual([1, 2])
  node.close()
  await new Promise<void>(resolve => server.close(() => resolve()))
  expect(watching).toHaveLength(2)
})
