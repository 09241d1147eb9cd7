import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {About, EvidenceSet} from '../../src/checks/evidence.ts'
import {replicasOf} from '../../src/checks/replicas.ts'
import {about, Book, change, disk, evidence, fault, group, METADATA, onDisk, reading, start} from './evidence.ts'

// Five nodes, and a topic whose only partition is on three of them: what holds of "all nodes" holds of no group but the
// metadata.
const nodes = [1, 2, 3, 4, 5]
const replicas = [2, 3, 4]
const five: About = {...about, nodes, quorum: 3}
const partition = group({group: 't/0', voters: replicas})
const metadata = group({voters: nodes})
const readings = nodes.map(n => reading(n, {groups: replicas.includes(n) ? [metadata, partition] : [metadata]}))

function judged(id: string, parts: Partial<EvidenceSet>): string {
  const check = CHECKS.get(id)
  if (!check) throw new Error(`no ${id}`)
  const {result, seen} = runCheck(check, evidence({readings, ...parts}), five, '')
  expect(seen).toMatchSnapshot()
  return result
}

/** The disks of these nodes, some of which hold the one record. */
const disks = (copied: number[], holding: number[]) =>
  copied.map(n =>
    disk(n, {
      records: holding.includes(n)
        ? [{value: 'a', group: 't/0', offset: 0, index: 2, file: 'wal_0_0.log', at: 1, bytes: 9}]
        : [],
    }),
  )
const killed = (...dead: number[]) => fault({nodes: dead, ended: dead.map(n => `old${n}`)})
const starts = nodes.map(n => start(n, {orderedAtMs: 2_000}))
const wrote = new Book().sent('a', 0, {invokedAtMs: 950, endedAtMs: 960}).operations

describe('checks of a cluster with more nodes than a topic has replicas', () => {
  it('acknowledged-on-quorum: two of its three replicas hold a record; the nodes that are none are not asked', () => {
    const {operations: history} = new Book().sent('a', 0)
    expect(judged('acknowledged-on-quorum', {disks: disks(nodes, [2, 3]), history})).toBe('pass')
    expect(judged('acknowledged-on-quorum', {disks: disks(nodes, [2]), history})).toBe('fail')
    // Copies of three nodes, of which one holds it, and may: the other replicas were not copied.
    expect(judged('acknowledged-on-quorum', {disks: disks([1, 2, 5], [2]), history})).toBe('unknown')
    expect(judged('acknowledged-on-quorum', {disks: disks([2, 3, 4], [2]), history})).toBe('fail')
  })

  it('nothing-without-quorum: without a quorum of the cluster a partition may have one, and take writes', () => {
    expect(judged('nothing-without-quorum', {faults: [killed(1, 4, 5)], starts, history: wrote})).toBe('unknown')
    expect(judged('nothing-without-quorum', {faults: [killed(1, 3, 4)], starts, history: wrote})).toBe('fail')
  })

  it('nothing-without-quorum: with a quorum of the cluster a partition may have none, and must take nothing', () => {
    expect(judged('nothing-without-quorum', {faults: [killed(3, 4)], starts, history: wrote})).toBe('fail')
    expect(judged('nothing-without-quorum', {faults: [killed(1, 5)], starts, history: wrote})).toBe('unknown')
  })

  it('leader-elected: a leader is expected from when a quorum was started again, also when not all were killed', () => {
    const late = change(4, {role: 'leader', term: 9, atMs: 12_000})
    const faults = [killed(1, 2, 3)]
    const starts = [1, 2, 3].map(n => start(n, {orderedAtMs: 10_000, readyAtMs: 11_500}))
    expect(judged('leader-elected', {faults, starts, changes: [late]})).toBe('pass')
    expect(judged('leader-elected', {faults: [killed(1, 2)], starts, changes: [late]})).toBe('fail')
  })

  it('leader-elected: a leader that died before the fault does not lead still, whatever it told last', () => {
    const faults = [killed(1)]
    const changes = [change(2, {role: 'leader', term: 3, atMs: 1, incarnation: 'old2'})]
    const exits = [{node: 2, incarnation: 'old2', how: 'SIGABRT', asked: false}]
    expect(judged('leader-elected', {faults, changes})).toBe('unknown')
    expect(judged('leader-elected', {faults, changes, exits})).toBe('fail')
  })

  it('entries-recovered: a log that was moved to other nodes while its node was dead has to go, not to be opened', () => {
    const here = [disk(1, {groups: [onDisk(), onDisk({group: 't/0', dir: 'wal/t/0'})]})]
    const starts = [start(1)]
    const moved = readings.map(r => (r.node === 1 ? reading(1, {groups: [group({voters: nodes})]}) : r))
    expect(judged('entries-recovered', {disks: here, starts, readings: moved})).toBe('pass')
    const stillOnIt = moved.map(r =>
      r.node === 1 ? r : reading(r.node, {groups: [group({group: 't/0', voters: [1, 2, 3]})]}),
    )
    expect(judged('entries-recovered', {disks: here, starts, readings: stillOnIt})).toBe('fail')
  })
})

describe('who holds a replica', () => {
  it('is told by the node that has applied most: members change', () => {
    const before = reading(2, {groups: [group({group: 't/0', voters: [1, 2, 3], applied: 5})]})
    const now = reading(3, {groups: [group({group: 't/0', voters: [2, 3], learners: [4], applied: 9})]})
    expect(replicasOf([now, before], 't/0')).toEqual([2, 3, 4])
    expect(replicasOf([now, before], METADATA)).toBeUndefined()
  })

  it('is told by the metadata where partitions are no Raft groups', () => {
    const partitions = [{topic: 't', partition: 0, leader: 4, epoch: 1, replicas: [4, 2], isr: [4]}]
    expect(replicasOf([reading(1, {groups: [], partitions})], 't/0')).toEqual([2, 4])
  })
})
