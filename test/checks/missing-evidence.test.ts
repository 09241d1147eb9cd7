import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {DiskReading, EvidenceSet} from '../../src/checks/evidence.ts'
import {about, Book, disk, evidence, group, onDisk, reading, start, window} from './evidence.ts'
import {KAFKA} from './incident.ts'

const check = (id: string, parts: Partial<EvidenceSet>, of = about) =>
  runCheck(CHECKS.get(id)!, evidence(parts), of, '')
const ATTACHED = {...about, lacking: {}}

describe('missing evidence is not a failure', () => {
  const history = new Book().sent('a', 5).operations
  const d7 = (parts: Partial<DiskReading>, of = about) =>
    check('acknowledged-on-quorum', {history, disks: [1, 2, 3].map(node => disk(node, parts))}, of).result

  it('acknowledged-on-quorum tells records that could not be decoded from records that are not there', () => {
    const batch = (to: number) => ({undecoded: [{why: 'no decompressor', batch: {group: 't/0', from: 0, to}}]})
    expect([d7({}), d7(batch(4))]).toEqual(['fail', 'fail'])
    expect([d7(batch(5)), d7({undecoded: [{why: 'unknown format'}]})]).toEqual(['unknown', 'unknown'])
  })

  it('acknowledged-on-quorum does not assume that an attached broker has only the directory that was named', () => {
    expect([d7({}, ATTACHED), d7({groups: [onDisk({group: 't/0'})]}, ATTACHED)]).toEqual(['unknown', 'fail'])
  })

  it('payloads-decode tells a newer kind of record from a corrupt one', () => {
    const d2 = (unsupported?: true) => {
      const undecodable = [{file: 'f', at: 0, bytes: 9, why: 'version 9', unsupported}]
      return check('payloads-decode', {disks: [disk(1, {groups: [onDisk({undecodable})]})]}).result
    }
    expect([d2(true), d2()]).toEqual(['unknown', 'fail'])
  })

  it.each([
    [[group({recovery: undefined})]],
    [[]],
  ])('hard-state-recovered is unknown when no recovery is reported', groups => {
    const parts = {disks: [disk(1)], starts: [start(1, {caughtUpAtMs: 1_300})], readings: [reading(1, {groups})]}
    expect(check('hard-state-recovered', parts, ATTACHED).result).toBe('unknown')
  })

  it('writes-resume is unknown when its wait was shortened', () => {
    const l8w = (shortened?: true) =>
      check('writes-resume', {history, windows: [window({acknowledged: 0, shortened})]}).result
    expect([l8w(true), l8w()]).toEqual(['unknown', 'fail'])
  })

  it('rejoined-and-caught-up goes by the ISR where no quorum can be observed', () => {
    const l8r = (isr: number[], caughtUpAtMs?: number) => {
      const partitions = [{topic: 't', partition: 0, leader: 2, epoch: 1, replicas: [1, 2], isr}]
      const parts = {starts: [start(1, {caughtUpAtMs})], readings: [reading(1, {groups: [], partitions})]}
      return check('rejoined-and-caught-up', parts, {...KAFKA, lacking: {}})
    }
    expect(l8r([2])).toMatchObject({result: 'fail', seen: expect.stringMatching(/n1 .*t\/0/)})
    expect([l8r([1, 2], 1_300).result, l8r([1, 2]).result]).toEqual(['pass', 'unknown'])
  })
})
