import {expect, it} from 'vitest'
import {stringify} from 'yaml'
import {KEYS} from '../../../src/engines/deployment/compose/keys.ts'
import {refusalOf} from '../refusal.ts'
import {read} from './read.ts'

const ISR = 'min.insync.replicas'
const OFFSETS = 'offsets.topic.replication.factor'
const VARIABLE = 'KAFKA_MIN_INSYNC_REPLICAS'
const CONFIG = '/mnt/shared/config/server.properties'
const braced = (text: string) => `\${${text}}`

const compose = (...services: object[]) =>
  stringify({services: Object.fromEntries(services.map((one, at) => [`k${at}`, {image: 'apache/kafka', ...one}]))})

it.each([
  ['apache/kafka:4.1.0', '4.1.0', '2', undefined],
  ['mirror:5000/confluentinc/cp-kafka:7.6.1@sha256:0', '3.6.', '2', undefined],
  ['confluentinc/confluent-local:8.0.0', '4.0.', '2', '1'],
  ['bitnamilegacy/kafka:3.8', '3.8.', '1', '1'],
  ['wurstmeister/kafka:2.13-2.7.1', '2.7.1', '2', '1'],
])('%s has its own release, variables and defaults', (image, release, inSync, offsets) => {
  const found = read(compose({image, environment: {[VARIABLE]: 2}, deploy: {replicas: 3}}))
  expect(found.release).toContain(release)
  expect([found.settings[ISR], found.settings[OFFSETS], found.layout.nodes]).toEqual([inSync, offsets, 3])
  expect(found.warnings.includes('KAFKA_CFG_MIN_INSYNC_REPLICAS')).toBe(inSync === '1')
})

it.each([
  [{environment: {[VARIABLE]: '$SHELL_WINS'}}],
  [{environment: {[VARIABLE]: braced(`UNSET:-${braced('TWO')}`)}}],
  [{environment: [VARIABLE]}],
  [{env_file: ['.env', {path: 'absent', required: false}]}],
  [{extends: {file: 'base.yml', service: 'k0'}}],
  [{volumes: ['./:/mnt/shared/config']}],
  [{image: 'bitnami/kafka', volumes: ['./:/bitnami/kafka/config'], environment: {KAFKA_CFG_MIN_INSYNC_REPLICAS: 3}}],
  [{volumes: ['./:/k'], working_dir: '/k', command: 'kafka-server-start.sh -daemon server.properties'}],
  [{volumes: ['./absent:/mnt/shared/config', `./server.properties:${CONFIG}`]}],
  [{volumes: ['./empty:/k'], command: `kafka-server-start.sh /k --override ${ISR}=2`}],
])('finds the setting of %j', service => {
  const beside = {
    '.env': `TWO=2\nSHELL_WINS=3\n${VARIABLE}=$TWO`,
    'base.yml': compose({environment: {[VARIABLE]: 2}}),
    'server.properties': `${ISR}=2`,
    empty: '',
  }
  expect(read(compose(service), {beside, env: {SHELL_WINS: '2'}}).settings[ISR]).toBe('2')
})

it.each<[Parameters<typeof compose>, string?]>([
  [[{environment: {[VARIABLE]: '$N'}}], braced('N')],
  [[{environment: {[VARIABLE]: null}}], VARIABLE],
  [[{image: 'apache/kafka:$TAG'}], braced('TAG')],
  [[{image: 'apache/kafka:3.9.1'}, {image: 'apache/kafka:4.0.0'}]],
  [[{environment: {KAFKA_NODE_ID: 1}}, {environment: {KAFKA_NODE_ID: 1}}]],
  [[{}, {environment: {KAFKA_NODE_ID: 2}}, {environment: {KAFKA_NODE_ID: 2}}]],
  [[{environment: {KAFKA_NODE_ID: 1}, scale: 3}]],
  [['a:1', 'b:1'].map(address => ({environment: {KAFKA_ZOOKEEPER_CONNECT: address}}))],
  [[{environment: {KAFKA_PROCESS_ROLES: '$ROLES'}}], braced('ROLES')],
  [['1', '2', '1'].map((value, at) => ({extends: at ? `k${at - 1}` : null, environment: {KAFKA_A: value}}))],
  [[{image: undefined, build: '.'}]],
  [[{scale: 0}]],
  [[{scale: '$N'}], braced('N')],
  [[{profiles: ['a']}, {profiles: ['b']}], 'COMPOSE_PROFILES'],
  [[{deploy: {mode: 'global'}}], 'deploy.mode'],
  [[{enviroment: {}}], 'enviroment'],
  [[{image: undefined, environment: {KAFKA_LISTENERS: 'a'}}]],
  [[{extends: {file: 'oci://a/b', service: 'k'}}]],
  [[{env_file: [{path: '$STAGE.env', required: false}]}], braced('STAGE')],
  [[{command: `sh -c "export ${VARIABLE}=1; /etc/kafka/docker/run"`}], ISR],
  [[{image: 'bitnami/kafka', command: `/opt/bitnami/scripts/kafka/run.sh --override ${ISR}=1`}], ISR],
  [[{volumes: ['./run:/etc/kafka/docker/run']}], '/etc/kafka/docker/run'],
  [[{volumes: ['./absent:/mnt/shared/config']}], 'absent/server.properties'],
  [[{volumes: ['$DIR:/mnt/shared/config']}], braced('DIR')],
  [[{volumes: ['conf:/mnt/shared/config']}]],
  [[{volumes: [{type: 'image', source: 'a', target: '/mnt/shared/config'}]}]],
  [[{volumes_from: ['container:other']}], 'volumes_from'],
  [[{configs: [{source: 'a', target: CONFIG}]}]],
  [[{image: 'nats:2', command: '-c /etc/n.conf', volumes: ['./n1.conf:/etc/n.conf']}], 'n1.conf'],
  [[{environment: {KAFKA_DEFAULT_REPLICATION_FACTOR: 3}}], '-n 3'],
  [[{env_file: 'absent.env'}], 'absent.env'],
  [[{volumes: ['./mine:/etc/server.properties']}], './mine'],
  [[{extends: 'k0'}]],
  [[{image: 'redpandadata/redpanda'}], 'redpanda'],
])('refuses %j', async (services, value = '') => {
  const message = await refusalOf(() => read(compose(...services)))
  expect(message).toContain(value)
  expect(message).toMatchSnapshot()
})

it('brokers that disagree are refused until --set decides', () => {
  const text = compose({environment: {[VARIABLE]: 2}}, {environment: {KAFKA_NODE_ID: 2}})
  expect(() => read(text)).toThrow(/2 .*k0.* 1 .*k1/)
  expect(read(text, {set: {[ISR]: '2'}}).layout.nodes).toBe(2)
})

it.each([
  ['4.0.0', '2'],
  ['4.1.0', '1'],
])('on %s, a min.insync.replicas that only the brokers have is %s', (release, value) => {
  const text = compose({environment: {[VARIABLE]: 2}, scale: 3}, {environment: {KAFKA_PROCESS_ROLES: 'controller'}})
  const {settings, layout} = read(text, {release})
  expect([settings[ISR], layout]).toEqual([value, {nodes: 3, controllers: 1}])
})

it.each(Object.keys(KEYS.service.refused))('refuses %s on a broker, and not on another service', key => {
  expect(() => read(compose({[key]: 'x'}))).toThrow(new RegExp(`k0 .*${key}`))
  expect(read(compose({}, {image: 'other', [key]: 'x'})).layout.nodes).toBe(1)
})

const MOUNTS_VOLUME = {environment: {[VARIABLE]: 2}, volumes: ['conf:/mnt/shared/config']}
const MOUNTS_FILE = [{source: 'a', target: CONFIG}]

it.each([
  [[MOUNTS_VOLUME], {volumes: {conf: null}}],
  [[MOUNTS_VOLUME, {image: 'other', volumes: ['conf:/out:ro']}], {volumes: {conf: null}}],
  [[{configs: MOUNTS_FILE}], {configs: {a: {content: `${ISR}=$TWO`}}}],
  [[{configs: MOUNTS_FILE}], {configs: {a: {environment: 'TEXT'}}}],
  [[{secrets: MOUNTS_FILE}], {secrets: {a: {file: 'server.properties'}}}],
  [[{volumes_from: ['k1']}, {image: 'other', volumes: ['.:/mnt/shared/config']}], {}],
])('finds the setting behind the mounts of %j', (services, rest) => {
  const text = `${compose(...services)}---\n${stringify(rest)}`
  const options = {beside: {'server.properties': `${ISR}=2`}, env: {TWO: '2', TEXT: `${ISR}=2`}}
  expect(read(text, options).settings[ISR]).toBe('2')
})

it.each([
  [[MOUNTS_VOLUME], {volumes: {conf: {external: true}}}, 'external'],
  [[MOUNTS_VOLUME], {volumes: {conf: {driver_opts: {o: 'bind'}}}}, 'driver_opts'],
  [[MOUNTS_VOLUME, {image: 'other', volumes: ['conf:/out']}], {volumes: {conf: null}}, 'k1 can write'],
  [[{configs: MOUNTS_FILE}], {configs: {a: {content: '', template_driver: 'golang'}}}, 'template_driver'],
])('refuses the unknown content of %j', (services, rest, cause) => {
  expect(() => read(compose(...services) + stringify(rest))).toThrow(cause)
})

it.each([
  ['environment: !override {A: !reset null}', '!override'],
  ['environment: !vault {}', '!vault'],
])('refuses %s', (line, cause) => expect(() => read(`${compose({})}    ${line}\n`)).toThrow(cause))

it('refuses a mounted script that changes a durability setting', () => {
  const text = compose({volumes: ['./a.sh:/a.sh'], command: 'sh -c "/a.sh && /etc/kafka/docker/run"'})
  expect(() => read(text, {beside: {'a.sh': `export ${VARIABLE}=1`}})).toThrow(ISR)
  expect(read(text, {beside: {'a.sh': 'sleep 1'}}).warnings).toContain('command')
})

it.each([
  [[{tmpfs: '/tmp'}], 'tmpfs'],
  [[{volumes: [{type: 'tmpfs', target: '/d'}], environment: {KAFKA_LOG_DIRS: '/d/1'}}], 'tmpfs'],
  [[{}, {profiles: ['more']}], 'COMPOSE_PROFILES'],
  [[{profiles: ['more']}], 'more'],
  [[{extends: {file: 'base.yml', service: 'k0'}}], 'base.yml'],
])('warns of %j', (services, text) => {
  const beside = {'base.yml': compose({environment: {KAFKA_CFG_MIN_INSYNC_REPLICAS: 2}})}
  expect(read(compose(...services), {beside}).warnings).toContain(text)
})

it('asks for the nats-server.conf of a NATS service, also beside Kafka', () => {
  expect(() => read(compose({}, {image: 'nats'}), {engine: 'nats'})).toThrow(/k1 .*nats-server.conf/)
  expect(() => read(compose({}), {engine: 'nats'})).toThrow('--engine kafka')
})

it('refuses more than 500 services', () => {
  expect(() => read(compose(...Array.from({length: 501}, () => ({}))))).toThrow('500 services')
})

const override = (environment: object) => stringify({services: {k0: {environment}}})

it('merges the files of a repeated --config in their order, and does not warn of what they override', () => {
  const found = read(compose({environment: {[VARIABLE]: 1}, deploy: {replicas: 3}}), {
    overrides: [override({[VARIABLE]: 3}), override({[VARIABLE]: 2})],
  })
  expect([found.settings[ISR], found.layout.nodes]).toEqual(['2', 3])
  expect(found.warnings).not.toContain(VARIABLE)
})

it('warns of a misspelled setting in an override', () => {
  const found = read(compose({environment: {[VARIABLE]: 1}}), {overrides: [override({MIN_INSYNC_REPLICAS: 2})]})
  expect(found.warnings).toMatch(new RegExp(`override1 sets .* ${VARIABLE}`))
})

it.each([
  ['a server.properties first', `${ISR}=2`, override({})],
  ['a server.properties second', compose({}), `${ISR}=2`],
  ['other YAML second', compose({}), 'replicaCount: 3'],
])('refuses to merge %s', (_, first, second) => {
  expect(() => read(first, {overrides: [second]})).toThrow(/merged/)
})

it('says how to pass an override that was given alone', () => {
  expect(() => read(override({[VARIABLE]: 2}))).toThrow('--config BASE --config THIS')
})
