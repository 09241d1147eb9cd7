import {expect, it} from 'vitest'
import {outcomeOf} from '../../src/checks/verdict.ts'
import {judgeAgain} from '../../src/cli/commands/report/check.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {CORRECT_RUNS, PROTOCOL_MISTAKES} from '../helpers/planted/raft-protocol.ts'
import {anomaliesOf} from '../helpers/verdict-text.ts'
import {judgedAgain} from './judged-again.ts'
import {storedRun} from './stored-runs.ts'

it.for(Object.entries(PROTOCOL_MISTAKES))('the evidence of the mistake %s breaks %j', ([mistake, rules]) => {
  const {exitCode, failed} = judgedAgain(`raft/${mistake}`)
  expect(rules).toContain(failed[0].story?.broken?.rule)
  expect(exitCode).toBe(1)
  expect(anomaliesOf(failed[0])).toMatchSnapshot()
})

it('a failure that its run has accepted stays accepted', () => {
  const run = storedRun('raft/truncate-always')
  const failed = verdictsOf(run.report).filter(({result}) => result === 'fail')
  for (const verdict of failed)
    Object.assign(verdict, {result: 'not applicable', warning: true, accepted: 'known', loss: undefined})
  const {checks} = judgeAgain(run)
  const again = checks.filter(({now, was}) => now && was.accepted)
  expect(again.length).toBeGreaterThan(0)
  expect(again.map(({now}) => outcomeOf(now!))).toEqual(again.map(() => 'accepted'))
})

it.for(Object.keys(CORRECT_RUNS))("the evidence of the correct server on %s keeps Raft's rules", name => {
  const {exitCode, judged} = judgedAgain(`raft/${name}`)
  expect(judged).toContainEqual(expect.objectContaining({check: 'raft-rules', result: 'pass'}))
  expect(exitCode).toBe(0)
})
