import {randomBytes} from 'node:crypto'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {type Entrance, OwnAddress, type Place} from '../../../../src/cluster/supervisor/links/listener.ts'
import {Relay} from '../../../../src/cluster/supervisor/links/relay.ts'
import {until} from '../../../helpers/nodes.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

/** One end of a connection, and what it has heard. */
interface End {
  socket: net.Socket
  heard: string
  /** The other side has ended its half. */
  ended: boolean
  /** Ended or broken off. */
  over: boolean
  error: string | undefined
}

let dir: string
let relay: Relay
let target: net.Server | undefined
/** What the target was dialled with, in order. */
let accepted: End[]
const sockets: net.Socket[] = []

beforeEach(async () => {
  dir = tempDir()
  accepted = []
  relay = new Relay(new OwnAddress({path: join(dir, 'r.sock')}), {path: join(dir, 't.sock')}, new SeededRandom(1))
})
afterEach(() => {
  relay.close()
  for (const socket of sockets.splice(0)) socket.destroy()
  target?.close()
  target = undefined
})

function endOf(socket: net.Socket): End {
  const end: End = {socket, heard: '', ended: false, over: false, error: undefined}
  sockets.push(socket)
  socket.on('data', bytes => {
    end.heard += bytes.toString('latin1')
  })
  socket.on('end', () => {
    end.ended = true
    end.over = true
  })
  socket.on('error', (error: NodeJS.ErrnoException) => {
    end.error = error.code
  })
  socket.on('close', () => {
    end.over = true
  })
  return end
}

async function startTarget(): Promise<void> {
  target = net.createServer({allowHalfOpen: true}, socket => accepted.push(endOf(socket)))
  await new Promise<void>(done => target?.listen(join(dir, 't.sock'), done))
}

async function running(): Promise<void> {
  await startTarget()
  await relay.starting()
  await relay.up()
}

const dial = (): End => endOf(net.connect({path: join(dir, 'r.sock'), allowHalfOpen: true}))

/** A fact, soon. */
const soon = (what: string, holds: () => unknown): Promise<unknown> =>
  until(async () => (holds() ? true : undefined), {what, withinMs: 5_000, everyMs: 1})

describe('a relay', () => {
  it('keeps the bytes of a delayed direction in order, and lets the other direction pass', async () => {
    await running()
    const delayed = vi.fn()
    relay.delay('forth', delayed)
    const near = dial()
    near.socket.write('one ')
    await soon('bytes wait', () => delayed.mock.calls.length > 0 && accepted.length > 0)
    near.socket.write('two')
    accepted[0].socket.write('back')
    await soon('the response has passed', () => near.heard === 'back')
    expect(accepted[0].heard).toBe('')
    relay.delay('forth', undefined)
    await soon('the bytes are delivered', () => accepted[0].heard === 'one two')
  })

  it('lets in again whoever comes when the target is back, also after its address could not be opened at once', async () => {
    const own = new OwnAddress({path: join(dir, 'r.sock')})
    let failures = 0
    const entrance: Entrance = {
      open: take => (failures-- > 0 ? Promise.reject(new Error('no descriptors')) : own.open(take)),
      close: () => own.close(),
      dial: () => own.dial(),
    }
    relay = new Relay(entrance, {path: join(dir, 't.sock')}, new SeededRandom(1))
    await relay.up()
    failures = 2
    const refused = dial()
    await soon('the target refuses', () => refused.over)
    await startTarget()
    await soon('somebody is let in', () => {
      dial()
      return accepted.length > 0
    })
  })

  it.each<Place>([
    {path: 'x.sock'},
    {host: '127.0.0.1', port: 0},
  ])('an address that is closed while it opens is no wait for ever: %j', async at => {
    const address = new OwnAddress('path' in at ? {path: join(dir, at.path)} : at)
    const opening = address.open(() => undefined)
    address.close()
    await opening
  })

  it('waits for a port that somebody tries', async () => {
    const trying = net.createServer()
    await new Promise<void>(done => trying.listen(0, '127.0.0.1', done))
    const {port} = trying.address() as net.AddressInfo
    relay = new Relay(new OwnAddress({host: '127.0.0.1', port}), {path: join(dir, 't.sock')}, new SeededRandom(1))
    await startTarget()
    const starting = relay.starting()
    await new Promise<void>(done => setImmediate(done))
    trying.close()
    await starting
    await relay.up()
    const near = endOf(net.connect({host: '127.0.0.1', port}))
    await soon('the target was dialled', () => accepted.length === 1)
    near.socket.destroy()
  })

  it('that waits for a program lets go whoever gives up, and hands on what was sent before it was there', async () => {
    const address = new OwnAddress({path: join(dir, 'r.sock')})
    relay = new Relay(address, {path: join(dir, 't.sock')}, new SeededRandom(1), {waitsForPeer: true})
    await relay.starting()
    const [first, second] = [dial(), dial()]
    for (const {socket} of [first, second]) socket.write('hello')
    await soon('both are let in', () => relay.connections === 2)
    first.socket.destroy()
    await soon('the first is forgotten', () => relay.connections === 1)
    await startTarget()
    await soon('the second is heard', () => accepted.at(0)?.heard === 'hello')
    expect(accepted).toHaveLength(1)
  })

  it('hands on both ways what it is given, whole and in order, and the end of each half', async () => {
    await running()
    const near = dial()
    const sent = Array.from({length: 40}, (_, i) => String.fromCharCode(65 + (i % 26)).repeat(50_000)).join('')
    near.socket.write(sent, 'latin1')
    near.socket.end('.')
    await soon('all of it', () => accepted[0]?.ended)
    expect(accepted[0].heard === `${sent}.`).toBe(true)
    accepted[0].socket.end(sent, 'latin1')
    await soon('the answer', () => near.ended)
    expect(near.heard === sent).toBe(true)
    await soon('nothing is kept', () => relay.connections === 0)
  })

  it('lets nobody in while its target is down, lets them wait while it starts, and refuses when it turns out to be gone', async () => {
    const early = dial()
    await soon('refused', () => early.over)
    expect(early.error).toBe('ENOENT')
    await relay.starting()
    const waiting = dial()
    waiting.socket.write('hello')
    await soon('let in', () => relay.connections === 1)
    await startTarget()
    await relay.up()
    await soon('let through', () => accepted[0]?.heard === 'hello')
    // It dies, and nobody has told the relay yet.
    target?.close()
    accepted[0].socket.destroy()
    await soon('the death is passed on', () => waiting.over)
    const first = dial()
    await soon('broken off', () => first.over)
    await soon('from then on refused', async () => dialled().then(error => error !== undefined))
    relay.down()
    expect(await dialled()).toBeDefined()
  })

  const dialled = (): Promise<string | undefined> =>
    new Promise(resolve => {
      const end = dial()
      end.socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code))
      end.socket.once('connect', () => resolve(undefined))
    })

  it('who leaves while the target is being dialled is forgotten, with or without a first byte', async () => {
    await startTarget()
    await relay.starting()
    const silent = dial()
    silent.socket.end()
    const asking = dial()
    asking.socket.end('x')
    await soon('both wait', () => relay.connections === 2)
    await relay.up()
    // As fast as they come: some ends are there before the target is.
    const checks = Array.from({length: 200}, () => dial())
    for (const {socket} of checks) socket.once('connect', () => socket.end())
    await soon('the target hears every end', () => accepted.length === 202 && accepted.every(end => end.ended))
    expect(accepted.map(end => end.heard).join('')).toBe('x')
    for (const {socket} of accepted) socket.end()
    await soon('nothing is kept', () => relay.connections === 0)
  })

  it('who leaves while the target is being dialled over a shaped lane is forgotten too', async () => {
    relay.forth.shape = {latencyMs: 0}
    await startTarget()
    await relay.starting()
    dial().socket.end()
    dial().socket.end('x')
    await soon('both wait', () => relay.connections === 2)
    await relay.up()
    await soon('the target hears both ends', () => accepted.length === 2 && accepted.every(end => end.ended))
    expect(accepted.map(end => end.heard).join('')).toBe('x')
    for (const {socket} of accepted) socket.end()
    await soon('nothing is kept', () => relay.connections === 0)
  })

  it('a cut lets no byte through, of connections that are open and from the first byte of new ones; both are let in and told nothing', async () => {
    await running()
    const open = dial()
    open.socket.write('before')
    await soon('open', () => accepted[0]?.heard === 'before')
    relay.forth.cut = true
    await relay.changed()
    open.socket.write('after')
    const fresh = dial()
    fresh.socket.write('first byte')
    await soon('both swallowed', () => relay.forth.swallowedBytes === 'after'.length + 'first byte'.length)
    // The other way is as it was.
    accepted[0].socket.write('back')
    await soon('the way back is open', () => open.heard === 'back')
    expect(accepted).toHaveLength(1)
    expect(accepted[0].heard).toBe('before')
    // Who dialled leaves: that is a message too.
    open.socket.destroy()
    await soon('gone', () => open.over)
    expect([fresh.over, accepted[0].over, accepted[0].ended]).toEqual([false, false, false])
    relay.forth.cut = false
    await relay.changed()
    await soon('what has a hole is broken off', () => fresh.over && accepted[0].over)
    const healed = dial()
    healed.socket.write('again')
    await soon('new ones pass', () => accepted[1]?.heard === 'again')
  })

  it('a connection that lost nothing by a cut outlives it', async () => {
    await running()
    const idle = dial()
    idle.socket.write('1')
    await soon('open', () => accepted[0]?.heard === '1')
    relay.forth.cut = true
    relay.back.cut = true
    await relay.changed()
    relay.forth.cut = false
    relay.back.cut = false
    await relay.changed()
    idle.socket.write('2')
    await soon('still there', () => accepted[0].heard === '12')
  })

  it('over a lane that is mute bytes pass, and nobody learns that the other is gone, not even by dialling', async () => {
    await running()
    const near = dial()
    near.socket.write('x')
    await soon('open', () => accepted[0]?.heard === 'x')
    relay.back.mute = true
    await relay.changed()
    accepted[0].socket.write('y')
    await soon('bytes pass', () => near.heard === 'y')
    target?.close()
    accepted[0].socket.destroy()
    relay.down()
    expect(await dialled()).toBeUndefined()
    expect([near.over, near.ended]).toEqual([false, false])
    relay.back.mute = false
    await relay.changed()
    await soon('now it does', () => near.over)
    expect(await dialled()).toBeDefined()
  })

  it('latency delays one way and no byte overtakes another; healed, what is under way comes at once', async () => {
    await running()
    relay.forth.shape = {latencyMs: 60, jitterMs: 20}
    await relay.changed()
    const near = dial()
    const begun = performance.now()
    for (const word of ['a', 'b', 'c', 'd']) near.socket.write(word)
    await soon('all', () => accepted[0]?.heard === 'abcd')
    expect(performance.now() - begun).toBeGreaterThanOrEqual(60)
    relay.forth.shape = {latencyMs: 3_600_000}
    await relay.changed()
    near.socket.end('e')
    accepted[0].socket.write('back')
    await soon('the way back is not slow', () => near.heard === 'back')
    expect(accepted[0].heard).toBe('abcd')
    relay.forth.shape = undefined
    await relay.changed()
    await soon('let go, with its end', () => accepted[0].heard === 'abcde' && accepted[0].ended)
  })

  it.each([
    ['for a full socket', undefined],
    ['on a slow lane', {latencyMs: 5}],
  ])('bytes that wait %s are not overwritten by those of another connection', async (_, shape) => {
    await running()
    relay.forth.shape = shape
    const texts = [1, 2].map(() => randomBytes(2_000_000).toString('latin1'))
    const ends = texts.map(dial)
    await soon('both are open', () => accepted.length === 2)
    accepted[0].socket.pause()
    for (const [n, {socket}] of ends.entries()) socket.end(texts[n], 'latin1')
    await soon('one has arrived', () => accepted[1].ended)
    accepted[0].socket.resume()
    await soon('the other too', () => accepted[0].ended)
    expect(accepted.map(({heard}) => texts.indexOf(heard)).sort()).toEqual([0, 1])
  })

  it('a rate holds', async () => {
    await running()
    relay.forth.shape = {bytesPerSecond: 100_000}
    await relay.changed()
    const near = dial()
    const begun = performance.now()
    near.socket.write('x'.repeat(20_000))
    await soon('all', () => accepted[0]?.heard.length === 20_000)
    expect(performance.now() - begun).toBeGreaterThanOrEqual(190)
  })

  it('loss comes late and whole; where nothing gets through the connection breaks', async () => {
    await running()
    relay.forth.shape = {lossPercent: 50}
    await relay.changed()
    const near = dial()
    near.socket.write('x'.repeat(8_000))
    await soon('whole', () => accepted[0]?.heard.length === 8_000)
    relay.forth.shape = {lossPercent: 100}
    await relay.changed()
    near.socket.write('y')
    await soon('broken', () => near.over && accepted[0].over)
    expect(accepted[0].heard).not.toContain('y')
  })

  it('who does not read stops who writes, not the relay', async () => {
    await running()
    const near = dial()
    near.socket.write('x')
    await soon('open', () => accepted[0])
    accepted[0].socket.pause()
    const block = Buffer.alloc(1_000_000, 'z')
    let written = 0
    while (near.socket.write(block) || near.socket.writableLength < 8_000_000) written++
    await soon('it stands', () => near.socket.writableLength > 0)
    expect(relay.forth.passedBytes).toBeLessThan(written * block.length)
    accepted[0].socket.resume()
    await soon('all of it', () => near.socket.writableLength === 0)
  })
})
