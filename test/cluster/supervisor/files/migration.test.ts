import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../../src/base/contracts/node-config.ts'
import {migrateSpec} from '../../../../src/cluster/supervisor/files/migration.ts'
import {type ClusterSpec, readSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {released, unpack} from '../../../helpers/released.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

it.each(readdirSync(released))('the cluster of %s keeps all that it has, and gains every setting', async release => {
  const root = tempDir()
  await unpack(join(released, release, 'cluster-kept.tgz'), root)
  const spec = readSpec(join(root, 'kept'))
  expect(spec).toMatchObject(JSON.parse(readFileSync(join(root, 'kept', 'cluster.json'), 'utf8')))
  expect(Object.keys(spec?.settings ?? {})).toEqual(Object.keys(DEFAULT_SETTINGS))
})

const optionsOf = (engine: string, engineOptions?: object) =>
  migrateSpec({engine, engineOptions} as ClusterSpec).engineOptions

it('a Kafka cluster stays on the default release with which it was created', () => {
  expect(optionsOf('kafka')).toEqual({defaultRelease: '4.3.1'})
  expect(optionsOf('kafka', {defaultRelease: '4.4.0'})).toEqual({defaultRelease: '4.4.0'})
  expect(optionsOf('etcd')).toBeUndefined()
})

it('a Kafka cluster takes its file literally only if nothing was inferred from it', () => {
  const origin = {set: [], file: 'server.properties', notes: []}
  expect(optionsOf('kafka', {origin})?.origin?.isLiteral).toBe(true)
  expect(optionsOf('kafka', {origin: {...origin, summary: []}})?.origin?.isLiteral).toBeUndefined()
})
