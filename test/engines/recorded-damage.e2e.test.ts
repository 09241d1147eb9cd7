// Damage with the recorded outcome of a real start. test/fixtures/damage/README.md says how to record it again.

import {mkdirSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {readDataDirectory} from '../../src/engines/etcd/disk/index.ts'
import {readStore} from '../../src/engines/nats/disk/index.ts'
import {Home} from '../helpers/chronik.ts'
import {expectAgreement, recordedTrials, tally} from '../helpers/damage-agreement.ts'
import {unpackRecord} from '../helpers/damage-record.ts'
import {assumeNoUsers} from './remedies/no-users.ts'

assumeNoUsers()

const home = new Home()
afterAll(() => home.remove())

it.each([
  ['etcd', readDataDirectory],
  ['nats', readStore],
])('wal verify predicts what %s did', async (engine, read) => {
  const record = join(home.dir, engine)
  mkdirSync(record)
  unpackRecord(engine, record)
  const [dirs, trials] = recordedTrials(record)
  expect(read(dirs.intact)).toMatchObject({nextStart: {action: 'none'}, nextSteps: []})
  const found = await tally(dirs, trials)
  expect(Math.min(found.refused, found.lostData, found.cases - found.refused - found.lostData)).toBeGreaterThan(2)
  expectAgreement(found)
})
