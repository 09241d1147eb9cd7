import {expect, it} from 'vitest'
import {SecondCrashes} from '../../../../src/search/crash/check/second-crashes.ts'
import type {Suspect} from '../../../../src/search/crash/finding/finding.ts'
import {Budget} from '../../../../src/search/crash/scheduling/budget.ts'
import {type CommandState, CommandTimeline} from '../../../../src/search/crash/subjects/directory/command-timeline.ts'
import {endOf} from '../../../../src/search/crash/trace/timeline.ts'
import {historyOf} from '../trace.ts'

function recoveryOf(text: string, script = 'main') {
  const run = new CommandTimeline(historyOf('create f', `write f 0 ${text}`).current)
  run.script = script
  return new CommandTimeline(endOf(run) as CommandState)
}

it('gives a second crash to the same recovery in whatever order they come, and prefers the main script', () => {
  const all = [recoveryOf('a', 'long'), ...['b', 'c', 'd'].map(text => recoveryOf(text))]
  const owners = all.map((_, first) => {
    const second = new SecondCrashes({pending: 9}, {suspects: new Set()})
    for (const recovery of [...all.slice(first), ...all.slice(0, first)]) second.offer('key', recovery)
    return all.findIndex(recovery => second.belongsTo('key', recovery))
  })
  expect(new Set(owners).size).toBe(1)
  expect(owners[0]).toBeGreaterThan(0)
})

it('begins after the last first crash and its diagnosis, and then keeps its choice', () => {
  const [ledger, suspects] = [{pending: 2}, new Set([{} as Suspect])]
  const [second, long] = [new SecondCrashes(ledger, {suspects}), recoveryOf('a', 'long')]
  second.offer('key', long)
  const seen = [second.mayBegin]
  ledger.pending = 1
  seen.push(second.mayBegin)
  suspects.clear()
  expect([...seen, second.mayBegin]).toEqual([false, false, true])
  second.offer('key', recoveryOf('b'))
  expect(second.belongsTo('key', long)).toBe(true)
})

it.each([
  [20_000, 15_000],
  [120_000, 24_000],
])('after required work of %d ms, leaves %d ms for what is new', (doneMs, leftMs) => {
  const clock = {ms: 0}
  const budget = new Budget({optional: 'untried'}, 0, () => clock.ms)
  budget.requiredDoneMs = doneMs
  const allowedAt = (ms: number) => Object.assign(clock, {ms}) && [budget.allows('untried'), budget.allows('optional')]
  expect([...allowedAt(doneMs + leftMs), ...allowedAt(doneMs + leftMs + 1)]).toEqual([true, false, false, false])
})
