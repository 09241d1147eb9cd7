// What a pass requires follows from the program and the flags, and no lost piece of work gives a pass.
import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {type Candidate, choose} from '../../../../src/search/crash/scheduling/schedule.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {resultOf} from '../fake-program.ts'
import {type Machine, machines, neverPasses, PLANS, SEED, searchedOn} from './required-work.setup.ts'

describe.each(PLANS)('the plan of %s', (_, planner) => {
  it('never passes a bug, whatever work is dropped, delayed or interrupted', () => neverPasses(planner, 15))

  it('requires the same items at any speed and number of workers', async () => {
    const listOf = async (machine: Machine) => {
      const search = await searchedOn(machine, planner, [])
      const items = coverageOf(search).work!.map(({kind, name, count, result}) => `${kind} ${name} ${count} ${result}`)
      return [resultOf(search), items.sort()]
    }
    const expected = await listOf({workers: 1, checkMs: 1, hasLimit: false, mishaps: []})
    expect(expected[0]).toBe('pass')
    const property = fc.asyncProperty(
      machines(0),
      async machine => void expect(await listOf(machine)).toEqual(expected),
    )
    await fc.assert(property, {seed: SEED, numRuns: 2})
  })
})

describe('the scheduler', () => {
  const idle = {diagnosis: 0, trace: 0, event: 0, screen: 0, check: 0, sensitivity: 0}
  const progress = {isRequiredPending: true, running: idle, spentMs: idle, turns: new Map<string, number>()}
  const state: Candidate = {priority: 'required', activity: 'check', categories: ['kill', 'a']}

  it('takes no optional work while required work is left', () => {
    const optional = {...state, priority: 'optional'} as const
    expect(choose([optional, state], progress)).toBe(state)
    expect(choose([optional], progress)).toBeUndefined()
    expect(choose([optional], {...progress, isRequiredPending: false})).toBe(optional)
  })

  it('prefers the activity with fewer workers and less time, and then the categories with fewer turns', () => {
    const [event, other] = [{...state, activity: 'event'} as const, {...state, categories: ['kill', 'b']}]
    expect(choose([state, event], {...progress, running: {...idle, check: 1}})).toBe(event)
    expect(choose([state, event], {...progress, spentMs: {...idle, check: 1}})).toBe(event)
    expect(choose([state, other], {...progress, turns: new Map([['a', 1]])})).toBe(other)
  })
})
