import {describe, expect, it} from 'vitest'
import {refusalOf} from '../refusal.ts'
import {read, sample} from './read.ts'

const ISR = 'min.insync.replicas'
const UNCLEAN = 'unclean.leader.election.enable'
const REPLICAS = 'default.replication.factor'

it.each([
  ['compose.yml', '3.9.1', {nodes: 3, controllers: 0}, 'KAFKA_MIN_INSYNC_REPLICAS: "2"'],
  ['kafka.env', undefined, {}, 'KAFKA_CFG_MIN_INSYNC_REPLICAS=2'],
  ['strimzi.yml', '4.3.1', {nodes: 4, controllers: 3}, `${ISR}: 2`],
  ['values.yml', '4.0.0', {nodes: 3, controllers: 0}, `${ISR}: 2`],
  ['describe.txt', undefined, {}, `${ISR}=2`],
  ['server.properties', undefined, {controllers: 3}, `${ISR}=2`],
])('%s gives the same settings, and no host', (name, release, layout, advice) => {
  const onWindows = Buffer.from(`\ufeff${sample(name).replaceAll('\n', '\r\n')}`, 'utf16le')
  for (const found of [read(sample(name)), read(onWindows)]) {
    expect(found.settings).toMatchObject({[ISR]: '2', [REPLICAS]: '3', 'offsets.topic.replication.factor': '1'})
    expect([found.release, found.layout]).toEqual([release, layout])
    const warnings = found.origin.warnings.filter(warning => !warning.includes('controllers'))
    expect(warnings).toEqual(release ? [] : [expect.stringContaining('kafka@VERSION')])
    expect(found.origin.spelled[`${ISR}=2`]).toBe(advice)
    expect(JSON.stringify(found)).not.toMatch(/invalid|null|discovery/)
  }
})

it.each<[string, string?]>([
  [''],
  ['spring.kafka.producer.acks=all'],
  [`bootstrap.servers=a:1\n${ISR}=2`],
  ['KAFKA_BOOTSTRAP_SERVERS=a:1'],
  [`KAFKA_NODE_ID=1\n${ISR}=2`],
  ['KAFKA_NODE_ID=1\nstart kafka', 'line 2'],
  [`resource "aws_msk_configuration" "a" {\nserver_properties = <<EOT\n${ISR}=2\nEOT`, 'Terraform'],
  [`server_properties = <<-EOT\n${ISR}=2\nEOT`, 'Terraform'],
  ['FROM apache/kafka\nENV A=1 \\\n  KAFKA_NODE_ID=1', 'Dockerfile'],
  [`cat > server.properties <<EOF\n${ISR}=2\nEOF`],
  [`[broker]\n${ISR}=2`],
  ['listeners.tcp.default = 5672\nlog.console = true', 'rabbitmq.conf'],
  ['name: one\ndata-dir: /var/lib/etcd', '--engine etcd'],
  ['ETCD_NAME=one\nETCD_DATA_DIR=/var/lib/etcd', '--engine etcd'],
  ['KAFKA_MIN_INSYNC_REPLICAS=', `--set ${ISR}=VALUE`],
  [`${ISR}={{ n }}`, `--set ${ISR}=VALUE`],
  [`{"${ISR}": 2}`, 'JSON'],
  [`overrides:\n  ${ISR}: 2`, 'YAML'],
  ['apiVersion: apps/v1\nkind: StatefulSet', 'StatefulSet'],
  ['services:\n  a: ['],
  ['apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool'],
  ['existingConfigmap: mine\ncontroller: {replicaCount: 3}', 'existingConfigmap'],
  ['Dynamic configs for broker 1 are:', '--all'],
  ['process.roles=controller'],
  [`${ISR}="2"`],
  [`overrideConfiguration:\n  ${ISR}:`],
  ['jetstream {}', '--engine nats'],
])('refuses %j', async (text, value = '') => {
  const message = await refusalOf(() => read(text))
  expect(message).toContain(value)
  expect(message).toMatchSnapshot()
})

it.each(['[ALIASES]', '{<<: [ALIASES]}'])('limits the expansion of %s', shape => {
  const level = (n: number) => `a${n + 1}: &a${n + 1} ${shape.replace('ALIASES', Array(9).fill(`*a${n}`).join())}`
  expect(() => read(['a0: &a0\n  x: y', ...[0, 1, 2, 3, 4, 5, 6, 7, 8].map(level)].join('\n'))).toThrow('alias')
})

it('accepts nested aliases that many services share', () => {
  const services = Array.from({length: 80}, (_, n) => `  s${n}: {<<: *b}\n`).join('')
  const anchors = 'x-a: &a {restart: always}\nx-b: &b {<<: *a, labels: *a}\n'
  const nested = `x-c: [${Array(40).fill('*a').join()}]\n`
  expect(read(anchors + nested + sample('compose.yml') + services).layout.nodes).toBe(3)
})

it.each([
  ['zookeeper.connect=a:1', '3.9.'],
  ['controller:\n  replicaCount: 3', '4.0.'],
  [
    `${sample('describe.txt')}a.b=1 sensitive=false synonyms={DEFAULT_CONFIG:inter.broker.protocol.version=3.6-IV2}`,
    '3.6.',
  ],
])('infers the release (%#)', (text, series) => expect(read(text).release).toContain(series))

it('a key cannot add lines to the generated file', () => {
  const {settings} = read('overrideConfiguration:\n  "a.b=1\\nlog.dirs=elsewhere\\nc.d": 1')
  expect(JSON.stringify(settings)).not.toContain('elsewhere')
})

it('flags override the file', () => {
  const found = read(sample('strimzi.yml'), {nodes: 3, controllers: 0, release: '3.9.1', set: {[ISR]: '1'}})
  expect([found.layout, found.release, found.settings[ISR]]).toEqual([{nodes: 3, controllers: 0}, undefined, undefined])
})

it.each([
  ['node.id=1', '1'],
  [`${ISR}=2`, '3'],
  ['provisioning:\n  enabled: true\n  topics: [{name: a, replicationFactor: 2}]', '2'],
])('without a replication factor, %j is tested with %s and a warning', (text, replicas) => {
  expect(read(text)).toMatchObject({settings: {[REPLICAS]: replicas}, warnings: expect.stringContaining(REPLICAS)})
})

it.each([
  ['process.roles=broker', {release: '4.1.0'}, [ISR, UNCLEAN]],
  ['process.roles=broker', {release: '4.0.0'}, [UNCLEAN]],
  ['process.roles=broker', {release: '4.1.0', set: {[ISR]: '2'}}, [UNCLEAN]],
  ['process.roles=broker,controller', {release: '4.1.0'}, []],
  ['zookeeper.connect=a:1', {release: '3.9.1'}, []],
])("%s with %j warns that the controllers' %j are unknown", (line, options, names) => {
  const {warnings} = read(`${line}\n${ISR}=2`, options)
  expect([...warnings.matchAll(/^The controllers' (\S+)/gm)].map(([, name]) => name)).toEqual(names)
})

it('kafka-configs: the settings of a topic become the defaults', () => {
  const found = read(
    'docker exec k kafka-configs\nDynamic configs for topic t are:\n  flush.messages=5 sensitive=false synonyms={}',
  )
  expect(found.settings['log.flush.interval.messages']).toBe('5')
  expect(found.origin.spelled['log.flush.interval.messages=1']).toBe('flush.messages=1')
  expect(found.warnings).toContain('--all')
})

describe('Strimzi', () => {
  const text = sample('strimzi.yml')

  it('warns of ZooKeeper, also with node pools', () => {
    const kafka = 'apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec: {zookeeper: {replicas: 3}}'
    const pool = 'apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\nspec: {replicas: 3, roles: [broker]}'
    const {warnings, release} = read(`${kafka}\n---\n${pool}`)
    expect([warnings, release]).toEqual([expect.stringContaining('ZooKeeper'), expect.stringMatching(/^3\./)])
  })

  it('a large cluster is reduced', () => {
    expect(read(text.replace('replicas: 4', 'replicas: 30')).layout).toEqual({nodes: 6, controllers: 3})
  })

  it('warns of ephemeral storage and of a topic with other settings', () => {
    const topic = '---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nspec: {replicas: 1}'
    const {warnings} = read(text.replace('replicas: 4', 'replicas: 4, storage: {type: ephemeral}') + topic)
    expect(warnings).toMatch(/ephemeral.*--set default.replication.factor=1/s)
  })
})

describe("Bitnami's chart", () => {
  const variable = 'extraEnvVars:\n  - name: KAFKA_CFG_MIN_INSYNC_REPLICAS\n    value: "2"\n'

  it('23 has its own defaults, and reads variables', () => {
    const {settings, origin} = read(`${variable}replicaCount: 3\ndefaultReplicationFactor: 2`)
    expect(settings).toMatchObject({[ISR]: '2', [REPLICAS]: '2', 'offsets.topic.replication.factor': '1'})
    expect(origin.spelled[`${REPLICAS}=3`]).toBe('defaultReplicationFactor: "3"')
  })

  it('24 ignores variables, which gets a warning', () => {
    const {settings, warnings} = read(`${variable}extraConfig: |\n  ${REPLICAS}=2`)
    expect(settings).toMatchObject({[ISR]: '1', [REPLICAS]: '2'})
    expect(warnings).toContain(ISR)
  })

  it('warns of the values of chart 23 among later ones', () => {
    expect(read('replicaCount: 1\ncontroller: {replicaCount: 3}').warnings).toContain('replicaCount')
  })

  it('may be part of another chart', () => {
    const text = 'kafka:\n  controller: {controllerOnly: true, replicaCount: 1}\n  broker: {replicaCount: 4}'
    expect(read(text).layout).toEqual({nodes: 4, controllers: 1})
  })
})

describe('nats-server.conf', () => {
  const engine = 'nats'

  it('gives the options for storage, and no host or key', () => {
    const found = read(sample('nats-server.conf'), {engine})
    expect(found.settings).toEqual({'jetstream.max_file': '1073741824', 'jetstream.sync_interval': '30s'})
    expect(found.layout).toEqual({nodes: 3})
    expect(found.origin.spelled).toEqual({'jetstream.sync_interval=always': 'sync_interval: always'})
    expect(JSON.stringify(found)).not.toContain('invalid')
  })

  it.each([
    'config:\n  cluster: {replicas: 3}',
    'FROM nats',
    'kind: StatefulSet',
  ])('offers no format of Kafka for %j', text => {
    expect(() => read(text, {engine})).toThrow(/^(?!.*(Strimzi|properties|kafka)).*nats-server\.conf/)
    expect(() => read(text)).toThrow(/^(?!.*nats-server).*properties/)
  })

  it('counts a route to the server itself once', () => {
    const text = 'cluster {port: 1, routes: [nats://localhost:1, nats://localhost:2]}'
    expect(read(text, {engine}).layout.nodes).toBe(2)
  })

  it.each([
    ['include ./js.conf', 'always'],
    ['{"jetstream": {"sync_interval": $FROM_ENV}}', '5s'],
    ['jetstream\n{\n  sync_interval =\n  2m\n}', '2000000'],
  ])('%j syncs at %s', (text, interval) => {
    const beside = {'js.conf': 'JetStream {sync_interval = Always}'}
    const {settings} = read(text, {engine, nodes: 3, beside, env: {FROM_ENV: '5s'}})
    expect(settings).toEqual({'jetstream.sync_interval': interval})
  })

  it.each<[string, string?]>([
    ['jetstream {', 'line 1'],
    ['jetstream {}\nserver_name=\nmax_payload=8MB', 'line 2'],
    ['jetstream {}\nserver_name= # none\nmax_payload=8MB', 'line 2'],
    ['jetstream: disabled'],
    ['jetstream {}', '-n 3'],
    ['jetstream {}\nsync_interval: always', 'sync_interval'],
    ['jetstream {sync: $S}', '--set jetstream.sync_interval'],
    ['jetstream {max_file: "{}, tpm {}"}', 'max_file'],
    ['include absent'],
    ['include loop'],
  ])('refuses %j', async (text, value = '') => {
    const message = await refusalOf(() => read(text, {engine, beside: {loop: 'include loop'}}))
    expect(message).toContain(value)
    expect(message).toMatchSnapshot()
  })
})
