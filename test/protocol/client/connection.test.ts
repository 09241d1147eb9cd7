import {describe, expect, it} from 'vitest'
import {KafkaConnection, NoResponse} from '../../../src/protocol/client/connection.ts'
import {describeQuorum} from '../../../src/protocol/client/quorum.ts'
import {FakeClock} from '../../helpers/fake-clock.ts'
import {FakeNetwork} from '../../helpers/fake-network.ts'

const AT = {host: '127.0.0.1', port: 9_092}

function connected() {
  const network = new FakeNetwork()
  const clock = new FakeClock()
  const connection = new KafkaConnection({clock, network}, AT, 'test')
  const [far] = network.dialled
  return {connection, far, clock}
}

describe('a connection to a broker', () => {
  it('an answer that ends in its header is an error of that request alone', async () => {
    const {connection, far} = connected()
    far.opened()
    const asked = describeQuorum(connection, 1_000)
    expect(() => far.send(Uint8Array.of(0, 0, 0, 4, 0, 0, 0, 1))).not.toThrow()
    await expect(asked).rejects.toThrow()
    expect(connection.lost).toBeUndefined()
  })

  it('a long answer in small pieces is put together once', async () => {
    const {connection, far, clock} = connected()
    far.opened()
    const unanswered = expect(describeQuorum(connection, 1_000)).rejects.toBeInstanceOf(NoResponse)
    const [length, piece] = [16 * 1024 * 1024, new Uint8Array(2_048)]
    const head = new Uint8Array(8)
    new DataView(head.buffer).setInt32(0, length)
    new DataView(head.buffer).setInt32(4, 99)
    far.send(head)
    for (let sent = 4; sent < length; sent += piece.length) far.send(piece.subarray(0, length - sent))
    await clock.advance(1_000)
    await unanswered
  })

  it('one that does not open is given up after a while: what it dials may be back by now', async () => {
    const {connection, clock} = connected()
    const quick = expect(describeQuorum(connection, 500)).rejects.toBeInstanceOf(NoResponse)
    await clock.advance(500)
    await quick
    expect(connection.lost).toBeUndefined()
    const patient = expect(describeQuorum(connection, 10_000)).rejects.toBeInstanceOf(NoResponse)
    await clock.advance(10_000)
    await patient
    expect(connection.lost).toContain('10500 ms')
  })
})
