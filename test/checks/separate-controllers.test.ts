import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {EvidenceSet} from '../../src/checks/evidence.ts'
import {about, change, disk, evidence, fault, onDisk, start, topics} from './evidence.ts'

function result(id: string, parts: Partial<EvidenceSet>): string {
  const [check] = [...CHECKS.values()].filter(c => c.name === id)
  return runCheck(check, evidence(parts), {...about, nodes: [1, 2, 3, 4], controllers: [4], quorum: 1}, '').result
}

describe('three brokers and a separate controller', () => {
  it('topics are expected from every broker, and not from the controller', () => {
    const listedBy = (nodes: number[]) => result('same-topics', {metadata: nodes.map(n => topics(n, {orders: 'aa'}))})
    expect([listedBy([1, 2, 3]), listedBy([1, 2])]).toEqual(['pass', 'unknown'])
  })

  it("committed metadata may be missing from a broker's disk, but not from the controller's", () => {
    const later = {after: '', copiedAtMs: 2_000, groups: [onDisk({lastIndex: 25})]}
    expect([1, 4].map(node => result('persisted-state-kept', {disks: [disk(node), disk(node, later)]}))).toEqual([
      'pass',
      'fail',
    ])
  })

  it('the time for an election starts when the controller is back', () => {
    const electedAt = (atMs: number) =>
      result('leader-elected', {
        faults: [fault({nodes: [4], ended: ['old4']})],
        starts: [start(4, {orderedAtMs: 20_000, readyAtMs: 21_000})],
        changes: [change(4, {role: 'leader', term: 4, atMs})],
      })
    expect([electedAt(22_000), electedAt(30_000)]).toEqual(['pass', 'fail'])
  })
})
