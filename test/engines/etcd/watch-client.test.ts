// The client against a server that answers as a script says.
import {once} from 'node:events'
import http2, {type ServerHttp2Stream} from 'node:http2'
import type {AddressInfo} from 'node:net'
import {expect, it, onTestFinished, vi} from 'vitest'
import type {WatchRequest} from '../../../src/engines/api.ts'
import {withToken} from '../../../src/engines/etcd/tokens.ts'
import {connectWatch} from '../../../src/engines/etcd/watch-client.ts'
import {ProtobufWriter} from '../../../src/protocol/protobuf.ts'

type Fields = Record<number, number | string | Uint8Array>

function message(fields: Fields): Uint8Array {
  const writer = new ProtobufWriter()
  for (const [field, value] of Object.entries(fields))
    if (typeof value === 'number') writer.numberField(Number(field), value)
    else writer.messageField(Number(field), typeof value === 'string' ? Buffer.from(value) : value)
  return writer.finish()
}

const created = (id: number) => message({2: id, 3: 1})
const compacted = (id: number, revision: number) => message({2: id, 4: 1, 5: revision})
const put = (id: number, revision: number) =>
  message({2: id, 11: message({2: message({1: 'b.k', 3: revision, 5: 'v  '})})})
/** Its `watch_id` is -1. */
const progressOfAll = (revision: number) =>
  Buffer.concat([message({1: message({3: revision})}), Buffer.from('10ffffffffffffffffff01', 'hex')])
const event = (revision: number) => ({key: 'b.k', value: 'v', bytes: 3, revision})
const signal = new AbortController().signal

async function connect() {
  const streams: ServerHttp2Stream[] = []
  const respond = (...messages: Uint8Array[]) =>
    streams.at(-1)?.write(Buffer.concat(messages.flatMap(one => [Buffer.of(0, 0, 0, 0, one.length), one])))
  const server = http2.createServer().on('stream', (stream: ServerHttp2Stream) => {
    streams.push(stream)
    stream.on('error', () => undefined).respond()
    respond(created(1))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = connectWatch([{id: 1, host: '127.0.0.1', port: (server.address() as AddressInfo).port}])
  onTestFinished(async () => {
    await client.close()
    server.close()
  })
  const take = (watcher: string, options: Partial<WatchRequest> = {}) =>
    client.watch({bucket: 'b', prefix: 'b.', after: 0, stream: 's', watcher, ...options}, {signal})
  const receives = (watcher: string, result: object) =>
    vi.waitFor(async () => expect(await take(watcher)).toEqual(result), 5_000)
  return {streams, respond, take, receives}
}

it('the watches of a stream get their own events, and a compaction ends only one', async () => {
  const {streams, respond, take, receives} = await connect()
  await take('a')
  await take('b')
  respond(created(2), put(2, 5), put(1, 6), compacted(1, 9))
  await receives('b', {events: [event(5)]})
  expect([await take('a'), await take('a'), await take('b')]).toEqual([{events: [event(6)]}, {oldest: 9}, {events: []}])
  expect(streams).toHaveLength(1)
})

it('a notice for the stream is not given to a watch that was added after the request', async () => {
  const {respond, take, receives} = await connect()
  await take('a', {progress: 'now'})
  await take('b')
  respond(created(2), put(1, 5), progressOfAll(7), put(1, 8))
  await receives('a', {events: [event(5), event(8)], notices: [{revision: 7, afterEvents: 1}]})
  expect(await take('b')).toEqual({events: []})
})

it('a slow reader makes the server hold its responses back', async () => {
  const {streams, respond, take} = await connect()
  await take('a', {isSlow: true})
  respond(...Array.from({length: 20_000}, (_, n) => put(1, n + 1)))
  await vi.waitFor(() => expect(streams[0].session?.state.remoteWindowSize).toBeLessThan(65_535))
  const {events} = (await take('a', {isSlow: true})) as {events: object[]}
  expect(events.length).toBeLessThan(10_000)
  expect(streams[0].writableLength).toBeGreaterThan(0)
})

it('a stream that ends is an error after its last event', async () => {
  const {streams, respond, take, receives} = await connect()
  await take('a')
  respond(put(1, 5))
  streams[0].end()
  await receives('a', {events: [event(5)]})
  await vi.waitFor(() => expect(take('a')).rejects.toThrow())
  await expect(take('a')).rejects.toThrowErrorMatchingInlineSnapshot(`[Error: the stream has ended]`)
})

it.each([
  ['etcdserver: user name is empty', [undefined, 't']],
  ['etcdserver: revision of auth store is old', [undefined, undefined]],
  ['etcdserver: request timed out', [undefined]],
])('after "%s", a request has been sent with the tokens %j', async (error, tokens) => {
  const send = vi.fn<(token?: string) => Promise<void>>().mockRejectedValueOnce(new Error(error))
  await withToken(error, signal, async () => 't', send).catch(() => undefined)
  expect(send.mock.calls.map(([token]) => token)).toEqual(tokens)
})
