import {expect, it} from 'vitest'
import {CORRECT_RUNS, PROTOCOL_MISTAKES} from '../helpers/planted/raft-protocol.ts'
import {anomaliesOf} from '../helpers/verdict-text.ts'
import {judgedAgain} from './judged-again.ts'

it.for(Object.entries(PROTOCOL_MISTAKES))('the evidence of the mistake %s breaks %j', ([mistake, rules]) => {
  const {exitCode, failed} = judgedAgain(`raft/${mistake}`)
  expect(rules).toContain(failed[0].story?.broken?.rule)
  expect(exitCode).toBe(1)
  expect(anomaliesOf(failed[0])).toMatchSnapshot()
})

it.for(Object.keys(CORRECT_RUNS))("the evidence of the correct server on %s keeps Raft's rules", name => {
  const {exitCode, judged} = judgedAgain(`raft/${name}`)
  expect(judged).toContainEqual(expect.objectContaining({check: 'raft-rules', result: 'pass'}))
  expect(exitCode).toBe(0)
})
