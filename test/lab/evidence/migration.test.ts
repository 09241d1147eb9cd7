import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {About} from '../../../src/checks/evidence.ts'
import {migrateClock, migrateLine} from '../../../src/lab/evidence/migration.ts'
import {readEvidence} from '../../../src/lab/evidence/stored-evidence.ts'
import {verdictsOf} from '../../../src/report/report.ts'
import {readReport} from '../../../src/run/runs.ts'
import {released, unpack} from '../../helpers/released.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it.each(readdirSync(released))('the evidence of %s has a clock, and a record for each check', async release => {
  const root = tempDir()
  await unpack(join(released, release, 'run-recovery.tgz'), root)
  const dir = join(root, readdirSync(root)[0])
  const {timeOf, judged = []} = readEvidence(dir, {history: false, lists: false}) ?? {}
  const {startedAt = '', steps = []} = readReport(dir) ?? {}
  expect(Math.abs(timeOf?.(Date.parse(startedAt)) ?? Infinity)).toBeLessThan(60_000)
  const checked = verdictsOf({steps}).filter(({check}) => check !== 'E' && check !== 'lab-assertion')
  expect(judged.map(({number}) => number)).toEqual(expect.arrayContaining(checked.map(({number}) => number)))
})

it('wall-clock times are put on the axis of a run whose times left out the waits for a CPU', () => {
  const timeOf = migrateClock([
    [500, 10_000],
    [1_500, 11_000],
    [2_500, 15_000],
  ])
  expect([9_800, 10_500, 13_000, 16_000].map(wallMs => timeOf?.(wallMs))).toEqual([300, 1_000, 2_000, 3_500])
})

it('a check that an attached cluster could not decide is not judged again', () => {
  const about = {lacking: {L2: "each node's own word"}}
  expect(migrateLine({judged: {number: '1.1', check: 'L2', about}})).toEqual([])
  expect(migrateLine({judged: {number: '1.2', check: 'L1', about}})).toHaveLength(1)
})

it('the promise of an engine that does not fsync is kept', () => {
  const about = {mayLose: {setting: 'flush.messages=1', inSyncMin: 2}}
  const promise = {inSyncMin: 2, unsynced: {setting: 'flush.messages=1', exceptTopics: []}}
  expect(migrateLine({judged: {check: 'H1', about}})).toMatchObject([
    {judged: {check: 'no-lost-write', about: {promise}}},
  ])
})

it('a run without an engine was of the embedded broker, and one without `internals` has none of its reports', () => {
  const aboutOf = (about: object) =>
    (migrateLine({judged: {check: 'same-state', about}})[0].judged as {about: About}).about
  expect(aboutOf({}).engine.offers).toContain('pushed-changes')
  const engine = {metadataGroup: 'etcd/0', rules: {}}
  expect(aboutOf({engine, lacks: {internals: 'why', offsets: 'no log'}})).toEqual({
    engine,
    lacks: {'raft-members': 'why', 'state-hash': 'why', offsets: 'no log'},
  })
})
