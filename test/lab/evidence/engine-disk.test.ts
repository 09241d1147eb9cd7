import {expect, it} from 'vitest'
import {runCheck} from '../../../src/checks/check.ts'
import {CHECKS} from '../../../src/checks/definitions/index.ts'
import type {EvidenceSet, GroupReading} from '../../../src/checks/evidence.ts'
import {nats} from '../../../src/engines/built-in.ts'
import {ownReadings} from '../../../src/lab/evidence/engine-disk.ts'
import {about, disk, evidence, group, METADATA, reading, start} from '../../checks/evidence.ts'

type State = {term: number; vote: number; commit?: number}

const read = (state?: State, earlier?: State): GroupReading =>
  ownReadings(
    [{group: METADATA, hardState: state && {...state, file: 'tav', at: 0, bytes: 0}, items: []}],
    earlier && [read(earlier)],
  )[0]
const result = (id: string, parts: Partial<EvidenceSet>) => runCheck(CHECKS.get(id)!, evidence(parts), about, '').result

it.each([
  [{term: 3, vote: 1}, {term: 3, vote: 1}, 'pass'],
  [{term: 3, vote: 1}, {term: 4, vote: 0}, 'pass'],
  [{term: 3, vote: 0}, {term: 3, vote: 2}, 'pass'],
  [{term: 3, vote: 1}, {term: 3, vote: 0}, 'fail'],
  [{term: 3, vote: 1}, {term: 3, vote: 2}, 'fail'],
  [{term: 3, vote: 0}, {term: 2, vote: 0}, 'fail'],
  [undefined, {term: 3, vote: 1}, 'unknown'],
])('hard-state-recovered: disk %j, first polled state %j: %s', (onDisk, firstObserved, expected) => {
  const readings = [reading(2, {groups: [group({recovery: undefined, firstObserved})]})]
  expect(
    result('hard-state-recovered', {disks: [disk(2, {groups: [read(onDisk)]})], starts: [start(2)], readings}),
  ).toBe(expected)
})

it.each([
  [{term: 4, vote: 2, commit: 9}, 'pass'],
  [{term: 3, vote: 2, commit: 9}, 'fail'],
  [{term: 2, vote: 1, commit: 9}, 'fail'],
])('one-vote-per-term and persisted-state-kept: term 3 vote 1, then %j: %s', (later, expected) => {
  const first = {term: 3, vote: 1, commit: 7}
  const disks = [disk(2, {groups: [read(first)]}), disk(2, {groups: [read(later, first)]})]
  expect([result('one-vote-per-term', {disks: disks.slice(1)}), result('persisted-state-kept', {disks})]).toEqual([
    expected,
    expected,
  ])
})

it('checks the votes of a partition that is a Raft group', () => {
  const logs = (vote: number) => [
    {group: METADATA, items: []},
    {group: 'plain/0', items: []},
    {group: 't/0', hardState: {term: 3, vote, file: 'tav', at: 0, bytes: 0}, items: []},
  ]
  const groups = ownReadings(logs(2), ownReadings(logs(1)))
  expect(groups.map(g => g.group)).toEqual([METADATA, 't/0'])
  const of = {...about, engine: nats.contract, lacks: nats.contract.lacks}
  expect(runCheck(CHECKS.get('one-vote-per-term')!, evidence({disks: [disk(2, {groups})]}), of, '').result).toBe('fail')
})
