import {existsSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it, vi} from 'vitest'
import type {EngineOptions} from '../../../src/base/contracts/engine.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../src/base/contracts/node-config.ts'
import {chosenEngine} from '../../../src/cli/engine-choice.ts'
import {newSpec} from '../../../src/cluster/supervisor/files/plan.ts'
import {kafka} from '../../../src/engines/built-in.ts'
import {nodeOf} from '../../../src/engines/defined/node.ts'
import {chooseEngine} from '../../../src/engines/index.ts'
import {findKafka, installedHome} from '../../../src/engines/kafka/find.ts'
import {installKafka} from '../../../src/engines/kafka/install.ts'
import {cutIn, loadedEnd, type Transition, transitionIn} from '../../../src/engines/kafka/log.ts'
import {kafkaUuid, serverProperties} from '../../../src/engines/kafka/properties.ts'
import {migrateEngineRef} from '../../../src/engines/migration.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const logs = join(projectRoot, 'test/fixtures/kafka/logs')
let dir: string

beforeEach(() => {
  dir = tempDir()
})

function transitions(file: string): Transition[] {
  const lines = readFileSync(join(logs, file), 'utf8').split('\n')
  return lines.map(transitionIn).filter(t => t !== undefined)
}

function propertiesOf(node: NodeConfig, dataDir: string, properties: Record<string, string>): string {
  return serverProperties(nodeOf(kafka.definition!, {...node, dataDir}, {dir, options: {properties}}), '4.3.1')
}

function config(change: Partial<NodeConfig> = {}): NodeConfig {
  const at = (port: number) => ({host: '127.0.0.1', port})
  return {
    formatVersion: 1,
    clusterId: '00112233445566778899aabbccddeeff',
    node: 2,
    dataDir: join(dir, 'node2'),
    kafka: at(29_112),
    raft: at(29_113),
    secret: '',
    controlPath: '',
    peers: [
      {node: 1, raft: at(29_093), kafka: at(29_092)},
      {node: 3, raft: at(29_133), kafka: at(29_132)},
    ],
    voters: [1, 2, 3],
    exitOnStdinEnd: true,
    settings: DEFAULT_SETTINGS,
    ...change,
  }
}

describe('what a Kafka node says in its log', () => {
  it('a node that becomes leader: role, epoch, and who granted', () => {
    const leads = transitions('n1-first-life.log').filter(t => t.role === 'leader')
    expect(leads.map(t => [t.epoch, t.leader, t.vote])).toEqual([
      [1, 1, 0],
      [3, 1, 0],
    ])
    expect(leads[1].votes?.length).toBeGreaterThanOrEqual(2)
  })

  it('the first change of a life is what it recovered: a leader that was killed has resigned, and says no vote', () => {
    const [first, ...rest] = transitions('n1-second-life.log')
    expect(first).toMatchObject({state: 'ResignedState', first: true, epoch: 3, role: 'follower', leader: 0})
    expect(first.vote).toBeUndefined()
    expect(rest.map(t => t.first)).toEqual([false])
    expect(rest[0]).toMatchObject({role: 'follower', epoch: 5, leader: 2, vote: 0})
  })

  it('a follower that voted says for whom; a candidate votes for itself; the high watermark is its own', () => {
    const all = transitions('n3.log')
    expect(all.find(t => t.state === 'FollowerState' && t.epoch === 3)).toMatchObject({leader: 1, vote: 1})
    expect(all.find(t => t.role === 'candidate')).toMatchObject({vote: 3, leader: 0})
    expect(all.at(-1)).toMatchObject({role: 'follower', epoch: 5, leader: 2, vote: 2, highWatermark: 43})
    expect(all.filter(t => t.role === 'pre-candidate').length).toBeGreaterThan(0)
  })

  it('where its log ends, and what it cut', () => {
    const ends = readFileSync(join(logs, 'n1-second-life.log'), 'utf8').split('\n').map(loadedEnd)
    expect(ends.filter(e => e !== undefined)).toEqual([0, 43])
    expect(
      cutIn(
        'WARN Found invalid messages in log segment /data/__cluster_metadata-0/00000000000000000000.log at byte offset 1234: x',
      ),
    ).toBe('00000000000000000000.log@1234')
    expect(cutIn('all is well')).toBeUndefined()
    expect(transitionIn('[RaftManager id=1] Completed transition to Nonsense')).toBeUndefined()
  })
})

it('a node that is gone before it is watched is not watched', async () => {
  const told: unknown[] = []
  const incarnation = {pid: 0, logFile: join(dir, 'none.log'), logFrom: 0}
  const tell = (it: unknown): number => told.push(it)
  const monitor = kafka.monitor(config(), {...incarnation, reportState: tell, changed: tell}, {dir, options: {}})
  monitor.close()
  const timers = (): number => process.getActiveResourcesInfo().filter(name => name === 'Timeout').length
  const before = timers()
  await monitor.watch()
  expect([timers() - before, told]).toEqual([0, []])
})

describe('Kafka 3', () => {
  const states = (release: string) =>
    transitions(`transitions-${release}.log`).map(t => [t.role, t.epoch, t.leader, t.vote, t.votes])

  it('the log of 3.5 shows votes, leaders and who elected them', () => {
    expect(states('3.5.1').slice(0, 5)).toEqual([
      ['follower', 0, 0, 0, undefined],
      ['follower', 1, 0, 3, undefined],
      ['follower', 1, 3, undefined, undefined],
      ['candidate', 2, 0, 1, undefined],
      ['leader', 2, 1, 0, [1, 2]],
    ])
  })

  it('the log of 3.9 shows candidacies and votes, but not who elected a leader', () => {
    expect(states('3.9.1').slice(1, 6)).toEqual([
      ['candidate', 1, 0, 1, undefined],
      ['leader', 1, 1, 0, undefined],
      ['follower', 1, 0, undefined, undefined],
      ['follower', 2, 0, 2, undefined],
      ['follower', 2, 2, undefined, undefined],
    ])
  })

  it.each([
    ['3.8.1', false],
    ['3.9.0', true],
  ])('%s advertises its controller: %s', (release, advertises) => {
    const text = serverProperties(nodeOf(kafka.definition!, config(), {dir, options: {}}), release)
    expect(/^advertised.listeners=PLAINTEXT.*CONTROLLER/m.test(text)).toBe(advertises)
  })
})

describe('how a Kafka node is prepared', () => {
  it('its properties name every voter at the address that it is told, and what the user set comes last', () => {
    const text = propertiesOf(config(), '/d', {'flush.messages': '1', 'num.io.threads': '7'})
    const lines = text.trimEnd().split('\n')
    expect(lines).toContain('controller.quorum.voters=1@127.0.0.1:29093,2@127.0.0.1:29113,3@127.0.0.1:29133')
    expect(lines).toContain('listeners=PLAINTEXT://127.0.0.1:29112,CONTROLLER://127.0.0.1:29113')
    expect(lines).toContain('log.flush.interval.messages=1')
    expect(lines).toContain('initial.broker.registration.timeout.ms=3600000')
    expect(lines.filter(l => l.startsWith('num.io.threads='))).toEqual(['num.io.threads=7'])
    // Nearer to 500 ms than this, followers would call an election against an idle leader.
    expect(lines).toContain('controller.quorum.fetch.timeout.ms=1200')
    const calm = propertiesOf(config({settings: {...DEFAULT_SETTINGS, timing: 'calm'}}), '/d', {})
    expect(calm).not.toContain('controller.quorum.fetch.timeout.ms')
    expect(propertiesOf(config(), '/d', {x: 'a\\b\nlisteners=evil'})).toContain('x=a\\\\b listeners=evil\n')
    // Java reads the file as Latin-1.
    expect(propertiesOf(config(), '/home/müller', {})).toContain('log.dirs=/home/m\\u00fcller/data\n')
  })

  it("writes a topic default once, under the broker's name", () => {
    const text = propertiesOf(config(), '/d', {'retention.ms': '2592000000', 'segment.bytes': '2000000'})
    expect(text.match(/^.*(retention\.ms|segment\.bytes).*$/gm)).toEqual([
      'log.segment.bytes=2000000',
      'log.retention.ms=2592000000',
    ])
  })

  it("does not shorten the session below the user's heartbeat interval", () => {
    expect(propertiesOf(config(), '/d', {'broker.heartbeat.interval.ms': '3000'})).not.toContain('broker.session')
  })

  it('maps the log settings of a lab to properties that Kafka accepts, and otherwise keeps its defaults', () => {
    const under = (settings: object): string =>
      propertiesOf(config({settings: {...DEFAULT_SETTINGS, ...settings}}), '/d', {})
    expect(under({})).not.toMatch(/^(log\.roll|metadata\.|log\.cleaner\.backoff)/m)
    expect(under({'segment.bytes': 4_096})).toContain('log.segment.bytes=1048576\nlog.roll.ms=512\n')
    expect(under({'snapshot.interval.entries': 8})).toContain('between.snapshots=1024\n')
    expect(under({'snapshot.interval.entries': 8, 'segment.ms': 5_000})).toContain('metadata.max.retention.bytes=0\n')
    expect(under({'log.retention.check.interval.ms': 100})).toContain('log.cleaner.backoff.ms=100\n')
  })

  /** Prepares a node with a Kafka whose storage tool is this script, and gives its log directory. */
  const prepared = async (name: string, tool: string): Promise<string> => {
    const node = config({dataDir: join(dir, name)})
    for (const folder of [node.dataDir, join(dir, 'bin')]) mkdirSync(folder, {recursive: true})
    writeFileSync(join(node.dataDir, 'node.json'), JSON.stringify({directoryId: 'ffeeddccbbaa99887766554433221100'}))
    writeFileSync(join(dir, 'kafka_2.13-4.3.1.jar'), '')
    writeFileSync(join(dir, 'tool'), tool)
    const java = join(dir, 'bin/java')
    if (!existsSync(java)) writeFileSync(java, `#!/bin/sh\n. '${dir}/tool'\n`, {mode: 0o700})
    vi.stubEnv('JAVA_HOME', dir)
    vi.stubEnv('XDG_CACHE_HOME', join(dir, 'cache'))
    await kafka.prepare(node, {dir, options: {kafkaHome: dir}})
    return join(node.dataDir, 'data')
  }
  const FORMATS = 'mkdir data; echo features > data/bootstrap.checkpoint; echo other > data/meta.properties'

  it("CHRONIK_KAFKA_JVM_OPTS replaces the lab's JVM options", async () => {
    await prepared('node2', FORMATS)
    const optionsWith = async (value: string): Promise<string[]> => {
      vi.stubEnv('CHRONIK_KAFKA_JVM_OPTS', value)
      const {engineOptions = {}} = await chosenEngine({engine: 'kafka', 'kafka-home': dir})
      const {args} = await kafka.launch(config(), {dir, options: engineOptions})
      return args.filter(arg => arg.startsWith('-X'))
    }
    expect(await optionsWith(' -Xmx1G  -XX:+UseG1GC')).toEqual(['-Xmx1G', '-XX:+UseG1GC'])
    expect(await optionsWith('')).toContain('-XX:TieredStopAtLevel=1')
  })

  it('a new log directory gets its identity; one that has lost it does not get another', async () => {
    const file = join(await prepared('node2', FORMATS), 'meta.properties')
    expect(readFileSync(file, 'utf8')).toBe(
      `version=1\ncluster.id=${kafkaUuid(config().clusterId)}\nnode.id=2\ndirectory.id=_-7dzLuqmYh3ZlVEMyIRAA\n`,
    )
    rmSync(file)
    await prepared('node2', FORMATS)
    expect(existsSync(file)).toBe(false)
  })

  it("it has the features that Kafka's own tool gives it, which runs once for all nodes", async () => {
    for (const data of [await prepared('node1', FORMATS), await prepared('node2', 'exit 1')])
      expect(readFileSync(join(data, 'bootstrap.checkpoint'), 'utf8')).toBe('features\n')
  })

  it('a start that fails while it makes the log directory leaves none without its identity', async () => {
    await expect(prepared('node2', 'echo Java is too old >&2; exit 1')).rejects.toThrow('Java is too old')
    expect(readFileSync(join(await prepared('node2', FORMATS), 'meta.properties'), 'utf8')).toContain('node.id=2')
  })

  it('a folder whose name Kafka would split is refused by name', async () => {
    await expect(prepared('a,b', FORMATS)).rejects.toThrow(`${dir}/a,b/data`)
  })

  it('java gets a small heap, the jars and the class archive when there is one; a guard ends it with its supervisor', async () => {
    const home = join(dir, 'kafka')
    const java = join(dir, 'jdk', 'bin')
    mkdirSync(join(home, 'libs'), {recursive: true})
    mkdirSync(java, {recursive: true})
    writeFileSync(join(home, 'libs', 'kafka_2.13-4.3.1.jar'), '')
    writeFileSync(join(java, 'java'), '', {mode: 0o700})
    vi.stubEnv('JAVA_HOME', join(dir, 'jdk'))
    vi.stubEnv('XDG_CACHE_HOME', join(dir, 'cache'))
    const launch = await kafka.launch(config(), {dir, options: {kafkaHome: home}})
    expect(launch).toMatchObject({command: join(java, 'java'), guarded: true})
    expect(launch.args).toEqual(expect.arrayContaining(['-Xmx256m', join(home, 'libs', '*'), 'kafka.Kafka']))
    expect(launch.args.join(' ')).not.toContain('SharedArchiveFile')
    // A folder may have any letters in its name.
    const odd = join(dir, 'müller #1')
    mkdirSync(odd)
    const there = await kafka.launch(config(), {dir: odd, options: {kafkaHome: home}})
    expect(there.args.find(word => word.startsWith('-Dlog4j2'))).toMatch(/=file:\/.*m%C3%BCller%20%231\/node2/)
    if (process.platform === 'linux') expect(there.env).toEqual({LC_ALL: 'C.UTF-8'})
    const {archive, version} = findKafka({kafkaHome: home})
    expect(version).toBe('4.3.1')
    mkdirSync(join(dir, 'cache', 'chronik'), {recursive: true})
    writeFileSync(archive, '')
    expect((await kafka.launch(config(), {dir, options: {kafkaHome: home}})).args).toContain(
      `-XX:SharedArchiveFile=${archive}`,
    )
  })

  it('no Java, and no Kafka: said with what to do, exit 4', async () => {
    vi.stubEnv('JAVA_HOME', '')
    vi.stubEnv('PATH', dir)
    expect(() => findKafka({})).toThrow(expect.objectContaining({code: 'CHRONIK_NO_JAVA', exitCode: 4}))
    writeFileSync(join(dir, 'java'), '', {mode: 0o700})
    expect(() => findKafka({kafkaHome: dir})).toThrow(
      expect.objectContaining({code: 'CHRONIK_NO_KAFKA', next: 'chronik engine install kafka'}),
    )
    expect(await kafka.availability({kafkaHome: dir})).toMatchObject({
      available: false,
      next: 'chronik engine install kafka',
    })
  })

  it('its nodes lie 20 ports apart, each controller beside its broker', async () => {
    const {spec} = await newSpec({name: 'k', engine: 'kafka', newPorts: true})
    const [first, second] = spec.nodes
    expect(spec.engine).toBe('kafka')
    expect(second.kafkaPort - first.kafkaPort).toBe(20)
    expect(spec.nodes.map(n => n.raftPort - n.kafkaPort)).toEqual([1, 1, 1])
  })
})

describe('how Kafka is installed', () => {
  it('a new cluster runs the newest default that is installed, and a stored one keeps its release', async () => {
    mkdirSync(join(dir, 'bin'))
    writeFileSync(join(dir, 'bin/java'), '', {mode: 0o700})
    vi.stubEnv('JAVA_HOME', dir)
    vi.stubEnv('KAFKA_HOME', '')
    vi.stubEnv('XDG_CACHE_HOME', join(dir, 'cache'))
    const createdWith = async (release: string): Promise<EngineOptions> => {
      mkdirSync(installedHome(release), {recursive: true})
      writeFileSync(join(installedHome(release), `kafka_2.13-${release}.jar`), '')
      const {spec} = await newSpec({name: 'k', newPorts: true, ...(await chooseEngine('kafka'))})
      return JSON.parse(JSON.stringify(spec.engineOptions))
    }
    await expect(chooseEngine('kafka')).rejects.toMatchObject({next: 'chronik engine install kafka'})
    // chronik 0.2 stored no release.
    const early = migrateEngineRef({engine: 'kafka', engineOptions: {}}).engineOptions
    const stored = [early, await createdWith('4.3.1'), await createdWith('4.4.0')]
    expect(stored.map(options => findKafka(options).version)).toEqual(['4.3.1', '4.3.1', '4.4.0'])
    rmSync(installedHome('4.3.1'), {recursive: true})
    expect(() => findKafka(early)).toThrow(expect.objectContaining({next: 'chronik engine install kafka@4.3.1'}))
  })

  it('of two installations at the same time the first stays: nodes may run from it already', async () => {
    const bin = join(dir, 'bin')
    mkdirSync(bin)
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`)
    vi.stubEnv('JAVA_HOME', '')
    vi.stubEnv('XDG_CACHE_HOME', join(dir, 'cache'))
    const home = installedHome()
    // The second one to begin ends when the first has its place.
    const maven = `mkdir libs
if mkdir '${dir}/begun' 2>&-; then who=first; else who=second; until [ -d '${home}' ]; do sleep 0.02; done; fi
echo $who > libs/kafka_2.13-4.3.1.jar`
    for (const [name, text] of [
      ['java', ''],
      ['mvn', maven],
    ])
      writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, {mode: 0o755})
    const places = await Promise.all([installKafka(() => undefined), installKafka(() => undefined)])
    expect(places).toEqual([home, home])
    expect(readFileSync(join(home, 'libs', 'kafka_2.13-4.3.1.jar'), 'utf8')).toBe('first\n')
  })
})
