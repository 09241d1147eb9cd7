import {expect, it} from 'vitest'
import {keyOf} from '../../../src/crash/diagnosis/causes.ts'
import {DiskHistory} from '../../../src/crash/model/disk-history.ts'
import {diagnose} from '../../../src/lab/crash-states/diagnosis.ts'
import {Harm} from '../../../src/lab/crash-states/session.ts'
import {type CrashState, killAfter, Timeline} from '../../../src/lab/crash-states/timeline.ts'
import {durable, historyOf} from '../../crash/trace.ts'

const appends = (count: number) => Array.from({length: count}, (_, at) => `write log ${at} x`)
const COMMANDS = [
  ...durable('index', 'old'),
  'create log',
  ...appends(50),
  'create tombstones',
  ...appends(200),
  'open-trunc index 0',
  'write index 0 new',
  'create next',
  'write next 0 x',
  'write next 1 x',
]

/** Diagnoses a kill after the command `last`, where every kill from the command `first` on does harm. */
async function diagnosed(first: string, last: string) {
  const disk = new DiskHistory()
  const timeline = new Timeline(new Map([[1, disk]]))
  for (const {operation} of historyOf(...COMMANDS).steps) disk.add(operation)
  const harm = new Harm('wrong data', 'a record has returned')
  let probes = 0
  const probe = async (state: CrashState | undefined) => {
    probes++
    return state?.step && state.step.index >= COMMANDS.indexOf(first) ? {state, harm} : undefined
  }
  const {culprit} = await diagnose({state: killAfter(timeline, 1, disk.steps[COMMANDS.indexOf(last)]), harm}, probe)
  return {cause: culprit && keyOf(culprit), probes}
}

it.each([
  ['open-trunc index 0', 'open-trunc index 0', 'rewritten-in-place index', 1],
  ['create next', 'write next 1 x', 'not-atomic next', 4],
  ['create tombstones', 'open-trunc index 0', 'not-recovered tombstones', 16],
  ['create index', 'write next 1 x', 'not-recovered index', 10],
])('harm from "%s" to "%s" is caused by %s', async (first, last, cause, probesMax) => {
  const found = await diagnosed(first, last)
  expect(found.cause).toBe(cause)
  expect(found.probes).toBeLessThanOrEqual(probesMax)
})
