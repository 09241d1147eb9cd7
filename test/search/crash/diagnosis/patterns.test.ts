import {expect, it} from 'vitest'
import {filePattern} from '../../../../src/disk/tracer/sites.ts'
import {suspicionOf, updatesAt} from '../../../../src/search/crash/diagnosis/patterns.ts'
import {durable, historyOf} from '../trace.ts'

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
  ...['qzkxwvbn', 'QZKXWVBN', 'AbcdEfgh', 'qzkxwv12'].map(id => [`C-R3F-${id}/tav.idx`, 'C-R*F-*/tav.idx']),
  ['quorum/2F_CRAQZKXWVBNHJK7/config', 'quorum/*/config'],
  ['coordination/RABBITQZKXWVBNHJKL', 'coordination/*'],
  ['0b9f41c2-face-4abc-beef-0123456789ab.sst', '*.sst'],
  ['topics/q-Xk3Lw9ZpTfa0RbNcV_ab.meta', 'topics/*.meta'],
  ['orders-0.0b9f41c2face4abcbeef0123456789ab-stray', 'orders-*.*-stray'],
  ['state.tmp.qzkxwv', 'state.tmp.*'],
  ['tmpqz_xwvbn', '*'],
  ['snap/tmp12345678', 'snap/tmp*'],
  ['WAL0000000000000012', 'WAL*'],
  ['replorigin_checkpoint', 'replorigin_checkpoint'],
  ['data/MANIFEST', 'MANIFEST'],
  ['data/leader-epoch-checkpoint.tmp', 'leader-epoch-checkpoint.tmp'],
])('%s belongs to %s', (path, pattern) => {
  expect(filePattern(path)).toBe(pattern)
})

it.each([
  [
    ['open-trunc m 0', 'write m 0 new'],
    ['rewritten-in-place', 'not-atomic'],
  ],
  [
    ['truncate m 0', 'unlink m'],
    ['truncated-before-unlink', 'not-atomic'],
  ],
  [
    ['create n', 'write n 0 x'],
    ['created-in-place', 'not-atomic'],
  ],
  [
    ['create n', 'write n 0 x', 'rename n m'],
    ['temporary-file-left', 'not-atomic'],
  ],
  [
    ['write m 3 head', 'write m 7 value'],
    ['incomplete-write', 'not-atomic'],
  ],
  [['write m 3 one', 'fsync m', 'write m 6 two'], ['not-atomic']],
  [['unlink m', 'create n'], ['deleted-too-early']],
])('a kill after the first step of %j may interrupt %j', (commands, causes) => {
  const history = historyOf(...durable('m', 'old'), ...commands)
  expect(updatesAt(history, history.steps[4]).map(({culprit}) => culprit.pattern)).toEqual(causes)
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
  expect(suspicionOf(history, history.steps.at(-1)!)?.pattern).toBe(cause)
})
