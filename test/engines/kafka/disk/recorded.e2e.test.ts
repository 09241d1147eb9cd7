// `wal verify` on a real log directory. test/fixtures/damage/README.md says how it was recorded.

import {mkdirSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {beforeAll, expect, it} from 'vitest'
import {diagnose} from '../../../../src/cli/wal/diagnosis.ts'
import {filesOf} from '../../../../src/cli/wal/verify.ts'
import {METADATA_LOG} from '../../../../src/engines/kafka/disk/names.ts'
import {expectAgreement, recordedTrials, tally} from '../../../helpers/damage-agreement.ts'
import {unpackRecord} from '../../../helpers/damage-record.ts'
import {inspectionOf} from '../../../helpers/inspection.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../../remedies/no-users.ts'
import {orders, Volume} from './volume.ts'

assumeNoUsers()

const root = tempDir()
beforeAll(() => unpackRecord('kafka', root))

const copy = () => new Volume(join(root, 'intact'), tempDir(root))

async function diagnosed(path: string) {
  const [node] = diagnose(await filesOf(await inspectionOf([path]))).values()
  const unchecked = node.files.filter(({verdict}) => verdict === 'NOT CHECKED').map(({name}) => name)
  return {willStart: node.prediction?.willStart, steps: node.steps.length, unchecked}
}

it('predicts what Kafka did', async () => {
  const found = await tally(...recordedTrials(root))
  expect(Math.min(found.refused, found.lostData, found.cases - found.refused - found.lostData)).toBeGreaterThan(2)
  expectAgreement(found)
  expect(found.wrongRefusals).toEqual([])
})

it.each([
  ['.', true],
  ['orders-0', undefined],
  [orders(0), undefined],
])('%s predicts a start: %s', async (path, willStart) => {
  expect(await diagnosed(join(root, 'intact', path))).toEqual({willStart, steps: 0, unchecked: []})
})

it('has steps for damage that does not prevent the start', async () => {
  const volume = copy()
  volume.flip(orders(10), -3)
  expect(await diagnosed(volume.dir)).toMatchObject({willStart: true, steps: 1})
})

it('lists the metadata log of another disk, and the cache of tiered storage, as not checked', async () => {
  const volume = copy()
  volume.remove(METADATA_LOG)
  mkdirSync(volume.path('remote-log-index-cache'))
  expect(await diagnosed(volume.dir)).toMatchObject({
    willStart: undefined,
    unchecked: [METADATA_LOG, 'remote-log-index-cache'],
  })
})

it("misses meta.properties in a controller's directory, which has no checkpoints", async () => {
  const volume = copy()
  for (const name of readdirSync(volume.dir)) if (name !== METADATA_LOG) volume.remove(name)
  volume.write('.lock', '')
  expect(await diagnosed(volume.dir)).toMatchObject({willStart: false})
})

it.each([
  ['another directory.id', /directory\.id=./, 'directory.id=Z'],
  ['no directory.id', /directory\.id/, 'directory_id'],
])('warns of meta.properties with %s than the broker has registered', async (_, pattern, text) => {
  const volume = copy()
  volume.replace('meta.properties', pattern, text)
  expect(await diagnosed(volume.dir)).toMatchObject({willStart: true, steps: 1})
  // A broker that crashes in its first minute has no recovery points yet.
  volume.write('recovery-point-offset-checkpoint', '')
  expect(await diagnosed(volume.dir)).toMatchObject({willStart: true, steps: 1})
})
