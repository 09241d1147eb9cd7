import {writeFileSync} from 'node:fs'
import {expect, it} from 'vitest'
import {type ClusterSpec, readSpec, specPath} from '../../../../src/cluster/supervisor/files/spec.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const dir = tempDir()

const node = {id: 1, directoryId: 'b'.repeat(32), kafkaPort: 9092, raftPort: 9192}
const keys = {ca: '', certificate: '', key: ''}
const attachedTo = (...hosts: string[]): object => ({
  engine: 'attached',
  engineOptions: {attached: {cwd: '/', exec: {}, nodes: hosts.map(host => ({node: 1, host, port: 9092}))}},
})

function read(changes: object): ClusterSpec | undefined {
  const spec = {formatVersion: 1, name: 'c', clusterId: 'a'.repeat(32), engine: 'embedded', nodes: [node], ...changes}
  writeFileSync(specPath(dir), JSON.stringify(spec))
  return readSpec(dir)
}

it.each([
  {fieldOfLaterVersion: 1},
  {security: {level: 'tls', ...keys}},
  attachedTo('localhost'),
])('cluster.json is read with %j', changes => expect(read(changes)).toMatchObject(changes))

it.each([
  ['engine', {engine: 'other'}],
  ['clusterId', {clusterId: '../x'}],
  ['nodes', {nodes: []}],
  ['nodes.0', {nodes: [null]}],
  ['nodes.0.kafkaPort', {nodes: [{...node, kafkaPort: 65_536}]}],
  ['security', {security: null}],
  ['security.users', {security: {level: 'sasl', ...keys}}],
  ['engineOptions', {engine: 'attached'}],
  ['engineOptions.attached.nodes.0.host', attachedTo('a; b')],
  ['nodes', attachedTo('localhost', 'localhost')],
])('an error in cluster.json names the field %s', (field, changes) => {
  expect(() => read(changes)).toThrow(` ${field} `)
})
