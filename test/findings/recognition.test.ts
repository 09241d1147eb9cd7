// Each recognised bug gets its label, and no bug that differs from it in one respect does.
import {describe, expect, it} from 'vitest'
import type {CrashSignature} from '../../src/base/contracts/accepted-findings.ts'
import {FINDINGS, knownFindingsOf} from '../../src/engines/findings/index.ts'
import {knownAs} from '../../src/search/crash/finding/known.ts'

/** The signatures of real runs, with their call paths cut to four functions. */
const RECORDED: Record<string, [engine: string, release: string, signature: CrashSignature]> = {
  'kafka-time-index': [
    'kafka',
    '4.4.0',
    {
      cause: 'not-synced',
      call: 'write',
      file: 'crash-states-*/*.timeindex',
      fault: 'power-loss',
      harm: 'loss',
      callPaths: [
        'AbstractIndex.createMappedBuffer < AbstractIndex.createAndAssignMmap < AbstractIndex.<init> < TimeIndex.<init>',
      ],
    },
  ],
  'etcd-snapshot-rename': [
    'etcd',
    '3.7.5',
    {
      cause: 'directory-not-synced',
      call: 'rename',
      file: 'member/snap/db',
      fault: 'power-loss',
      harm: 'wrong-data',
      callPaths: [
        'storage.OpenSnapshotBackend < etcdserver.(*EtcdServer).applySnapshot < etcdserver.(*EtcdServer).applyAll < etcdserver.(*EtcdServer).run.func',
      ],
    },
  ],
  'etcd-empty-wal': [
    'etcd',
    '3.7.5',
    {
      cause: 'not-atomic',
      call: 'rename',
      file: 'member/wal',
      fault: 'kill',
      harm: 'unavailable',
      beforeFirstAcknowledgement: true,
      callPaths: ['wal.(*WAL).renameWAL < wal.Create < etcdserver.bootstrapNewWAL < etcdserver.bootstrapStorage'],
    },
  ],
  'etcd-torn-database': [
    'etcd',
    '3.7.5',
    {
      cause: 'incomplete-write',
      call: 'write',
      file: 'member/snap/db',
      fault: 'power-loss',
      harm: 'exit',
      beforeFirstAcknowledgement: true,
      callPaths: ['bbolt.(*DB).init < bbolt.Open < backend.newBackend < backend.New'],
    },
  ],
}

it('each recognised finding has a recorded signature, and a command that the long tier runs', () => {
  const recognised = FINDINGS.filter(({recognition}) => recognition)
  expect(recognised.map(({id}) => id)).toEqual(Object.keys(RECORDED))
  expect(recognised.filter(({reproduction}) => !reproduction)).toEqual([])
})

describe.each(Object.entries(RECORDED))('%s', (id, [engine, release, signature]) => {
  const labelOf = (...found: CrashSignature[]) => knownAs(found, knownFindingsOf(engine, release))?.id

  it('gets its label', () => {
    expect(labelOf(signature)).toBe(id)
  })

  it('is not known in another program or release', () => {
    const lists = [knownFindingsOf('nats', release), knownFindingsOf(engine, `${release}1`), knownFindingsOf(engine)]
    expect(lists).toEqual([[], [], []])
  })

  const [path] = signature.callPaths ?? []
  const otherCallers = [undefined, [`main.other < ${path}`], [path, 'main.other']]
  it.each<Partial<CrashSignature>>([
    {cause: 'rewritten-in-place'},
    {cause: undefined},
    {call: 'unlink'},
    {file: `${signature.file}.tmp`},
    {fault: 'error'},
    {harm: signature.harm === 'exit' ? 'loss' : 'exit'},
    {beforeFirstAcknowledgement: signature.beforeFirstAcknowledgement ? undefined : true},
    ...otherCallers.map(callPaths => ({callPaths})),
  ])('gives no label to a bug with %o, nor to a verdict that has both', change => {
    const other = {...signature, ...change}
    expect([labelOf(other), labelOf(signature, other)]).toEqual([undefined, undefined])
  })
})

it('a failure without a signature gets no label', () => {
  expect(knownAs([], knownFindingsOf('etcd', '3.7.5'))).toBeUndefined()
})
