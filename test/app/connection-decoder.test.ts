import {describe, expect, it} from 'vitest'
import {ConnectionDecoder, type Listener} from '../../src/app/connection-decoder.ts'
import {APIS, type ApiKey, type RequestOf, type ResponseOf} from '../../src/app/protocol.ts'
import {writeApiVersionsRequest} from '../../src/formats/kafka/generated/api-versions-request.ts'
import {writeMetadataRequest} from '../../src/formats/kafka/generated/metadata-request.ts'
import {writeProduceRequest} from '../../src/formats/kafka/generated/produce-request.ts'
import {WireReader, WireWriter} from '../../src/formats/kafka/wire.ts'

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
  return APIS[key].response(r, version) as ResponseOf<K>
}

const listener = (more: Partial<Listener> = {}): Listener => ({
  onRequest: () => undefined,
  addressFor: node => ({host: '127.0.0.1', port: 5_000 + node}),
  refusesWrites: false,
  ...more,
})

describe('a conversation between a program and a broker', () => {
  it.each([1, 8, 9, 12])('Metadata %s names the addresses of the instance in the place of the brokers’', version => {
    const conversation = new ConnectionDecoder(listener())
    const asked = request(3, version, w => writeMetadataRequest(w, {topics: []}, version))
    expect(conversation.request(asked)).toBe(asked)
    const brokers = [{nodeId: 2, host: 'elsewhere', port: 9_092}]
    const given = response(version, w => APIS[3].write(w, {brokers} as never, version), APIS[3].flexible)
    expect(bodyOf(3, version, conversation.translateResponse(given)).brokers).toMatchObject([
      {host: '127.0.0.1', port: 5_002},
    ])
  })

  it('an API in a version that is not read here is not offered', () => {
    const conversation = new ConnectionDecoder(listener())
    conversation.request(request(18, 3, w => writeApiVersionsRequest(w, {}, 3)))
    const apiKeys = [
      {apiKey: 1, minVersion: 4, maxVersion: 99},
      {apiKey: 42, minVersion: 0, maxVersion: 99},
    ]
    const given = response(0, w => APIS[18].write(w, {apiKeys} as never, 3), 3)
    const told = bodyOf(18, 3, conversation.translateResponse(given)).apiKeys
    expect(told.map(k => k.maxVersion)).toEqual([APIS[1].last, 99])
  })

  it('a write that is refused reaches the broker without its records, and its answer says why', () => {
    const heard: string[] = []
    const asked = (_: ApiKey, q: unknown): ((p: unknown) => void) => {
      heard.push(`asked ${(q as RequestOf<0>).topicData[0].partitionData[0].records?.length}`)
      return p => heard.push(`answered ${(p as ResponseOf<0>).responses[0].partitionResponses[0].errorCode}`)
    }
    const conversation = new ConnectionDecoder(
      listener({onRequest: asked as Listener['onRequest'], refusesWrites: true}),
    )
    const topicData = [{name: 'invoices', partitionData: [{index: 1, records: new Uint8Array(50)}]}]
    const sent = conversation.request(request(0, 9, w => writeProduceRequest(w, {acks: -1, topicData}, 9)))
    const r = new WireReader(sent, 8)
    expect(r.nullableString(false)).toBe('a client')
    r.tagged()
    expect(APIS[0].request(r, 9).topicData[0].partitionData.map(p => [p.index, p.records?.length])).toEqual([[1, 0]])
    const responses = [{name: 'invoices', partitionResponses: [{index: 1, errorCode: 2, baseOffset: 0}]}]
    const given = response(9, w => APIS[0].write(w, {responses} as never, 9), 9)
    const [{partitionResponses}] = bodyOf(0, 9, conversation.translateResponse(given)).responses
    expect(partitionResponses[0]).toMatchObject({index: 1, errorCode: 19, baseOffset: -1})
    expect(heard).toEqual(['asked 50', 'answered 19'])
  })
})
