// `wal verify` does not exit 0 where a torn write or a warning stands for acknowledged data.

import {cpSync, mkdirSync, readFileSync, renameSync, truncateSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {checksumOf} from '../../../src/engines/nats/disk/side-files.ts'
import {Home} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {orders, Volume} from '../kafka/disk/volume.ts'
import type {Size} from './carry-out.ts'
import {edit, empty, find, remove} from './files.ts'
import {assumeNoUsers} from './no-users.ts'
import {verified} from './printed.ts'
import {NODE, unpack} from './recorded.ts'

assumeNoUsers()

type Case = [name: string, code: number, change: (dir: string) => unknown]

const home = new Home()
afterAll(() => home.remove())

function describeExits(broker: string, size: Size, cases: readonly Case[]): void {
  describe(`${broker} with ${size} nodes`, () => {
    it.each(cases)('%s exits %i', async (_, code, change) => {
      const work = tempDir(home.dir)
      unpack({broker, size}, work)
      change(join(work, NODE))
      expect((await verified(join(work, NODE))).code).toBe(code)
    })
  })
}

const stream = (dir: string, file: string): string => join(dir, 'jetstream/$G/streams/orders', file)
const block = (dir: string, number: number): string => stream(dir, `msgs/${number}.blk`)
/** The first start after a crash has none. */
const withoutIndex = (dir: string): void => remove(stream(dir, 'msgs/index.db'))
/** The copy from the clean stop, whose index describes its two blocks. */
function stopped(dir: string): void {
  remove(dir)
  cpSync(join(dir, '../../older'), dir, {recursive: true})
}
function configure(dir: string, settings: object): void {
  edit(stream(dir, 'meta.inf'), bytes => JSON.stringify({...JSON.parse(`${bytes}`), ...settings}))
  writeFileSync(stream(dir, 'meta.sum'), checksumOf('orders', readFileSync(stream(dir, 'meta.inf'))))
}
const DAY_NS = 86_400e9

describeExits('NATS', 1, [
  ['an intact store', 0, () => {}],
  ['a missing middle block', 3, dir => [withoutIndex(dir), remove(block(dir, 2))]],
  ['a missing first block', 3, dir => [withoutIndex(dir), remove(block(dir, 1))]],
  ['an empty last block', 3, dir => [withoutIndex(dir), empty(block(dir, 3))]],
  ['a block that index.db has', 1, dir => [stopped(dir), remove(block(dir, 1))]],
  [
    'a block that ends after a record',
    1,
    dir => [stopped(dir), truncateSync(block(dir, 1), readFileSync(block(dir, 1)).readUInt16LE(0))],
  ],
  [
    'a block of a work queue',
    1,
    dir => [stopped(dir), configure(dir, {retention: 'workqueue'}), remove(block(dir, 1))],
  ],
  ['a block that has expired', 0, dir => [stopped(dir), configure(dir, {max_age: 1}), remove(block(dir, 1))]],
  [
    'a block that has not expired',
    1,
    dir => [stopped(dir), configure(dir, {max_age: 36_500 * DAY_NS}), remove(block(dir, 1))],
  ],
  ['a middle block despite an age limit', 3, dir => [configure(dir, {max_age: 1}), remove(block(dir, 2))]],
  ['an empty key', 1, dir => writeFileSync(stream(dir, 'msgs/1.key'), '')],
  ['a key of zeros', 1, dir => writeFileSync(stream(dir, 'meta.key'), Buffer.alloc(72))],
  ['a key that looks intact', 3, dir => writeFileSync(stream(dir, 'msgs/1.key'), 'k'.repeat(72))],
  ['a consumer that will skip its backlog', 3, dir => remove(stream(dir, 'obs/audit/o.dat'))],
  ['a consumer that will deliver again', 0, dir => remove(stream(dir, 'obs/billing/o.dat'))],
  ['a consumer without its configuration', 3, dir => remove(stream(dir, 'obs/billing/meta.inf'))],
  ['a step that has not ended', 3, dir => writeFileSync(`${dir}.copy.step-0a1b2c`, '')],
])

describeExits('NATS', 3, [
  ['an intact store', 0, () => {}],
  ['a forgotten vote', 3, dir => remove(find(dir, /_meta_\/tav\.idx$/)[0])],
])

const volume = (dir: string): Volume => new Volume(undefined, dir)
const highWatermark = (dir: string, offset: number) =>
  volume(dir).replace('replication-offset-checkpoint', /orders 0 \d+/, `orders 0 ${offset}`)
/** What a start leaves of `orders-0` if it does not accept its topic ID. */
function setAside(dir: string, changeId: (file: string) => void, replicated = 0): void {
  const [live, stray] = ['orders-0', 'orders-0.0123456789abcdef-stray'].map(name => join(dir, name))
  renameSync(live, stray)
  if (replicated > 0) cpSync(stray, live, {recursive: true})
  mkdirSync(live, {recursive: true})
  cpSync(join(stray, 'partition.metadata'), join(live, 'partition.metadata'))
  changeId(join(stray, 'partition.metadata'))
  highWatermark(dir, replicated)
  volume(dir).replace('recovery-point-offset-checkpoint', /orders 0 \d+/, 'orders 0 0')
}
const otherId = (file: string) => edit(file, () => `version: 0\ntopic_id: ${'B'.repeat(21)}A`)
const oneCharacter = (file: string) =>
  edit(file, text => `${text}`.replace(/(topic_id: )(.)/, (_, key, c) => key + (c === 'A' ? 'B' : 'A')))

describeExits('Kafka', 1, [
  ['an intact directory', 0, () => {}],
  ['a stray log without a topic ID', 1, dir => setAside(dir, remove)],
  ['the same after as many new records', 1, dir => setAside(dir, remove, 30)],
  ['a stray log with a damaged topic ID', 1, dir => setAside(dir, oneCharacter)],
  ['a stray log of an unknown topic', 3, dir => setAside(dir, otherId)],
  ['a torn write that was not committed', 0, dir => volume(dir).crash(20).appendZeros(orders(20), 100)],
  ['a torn write that was committed', 1, dir => volume(dir).crash(20).cut(orders(20), 5)],
  ['a lost end below the high watermark', 1, dir => [volume(dir).crash(20), empty(join(dir, orders(20)))]],
  ['a torn write before later records', 3, dir => [volume(dir).crash(10).cut(orders(10), 5), highWatermark(dir, 10)]],
])

describeExits('Kafka', 3, [
  ['a stray log that has not been replicated again', 1, dir => setAside(dir, remove)],
  ['a stray log that has been', 0, dir => setAside(dir, remove, 31)],
  ['a stray log of a topic that was created again', 0, dir => setAside(dir, otherId)],
])

/** etcd's repair has kept this copy of the last segment, with zeros in place of the record that has `text`. */
function keepBroken(dir: string, text: string): void {
  const segment = find(dir, /\.wal$/).find(file => readFileSync(file).includes(text)) ?? ''
  const bytes = readFileSync(segment)
  writeFileSync(`${segment}.broken`, bytes.fill(0, bytes.indexOf(text), bytes.indexOf(text) + 300))
}

describeExits('young etcd', 1, [
  ['a torn write that etcd has removed', 0, dir => keepBroken(dir, 'value 60 ')],
  ['fsynced entries that etcd has removed', 3, dir => keepBroken(dir, 'value 2 ')],
])
describeExits('young etcd', 3, [
  ['fsynced entries that the leader has sent again', 0, dir => keepBroken(dir, 'value 2 ')],
])

describeExits('RabbitMQ', 1, [
  ['a classic queue without its index', 3, dir => remove(...find(dir, /\.qi$/))],
  [
    'a classic queue whose last message is cut off after a crash',
    3,
    dir => [remove(...find(dir, /clean\.dot$/)), edit(find(dir, /\.qs$/)[0], bytes => bytes.subarray(0, -5))],
  ],
])

it('a node whose directory is empty exits 3', async () => {
  const work = tempDir(home.dir)
  unpack({broker: 'etcd', size: 3}, work)
  const folder = dirname(join(work, NODE))
  cpSync(join(work, NODE), join(folder, 'second'), {recursive: true})
  mkdirSync(join(folder, 'third'))
  expect((await verified(folder)).code).toBe(3)
})
