// What a run judges when it ends, or when it is interrupted.
import {expect, it} from 'vitest'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {about, change, fault, window} from '../checks/evidence.ts'
import {fakeRun} from './fake-run.ts'

/** Its evidence has two leaders in one term, and writes that were not acknowledged in time. */
function brokenRun(more = {}) {
  const book = new EvidenceBook(() => performance.now())
  const interrupt = new AbortController()
  book.evidence.changes.push(change(1, {role: 'leader'}), change(2, {role: 'leader', vote: 2}))
  const send = {number: 1, process: 'p', topic: 't', partition: 0, value: 'a', invokedAtMs: 0, endedAtMs: 1}
  book.evidence.history.push({...send, do: 'send', result: 'ok', offset: 0})
  const run = fakeRun({book, signal: interrupt.signal, about: () => ({...about, ...more})})
  const results = () => run.verdicts.map(({check, result}) => `${check} ${result}`)
  return {book, interrupt, run, results}
}

it('a broken invariant fails a lab that has not asked for its check', async () => {
  const {run, results} = brokenRun()
  await run.step('a step', async () => run.check.that('it holds', true))
  run.close()
  expect(results()).toEqual(['lab-assertion pass', 'one-leader-per-term fail'])
})

it.each([
  ['by its own means', ({run}) => run.noticeUnrecordedDamage([2])],
  ['with a call', ({book}) => book.damaged(2, {what: 'wipe'})],
] as Array<
  [string, (lab: ReturnType<typeof brokenRun>) => void]
>)('if a lab changes files %s, the invariants hold up to that moment', (_, damage) => {
  const before = brokenRun()
  damage(before)
  before.run.close()
  expect(before.results()).toEqual(['one-leader-per-term fail'])

  const after = brokenRun()
  const second = after.book.evidence.changes.splice(1)
  damage(after)
  after.book.evidence.changes.push(...second)
  after.run.close()
  expect(after.results()).toEqual([])
})

it('an exit after the last check of exits fails the lab', async () => {
  const book = new EvidenceBook(() => performance.now())
  const run = fakeRun({book})
  await run.step('a step', async () => {
    book.evidence.exits.push({node: 1, incarnation: 'a', how: 'exit 2', asked: false, crashed: true})
    run.check.that('it holds', true)
  })
  run.close()
  expect(run.verdicts.at(-1)).toMatchObject({check: 'no-unexpected-exit', result: 'fail'})
})

const removed = [{node: 1, bytes: 1, changes: 1}]
const UNSYNCED = {promise: {unsynced: {exceptTopics: []}}}
const UNSYNCED_VOTES = {...UNSYNCED, engine: {rules: {createsBeforeFsync: true}}}
const powerLoss = {what: 'power loss', removed, atMs: change(1).atMs}

it.each([
  ['has wiped a disk', {what: 'wipe'}, {}, []],
  ['has cut the power, and votes are not fsynced', powerLoss, UNSYNCED_VOTES, []],
  ['has cut the power, and only records are not fsynced', powerLoss, UNSYNCED, ['one-leader-per-term fail']],
  ['has cut the power, and everything is fsynced', powerLoss, {promise: {}}, ['one-leader-per-term fail']],
])('if the lab %s, the run ends accordingly', (_, injected, declared, expected) => {
  const {book, run, results} = brokenRun(declared)
  book.evidence.faults.push(fault(injected as never))
  run.close()
  expect(results()).toEqual(expected)
})

it.each([
  [false, ['writes-resume fail', 'lab-assertion fail', 'one-leader-per-term fail']],
  [true, ['writes-resume unknown', 'lab-assertion unknown', 'one-leader-per-term fail']],
])('a wait that an interrupt has ended (%s) gives %j', async (isInterrupted, expected) => {
  const {book, interrupt, run, results} = brokenRun()
  await run.step('a step', async () => {
    if (isInterrupted) interrupt.abort()
    book.window(window({acknowledged: 0}))
    await run.check('writes-resume')
    run.check.that('all nodes are caught up', false)
    await run.check('one-leader-per-term')
  })
  expect(results()).toEqual(expected)
})
