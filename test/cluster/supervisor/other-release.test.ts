import {once} from 'node:events'
import net from 'node:net'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {expect, it, onTestFinished} from 'vitest'
import {SUPERVISOR_PROTOCOL} from '../../../src/base/contracts/rpc.ts'
import {EXIT} from '../../../src/base/errors.ts'
import {packageVersion} from '../../../src/base/package-root.ts'
import {SupervisorClient} from '../../../src/cluster/supervisor/client.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const me = {name: 'test', pid: process.pid}

/** Starts a supervisor that knows only the two calls that never change, and returns the path of its socket. */
async function supervisorOf(release: {protocol: number; version: string}): Promise<string> {
  const path = join(tempDir(), 'supervisor.sock')
  const server = net.createServer(socket =>
    createInterface({input: socket}).on('line', line => {
      const {id, call} = JSON.parse(line)
      const ok = call === 'hello' ? {...release, cluster: 'kept'} : {stopped: [1]}
      socket.write(`${JSON.stringify({id, ok})}\n`)
    }),
  )
  onTestFinished(() => void server.close())
  await once(server.listen(path), 'listening')
  return path
}

it.each([
  {protocol: SUPERVISOR_PROTOCOL - 1, version: packageVersion()},
  {protocol: SUPERVISOR_PROTOCOL, version: '0.0.1'},
])('a supervisor of %j is refused with the commands that replace it, and can be stopped', async release => {
  const path = await supervisorOf(release)
  await expect(SupervisorClient.connect(path, me, {here: ' -c kept'})).rejects.toMatchObject({
    code: 'CHRONIK_OLD_SUPERVISOR',
    exitCode: EXIT.labState,
    next: 'chronik cluster down -c kept && chronik cluster up -c kept',
  })
  const client = await SupervisorClient.connect(path, me, {anyVersion: true})
  expect(await client.shutdown('stop').finally(() => client.close())).toEqual({stopped: [1]})
})
