import {once} from 'node:events'
import {execa} from 'execa'
import {expect, it, onTestFinished} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {isStopped} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {requireClosedPorts, requireStoppedServer} from '../../../../src/cluster/supervisor/processes/service.ts'

const SERVER = `
  const server = require('node:net').createServer(socket => socket.destroy())
  server.listen(0, '127.0.0.1', () => console.log(server.address().port))`
const MISSED = {code: 'CHRONIK_LIVES_ON', exitCode: 3}

async function started() {
  const server = execa(process.execPath, ['-e', SERVER], {reject: false})
  onTestFinished(() => void server.kill('SIGKILL'))
  const port = Number(String(await once(server.stdout, 'data')))
  return {server, config: {node: 1, kafka: {port}, raft: {port: 0}} as NodeConfig}
}

it('a kill is confirmed only once the ports are closed', async () => {
  const {config, server} = await started()
  await expect(requireClosedPorts(config)).rejects.toMatchObject(MISSED)
  server.kill('SIGKILL')
  await expect(requireClosedPorts(config)).resolves.toBeUndefined()
})

it('a pause is confirmed only if the process that listens has stopped', async () => {
  const {config, server} = await started()
  expect(() => requireStoppedServer(config)).toThrow(expect.objectContaining(MISSED))
  server.kill('SIGSTOP')
  await expect.poll(() => isStopped({pid: server.pid as number})).toBe(true)
  expect(requireStoppedServer(config)).toBe(true)
})
