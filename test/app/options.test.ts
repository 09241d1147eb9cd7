import {once} from 'node:events'
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {text} from 'node:stream/consumers'
import {afterAll, describe, expect, it, onTestFinished} from 'vitest'
import {listenOnLocalhost} from '../../src/app/broker-port.ts'
import type {AppFunctions} from '../../src/app/config.ts'
import {Query} from '../../src/app/query.ts'
import {feedSender} from '../../src/app/senders.ts'
import {Serde} from '../../src/app/serde/serde.ts'
import {Templates} from '../../src/app/templates.ts'
import {type AppOptions, withConfigFile} from '../../src/cli/app/config-file.ts'
import {appSpecOf} from '../../src/cli/app/spec.ts'
import {anInput} from '../helpers/app.ts'

const dir = mkdtempSync(join(tmpdir(), 'chronik-app-'))
afterAll(() => rmSync(dir, {recursive: true}))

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

  it.each<[string, Partial<AppOptions>]>([
    ['not valid UTF-8', {values: [file('latin', Buffer.from('Zoë {id}', 'latin1'))]}],
    ['both --input and --output', {output: ['in']}],
    ['not from both', {feed: 'true'}],
    ['--port runs one instance', {port: 9092, instances: 2}],
    ['write NAME=TEXT', {env: ['A']}],
    ['write TOPIC=FILE', {schema: ['typo=a.avsc']}],
    ['need --schema', {'schema-id': ['1']}],
  ])('refuses with "%s"', (message, options) => {
    expect(() => specOf(options)).toThrow(message)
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
    ['inputs', '"a"', 'no option "inputs"'],
    ['instances', '0', 'from 1 to 9'],
    ['command', '"a b"', 'array of strings'],
  ])('refuses %s: %s in a config file', async (name, value, message) => {
    const config = file(`${name}.json`, `{"${name}": ${value}}`)
    await expect(withConfigFile({options: config, command: []})).rejects.toThrow(message)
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
    message A { string the_id = 1; google.protobuf.Timestamp at = 2; } enum E { X = 0; } message B { message C { int32 n = 1; } }`,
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

  it('--done runs per instance with {dir}, and its failure is a usage error with its stderr', async () => {
    const read = (command: string) =>
      new Query({flag: '--done', command, spec: specOf({}), service: serviceAt(0), signal}).read()
    expect([await read('echo a'), await read('echo {dir}')]).toEqual([['a'], ["it's 1", "it's 2"]])
    await expect(read('echo no table >&2; exit 9')).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining('exit 9: no table'),
    })
  })
})
