import {expect, it} from 'vitest'
import {stringify} from 'yaml'
import {read} from './read.ts'

const ISR = 'min.insync.replicas'
const OFFSETS = 'offsets.topic.replication.factor'
const VARIABLE = 'KAFKA_MIN_INSYNC_REPLICAS'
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

it.each([
  [[{environment: {[VARIABLE]: '$N'}}], braced('N')],
  [[{environment: {[VARIABLE]: null}}], VARIABLE],
  [[{image: 'apache/kafka:$TAG'}], braced('TAG')],
  [[{image: 'apache/kafka:3.9.1'}, {image: 'apache/kafka:4.0.0'}], '3.9.1 and 4.0.0'],
  [[{environment: {KAFKA_NODE_ID: 1}}, {environment: {KAFKA_NODE_ID: 1}}], 'different clusters'],
  [[{environment: {KAFKA_DEFAULT_REPLICATION_FACTOR: 3}}], '-n 3'],
  [[{env_file: 'absent.env'}], 'absent.env'],
  [[{volumes: ['./mine:/etc/server.properties']}], './mine'],
  [[{extends: 'k0'}], 'extends itself'],
  [[{image: 'redpandadata/redpanda'}], 'redpanda'],
])('refuses %j', (services, cause) => expect(() => read(compose(...services))).toThrow(cause))

it('brokers that disagree are refused until --set decides', () => {
  const text = compose({environment: {[VARIABLE]: 2}}, {environment: {KAFKA_NODE_ID: 2}})
  expect(() => read(text)).toThrow('2 for k0, 1 for k1')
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
