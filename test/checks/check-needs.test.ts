import {describe, expect, it} from 'vitest'
import {type Lacks, NEED_NAMES, unmetNeed} from '../../src/base/contracts/capabilities.ts'
import {groupLabel} from '../../src/base/contracts/terms.ts'
import {runCheck} from '../../src/checks/check.ts'
import {HISTORY_CHECKS} from '../../src/checks/check-groups.ts'
import {conclude} from '../../src/checks/conclusion.ts'
import {checksAddedBy, findCheck} from '../../src/checks/definitions/index.ts'
import type {About, EvidenceSet} from '../../src/checks/evidence.ts'
import {worstOfStep} from '../../src/checks/verdict.ts'
import {workOf} from '../../src/checks/work-of-verdicts.ts'
import {contractOf} from '../../src/engines/index.ts'
import {about, Book, change, evidence, fault, METADATA, reading, start, window} from './evidence.ts'

function judged(id: string, lacks: Lacks, parts: Partial<EvidenceSet> = {}, engine: About['engine'] = about.engine) {
  const check = findCheck(id)
  if (!check) throw new Error(`no check ${id}`)
  return runCheck(check, evidence(parts), {...about, lacks, engine}, '')
}

describe('a check', () => {
  it('is n/a without its capability, and names the missing prerequisite', () => {
    expect(judged('acknowledged-on-quorum', {'disk-reader': 'no reader', 'disk-records': 'no records'})).toMatchObject({
      result: 'not applicable',
      lacks: 'disk-reader',
      because: 'no reader',
    })
  })

  it('stays unknown when the capability is offered and the evidence is missing', () => {
    expect(judged('acknowledged-on-quorum', {'raft-state': 'none'}).result).toBe('unknown')
    expect(judged('one-leader-per-term', {'disk-reader': 'none'}).result).toBe('unknown')
  })

  it('fails on an anomaly that clients observed, although the broker denies the capability', () => {
    const {operations: history} = new Book()
      .sent('a', 0)
      .did('commit', {group: 'g', offset: 1})
      .did('committed', {group: 'g', offset: 0})
    expect(judged('group-offsets-kept', {groups: 'none'}, {history}).result).toBe('fail')
    expect(judged('group-offsets-kept', {groups: 'none'}).result).toBe('not applicable')
  })

  it('of the client history applies to any log, and one of lost or unsent values to any engine', () => {
    const everything = Object.fromEntries(NEED_NAMES.map(need => [need, 'none']))
    const applying = (lacks: object) => HISTORY_CHECKS.filter(name => !unmetNeed(lacks, findCheck(name)?.needs))
    expect(applying({...everything, offsets: undefined, 'repeatable-reads': undefined})).toEqual(HISTORY_CHECKS)
    expect(applying(everything)).toEqual(['no-lost-write', 'all-read-back', 'no-aborted-read'])
  })
})

it('a fault whose effect no check could examine is not a pass', () => {
  const checks = [
    judged('fault-happened', {}, {faults: [fault()]}),
    judged('hard-state-recovered', {'disk-reader': 'none'}),
  ]
  expect([checks[0].result, worstOfStep(checks), conclude(workOf(checks)).result]).toEqual([
    'pass',
    'not applicable',
    'unknown',
  ])
  checks.push(judged('writes-resume', {}, {windows: [window()]}))
  expect([worstOfStep(checks), conclude(workOf(checks)).result]).toEqual(['pass', 'pass'])
})

it('a capability adds only the checks whose other needs are met', () => {
  const lacks: Lacks = {'disk-entries': 'none', 'disk-records': 'none', 'recovered-state': 'none'}
  expect(checksAddedBy(['disk-reader'], lacks)).toEqual(['one-vote-per-term', 'persisted-state-kept'])
  expect(checksAddedBy(['disk-reader', 'recovered-state'], lacks)).toContain('hard-state-recovered')
  expect(checksAddedBy(['groups'])).toContain('transactions-atomic')
})

it('without reported votes, a restarted node may lead a new term but not its old one', () => {
  const engine = {...contractOf({engine: 'attached'}), metadataGroup: METADATA}
  const restart = start(1, {caughtUpAtMs: 3_000})
  const leadsAgain = (term: number) => {
    const changes = [
      change(1, {role: 'leader', term: 4, atMs: 10, incarnation: restart.previous}),
      change(1, {role: 'leader', term, atMs: 2_000, incarnation: restart.incarnation}),
    ]
    return judged('rejoined-and-caught-up', {}, {starts: [restart], readings: [reading(1)], changes}, engine).result
  }
  expect([leadsAgain(5), leadsAgain(4)]).toEqual(['pass', 'fail'])
})

it.each([
  [{}, true],
  [{offsets: 'none'}, false],
  [{offsets: 'none', 'repeatable-reads': 'none'}, false],
])('a loss on an engine that lacks %j is described with an offset: %s', (lacks, hasOffset) => {
  const {operations: history} = new Book().sent('a', 0).sent('b', 1).drained({1: 'b'}, 2)
  const {result, seen} = judged('no-lost-write', lacks, {history})
  expect([result, /\ba\b/.test(seen), seen.includes('offset')]).toEqual(['fail', true, hasOffset])
})

it.each([
  ['etcd', 'etcd'],
  ['rabbitmq', 'rabbitmq_metadata'],
  ['kafka', undefined],
])('the metadata group of %s has the label %s', (engine, label) => {
  const contract = contractOf({engine})
  expect([groupLabel(contract, contract.metadataGroup), groupLabel(contract, 'orders/0')]).toEqual([label, undefined])
})
