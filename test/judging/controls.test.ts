import {expect, it} from 'vitest'
import {CONTROL_RUNS} from '../run/self-test-runs.ts'
import {judgedAgain} from './judged-again.ts'

it.for(CONTROL_RUNS)('the evidence of the control $name passes', ({name}) => {
  const {exitCode, judged} = judgedAgain(`controls/${name}`)
  expect(judged.map(({result}) => result)).toContain('pass')
  expect(exitCode).toBe(0)
})
