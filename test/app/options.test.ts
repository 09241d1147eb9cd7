import {once} from 'node:events'
import {writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {text} from 'node:stream/consumers'
import {describe, expect, it, onTestFinished} from 'vitest'
import {listenOnLocalhost} from '../../src/app/broker-port.ts'
import type {AppFunctions} from '../../src/app/config.ts'
import {Query} from '../../src/app/query.ts'
import {feedSender} from '../../src/app/senders.ts'
import {Serde} from '../../src/app/serde/serde.ts'
import {Templates} from '../../src/app/templates.ts'
import {type AppOptions, withConfigFile} from '../../src/cli/verify/app/config-file.ts'
import {appSpecOf} from '../../src/cli/verify/app/spec.ts'
import {anInput} from '../helpers/app.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {thrownBy} from '../helpers/thrown.ts'

const dir = tempDir()

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(dir, name), content)
  return join(dir, name)
}

async function serve(respond: (url: string, body: string) => [number, object]): Promise<number> {
  const server = createServer(async (request, response) => {
    const [status, body] = respond(request.url ?? '', await text(request))
    response.writeHead(status, {connection: 'close'}).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

const specOf = (o: Partial<AppOptions>) => appSpecOf({command: ['true'], input: ['in'], output: ['out'], ...o})

describe('options of verify app', () => {
  it('gives each input topic its own templates', () => {
    const {kinds} = specOf({input: ['a', 'b'], value: ['x={id}', 'b={uuid}'], key: ['a={int}']})
    expect(kinds.map(k => `${k.topic} ${k.key} ${k.value}`)).toEqual(['a {int} x={id}', 'b key-{key} {uuid}'])
  })

  it('skips blank lines of --values, with any line ending', () => {
    expect(specOf({values: [file('v', '\ufeffa\r\n  \nb\rc')]}).kinds.map(k => k.value)).toEqual(['a', 'b', 'c'])
  })

  it.each([
    ['{\n  "id": "{id} ]",\n  "n": {int}\n}\n{"a": 1.0}', ['{"id":"{id} ]","n":{int}}', '{"a":1.0}']],
    ['[\n{"n": 9007199254740993},\n[1, 2], "a \\"{id}"\n]', ['{"n":9007199254740993}', '[1,2]', 'a "{id}']],
    ['[1, {int}]', ['[1, {int}]']],
    ['{"cut": \n{"id": "{id}"}', ['{"cut": ', '{"id": "{id}"}']],
  ])('reads --values %j', (content, templates) => {
    expect(specOf({values: [file('v', content)]}).kinds.map(k => k.value)).toEqual(templates)
  })

  it.each<[string, Partial<AppOptions>]>([
    ['indented text that is not JSON', {values: [file('comma', '{\n  "a": 1,\n}')]}],
    ['Latin-1', {values: [file('latin', Buffer.from('Zoë {id}', 'latin1'))]}],
    ['a topic that is input and output', {output: ['in']}],
    ['--feed beside --input', {feed: 'true'}],
    ['--port with two instances', {port: 9092, instances: 2}],
    ['--env without a value', {env: ['A']}],
    ['a schema of an unknown topic', {schema: ['typo=a.avsc']}],
    ['--feed without a result', {feed: 'true', input: [], output: []}],
    ['a schema for --feed', {feed: 'true', input: [], schema: ['a.avsc']}],
    ['--schema-id alone', {'schema-id': ['1']}],
  ])('refuses %s', async (_, options) => {
    const error = await thrownBy(() => specOf(options))
    expect(error).toMatchObject({exitCode: 2})
    expect(error.message.replaceAll(dir, 'DIR')).toMatchSnapshot()
  })

  it.each([
    ['a.json', '{"rate": 7}'],
    ['a.cjs', 'module.exports = {rate: 7}'],
    ['a.js', 'module.exports = {rate: 7}'],
    ['a.mjs', 'export default {rate: 7}'],
  ])('reads the config file %s', async (name, text) => {
    expect(await withConfigFile({options: file(name, text), command: []})).toMatchObject({rate: 7})
  })

  it('reads a config file, and lets flags win', async () => {
    const config = file(
      'a.ts',
      `export default {command: ['x'], output: 'o', rate: 5 as number, port: 9092, outage: '2s', env: {A: '-{dir}'}, feed() {}}`,
    )
    const spec = appSpecOf(await withConfigFile({options: config, command: [], rate: 9}))
    expect(spec).toMatchObject({
      command: ['x'],
      outputs: ['o'],
      rate: 9,
      instances: 1,
      outageMs: 2_000,
      extraEnv: {A: '-{dir}'},
      kinds: [{topic: ''}],
    })
  })

  it.each([
    ['inputs', '"a"'],
    ['instances', '0'],
    ['command', '"a b"'],
  ])('refuses %s: %s in a config file', async (name, value) => {
    const config = file(`${name}.json`, `{"${name}": ${value}}`)
    const error = await thrownBy(() => withConfigFile({options: config, command: []}))
    expect(error).toMatchObject({exitCode: 2})
    expect(error.message.replaceAll(dir, 'DIR')).toMatchSnapshot()
  })

  it('refuses a --port that is in use', async () => {
    await expect(listenOnLocalhost(await serve(() => [200, {}]), () => undefined)).rejects.toMatchObject({exitCode: 4})
  })
})

describe('--schema', () => {
  const fields = [
    {name: 'id', type: 'string'},
    {name: 'n', type: ['null', 'int'], default: null},
  ]
  const avro = file('o.avsc', JSON.stringify({type: 'record', name: 'Order', fields}))
  const proto = file(
    'o.proto',
    `syntax = "proto3"; package shop; import "options.proto"; import "google/protobuf/timestamp.proto";
    message A { string the_id = 1; google.protobuf.Timestamp at = 2; } enum E { X = 0; } message B { message C { int32 n = 1; E e = 2; int64 big = 3; A a = 4; } }`,
  )
  async function roundTrip(options: Partial<AppOptions>, value: string, functions: AppFunctions = {}) {
    const serde = await Serde.load(specOf(options), functions)
    const record = serde.encode({topic: 'in', key: '', value, headers: {}})
    return [Buffer.from(record.value ?? []).toString('hex'), serde.decode('in', record).value]
  }

  it.each([
    ['{"id":"a","n":3}', avro, '02610206', ''],
    ['{"the_id":"a"}', proto, '0a0161', '00'],
    ['{"n":3}', `${proto}#shop.B.C`, '0803', '040200'],
  ])("encodes %s, with and without Confluent's framing", async (value, schema, bytes, indexes) => {
    expect(await roundTrip({schema: [schema]}, value)).toEqual([bytes, value])
    expect(await roundTrip({schema: [schema], 'schema-id': ['258']}, value)).toEqual([
      `0000000102${indexes}${bytes}`,
      value,
    ])
  })

  it("fills in Avro's defaults, takes its JSON encoding, and refuses values that do not fit", async () => {
    expect((await roundTrip({schema: [avro]}, '{"id":"a"}'))[0]).toBe('026100')
    expect((await roundTrip({schema: [avro]}, '{"id":"a","n":{"int":3}}'))[0]).toBe('02610206')
    for (const schema of [avro, proto])
      await expect(roundTrip({schema: [schema]}, '{"id":1}')).rejects.toMatchObject({exitCode: 2})
  })

  it.each([
    ['{"idd":"a"}', '"id"'],
    ['{"id":"a","n":"x"}', '"n"'],
    ['{"id":"a","inner":{"id":1}}', '"inner.id"'],
    ['order-1', '--value'],
  ])('says where the Avro template %s is wrong', async (value, place) => {
    const inner = {name: 'inner', type: {type: 'record', name: 'Inner', fields}, default: {id: 'b'}}
    const schema = [file('n.avsc', JSON.stringify({type: 'record', name: 'Outer', fields: [...fields, inner]}))]
    const error = await roundTrip({schema}, value).catch(thrown => thrown)
    expect(error.exitCode).toBe(2)
    expect(error.message.replace(value, '')).toContain(place)
  })

  it.each(['{"n":3000000000}', '{"e":"Y"}', '{"a":{"typo":1}}'])('refuses the Protobuf template %s', async value => {
    await expect(roundTrip({schema: [`${proto}#C`]}, value)).rejects.toMatchObject({exitCode: 2})
  })

  it.each(['"1970-01-01T00:00:05Z"', '{"seconds":5}'])('takes ProtoJSON, with the time %s', async at => {
    const [, decoded] = await roundTrip(
      {schema: [`${proto}#C`]},
      `{"big":9007199254740993,"a":{"theId":"a","at":${at}}}`,
    )
    expect(JSON.parse(decoded ?? '')).toMatchObject({big: '9007199254740993', a: {the_id: 'a', at: {seconds: '5'}}})
  })

  it.each([
    ['{"type":"long","logicalType":"timestamp-nanos"}', '9007199254740993', '8280808080808020', '9007199254740993'],
    ['["null","int","long"]', '-9007199254740993', '048180808080808020', '-9007199254740993'],
    ['["long","string"]', '"1"', '020231', '1'],
    ['"bytes"', '"ab"', '6162', 'ab'],
  ])('encodes the Avro type %s', async (type, value, bytes, decoded) => {
    const options = {schema: [file('t.avsc', type)], 'schema-id': ['1']}
    expect(await roundTrip(options, value)).toEqual([`0000000001${bytes}`, decoded])
  })

  it('takes Avro bytes as text next to a bare union value, and refuses a misspelled field', async () => {
    const schema = [
      file('b.avsc', JSON.stringify({type: 'record', name: 'B', fields: [...fields, {name: 'b', type: 'bytes'}]})),
    ]
    expect((await roundTrip({schema}, '{"id":"a","n":3,"b":"b"}'))[0]).toBe('026102060262')
    await expect(roundTrip({schema: [avro]}, '{"id":"a","m":3}')).rejects.toMatchObject({exitCode: 2})
  })

  async function decoded(options: Partial<AppOptions>, ...values: string[]) {
    const serde = await Serde.load(specOf({'schema-id': ['1'], ...options}), {})
    const records = values.map(hex => ({key: undefined, value: Buffer.from(`00000000${hex}`, 'hex'), headers: []}))
    await serde.prepare('in', records)
    return records.map(record => JSON.parse(serde.decode('in', record).value ?? ''))
  }

  it('keeps what a Protobuf writer has added', async () => {
    expect(await decoded({schema: [proto]}, '010402000803', '010012024061', '0102104061', '0200')).toEqual([
      {'@type': 'shop.B.C', n: 3},
      {at: {'@unknown': '@a'}},
      {'@type': '8', '@unknown': '@a'},
      {'@schemaId': 2},
    ])
  })

  it('decodes a newer Avro schema, by name if the registry has it', async () => {
    const schema = JSON.stringify({type: 'record', name: 'Order', fields: [...fields, {name: 'more', type: 'int'}]})
    const registry = `http://127.0.0.1:${await serve(url => (url === '/schemas/ids/2' ? [200, {schema}] : [404, {}]))}`
    expect(await decoded({schema: [avro], registry}, '0202610040', '0302610040')).toEqual([
      {id: 'a', n: null, more: 32},
      {id: 'a', n: null, '@unknown': '@', '@schemaId': 3},
    ])
  })

  it('compares JSON numbers without rounding them', async () => {
    const serde = await Serde.load(specOf({}), {})
    expect(serde.comparable('{"b": 1.0, "a": [9007199254740993, 0.10000000000000000001]}')).toBe(
      '{"a":[9007199254740993,0.10000000000000000001],"b":1}',
    )
  })

  it('registers a schema only under a subject that does not exist', async () => {
    let code = 40401
    const port = await serve(url =>
      url === '/subjects/in-value/versions' ? [200, {id: 7}] : [404, {error_code: code}],
    )
    const options = {schema: [avro], registry: `http://127.0.0.1:${port}/`}
    expect((await roundTrip(options, '{"id":"a"}'))[0]).toBe('0000000007026100')
    code = 40403
    await expect(roundTrip(options, '{"id":"a"}')).rejects.toThrow('40403')
  })

  it('gives way to the functions of the config file', async () => {
    const functions: AppFunctions = {
      encode: ({value}) => ({value: Buffer.of(Number(value))}),
      decode: ({value}) => ({value: {n: value?.[0]}}),
    }
    expect(await roundTrip({schema: [avro]}, '255', functions)).toEqual(['ff', '{"n":255}'])
  })
})

describe("the user's commands", () => {
  const {signal} = new AbortController()
  const serviceAt = (port: number) => ({
    values: new Map([1, 2].map(n => [n, {instance: n, port, dir: `it's ${n}`, log: ''}])),
  })
  function feed(command: string, value: string, port = 0) {
    const spec = specOf({input: [], feed: command, value: [value]})
    const prepared = {
      input: anInput(0),
      rendered: new Templates(spec).render(0, 0),
      record: {key: undefined, value: undefined, headers: []},
    }
    return feedSender({spec, functions: {}, service: serviceAt(port), signal}).send([prepared])
  }

  it('--feed acknowledges by exit code or HTTP status', async () => {
    const port = await serve((url, body) => [url === '/2' && body === '$(good)' ? 201 : 503, {}])
    for (const command of ['http://127.0.0.1:{port}/{instance}', 'grep -F "(good)"']) {
      expect(await feed(command, '$(good)', port)).toEqual({result: 'ok'})
      expect(await feed(command, 'bad', port)).toMatchObject({result: 'info'})
    }
  })

  it('--feed has one queue for each key of a URL, and at most 24', () => {
    const queues = (keyOf: (n: number) => string): number => {
      const spec = specOf({input: [], feed: 'http://127.0.0.1:{port}'})
      const sender = feedSender({spec, functions: {}, service: serviceAt(0), signal})
      return new Set(Array.from({length: 100}, (_, n) => sender.queueOf({...anInput(n), key: keyOf(n)}))).size
    }
    expect([queues(n => `k${n % 5}`), queues(String), queues(() => '')]).toEqual([5, 24, 24])
  })

  it('--done runs per instance with {dir}, and its failure is a usage error with its stderr', async () => {
    const read = (command: string) =>
      new Query({flag: '--done', command, spec: specOf({}), service: serviceAt(0), signal}).read()
    expect([await read('echo a'), await read('echo {dir}')]).toEqual([['a'], ["it's 1", "it's 2"]])
    await expect(read('echo no table >&2; exit 9')).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringMatching(/\b9\b\W+no table/),
    })
  })
})
