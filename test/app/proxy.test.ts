import {once} from 'node:events'
import net from 'node:net'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {InstanceProxy} from '../../src/app/proxy.ts'

const [PRODUCE, HEARTBEAT] = [0, 12]
const FRAME_BYTES = 14
const CORRELATION_AT = 11
const WITHIN = {timeout: 30_000}

let proxy: InstanceProxy
let broker: net.Server
let received: Buffer
let brokerSide: net.Socket
const clients: net.Socket[] = []

beforeEach(async () => {
  received = Buffer.alloc(0)
  broker = net.createServer(socket => {
    brokerSide = socket.on('error', () => undefined)
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes])
    })
  })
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
    client.write(Buffer.from(requests.flatMap(([key, id]) => [0, 0, 0, 10, 0, key, 0, 0, 0, 0, 0, id, 0, 0])))
}

const arrived = () => [...received].filter((_, at) => at % FRAME_BYTES === CORRELATION_AT)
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

it('drops the response to a write that was already sent, and closes the connection', async () => {
  connect()([HEARTBEAT, 1], [PRODUCE, 2])
  await expect.poll(arrived, WITHIN).toEqual([1, 2])
  const responses: number[] = []
  const closed = once(clients[0], 'close')
  clients[0].on('data', (bytes: Buffer) => responses.push(...bytes))
  let lost = 0
  proxy.onResponseLost = () => lost++
  brokerSide.write(Buffer.from([0, 0, 0, 4, 0, 0, 0, 1]))
  await expect.poll(() => responses.length, WITHIN).toBe(8)
  brokerSide.write(Buffer.from([0, 0, 0, 4, 0, 0, 0, 2]))
  await closed
  expect([responses.length, lost]).toEqual([8, 1])
})
