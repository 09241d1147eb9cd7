import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'
import {redactWord} from '../../../src/base/secrets.ts'
import type {ClusterSpec} from '../../../src/cluster/supervisor/files/spec.ts'
import {otherOption} from '../../../src/cluster/supervisor/files/stored-options.ts'
import {requireKnown, settingNotes} from '../../../src/engines/broker-settings.ts'
import {kafka} from '../../../src/engines/built-in.ts'
import {chooseEngine, resolveEngine} from '../../../src/engines/index.ts'
import {configure} from '../../../src/engines/kafka/configure.ts'
import {configuredEngine} from '../../../src/engines/settings.ts'
import {lacksOfSettings, unsafeSettings} from '../../../src/run/settings-in-force.ts'
import {read} from '../deployment/read.ts'

describe('NAME@VERSION', () => {
  it('selects a release', async () => {
    expect((await resolveEngine('kafka@3.9.1')).options).toMatchObject({release: '3.9.1', kafkaHome: undefined})
  })

  it.each([
    ['kafka@3.4.1', {}],
    ['kafka@3.9', {}],
    ['kafka@../x', {}],
    ['embedded@1', {}],
    ['kafka@3.9.1', {kafkaHome: '/k'}],
  ])('refuses %s %j', async (word, options) => {
    await expect(chooseEngine(word, options)).rejects.toThrowErrorMatchingSnapshot()
  })
})

describe('server.properties', () => {
  const config = fileURLToPath(new URL('../../fixtures/deployments/compose.yml', import.meta.url))
  const TEXT =
    'min.insync.replicas : 3 \n# a.b=1 \\\n! c.d=2\nlog.cleanup.\\\n  policy compact,\\\n   delete\nplugin.name=a\nplugin.name=\\u00fc'

  it.each([
    ['LF', Buffer.from(TEXT)],
    ['CRLF and a BOM', Buffer.from(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['UTF-8 without an escape', Buffer.from(TEXT.replace('\\u00fc', 'ü'))],
  ])('is read with %s', (_, bytes) => {
    expect(read(bytes).settings).toEqual({
      'min.insync.replicas': '3',
      'log.cleanup.policy': 'compact,delete',
      'plugin.name': 'ü',
      'replica.lag.time.max.ms': '30000',
      'num.partitions': '1',
      'default.replication.factor': '3',
    })
  })

  it("gets Kafka's min.insync.replicas if it has none", () => {
    expect(read('num.io.threads=4').settings).toMatchObject({'min.insync.replicas': '1'})
  })

  it.each([
    'log.dir',
    'log.dirs',
    'metadata.log.dir',
    'broker.id',
    'listeners',
    'controller.quorum.bootstrap.servers',
    'zookeeper.connect',
    'ssl.keystore.location',
    'ssl.key.password',
    'metric.reporters',
    'authorizer.class.name',
    'rsm.config.bucket',
  ])('%s is named and never used', key => {
    const {settings, notes} = read(`${key}=production\nnum.recovery.threads.per.data.dir=2`)
    expect(JSON.stringify({settings, notes})).not.toContain('production')
    expect(notes?.[0]).toMatch(new RegExp(`: ${key}.$`))
  })

  it('a topic setting in it has no effect, as on a real broker', () => {
    const {settings, warnings} = read('flush.messages=1')
    expect(Object.keys(settings).join()).not.toContain('flush')
    expect(warnings).toContain('log.flush.interval.messages')
  })

  it('--set overrides it under either name', () => {
    const set = {'retention.ms': '2', 'min.insync.replicas': '2'}
    const {settings} = read('log.retention.ms=1\nmin.insync.replicas={{ n }}', {set})
    expect(Object.keys(settings).join()).not.toMatch(/retention|insync/)
  })

  it('is refused by an engine that would ignore it', async () => {
    await expect(configuredEngine('embedded', {}, {config})).rejects.toThrowErrorMatchingInlineSnapshot(
      `[ChronikError: The engine embedded reads no configuration file. Use --set NAME=VALUE. A file of Kafka or NATS needs no --engine.]`,
    )
  })

  it('chooses its engine, and needs no installed release for a dry run', async () => {
    const chosen = await configuredEngine(undefined, {}, {config, isDryRun: true})
    expect(chosen).toMatchObject({engine: 'kafka', engineOptions: {release: '3.9.1'}})
    const absent = 'kafka@3.6.99'
    await expect(configuredEngine(absent, {}, {config})).rejects.toMatchObject({code: 'CHRONIK_ENGINE_MISSING'})
    const {missing, engineOptions} = await configuredEngine(absent, {}, {config, isDryRun: true})
    expect([missing?.code, engineOptions?.properties?.['min.insync.replicas']]).toEqual(['CHRONIK_ENGINE_MISSING', '2'])
  })
})

describe('no setting is ignored', () => {
  it.each(['wal.profile', 'acls', 'log.dirs'])('--set %s is refused', name => {
    expect(() => configure({set: {[name]: 'x'}})).toThrow(name)
  })

  it('an unknown key is an error in --set, and a note in a file', () => {
    const configs = [
      {name: 'min.insync.replicas', value: '1', isDefault: true, isKnown: true},
      {name: 'min.insync.replica', value: null, isDefault: false, isKnown: false},
    ]
    const options = (...set: string[]) => ({properties: {'min.insync.replica': '2'}, origin: {set, notes: []}})
    expect(() => requireKnown(configs, options('min.insync.replica'))).toThrow('min.insync.replicas')
    expect(() => requireKnown(configs, options())).not.toThrow()
    expect(settingNotes(configs, options())).toEqual([expect.stringContaining(': min.insync.replica.')])
  })

  it.each([
    [{properties: {'a.b': '1', 'num.partitions': '3'}}, false],
    [{properties: {'a.b': '2'}}, true],
    [{properties: {'x.password': 'hunter2'}}, true],
    [{kafkaHome: '/k'}, true],
    [{origin: {set: [], notes: [], file: 'f'}}, true],
  ])('a stored cluster, asked for %j', async (asked, differs) => {
    const spec = {settings: {'num.partitions': 3}, engineOptions: {properties: {'a.b': '1'}}}
    const difference = await otherOption(spec as unknown as ClusterSpec, asked)
    expect(difference !== undefined).toBe(differs)
    expect(`${difference}`).not.toContain('hunter2')
    expect(difference).toMatchSnapshot()
  })
})

it('warns of unsafe values, except for replica counts that a small cluster cannot reach', () => {
  const values = {
    'min.insync.replicas': '1',
    'unclean.leader.election.enable': 'true',
    'offsets.topic.replication.factor': '4',
  }
  const names = (brokers: number) =>
    unsafeSettings(kafka.contract.rules.safeSettings!, values, brokers).map(s => s.name)
  expect(names(3)).toEqual(['unclean.leader.election.enable', 'min.insync.replicas'])
  expect(names(1)).toEqual(['unclean.leader.election.enable'])
})

it('redacts secrets by name and in URLs', () => {
  expect(['sasl.jaas.config=a=b', 'x.url=https://me:pw@h/', 'a.b=c=d'].map(pair => redactWord(pair).shown)).toEqual([
    'sasl.jaas.config=[redacted]',
    'x.url=https://me:[redacted]@h/',
    'a.b=c=d',
  ])
})

it.each([
  [3, 2, false],
  [2, 1, false],
  [3, 3, true],
  [1, 1, true],
])('%i replicas, at least %i in sync, rule out a failover: %s', (replicas, inSyncMin, lacks) => {
  expect('broker-failover' in lacksOfSettings({replicas, inSyncMin}, kafka.contract.rules)).toBe(lacks)
})
