import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {diskReaderOf} from '../../../src/engines/find-reader.ts'
import {
  chooseEngine,
  contractOf,
  generatedCallNamesOf,
  resolveEngine,
  variedSettingsOf,
} from '../../../src/engines/index.ts'
import {lackedForSync} from '../../../src/run/promise.ts'
import {scriptedConfig} from '../../helpers/scripted-node.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {refusalOf, withoutTempDirs} from '../refusal.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

const COMMAND = "command: () => ['true']"
const PROMISE = "durability: {acknowledged: 'fsynced'}"

/** The first part is on line 3. */
function file(...parts: string[]): string {
  const path = join(dir, 'mine.ts')
  writeFileSync(
    path,
    `import {defineEngine} from 'chronik/engine'\nexport default defineEngine({\n${parts.join(',\n')}\n})\n`,
  )
  return path
}

async function launch(path: string, routesFile?: string) {
  const {engine, options} = await resolveEngine(path)
  const at = (port: number) => ({host: '127.0.0.1', port})
  const peers = [{node: 2, kafka: at(2_000), raft: at(2_001)}]
  const config = {...scriptedConfig(dir), kafka: at(1_000), peers, doors: engine.ports.doors}
  await engine.prepare(config, {dir, options})
  return engine.launch(config, {dir, options, routesFile})
}

describe('a mistake in an engine file gives its line and cause', () => {
  it.each([
    [[COMMAND], 2],
    [[COMMAND, 'durability: {}'], 4],
    [[PROMISE, COMMAND, 'rules: {acksFromIsr: true}'], 5],
    [[PROMISE, COMMAND, 'variedSettings: () => ({})'], 5],
    [[PROMISE, COMMAND, 'rules: {recordOverheadBytes: 4097}'], 5],
    [[PROMISE, COMMAND, "crashPoints: {points: [{name: 'after:write', means: ''}], arm() {}}"], 5],
    [[PROMISE, COMMAND, "crashPoints: {points: [{name: 'a', means: ''}]}"], 5],
    [[PROMISE, COMMAND, "crashPoints: {points: ['a', 'a'].map(name => ({name, means: ''})), arm() {}}"], 5],
    [[PROMISE, COMMAND, 'simulatedDisk: {setFaults() {}}'], 5],
    [[PROMISE, COMMAND, "reports: ['state-hash']"], 5],
    [[PROMISE, COMMAND, 'repair: {findDamage() {}, bytesOf() {}, reset() {}}'], 5],
    [[PROMISE, COMMAND, 'maxNodes: 10'], 5],
    [[PROMISE, 'comand: () => []'], 4],
    [[PROMISE, "command: ['true']"], 4],
    [[PROMISE, 'command: () => [;'], 4],
    [[PROMISE, COMMAND, 'maxNodes: three'], 5],
    [[PROMISE, COMMAND, "damage: ['../*']"], 5],
    [[PROMISE, COMMAND, 'rules: {leaderWithin: 5}'], 5],
    [[PROMISE, COMMAND, 'portLayout: {first: 9, step: 2, offsets: {peer: 1}, listenOffset: 2}'], 5],
    [[PROMISE, "command: n => ['true', n.dataDir]"], 4],
    [[PROMISE, "command: n => [\n'true',\nn.listen.http.port]"], 6],
    [[PROMISE, COMMAND, "config: async () => ''"], 5],
    [[PROMISE, COMMAND, "files: () => ({'../x': ''})"], 5],
  ])('%j', async (parts, line) => {
    const error = await launch(file(...parts)).catch(thrown => thrown)
    expect(error).toMatchObject({exitCode: 2, message: expect.stringContaining(`mine.ts:${line}: `)})
    expect(withoutTempDirs(error.message)).toMatchSnapshot()
  })

  it('no default export', async () => {
    writeFileSync(join(dir, 'none.ts'), 'export const engine = {}')
    await expect(resolveEngine(join(dir, 'none.ts'))).rejects.toThrow('export default defineEngine')
  })
})

it('gives the command its id, directory, ports and peers, and resolves ./ against the file', async () => {
  const command =
    "command: n => ['true', './x', n.id, n.dir, n.listen.http, n.advertise.http, n.peers[0].advertise.peer]"
  const {args} = await launch(file(PROMISE, command, "ports: ['http']", "nodeId: n => 'abc'[n - 1]"))
  expect(args).toEqual([`${dir}/x`, 'a', `${dir}/node1/data`, '127.0.0.1:1005', '127.0.0.1:1002', '127.0.0.1:2001'])
})

describe('connections between nodes', () => {
  const ofPeer = ["command: n => ['true', n.peers[0].listen.peer]", 'config: n => String(n.peers[0].listen.client)']

  it('are intercepted by default', async ({skip}) => {
    skip(process.platform !== 'linux', 'Linux only')
    const {args, interception} = await launch(file(PROMISE, ...ofPeer), '/routes')
    expect(args).toEqual(expect.arrayContaining(['CHRONIK_ROUTES_FILE=/routes', '127.0.0.1:2003']))
    expect(interception).toHaveProperty('mechanism')
  })

  it('are otherwise known to bypass the proxies if the node is given bound ports', async () => {
    const started = await launch(file(PROMISE, ...ofPeer, 'intercept: false'), '/routes')
    expect(started).toMatchObject({command: 'true', interception: {peerPorts: [2_002, 2_003]}})
  })
})

it('loads a file with a BOM and CRLF', async () => {
  const path = file(PROMISE, COMMAND)
  writeFileSync(path, `\ufeff${readFileSync(path, 'utf8').replaceAll('\n', '\r\n')}`)
  expect(await launch(path)).toMatchObject({command: 'true'})
})

it('names a missing program, with the command', async () => {
  expect(await refusalOf(() => launch(file(PROMISE, "command: () => ['./broker', 'a b']")))).toMatchInlineSnapshot(`
    "Cannot start n1: DIR/broker does not exist.
    Command: DIR/broker 'a b'"
  `)
})

it('repeats a format step that failed, and never one that finished', async () => {
  const path = file(PROMISE, COMMAND, `format: n => require('node:fs').renameSync('${dir}/seed', n.dir + '/seed')`)
  await expect(launch(path)).rejects.toThrow(/mine\.ts:5: format\(\).*ENOENT/)
  writeFileSync(join(dir, 'seed'), '')
  await launch(path)
  await launch(path)
  expect(existsSync(join(dir, 'node1/data/seed'))).toBe(true)
})

it.each([
  ['fsynced', undefined],
  ['in-page-cache', 'an fsync'],
])('stores the promise %s with the cluster', async (promise, lacked) => {
  const stored = JSON.parse(
    JSON.stringify(await chooseEngine(file(COMMAND, `durability: {acknowledged: '${promise}'}`))),
  )
  expect(lackedForSync(contractOf(stored).rules, {})).toBe(lacked)
})

it('refuses an option that the engine would ignore', async () => {
  await expect(chooseEngine(file(PROMISE, COMMAND), {binary: 'x'})).rejects.toThrow('--binary')
})

it('maps a vote to the number of its node, and refuses an unknown id', async () => {
  const disk = "disk: dir => ({hardState: {file: 'tav', term: 3, vote: dir.split('/')[1]}})"
  const read = diskReaderOf((await resolveEngine(file(PROMISE, COMMAND, disk, "nodeId: n => 's' + n"))).engine)!
  expect(read.logsOfNode('/s2')[0].hardState).toMatchObject({file: 'data/tav', term: 3, vote: 2})
  expect(() => read.logsOfNode('/other')).toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: mine.ts:5: disk().hardState.vote must be null or the id of a node (see nodeId); got 'other'.]`,
  )
})

describe('what a search may vary', () => {
  const SETTINGS = "accepts: ['properties'], maintenanceSettings: {roll: '1s'}"

  it("the varied settings leave out the user's own, also under a prefix", async () => {
    const varied = "variedSettings: async () => ({'experimental-batch-limit': ['1'], interval: ['1s', '2s']})"
    const subject = await chooseEngine(file(PROMISE, COMMAND, SETTINGS, varied), {properties: {'batch-limit': '9'}})
    expect(await variedSettingsOf(subject)).toEqual({interval: ['1s', '2s']})
  })

  it('an engine without them has its maintenance settings, and one without generated calls has no names', async () => {
    const subject = await chooseEngine(file(PROMISE, COMMAND, SETTINGS))
    expect(await variedSettingsOf(subject)).toEqual({roll: ['1s']})
    expect(await generatedCallNamesOf(subject)).toEqual([])
    expect(contractOf(subject).cannot.transfer).toContain('`transferLeadership`')
  })

  it('the names of calls leave out those that are server-wide, or are never drawn', async () => {
    const calls = "[{name: 'put'}, {name: 'create', weight: 0}, {name: 'login', serverWide: true}]"
    const generated = `generatedCalls: () => ({connect() {}, state() {}, calls() {}, expectedCalls: ${calls}})`
    expect(await generatedCallNamesOf(await chooseEngine(file(PROMISE, COMMAND, generated)))).toEqual(['put'])
  })
})
