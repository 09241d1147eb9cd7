import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {lastingDamage} from '../../src/checks/damage.ts'
import {findCheck} from '../../src/checks/definitions/index.ts'
import {about, Book, change, disk, evidence, exit, fault, onDisk, reading, start} from './evidence.ts'

const judged = (id: string, parts: object, cluster = about) => runCheck(findCheck(id)!, evidence(parts), cluster, '')
const damage = (what: string, node = 1, atMs = 1_050) => fault({what, nodes: [node], atMs, landedAtMs: atMs, ended: []})

describe('after the lab has damaged a disk', () => {
  it('the term of that node may begin anew, but not after a torn write', () => {
    const changes = [change(1, {incarnation: 'old1', term: 7, atMs: 500}), change(1, {term: 2})]
    const resultAfter = (...faults: object[]) => judged('term-monotonic', {changes, faults}).result
    expect([resultAfter(damage('wipe')), resultAfter(damage('flip'))]).toEqual(['pass', 'pass'])
    const others = [damage('tear'), damage('wipe', 2), damage('wipe', 1, 100)]
    expect(others.map(other => resultAfter(other))).toEqual(['fail', 'fail', 'fail'])
  })

  it('that node may exit, and need not catch up then', () => {
    const parts = (afterDamage?: true) => ({
      exits: [exit(1, {incarnation: 'new1', asked: false, afterDamage})],
      starts: [start(1, {caughtUpAtMs: undefined})],
      readings: [reading(1)],
    })
    expect(['no-unexpected-exit', 'rejoined-and-caught-up'].map(id => judged(id, parts(true)).result)).toEqual([
      'pass',
      'not applicable',
    ])
    expect(['no-unexpected-exit', 'rejoined-and-caught-up'].map(id => judged(id, parts()).result)).toEqual([
      'fail',
      'fail',
    ])
  })

  it('a copy from before the damage is not compared with a later one', () => {
    const {hardState} = onDisk()
    const later = (copiedAtMs: number) =>
      disk(1, {copiedAtMs, groups: [onDisk({hardState: {...hardState!, term: hardState!.term - 1}})]})
    const disks = [disk(1, {copiedAtMs: 1_000}), later(2_000), later(3_000)]
    expect(judged('persisted-state-kept', {disks}).result).toBe('fail')
    expect(judged('persisted-state-kept', {disks, faults: [damage('cut')]}).result).toBe('pass')
  })

  it('a single node may lose the earlier records, unless the file was restored', () => {
    const history = new Book().sent('a', 0).sent('b', 1).drained({0: 'a'}, 1).operations
    const alone = {...about, nodes: [1], replicas: 1, quorum: 1}
    const lossAfter = (cut: object, cluster = alone) =>
      judged('no-lost-write', {history, faults: [cut]}, cluster).loss?.permitted
    expect(lossAfter(damage('cut', 1, 4.5))).toBe(true)
    expect(lossAfter(damage('cut', 1, 0))).toBe(false)
    expect(lossAfter({...damage('cut', 1, 4.5), restored: true})).toBe(false)
    expect(lossAfter(damage('cut', 1, 4.5), about)).toBe(false)
  })
})

it('a wipe is over when the node has caught up, and other damage only when it is undone', () => {
  const faults = [damage('wipe'), damage('flip'), {...damage('cut'), restored: true as const}]
  const lasting = (caughtUpAtMs?: number) => lastingDamage({faults, starts: [start(1, {caughtUpAtMs})]}, 1)
  expect([lasting(), lasting(1_300)].map(all => all.map(f => f.what))).toEqual([['wipe', 'flip'], ['flip']])
})
