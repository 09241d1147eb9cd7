import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {oneLeaderPerTerm, termMonotonic} from '../../src/checks/definitions/live.ts'
import {voteKept} from '../../src/checks/definitions/votes.ts'
import type {About} from '../../src/checks/evidence.ts'
import {contractOf} from '../../src/engines/index.ts'
import {about, change, evidence, fault, METADATA} from './evidence.ts'

const UNSYNCED = {setting: 'sync_interval=always', exceptTopics: []}
const ENGINE = {metadataGroup: METADATA, rules: contractOf({engine: 'nats'}).rules}

/** n1 leads term 4 at 1 s. The report at 3 s is from after a restart. */
const led = change(1, {incarnation: 'first', role: 'leader', term: 4, vote: 1, actedTerm: 4, atMs: 1_000})
const later = (node: number, parts: object) => change(node, {incarnation: 'second', term: 4, atMs: 3_000, ...parts})

describe.each([
  ['a lower term', termMonotonic, later(1, {term: 0})],
  ['no vote', voteKept, later(1, {vote: 0})],
  ['a second leader of the term', oneLeaderPerTerm, later(2, {role: 'leader'})],
])('%s after a power loss', (_, check, after) => {
  it.each<[string, {atMs?: number; ageMs?: number; promise?: About['promise']}, string]>([
    ['that has removed data as old as the term', {}, 'pass'],
    ['that had begun before the first report', {atMs: 990}, 'pass'],
    ['that has removed only newer data', {ageMs: 500}, 'fail'],
    ['that came after both reports', {atMs: 4_000, ageMs: 4_000}, 'fail'],
    ['on a release that fsyncs its votes', {promise: {unsynced: {...UNSYNCED, exceptVotes: true}}}, 'fail'],
    ['with the setting that fsyncs everything', {promise: {}}, 'fail'],
  ])('%s', (_, {atMs = 2_000, ageMs = 1_500, promise = {unsynced: UNSYNCED}}, result) => {
    const removed = [{node: 1, bytes: 16, preallocated: 0, changes: 1, files: ['tav.idx'], ageMs}]
    const faults = [fault({what: 'power loss', nodes: [1], atMs, doneAtMs: atMs + 100, removed})]
    const of = {...about, engine: ENGINE, lacks: {}, promise}
    expect(runCheck(check, evidence({changes: [led, after], faults}), of, '').result).toBe(result)
  })
})
