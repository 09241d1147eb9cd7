// Each command that damages a file or a request, once. The long tier tests what these faults do.
import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'

const home = new Home()
const {dir, rows} = commandsOf(home)

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports', '-n', '1')
  await home.ok('topic', 'create', 'orders', '--partitions', '1')
  expect((await home.run(['produce', 'orders'], {input: 'a\nb\nc\n'})).code).toBe(0)
})
afterAll(() => home.remove())

it('a deleted topic is no longer listed', async () => {
  await home.ok('topic', 'create', 'other')
  await home.ok('topic', 'delete', 'other')
  const listed = JSON.stringify(await rows('topic ls'))
  expect([listed.includes('"orders"'), listed.includes('"other"')]).toEqual([true, false])
})

it('faults of requests are listed until they are healed', async () => {
  const faults = [
    'delay Produce --by 1s',
    'drop Fetch',
    'duplicate OffsetCommit',
    'fail ListOffsets --error NOT_COORDINATOR',
  ]
  for (const fault of faults) await rows(`request ${fault}`)
  expect(await rows('fault ls')).toMatchObject(faults.map(() => ({kind: 'link'})))
  await home.ok('heal')
  expect(await rows('fault ls')).toEqual([])
})

it('each kind of damage changes the log of a stopped node', async () => {
  await home.ok('stop', '1')
  const log = join(dir, 'node1/wal/orders/0/wal_0_0.log')
  for (const damage of ['flip', 'tear', 'zero']) {
    const before = readFileSync(log)
    await rows(`disk ${damage} 1 -t orders --partition 0`)
    expect(readFileSync(log).equals(before), damage).toBe(false)
  }
  await rows('disk drop-file 1 -t orders --partition 0')
  expect(existsSync(log)).toBe(false)
})
