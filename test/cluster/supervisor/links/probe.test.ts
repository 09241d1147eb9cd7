import {once} from 'node:events'
import net from 'node:net'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {OwnAddress} from '../../../../src/cluster/supervisor/links/listener.ts'
import {probeHttp2} from '../../../../src/cluster/supervisor/links/probe.ts'
import {Relay} from '../../../../src/cluster/supervisor/links/relay.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const LIMIT_MS = 400
const SETTINGS_ACKNOWLEDGED = Uint8Array.of(0, 0, 0, 4, 1, 0, 0, 0, 0)

async function relayTo(serve: (socket: net.Socket) => void): Promise<Relay> {
  const [own, target] = ['r.sock', 't.sock'].map(name => ({path: join(tempDir(), name)}))
  const server = net.createServer(serve).listen(target)
  await once(server, 'listening')
  const relay = new Relay(new OwnAddress(own), target, new SeededRandom(1))
  onTestFinished(() => {
    relay.close()
    server.close()
  })
  await relay.starting()
  await relay.up()
  return relay
}

it('a link is not silent because the process that probes it has been held up', async () => {
  const relay = await relayTo(socket => socket.once('data', () => socket.end(SETTINGS_ACKNOWLEDGED)))
  const probed = probeHttp2(relay, LIMIT_MS)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * LIMIT_MS)
  expect(await probed).toMatchObject({seen: 'response'})
})

it('a target that never responds is silent', async () => {
  const relay = await relayTo(socket => socket.resume())
  expect(await probeHttp2(relay, LIMIT_MS)).toEqual({seen: 'nothing'})
})
