import type {NatsConnection} from '@nats-io/transport-node'
import {describe, expect, it, vi} from 'vitest'
import {readStream} from '../../../src/engines/nats/read.ts'
import {change, untilAnswered} from '../../../src/engines/nats/requests.ts'

const UNAVAILABLE = {error: {err_code: 10_008, description: 'JetStream system temporarily unavailable'}}
const NO_PEERS = {error: {err_code: 10_005, description: 'no suitable peers for placement'}}

/** `toInfo` and `toChange` are the server's responses. Without one, the request times out. */
async function outcomeOf(toInfo: object | undefined, toChange: object) {
  let wasSent = false
  const request = async (subject: string) => {
    const isInfo = subject === '$JS.API.INFO'
    wasSent ||= !isInfo
    const response = isInfo ? toInfo : toChange
    if (!response) throw new Error('timeout')
    return {json: () => response}
  }
  const result = await change({request} as unknown as NatsConnection, 'STREAM.UPDATE.orders', {}).then(
    rejected => (rejected ? 'fail' : 'ok'),
    () => 'info',
  )
  return {result, wasSent}
}

describe('a change of a NATS stream', () => {
  it('has an unknown outcome if a server without a leader responds to it', async () => {
    expect(await outcomeOf({}, UNAVAILABLE)).toEqual({result: 'info', wasSent: true})
  })

  it('has failed if the metadata leader rejects it', async () => {
    expect(await outcomeOf({}, NO_PEERS)).toEqual({result: 'fail', wasSent: true})
  })

  it('is not sent while a server says that there is no leader', async () => {
    expect(await outcomeOf(UNAVAILABLE, {})).toEqual({result: 'fail', wasSent: false})
  })

  it('is sent although no server responds beforehand, as with a paused leader', async () => {
    expect(await outcomeOf(undefined, {})).toEqual({result: 'ok', wasSent: true})
  })
})

describe('a request that NATS drops while it has no leader', () => {
  const dropped = new Promise<never>(() => undefined)

  it('is sent again, so that a read ends soon after the election', async () => {
    vi.useFakeTimers()
    const message = {seq: 1, string: () => 'a'}
    const getMessage = vi.fn().mockReturnValueOnce(dropped).mockReturnValueOnce(dropped).mockResolvedValue(message)
    const read = readStream({getMessage, info: () => dropped}, 'orders', 0)
    await vi.advanceTimersByTimeAsync(1_000)
    expect(await read).toEqual({records: [{offset: 0, value: 'a'}], end: 1})
    expect(getMessage).toHaveBeenCalledTimes(4)
  })

  it('fails, and is sent no more, once its first copy has timed out', async () => {
    vi.useFakeTimers()
    const timeout = new Error('timeout')
    const send = vi.fn(() => new Promise((_, reject) => setTimeout(reject, 500, timeout)))
    const ended = untilAnswered(send).catch(error => error)
    await vi.advanceTimersByTimeAsync(5_000)
    expect(await ended).toBe(timeout)
    expect(send).toHaveBeenCalledTimes(3)
  })
})
