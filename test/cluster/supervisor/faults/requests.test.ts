import {once} from 'node:events'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {FrameSplitter} from '../../../../src/base/frame-splitter.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import type {RequestFault} from '../../../../src/cluster/faults/kinds/request.ts'
import {type Fault, FaultList} from '../../../../src/cluster/supervisor/faults/list.ts'
import {RequestFaults} from '../../../../src/cluster/supervisor/faults/requests.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {Links} from '../../../../src/cluster/supervisor/links/links.ts'
import {OwnAddress} from '../../../../src/cluster/supervisor/links/listener.ts'
import {probeKafka} from '../../../../src/cluster/supervisor/links/probe.ts'
import {Relay} from '../../../../src/cluster/supervisor/links/relay.ts'
import {messageThrown} from '../../../helpers/described.ts'
import {until} from '../../../helpers/nodes.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const [PRODUCE, METADATA] = [0, 3]

let dir: string
let relay: Relay
let node: net.Server
let faults: FaultList
let requests: RequestFaults
/** The last byte of each request that the node got. */
let received: number[]

function onFrames(socket: net.Socket, frame: (frame: Buffer) => void): void {
  const splitter = new FrameSplitter({frame, bytes: () => socket.destroy()})
  socket.on('data', (bytes: Buffer) => splitter.push(bytes)).on('error', () => undefined)
}

beforeEach(async () => {
  dir = tempDir('/tmp')
  received = []
  node = net.createServer(socket =>
    onFrames(socket, frame => {
      received.push(frame[frame.length - 1])
      socket.write(Buffer.of(0, 0, 0, 4, ...frame.subarray(8, 12)))
    }),
  )
  await once(node.listen(join(dir, 'n.sock')), 'listening')
  relay = new Relay(new OwnAddress({path: join(dir, 'r.sock')}), {path: join(dir, 'n.sock')}, new SeededRandom(1))
  await relay.up()
  faults = new FaultList(dir, new Journal(dir), {expired: () => undefined, changed: () => undefined})
  requests = new RequestFaults(
    faults,
    () => ({kafkaLinks: () => [{from: 'clients', to: 1, rules: relay.rules}]}) as Links,
  )
})
afterEach(() => {
  faults.end('the test has ended')
  relay.close()
  node.close()
})

const soon = (holds: () => boolean) =>
  until(async () => holds() || undefined, {what: `${holds}`, withinMs: 10_000, everyMs: 1})

/** `n` is a request's correlation id and its body. */
function client(id = 'a') {
  const socket = relay.dial()
  const responses: number[] = []
  onFrames(socket, frame => responses.push(frame.readInt32BE(4)))
  const send = (n: number, key = PRODUCE) =>
    socket.write(Buffer.of(0, 0, 0, 12, 0, key, 0, 7, 0, 0, 0, n, 0, 1, id.charCodeAt(0), n))
  const ask = async (n: number, key?: number) => {
    send(n, key)
    await soon(() => responses.includes(n))
  }
  return {socket, responses, send, ask}
}

async function arm(how: RequestFault['how'], more: Partial<RequestFault> = {}): Promise<Fault> {
  await requests.arm({how, api: 'produce', ...more}, [1], {
    by: {name: 'test', pid: 1},
    random: new SeededRandom(1),
    lookUp: async () => new Map(),
  })
  return faults.all().at(-1) as Fault
}

it('holds a request on an open connection while its retry passes, and delivers it after its client has left', async () => {
  const first = client()
  await first.ask(1)
  const fault = await arm('hold')
  first.send(2)
  first.send(3, METADATA)
  await soon(() => fault.state === 'in force')
  expect(fault.proof).toMatch(/Produce v7.*"a".*n1/)
  first.socket.destroy()
  await client().ask(4)
  expect(await requests.heal(fault)).toMatchInlineSnapshot(`
    {
      "fact": "healed",
      "how": "released, and the node responded",
      "name": "f1",
    }
  `)
  await soon(() => relay.connections === 1 && received.length === 4)
  expect([received, faults.all()]).toEqual([[1, 4, 2, 3], []])
})

it('holds a response, and those behind it', async () => {
  const fault = await arm('hold', {response: true})
  const {send, responses} = client()
  send(1, METADATA)
  send(2)
  send(3)
  await soon(() => fault.state === 'in force')
  await client().ask(4)
  expect(responses).toEqual([1])
  await requests.heal(fault)
  await soon(() => responses.length === 3)
  expect(responses).toEqual([1, 2, 3])
})

it('releases a delayed request by itself', async () => {
  const fault = await arm('delay', {byMs: 20})
  await client().ask(1)
  expect([fault.state, faults.all()]).toEqual(['in force', []])
})

it.each([
  [false, [1, 1, 2], [1, 2]],
  [true, [1, 2], [1, 1, 2]],
])('duplicates one message (response: %s)', async (response, atNode, atClient) => {
  await arm('duplicate', {response})
  const {ask, responses} = client()
  await ask(1)
  await ask(2)
  expect([received, responses, faults.all()]).toEqual([atNode, atClient, []])
})

it.each([
  [false, [2]],
  [true, [1, 2]],
])('drops one message with its connection (response: %s)', async (response, atNode) => {
  await arm('drop', {response})
  const {send, socket, responses} = client()
  send(1)
  await soon(() => socket.destroyed)
  await client().ask(2)
  expect([received, responses]).toEqual([atNode, []])
})

it('selects by API and client id, after skipping some', async () => {
  await arm('duplicate', {clientId: 'b', skip: 1})
  await client().ask(1)
  const {ask} = client('b')
  await ask(2, METADATA)
  for (const n of [3, 4, 5]) await ask(n)
  expect(received).toEqual([1, 2, 3, 4, 4, 5])
})

it('ignores link probes, and matches nothing once it is healed', async () => {
  const fault = await arm('drop', {api: '18'})
  expect((await probeKafka(relay, 10_000)).seen).toBe('response')
  expect(fault.state).not.toBe('in force')
  expect(await requests.heal(fault)).toMatchInlineSnapshot(`
    {
      "fact": "healed",
      "how": "no request matched",
      "name": "f1",
    }
  `)
  await client().ask(1, 18)
})

it.each([
  ['its node exits', () => relay.down()],
  ['its link is cut', () => Object.assign(relay.forth, {cut: true})],
])('reports that a held request was not delivered when %s', async (_, harm) => {
  const fault = await arm('hold')
  client().send(1)
  await soon(() => fault.state === 'in force')
  harm()
  expect(await requests.heal(fault)).toMatchSnapshot()
  expect([received, faults.all()]).toEqual([[], []])
})

it.each<Partial<RequestFault>>([
  {api: 'EndTx'},
  {from: 1},
  {from: 'nodes'},
  {how: 'delay'},
])('refuses %j', async more => {
  expect(await messageThrown(arm('hold', more))).toMatchSnapshot()
  expect(faults.all()).toEqual([])
})
