import net from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {SocketClient} from '../../../../src/base/io/node/socket-client.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
let server: net.Server
let client: SocketClient
let far: net.Socket
const told: unknown[] = []

beforeEach(async () => {
  dir = tempDir()
  told.length = 0
  const path = join(dir, 's.sock')
  const dialled = new Promise<net.Socket>(done => {
    server = net.createServer(done)
  })
  await new Promise<void>(done => server.listen(path, done))
  client = await SocketClient.open(path, {bytesMax: 1_000, onNotification: line => told.push(line)})
  far = await dialled
})
afterEach(() => {
  client.close()
  far.destroy()
  server.close()
})

const say = (...lines: object[]): void => void far.write(lines.map(line => `${JSON.stringify(line)}\n`).join(''))

describe('a conversation over a socket', () => {
  it('answers come in any order, each to its request; an answer is taken before what is told after it', async () => {
    const first = client.call({call: 'a'}, {first: ok => told.push(ok)})
    const progress: unknown[] = []
    const second = client.call({call: 'b'}, {progress: seen => progress.push(seen)})
    say({id: 2, progress: 'half'}, {id: 2, ok: 'B'}, {id: 1, ok: 'A'}, {event: 1})
    expect(await Promise.all([first, second])).toEqual(['A', 'B'])
    expect([told, progress]).toEqual([['A', {event: 1}], ['half']])
  })

  it('an error is the one that was told; no answer in time, and none any more, are told apart', async () => {
    const wrong = client.call({call: 'a'})
    say({id: 1, error: {code: 'CHRONIK_X', message: 'no', exitCode: 5}})
    await expect(wrong).rejects.toMatchObject({code: 'CHRONIK_X', exitCode: 5})
    await expect(client.call({call: 'b'}, {withinMs: 20})).rejects.toMatchObject({reason: 'late'})
    const open = client.call({call: 'c'})
    far.destroy()
    await expect(open).rejects.toMatchObject({reason: 'closed'})
    await client.closed
    await expect(client.call({call: 'd'})).rejects.toMatchObject({reason: 'closed'})
  })

  it('who sends a line without an end, or none of this protocol, is let go', async () => {
    far.write('no JSON\n')
    await client.closed
    await expect(
      SocketClient.open(join(dir, 'nobody'), {bytesMax: 1, onNotification: () => undefined}),
    ).rejects.toThrow('ENOENT')
  })
})
