import {once} from 'node:events'
import net from 'node:net'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {InstanceProxy} from '../../src/app/proxy.ts'

const [PRODUCE, HEARTBEAT] = [0, 12]
const FRAME_BYTES = 12
const WITHIN = {timeout: 30_000}

let proxy: InstanceProxy
let broker: net.Server
let received: Buffer
const clients: net.Socket[] = []

beforeEach(async () => {
  received = Buffer.alloc(0)
  broker = net.createServer(socket =>
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes])
    }),
  )
  await once(broker.listen(0, '127.0.0.1'), 'listening')
  const {port} = broker.address() as net.AddressInfo
  proxy = new InstanceProxy(() => undefined)
  await proxy.open({nodes: [1], addressOf: () => ({host: '127.0.0.1', port}), isUp: () => true})
})

afterEach(() => {
  for (const client of clients.splice(0)) client.destroy()
  proxy.close()
  broker.close()
})

/** Returns a function that sends requests, in one packet: pairs of an API key and a correlation id. */
function connect() {
  const client = net.connect(proxy.addressFor(1) as net.TcpNetConnectOpts).on('error', () => undefined)
  clients.push(client)
  return (...requests: Array<[number, number]>) =>
    client.write(Buffer.from(requests.flatMap(([key, id]) => [0, 0, 0, 8, 0, key, 0, 0, 0, 0, 0, id])))
}

const arrived = () => [...received].filter((_, at) => at % FRAME_BYTES === FRAME_BYTES - 1)
const held = () => expect.poll(() => proxy.hasHeldWrites, WITHIN).toBe(true)

it('holds a write and what follows it on that connection, and forwards them in order', async () => {
  const [producer, consumer] = [connect(), connect()]
  proxy.holdsWrites = true
  producer([PRODUCE, 1], [HEARTBEAT, 2], [PRODUCE, 3])
  await held()
  consumer([HEARTBEAT, 4])
  await expect.poll(arrived, WITHIN).toEqual([4])

  proxy.releaseWrites()
  await expect.poll(arrived, WITHIN).toEqual([4, 1, 2, 3])
  producer([HEARTBEAT, 5], [PRODUCE, 6])
  await held()
  await expect.poll(arrived, WITHIN).toEqual([4, 1, 2, 3, 5])

  proxy.heal()
  producer([PRODUCE, 7])
  await expect.poll(arrived, WITHIN).toEqual([4, 1, 2, 3, 5, 6, 7])
})
