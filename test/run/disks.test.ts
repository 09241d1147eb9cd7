import {expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import type {ClusterPlace} from '../../src/cluster/supervisor/registry.ts'
import {withDisks} from '../../src/run/disks.ts'

const OPTIONAL = {cluster: {disk: 'lossy', powerLossOptional: true}} as const
const start = async (powerLoss: boolean) => powerLoss
const refuse = async (powerLoss: boolean) => {
  if (powerLoss) throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, 'cannot trace')
}

it.each([
  [{engine: 'kafka'}, true],
  [{engine: 'nats'}, false],
  [{engine: 'nats', powerLoss: true}, true],
  [{engine: 'nats', engineOptions: {properties: {sync_interval: 'always'}}}, true],
] as const)('optional power loss with %j: %s', async (request, powerLoss) => {
  expect(await withDisks(request, OPTIONAL, start)).toMatchObject({up: powerLoss, powerLoss})
})

it('goes on without power loss only if neither the lab nor the user requires it', async () => {
  expect(await withDisks({}, OPTIONAL, refuse)).toMatchObject({powerLoss: false, obstacle: 'cannot trace'})
  await expect(withDisks({powerLoss: true}, OPTIONAL, refuse)).rejects.toThrow('cannot trace')
  await expect(withDisks({}, {cluster: {disk: 'lossy'}}, refuse)).rejects.toThrow('cannot trace')
})

const TESTS_FSYNC = {cluster: {testsFsync: true}}

it.each([
  [{}, true],
  [{engine: 'etcd'}, true],
  [{engine: 'kafka'}, false],
  [{engine: 'kafka', promise: 'synced'}, true],
  [{engine: 'kafka', engineOptions: {properties: {'flush.messages': '1'}}}, true],
  [{engine: 'nats', engineOptions: {properties: {sync_interval: 'always'}}}, true],
  [{engine: 'nats', engineOptions: {properties: {sync_interval: 'always'}, release: '2.10.17'}}, false],
] as const)('a lab that tests fsync on %j gets lossy disks: %s, and its kills stay plain', async (request, isLossy) => {
  const {up, powerLoss, whyNot} = await withDisks(request, TESTS_FSYNC, start)
  expect([up, powerLoss, whyNot === undefined]).toEqual([isLossy, false, isLossy])
})

it.each(['CHRONIK_NOT_APPLICABLE', 'CHRONIK_NODE_FAILED'])('such a lab runs on plain disks after %s', async code => {
  const startPlain = async (isLossy: boolean) => {
    if (isLossy) throw new ChronikError(code, EXIT.labState, 'no')
    return 'plain'
  }
  expect(await withDisks({}, TESTS_FSYNC, startPlain)).toMatchObject({
    up: 'plain',
    powerLoss: false,
    whyNot: undefined,
    obstacle: expect.any(String),
  })
  await expect(withDisks({powerLoss: true}, TESTS_FSYNC, startPlain)).rejects.toMatchObject({code})
})

const TESTS_DISK_FAULTS = {cluster: {testsDiskFaults: 'if-possible'}} as const

it.each([
  [{}, false],
  [{engine: 'kafka'}, true],
  [{engine: 'nats'}, true],
  [{engine: 'nats', whyNoPowerLoss: 'cannot trace'}, false],
] as const)('a lab that tests disk faults on %j gets lossy disks: %s, and plain kills', async (request, isLossy) => {
  expect(await withDisks(request, TESTS_DISK_FAULTS, start)).toMatchObject({up: isLossy, powerLoss: false})
})

it.each([
  'CHRONIK_NOT_APPLICABLE',
  'CHRONIK_NODE_FAILED',
])('only `if-possible` goes on with plain disks after %s', async code => {
  const startPlain = async (isLossy: boolean) => {
    if (isLossy) throw new ChronikError(code, EXIT.labState, 'no')
    return 'plain'
  }
  expect(await withDisks({engine: 'nats'}, TESTS_DISK_FAULTS, startPlain)).toMatchObject({up: 'plain'})
  await expect(withDisks({engine: 'nats'}, {cluster: {testsDiskFaults: true}}, startPlain)).rejects.toMatchObject({
    code,
  })
})

it.each([
  [{cluster: {} as ClusterPlace}, TESTS_FSYNC, true],
  [{whyNoPowerLoss: 'cannot trace'}, TESTS_FSYNC, true],
  [{engine: 'kafka', whyNoPowerLoss: 'cannot trace'}, TESTS_FSYNC, false],
  [{engine: 'kafka', whyNoPowerLoss: 'cannot trace'}, {cluster: {disk: 'lossy'}, needs: ['power-loss']}, true],
] as const)('with %j, a lab with %j meets an obstacle: %s', async (request, lab, isObstacle) => {
  const {obstacle, up, whyNot} = await withDisks(request, lab, start)
  expect([up, obstacle !== undefined, whyNot !== undefined]).toEqual([false, isObstacle, !isObstacle])
})
