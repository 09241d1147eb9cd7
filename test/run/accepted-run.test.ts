import {describe, expect, it} from 'vitest'
import type {AcceptedFinding} from '../../src/base/contracts/accepted-findings.ts'
import type {CrashCoverage} from '../../src/base/contracts/crash-search.ts'
import type {Judgement} from '../../src/checks/verdict.ts'
import {mergeAccepted} from '../../src/report/accepted-findings.ts'
import {junitReport} from '../../src/report/junit.ts'
import {withAcceptedFindings} from '../../src/run/accepted-run.ts'
import {FINDING, partialSearch, RECOVERED, searchReport} from '../report/sample-search.ts'

const SIGNATURE = {cause: 'not-synced', call: 'write', file: 'log', fault: 'power-loss', harm: 'loss'} as const
const ENTRY: AcceptedFinding = {...SIGNATURE, reason: 'known', program: '--adapter ./store'}
const COVERAGE: CrashCoverage = {
  states: 9,
  covered: 1,
  extent: 'each kind of state',
  sites: [{call: 'write', file: 'log', faults: {kill: 'passed', 'power-loss': 'passed'}}],
  work: [{kind: 'state', name: 'write log', result: 'pass'}],
}

function ended(entry: AcceptedFinding, coverage = COVERAGE, verdicts: Judgement[] = [RECOVERED]) {
  const report = searchReport(verdicts, {coverage, flags: {for: '1m', allowPartial: true}})
  const cluster = {scratch: true, name: 'command', nodes: 1, engine: 'command', command: {adapter: './store'}}
  return withAcceptedFindings({...report, cluster}, {file: 'list.json', scope: {}, entries: [entry]})
}

describe('an entry that a search has not met', () => {
  it('fails a complete search of its program, with the command that removes it', () => {
    const report = ended(ENTRY)
    expect(report).toMatchObject({result: 'fail', exitCode: 1, counts: {failed: 1}, acceptedFindings: {gone: [ENTRY]}})
    expect(junitReport(report)).toMatch(/<failure.*chronik finding remove \w{8} --accepted list.json/s)
  })

  it.each<[string, Partial<AcceptedFinding>, number]>([
    ['is of another program', {program: '--adapter ./other'}, 0],
    ['is intermittent', {intermittent: true}, 0],
    ['is of a search for XFS alone', {fileSystem: 'xfs', program: undefined}, 0],
    ['has a site that the fix has removed', {call: 'rename', file: 'gone'}, 1],
    ['names no program, and is of a file of this program', {program: undefined, call: 'rename'}, 1],
    ['names no program, and is of another file', {program: undefined, file: 'other'}, 0],
  ])('that %s', (_, change, exitCode) => {
    expect(ended({...ENTRY, ...change} as AcceptedFinding).exitCode).toBe(exitCode)
  })

  it('does not fail a partial search, a shard, or a search that has not tried its fault', () => {
    const partial = ended(ENTRY, {...COVERAGE, work: partialSearch().work ?? []}, [partialSearch()])
    const shard = ended(ENTRY, {...COVERAGE, shard: {index: 1, count: 2}})
    const untried = ended(ENTRY, {
      ...COVERAGE,
      sites: [{call: 'write', file: 'log', faults: {'power-loss': 'not tried'}}],
    })
    expect([partial, shard, untried].map(({exitCode}) => exitCode)).toEqual([0, 0, 0])
    const merged = mergeAccepted([shard.acceptedFindings!], {coverage: COVERAGE})
    expect(merged?.gone).toEqual([ENTRY])
  })

  it('fails only the regression test of its own bug', () => {
    const ofTest = (file: string) => ended(ENTRY, {...COVERAGE, extent: undefined, regression: {...SIGNATURE, file}})
    expect([ofTest('log').exitCode, ofTest('index').exitCode]).toEqual([1, 0])
  })

  it('of verify restart fails the run if its case has passed', () => {
    const signature = {differences: [], case: {nodes: 1, settings: {}, restarts: ['kill' as const], steps: []}}
    const entry = {...signature, differences: ['a key is gone'], reason: 'known'}
    const exitWith = (verdict: Judgement): number => ended(entry, COVERAGE, [verdict]).exitCode
    expect([exitWith({...RECOVERED, signature}), exitWith(RECOVERED)]).toEqual([1, 0])
  })
})

it('an entry stays if the search has met it in one of its requests', () => {
  const signature = {...SIGNATURE, during: ['put']}
  const accepted = {...FINDING, result: 'not applicable', warning: true, accepted: 'known', signature} as const
  expect(ended({...ENTRY, during: ['delete', 'put']}, COVERAGE, [RECOVERED, accepted]).exitCode).toBe(0)
})
