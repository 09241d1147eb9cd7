import {expect, it} from 'vitest'
import {culpritOfKill, culpritOfLoss, keyOf, suspicionOf} from '../../src/crash/diagnosis/causes.ts'
import {filePattern} from '../../src/crash/trace/sites.ts'
import {durable, historyOf} from './trace.ts'

it.each([
  ['data/000012.log', '*.log'],
  ['data/orders-0/00000000000000000120.timeindex', 'orders-*/*.timeindex'],
  ['data/member/wal/0000000000000001-00000000000003af.wal', 'member/wal/*.wal'],
  ['wal/__meta/wal_3_120.log', 'wal/__meta/wal_*.log'],
  ['data/segment12', 'segment*'],
  ['data/_js_/S-R3F-yLQpoWxb/tav.idx', '_js_/S-R*F-*/tav.idx'],
  ['data/S-laEqmws3/CQKjRj4x/abc4defg', 'S-*/*/*'],
  ['data/HardState/raftLog2', 'HardState/raftLog*'],
  ['data/streams/.queue-traced-limits/o.dat', 'streams/.*/o.dat'],
  ['data/MANIFEST', 'MANIFEST'],
  ['data/leader-epoch-checkpoint.tmp', 'leader-epoch-checkpoint.tmp'],
])('%s belongs to %s', (path, pattern) => {
  expect(filePattern(path)).toBe(pattern)
})

const rewrite = [...durable('m', 'old'), 'open-trunc m 0', 'write m 0 new']

it.each([
  [rewrite, 4, 'rewritten-in-place m'],
  [rewrite, 5, 'rewritten-in-place m'],
  [[...rewrite, 'fsync m', 'write m 3 more'], 7, 'not-atomic m'],
  [[...rewrite, 'rename m n'], 4, 'not-atomic m'],
  [[...durable('1.log', 'x'), 'unlink 1.log'], 4, 'deleted-too-early *.log'],
])('a kill in %j after step %i', (commands, index, key) => {
  const history = historyOf(...commands)
  expect(keyOf(culpritOfKill(history, history.steps[index]))).toBe(key)
})

it.each([
  [['mkdir d', 'create d/1.log'], 1, 'directory-not-synced d'],
  [['create t', 'write t 0 x', 'rename t m'], 1, 'renamed-before-fsync t'],
  [['create 1.log', 'write 1.log 0 x'], 1, 'not-synced *.log'],
  [rewrite, 5, 'rewritten-in-place m'],
])('the loss in %j of step %i', (commands, index, key) => {
  const history = historyOf(...commands)
  expect(keyOf(culpritOfLoss(history, commands.length, history.steps[index]))).toBe(key)
})

it.each([
  [[...durable('m', 'old'), 'open-trunc m 0'], 'rewritten-in-place'],
  [['create m', 'open-trunc m 0'], undefined],
  [['create t', 'write t 0 x', 'rename t m'], 'renamed-before-fsync'],
  [['create t', 'write t 0 x', 'fsync t', 'rename t m'], undefined],
  [[...durable('a', 'x'), 'create t', 'rename t m', 'unlink a'], 'deleted-too-early'],
  [[...durable('a', 'x'), 'create t', 'rename t m', 'fsync .', 'unlink a'], undefined],
])('the last step of %j is suspected of %s', (commands, cause) => {
  const history = historyOf(...commands)
  expect(suspicionOf(history, history.steps.at(-1)!, history.unsyncedAt(commands.length))?.cause).toBe(cause)
})
