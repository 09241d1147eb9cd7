// A speed-up never changes a verdict. The part raft-mistakes makes the same assertions with the clock that skips.
import {expect, it} from 'vitest'
import {sampled} from '../helpers/sized.ts'
import {findMistake, verify} from './rapid-faults.setup.ts'

const FLAG = '--no-shortcuts'

it.for(sampled(['no-previous-term-check', 'acknowledge-by-index']))('the mistake %s is found in real time too', {
  timeout: 900_000,
}, async mistake => {
  const {code, report} = await findMistake(mistake, FLAG)
  expect({code, skippedMs: report.skippedMs}).toEqual({code: 1, skippedMs: undefined})
})

it('the same server passes in real time without a mistake', {timeout: 900_000}, async () => {
  const {code, failed} = await verify('raft', '-e', './reordering.ts', '--leader-changes', '30', FLAG)
  expect({code, failed}).toEqual({code: 0, failed: []})
})
