import {expect, it} from 'vitest'
import type {ClaimId} from '../../src/base/contracts/claims.ts'
import type {RunEvidence} from '../../src/checks/claims/evidence.ts'
import {claimsOf, type Obligations} from '../../src/checks/claims/index.ts'
import type {EvidenceSet, FaultRecord} from '../../src/checks/evidence.ts'
import {pass, type Verdict} from '../../src/checks/verdict.ts'
import {about, Book, change, evidence, fault, window} from './evidence.ts'

const passed = (check: string, occasions = 1) => ({check, ...pass({expected: '', seen: '', occasions})}) as Verdict

function claim(
  id: ClaimId,
  parts: Partial<EvidenceSet>,
  run: Partial<RunEvidence> = {},
  obligations: Partial<Obligations> = {},
) {
  const all = {evidence: evidence(parts), about, verdicts: [passed('no-lost-write')], catchUps: 0, ...run}
  return claimsOf(all, {required: new Set([id]), waived: [], obstacles: {}, ...obligations}).find(one => one.id === id)
}

/** `a` is acknowledged at 2 ms and `b` at 4 ms. The final read ends at 6 ms. */
const written = (read: Record<number, string> = {0: 'a', 1: 'b'}) =>
  new Book().sent('a', 0).sent('b', 1).drained(read, Object.keys(read).length).operations
const at = (ms: number, parts: Partial<FaultRecord> = {}) => fault({atMs: ms, landedAtMs: ms, doneAtMs: ms, ...parts})
const powerLoss = (heldSyncs?: FaultRecord['heldSyncs']) => at(4.5, {what: 'power loss', nodes: [1, 2, 3], heldSyncs})
const OPEN = {result: 'open', occasions: 0, reason: 'not tested'}

it('a kill tests the writes that were acknowledged before it and read after it', () => {
  const history = written()
  expect(claim('kill', {history, faults: [at(2.5)]})).toMatchObject({result: 'tested', occasions: 1})
  expect(claim('kill', {history, faults: [at(2.5), at(4.5)]})).toMatchObject({result: 'tested', occasions: 2})
})

it.each<[string, FaultRecord[], Partial<RunEvidence>?]>([
  ['without a fault', []],
  ['with another fault', [at(2.5, {what: 'pause'})]],
  ['if the kill has missed', [at(2.5, {landed: false})]],
  ['if it came before every write', [at(0)]],
  ['if it came after the last read', [at(7)]],
  ['if no check has looked for losses', [at(2.5)], {verdicts: [passed('fault-happened')]}],
  ['if that check had no occasion', [at(2.5)], {verdicts: [passed('no-lost-write', 0)]}],
])('the claim of a kill is open %s', (_, faults, run) => {
  expect(claim('kill', {history: written(), faults}, run)).toMatchObject(OPEN)
})

it('a promised fsync is tested only by a power loss while an fsync was held', () => {
  const history = written()
  const tested = claim('power-loss', {history, faults: [powerLoss({fromMs: 4.2, wasHit: true})]})
  expect(tested).toMatchObject({result: 'tested', occasions: 2})
  for (const faults of [[], [at(4.5)], [powerLoss()], [powerLoss({fromMs: 4.2, wasHit: false})]])
    expect(claim('power-loss', {history, faults})).toMatchObject(OPEN)
})

it('a write that was acknowledged during the hold must be lost, or else the power loss has not reached it', () => {
  const faults = [powerLoss({fromMs: 2.5, wasHit: true})]
  expect(claim('power-loss', {history: written({0: 'a'}), faults})).toMatchObject({result: 'tested'})
  expect(claim('power-loss', {history: written(), faults})).toMatchObject(OPEN)
  // Neither the loss of an earlier write nor an early end changes that.
  const history = written({1: 'b'})
  expect(claim('power-loss', {history, faults}, {}, {endedEarly: 'after a failure'})).toMatchObject(OPEN)
})

it('a program that promises no fsync needs no power loss', () => {
  const run = {about: {...about, promise: {unsynced: {}} as never}}
  expect(claim('power-loss', {history: written()}, run)).toMatchObject({result: 'not applicable'})
  expect(claim('power-loss', {history: written(), faults: [powerLoss()]}, run)).toMatchObject({result: 'tested'})
})

it('an obstacle leaves a claim open whatever the evidence is, and only a waiver closes it', () => {
  const parts = {history: written(), faults: [powerLoss({fromMs: 4.2, wasHit: true})]}
  const obstacles = {'power-loss': 'no ptrace'}
  expect(claim('power-loss', parts, {}, {obstacles})).toMatchObject({...OPEN, text: 'no ptrace'})
  expect(claim('power-loss', parts, {}, {obstacles, waived: ['kill']})).toMatchObject(OPEN)
  expect(claim('power-loss', parts, {}, {obstacles, waived: ['power-loss']})).toMatchObject({result: 'waived'})
  expect(claim('power-loss', parts, {}, {waived: ['power-loss']})).toMatchObject({result: 'tested'})
})

it('a time limit explains missing evidence, but no obstacle', () => {
  const endedEarly = 'out of time'
  expect(claim('kill', {}, {}, {endedEarly})).toMatchObject({result: 'open', reason: endedEarly})
  expect(claim('kill', {}, {}, {endedEarly, obstacles: {kill: 'no'}})).toMatchObject(OPEN)
})

it('a claim that is not required has a row only with evidence', () => {
  const required = new Set<ClaimId>()
  expect(claim('kill', {}, {}, {required})).toBeUndefined()
  expect(claim('kill', {history: written(), faults: [at(2.5)]}, {}, {required})).toMatchObject({result: 'tested'})
})

it("without recordings, Raft's rules need a reported leader", () => {
  expect(claim('raft-rules', {changes: [change(1), change(2, {role: 'leader'})]})).toMatchObject({result: 'tested'})
  expect(claim('raft-rules', {changes: [change(1)]})).toMatchObject(OPEN)
  const withoutState = {about: {...about, lacks: {'raft-state': 'no `state`'}}}
  expect(claim('raft-rules', {}, withoutState)).toMatchObject({result: 'not applicable'})
})

it("Raft's rules are open if the writes during the faults were left unread, but not if the rules do not apply", () => {
  const recording = {group: 'g', fromMs: 800, toMs: 800, first: [], writes: [], acknowledgements: [], unreadMs: 200}
  const parts = {changes: [change(2, {role: 'leader'})], faults: [at(900)]}
  expect(claim('raft-rules', {...parts, recordings: [recording]})).toMatchObject(OPEN)
  expect(claim('raft-rules', {...parts, recordings: [{...recording, toMs: 950}]})).toMatchObject(OPEN)
  const discarded = [{...recording, isDiscarded: true as const}]
  expect(claim('raft-rules', {...parts, recordings: discarded})).toMatchObject({result: 'tested'})
})

it('the replicas need a comparison that has examined something', () => {
  const parts = {replicas: [{source: 'disk'}, {source: 'disk'}, {}] as never}
  expect(claim('replicas', parts, {verdicts: [passed('replicas-agree')]})).toMatchObject({occasions: 2})
  expect(claim('replicas', parts, {verdicts: [passed('replicas-agree', 0)]})).toMatchObject(OPEN)
  expect(claim('replicas', parts)).toMatchObject(OPEN)
})

it('a recovery needs a wait for writes after a fault that took effect', () => {
  const windows = [window({fromMs: 1_000})]
  expect(claim('recovery', {windows, faults: [at(900)]}, {catchUps: 2})).toMatchObject({occasions: 3})
  for (const faults of [[], [at(1_100)], [at(900, {landed: false})]])
    expect(claim('recovery', {windows, faults})).toMatchObject(OPEN)
})
