import {once} from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net, {type AddressInfo} from 'node:net'
import {text} from 'node:stream/consumers'
import {gzipSync} from 'node:zlib'
import {describe, expect, it, onTestFinished} from 'vitest'
import {sourceOfModule} from '../../../src/base/module-source.ts'
import {leasesOf, requestOf, schemaOf} from '../../../src/engines/etcd/calls/arguments.ts'
import {apiOf} from '../../../src/engines/etcd/calls/descriptor.ts'
import {callsOf} from '../../../src/engines/etcd/calls/methods.ts'
import * as gateway from '../../../src/engines/etcd/calls/session.ts'
import {compactsItself, settingsOf} from '../../../src/engines/etcd/calls/settings.ts'
import {ProtobufWriter} from '../../../src/protocol/protobuf.ts'

function encoded(...fields: Array<[number, string | number | Uint8Array]>): Uint8Array {
  const writer = new ProtobufWriter()
  for (const [field, value] of fields)
    if (typeof value === 'number') {
      writer.varint(field * 8)
      writer.varint(value)
    } else writer.messageField(field, Buffer.from(value))
  return writer.finish()
}

const [INT64, BOOL, MESSAGE, BYTES] = [3, 8, 11, 12]
const field = (name: string, type: number, ...more: Array<[number, string | number]>): [number, Uint8Array] => [
  2,
  encoded([1, name], [5, type], ...more),
]
const method = (name: string, request: string, path: string): [number, Uint8Array] => [
  2,
  encoded([1, name], [2, `.etcdserverpb.${request}`], [4, encoded([72_295_728, encoded([4, `/v3/${path}`])])]),
]
const [PUT, TXN] = ['.etcdserverpb.PutRequest', '.etcdserverpb.TxnRequest']

/** A release with an option and a service that chronik has never seen. */
const FILES = [
  encoded(
    [1, 'rpc.proto'],
    [2, 'etcdserverpb'],
    [
      4,
      encoded(
        [1, 'PutRequest'],
        field('key', BYTES),
        field('value', BYTES),
        field('lease', INT64),
        field('novel', BOOL),
      ),
    ],
    [4, encoded([1, 'TxnRequest'], field('success', MESSAGE, [4, 3], [6, '.etcdserverpb.RequestOp']))],
    [4, encoded([1, 'RequestOp'], field('put', MESSAGE, [6, PUT], [9, 0]), field('txn', MESSAGE, [6, TXN], [9, 0]))],
    [4, encoded([1, 'CompactionRequest'], field('revision', INT64))],
    [
      6,
      encoded(
        [1, 'KV'],
        method('Txn', 'TxnRequest', 'kv/txn'),
        method('Compact', 'CompactionRequest', 'kv/compaction'),
      ),
    ],
    [
      6,
      encoded([1, 'Novel'], method('Rotate', 'PutRequest', 'rotate'), method('MemberRemove', 'PutRequest', 'remove')),
    ],
    [12, 'proto3'],
  ),
  encoded([1, 'auth.proto'], [2, 'authpb'], [12, 'proto3']),
  encoded([1, 'kv.proto'], [2, 'mvccpb'], [12, 'proto3']),
]
const programOf = (files: Uint8Array[]) =>
  Buffer.concat(files.flatMap(file => [Buffer.from('code'), file, Buffer.from('data')]))
const api = await apiOf(programOf(FILES))

describe("etcd's generated calls", () => {
  it('reads the same API from plain and from compressed descriptors', async () => {
    const compressed = FILES.map(file => gzipSync(file, {level: 9}).fill(0xff, 9, 10))
    expect(api.methods[0]).toEqual({service: 'KV', name: 'Txn', request: TXN, path: 'kv/txn'})
    expect(await apiOf(programOf(compressed))).toEqual(api)
  })

  it('refuses a program without descriptors', async () => {
    await expect(apiOf(Buffer.from('#!/bin/sh'))).rejects.toMatchObject({code: 'CHRONIK_ENGINE_MISSING'})
  })

  it('generates unknown options, and leaves unknown services to the owner of the server', () => {
    expect(schemaOf(api, PUT)).toMatchObject({properties: {novel: {type: 'boolean'}}, required: ['key', 'value']})
    const isServerWide = Object.fromEntries(callsOf(api).map(call => [call.name, call.serverWide]))
    expect(isServerWide).toEqual({Txn: false, Compact: true, Rotate: true, AddRoot: true})
  })

  it('nests a transaction once', () => {
    const operations = (schema = schemaOf(api, TXN)) => schema.properties?.success.items?.oneOf ?? []
    expect(operations().map(one => one.required)).toEqual([['put'], ['txn']])
    expect(operations(operations()[1].properties?.txn).map(one => one.required)).toEqual([['put']])
  })

  it("resolves references to the scope's own leases and revisions", async () => {
    const references = {scope: 's1', revisions: ['4', '9', '12'], memberId: async () => '7'}
    const txn = await requestOf(api, TXN, {success: [{put: {key: 's1/a', value: 3, lease: 1}}]}, references)
    expect(txn.value).toEqual({success: [{put: {key: 'czEvYQ==', value: 'eHh4', lease: leasesOf('s1')[0]}}]})
    expect(new Function('base64', `return ${txn.source}`)(gateway.base64)).toEqual(txn.value)
    expect(leasesOf('s2')).not.toContain(leasesOf('s1')[0])
    const compaction = await requestOf(api, '.etcdserverpb.CompactionRequest', {revision: 1}, references)
    expect(compaction).toEqual({value: {revision: '9'}, source: '{revision: revision(1)}'})
  })

  it('reads a state from etcd 3.4, without a request that commits the database', async () => {
    const paths = new Set<string>()
    const json = http.createServer(async (request, response) => {
      paths.add(`${request.url}`.replace('/v3/', ''))
      if (/hashkv|auth\/status/.test(`${request.url}`)) return void response.writeHead(404).end('Not Found\n')
      const {role} = JSON.parse(await text(request))
      const isAbsent = role !== undefined && role !== 'q1z-r1'
      const absent = {code: 9, message: 'etcdserver: role name not found'}
      response.end(JSON.stringify(isAbsent ? absent : {header: {revision: '1'}, members: []}))
    })
    // Revision 1, the hash 300, and -1 for no compaction.
    const hash = Buffer.from('0000000012' + '0a021801' + '10ac02' + '18ffffffffffffffffff01', 'hex')
    const grpc = http2.createServer((_, response) => {
      response.addTrailers({'grpc-status': '0'})
      response.end(hash)
    })
    const server = net.createServer(socket =>
      socket.once('readable', () => {
        const first: Buffer = socket.read()
        socket.unshift(first)
        const handler = first.includes('HTTP/2') ? grpc : json
        handler.emit('connection', socket)
      }),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const session = gateway.openSession(http, '127.0.0.1', (server.address() as AddressInfo).port, false)
    onTestFinished(() => {
      session.agent.destroy()
      server.close()
    })
    const scope = {name: 'q1z', ownsServer: true, leases: [], keys: [], roles: ['q1z-r1', 'q1z-r2']}
    const state = await gateway.readState(session, scope, [])
    expect(state.roles).toEqual({'q1z-r1': []})
    expect(state.server).toMatchObject({revision: 1, hash: 300, compacted: 0, auth: {enabled: false}})
    expect([...paths].filter(path => ['auth/role/list', 'maintenance/hash'].includes(path))).toEqual([])
  })

  it('tells a refusal from an unknown outcome', () => {
    expect(gateway.messageIn('{"code":5,"message":"no lease"}')).toEqual({refused: 'no lease'})
    expect(gateway.messageIn('{"error":{"code":7,"message":"denied"}}')).toEqual({refused: 'denied'})
    expect(() => gateway.messageIn('{"code":14,"message":"leader changed"}')).toThrow()
  })

  it('keeps all metadata of a key, and the length of a long value, also in the copy for scripts', () => {
    const copy: typeof gateway = new Function(`return ${sourceOfModule(gateway)}`)()
    const kvs = [{key: gateway.base64('s1/a'), value: gateway.base64(`${'x'.repeat(99)}y`), version: '2', novel: true}]
    for (const {byKey} of [gateway, copy])
      expect(byKey(kvs)).toEqual({'s1/a': {value: 'x*99y', version: '2', novel: true}})
  })

  it('uses only the flags and feature gates of the release', () => {
    const names = (help: string) =>
      settingsOf(help)
        .flat()
        .flatMap(Object.entries)
        .map(entry => entry.join('='))
    const old = names("  --experimental-compaction-batch-limit 1000\n  --experimental-enable-lease-checkpoint 'false'")
    expect(old).toEqual(
      expect.arrayContaining(['experimental-compaction-batch-limit=2', 'experimental-enable-lease-checkpoint=true']),
    )
    expect(old.join()).not.toMatch(/feature-gates|defrag/)
    expect(names("  --feature-gates ''\n    Novel=true|false (BETA - default=true)")).toContain(
      'feature-gates=Novel=false',
    )
  })

  it.each([
    ['3s', true],
    ['500ms', true],
    ['0', false],
    ['1h', false],
  ])('with a retention of %s, waits for automatic compaction: %s', (retention, waits) => {
    expect(compactsItself({properties: {'auto-compaction-retention': retention}})).toBe(waits)
  })
})
