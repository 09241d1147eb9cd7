import {describe, expect, it} from 'vitest'
import {ConnectionDecoder, type Listener} from '../../src/app/connection-decoder.ts'
import {APIS, type ApiKey, type ResponseOf} from '../../src/app/protocol.ts'
import {WireReader, WireWriter} from '../../src/protocol/kafka/wire.ts'

const CORRELATION = 7

function request(key: ApiKey, version: number, write: (w: WireWriter) => void): Uint8Array {
  const w = new WireWriter()
  w.int16(key)
  w.int16(version)
  w.int32(CORRELATION)
  w.string('a client', false)
  if (version >= APIS[key].flexible) w.tagged()
  write(w)
  return w.written()
}

function response(version: number, write: (w: WireWriter) => void, flexible: number): Uint8Array {
  const w = new WireWriter()
  w.int32(CORRELATION)
  if (version >= flexible) w.tagged()
  write(w)
  return w.written()
}

function bodyOf<K extends ApiKey>(key: K, version: number, frame: Uint8Array): ResponseOf<K> {
  const r = new WireReader(frame, 4)
  if (version >= APIS[key].flexible && key !== 18) r.tagged()
  return APIS[key].readResponse(r, version) as ResponseOf<K>
}

const listener = (more: Partial<Listener> = {}): Listener => ({
  onRequest: () => undefined,
  addressFor: node => ({host: '127.0.0.1', port: 5_000 + node}),
  ...more,
})

describe('a conversation between a program and a broker', () => {
  it.each([1, 8, 9, 12])('Metadata %s names the addresses of the instance in the place of the brokers’', version => {
    const conversation = new ConnectionDecoder(listener())
    const asked = request(3, version, w => APIS[3].writeRequest(w, {topics: []}, version))
    expect(conversation.request(asked)).toBe(asked)
    const brokers = [{nodeId: 2, host: 'elsewhere', port: 9_092}]
    const given = response(version, w => APIS[3].writeResponse(w, {brokers} as never, version), APIS[3].flexible)
    expect(bodyOf(3, version, conversation.translateResponse(given)).brokers).toMatchObject([
      {host: '127.0.0.1', port: 5_002},
    ])
  })

  it('an API in a version that is not read here is not offered', () => {
    const conversation = new ConnectionDecoder(listener())
    conversation.request(request(18, 3, w => APIS[18].writeRequest(w, {}, 3)))
    const apiKeys = [
      {apiKey: 1, minVersion: 4, maxVersion: 99},
      {apiKey: 42, minVersion: 0, maxVersion: 99},
    ]
    const given = response(0, w => APIS[18].writeResponse(w, {apiKeys} as never, 3), 3)
    const told = bodyOf(18, 3, conversation.translateResponse(given)).apiKeys
    expect(told.map(k => k.maxVersion)).toEqual([APIS[1].last, 99])
  })
})
