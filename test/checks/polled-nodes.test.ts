import {describe, expect, it} from 'vitest'
import type {ClusterSnapshot, NodeView} from '../../src/base/contracts/supervisor-protocol.ts'
import {oneVotePerTerm} from '../../src/checks/definitions/disk.ts'
import {commitMonotonic} from '../../src/checks/definitions/live.ts'
import {noUnexpectedExit} from '../../src/checks/definitions/process.ts'
import type {PushedChange} from '../../src/checks/evidence.ts'
import {DEFAULT_RULES} from '../../src/engines/defined/contract.ts'
import {unrequestedExit} from '../../src/lab/evidence/unrequested-exit.ts'
import {about, change, disk, evidence, exit, fault, METADATA, onDisk} from './evidence.ts'

describe('followerCommitMayFall', () => {
  it.each<[string, boolean, Array<Partial<PushedChange>>, string]>([
    ['a follower, once', true, [{commit: 5}], 'pass'],
    ['a follower, once in each term', true, [{commit: 5}, {commit: 4, term: 4}], 'pass'],
    ['a follower, twice in a term', true, [{commit: 5}, {commit: 4}], 'fail'],
    ['a leader', true, [{commit: 5, role: 'leader'}], 'fail'],
    ['a follower, without the rule', false, [{commit: 5}], 'fail'],
  ])('%s', (_, followerCommitMayFall, later, result) => {
    const changes = [{commit: 9, term: 2}, ...later].map(own => change(1, {role: 'follower', term: 3, ...own}))
    const engine = {metadataGroup: METADATA, rules: {...DEFAULT_RULES, followerCommitMayFall}}
    expect(commitMonotonic.judge(evidence({changes}), {...about, engine}).result).toBe(result)
  })
})

it.each<[string, number[], number, Partial<PushedChange>, string]>([
  ['a majority has lost the entry', [2, 3], 2_000, {}, 'pass'],
  ['one node has lost it', [2], 2_000, {}, 'fail'],
  ['the loss was before the commit', [2, 3], 100, {}, 'fail'],
  ['it has become the leader', [2, 3], 2_000, {role: 'leader'}, 'fail'],
])('the commit index of a follower falls, and %s', (_, wiped, atMs, later, result) => {
  const faults = wiped.map(node => fault({what: 'wipe', nodes: [node], atMs, landedAtMs: atMs}))
  const changes = [
    {commit: 9, term: 2, atMs: 1_000},
    {commit: 5, term: 3, atMs: 3_000, ...later},
  ].map(own => change(1, {role: 'follower', ...own}))
  expect(commitMonotonic.judge(evidence({changes, faults}), about).result).toBe(result)
})

describe('preVoteStoresOwnVote', () => {
  it.each([
    ['for itself', true, 1, 'follower', 'pass'],
    ['for itself, with which it then leads', true, 1, 'leader', 'fail'],
    ['for a third node', true, 3, 'follower', 'fail'],
    ['for itself, without the rule', false, 1, 'follower', 'fail'],
  ] as const)('a second vote %s', (_, preVoteStoresOwnVote, second, role, result) => {
    const votes = [2, second].map(vote => ({term: 3, vote, commit: 0, file: 'meta.dets', at: 0, bytes: 1}))
    const seen = evidence({disks: [disk(1, {groups: [onDisk({votes})]})], changes: [change(1, {role, term: 3})]})
    const engine = {metadataGroup: METADATA, rules: {...DEFAULT_RULES, preVoteStoresOwnVote}}
    expect(oneVotePerTerm.judge(seen, {...about, engine}).result).toBe(result)
  })
})

describe('a process that has ended', () => {
  const output = {isError: true, at: 12, lines: ['panic: bad log']}

  function judged(node: Partial<NodeView>, others: NodeView['state']) {
    const nodes = [
      {id: 1, logFile: '/tmp/node1.log', ...node},
      ...[2, 3].map(id => ({id, state: others})),
    ] as NodeView[]
    const found = unrequestedExit(nodes[0], {nodes, quorum: 2} as ClusterSnapshot)
    return noUnexpectedExit.judge(evidence({exits: [exit(1, found && {...found, asked: false})]}), about)
  }

  it('after a crash is quoted with its error and a log in the run folder', () => {
    const verdict = judged({state: 'CRASHED', detail: 'exit 2', failure: {output, log: '/run/nodes/n1.log'}}, 'up')
    expect(verdict.result).toBe('fail')
    expect(verdict.lines.slice(1).map(({text}) => text)).toEqual(['panic: bad log', 'RUN/nodes/n1.log@12'])
  })

  it.each([
    ['up', 'fail'],
    ['killed', 'unknown'],
  ] as const)('because it was not ready while the others were %s: %s, and no crash', (others, result) => {
    const verdict = judged({state: 'killed', failure: {output, notStarted: 'not ready'}}, others)
    expect(verdict.result).toBe(result)
    expect(JSON.stringify(verdict)).not.toContain('CRASHED')
  })

  it.each([
    [undefined, 'pass'],
    [true, 'fail'],
  ] as const)('after an injected disk error, with crashed: %s', (crashed, result) => {
    const exits = [exit(1, {asked: false, afterDiskError: true, crashed})]
    expect(noUnexpectedExit.judge(evidence({exits}), about).result).toBe(result)
  })

  it('on request passes', () => {
    expect(judged({state: 'killed'}, 'up').result).toBe('pass')
  })
})
