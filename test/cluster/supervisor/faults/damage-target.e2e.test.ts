import {cpSync, mkdirSync, symlinkSync, writeFileSync} from 'node:fs'
import {join, relative} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import type {DamageTarget} from '../../../../src/base/contracts/damage.ts'
import {damageFile} from '../../../../src/cluster/supervisor/faults/damage-file.ts'
import {chooseFile} from '../../../../src/cluster/supervisor/faults/damage-target.ts'
import {clusterReader} from '../../../../src/engines/find-reader.ts'
import {Home, projectRoot} from '../../../helpers/chronik.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const FIXTURES = {etcd: 'etcd', nats: 'nats/store', kafka: 'kafka/static/n1'}
const ZERO = `${'0'.repeat(20)}.log`
const home = new Home()
afterAll(() => home.remove())

async function node(engine: keyof typeof FIXTURES) {
  const dir = join(tempDir(home.dir), 'node1')
  cpSync(join(projectRoot, 'test/fixtures', FIXTURES[engine]), join(dir, 'data'), {recursive: true})
  const reader = await clusterReader({engine})
  return {dir, choose: (target: DamageTarget) => chooseFile(dir, target, reader)}
}

it.each<[keyof typeof FIXTURES, string | undefined, RegExp]>([
  ['etcd', undefined, /^member\/wal\/0+3-0+25\.wal$/],
  ['nats', undefined, /\/_meta_\/msgs\/1\.blk$/],
  ['nats', 'my.orders/0', /\/streams\/my~orders\/msgs\/1\.blk$/],
  ['kafka', undefined, /^__cluster_metadata-0\/\d+\.log$/],
  ['kafka', 'orders/0', /^orders-0\/\d+\.log$/],
])('on %s, damage to the log %s hits a record of its newest segment', async (engine, group, expected) => {
  for (const how of ['flip', 'tear'] as const) {
    const {dir, choose} = await node(engine)
    const {file, hit} = damageFile(join(dir, '..'), 1, choose({group}), how, undefined, 1)
    expect([relative(join(dir, 'data'), file), hit?.kind]).toEqual([
      expect.stringMatching(expected),
      expect.stringMatching(/^(Entry|Record|RecordBatch)$/),
    ])
  }
})

it.each<[keyof typeof FIXTURES, DamageTarget, string]>([
  ['etcd', {path: 'member/snap/db'}, 'member/snap/db'],
  ['etcd', {path: 'data/member/snap/db'}, 'member/snap/db'],
  ['nats', {path: 'my~orders+1/msgs/1.blk'}, 'jetstream/$G/streams/my~orders+1/msgs/1.blk'],
  ['kafka', {path: ZERO, group: 'orders/0'}, `orders-0/${ZERO}`],
  ['kafka', {path: `orders-0/${ZERO}`}, `orders-0/${ZERO}`],
])('on %s, %j names a file', async (engine, target, expected) => {
  const {dir, choose} = await node(engine)
  expect(choose(target).file).toBe(join(dir, 'data', expected))
})

it('takes the snapshot of a log that has no entry left', async () => {
  const {dir, choose} = await node('nats')
  writeFileSync(join(dir, 'data/jetstream/$SYS/_js_/_meta_/msgs/1.blk'), '')
  expect(choose({}).file).toMatch(/\/_meta_\/snapshots\/snap\.3\.8$/)
})

it('refuses a name of several files, and every way out of the directory', async () => {
  const {dir, choose} = await node('nats')
  mkdirSync(join(dir, '../other'))
  writeFileSync(join(dir, '../other/secret'), 'x')
  symlinkSync(join(dir, '../other'), join(dir, 'data/link'))
  const outside = ['../other/secret', join(dir, '../other/secret'), 'data/link/secret', 'link/secret', 'secret']
  for (const path of ['tav.idx', 'av.idx', ...outside])
    expect(() => choose({path}), path).toThrow(expect.objectContaining({code: 'CHRONIK_DAMAGE'}))
})

it('asks for --path if the engine has no reader', async () => {
  const {dir} = await node('etcd')
  expect(() => chooseFile(dir, {}, undefined)).toThrow(/`disk`.*--path/)
  expect(chooseFile(dir, {path: 'snap/db'}, undefined).file).toBe(join(dir, 'data/member/snap/db'))
})
