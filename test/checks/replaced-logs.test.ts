import {expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {findCheck} from '../../src/checks/definitions/index.ts'
import {about, Book, disk, evidence, group, onDisk, reading, report, start} from './evidence.ts'

const resultOf = (name: string, parts: Parameters<typeof evidence>[0]) =>
  runCheck(findCheck(name)!, evidence(parts), about, '').result

it.each([
  ['one-vote-per-term', 't', 'pass'],
  ['one-vote-per-term', 'other', 'fail'],
  ['hard-state-recovered', 't', 'pass'],
  ['hard-state-recovered', 'other', 'fail'],
])('%s: t/0 begins again, and a workload recreates %s: %s', (check, name, result) => {
  const votes = [1, 2].map(vote => ({...onDisk().votes[0], vote}))
  const recovered = [group({recovery: report()}), group({group: 't/0', recovery: report({term: 0, vote: 0})})]
  expect(
    resultOf(check, {
      disks: [disk(1, {groups: [onDisk(), onDisk({group: 't/0', votes})]})],
      starts: [start(1)],
      readings: [reading(1, {groups: recovered})],
      topicOrders: [{do: 'delete', name, partitions: 0, through: 0, atMs: 1, endedAtMs: 1, result: 'open'}],
    }),
  ).toBe(result)
})

it.each([
  [[0], 'fail'],
  [[0, 1], 'unknown'],
])('an acks=1 record is on no disk of a log with the leader epochs %j: %s', (epochs, result) => {
  const log = onDisk({group: 't/0', terms: epochs.map(term => ({from: term, term}))})
  const disks = [1, 2, 3].map(node => disk(node, {groups: [log]}))
  const history = new Book().sent('a', 0, {acks: 1}).operations
  expect(resultOf('acknowledged-by-leader-on-disk', {disks, history})).toBe(result)
})
