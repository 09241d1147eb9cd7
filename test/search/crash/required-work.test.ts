// What a pass requires follows from the program and the flags, and no lost piece of work gives a pass.
import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {CLUSTER_PLAN} from '../../../src/search/crash/plan/cluster-plan.ts'
import {COMMAND_PLAN} from '../../../src/search/crash/plan/command-plan.ts'
import {type Candidate, choose} from '../../../src/search/crash/scheduling/schedule.ts'
import type {SearchState} from '../../../src/search/crash/search-state.ts'
import {type Subject, Untraceable} from '../../../src/search/crash/subject.ts'
import {coverageOf} from '../../../src/search/crash/summary/summary.ts'
import {sized} from '../../helpers/sized.ts'
import {FakeSubject, resultOf, searchOn, store} from './fake-program.ts'

const SEED = 20_270_101
const BUGS = ['manifest in place', 'manifest unsynced', 'no checksum', 'log unsynced', 'responds first']
const PLANS = [
  ['a cluster', CLUSTER_PLAN],
  ['a command', COMMAND_PLAN],
] as const

type Mishap = 'drop' | 'delay' | 'interrupt'
interface Machine {
  workers: number
  checkMs: number
  /** By the number of the subject's call. Each lasts for some calls. */
  mishaps: Array<{at: number; calls: number; what: Mishap}>
  hasLimit: boolean
}

async function searchedOn(machine: Machine, planner: Subject['planner'], bugs: string[]) {
  const abort = new AbortController()
  let [nowMs, calls, search] = [0, 0, undefined as SearchState | undefined]
  const isDropped = async () => {
    const mishap = machine.mishaps.find(({at, calls: length}) => calls >= at && calls < at + length)?.what
    calls++
    nowMs += mishap === 'delay' ? 1_200_000 : machine.checkMs
    if (mishap === 'interrupt') abort.abort()
    // Optional work adds nothing to the list.
    if (search?.results.hasTriedControls) search.stop()
    for (let turns = calls % 3; turns > 0; turns--) await Promise.resolve()
    return mishap === 'drop'
  }
  const subjects = Array.from({length: machine.workers}, (): Subject => {
    const subject = new FakeSubject(store(...bugs), bugs.length > 0 ? 3 : 1)
    return {
      planner,
      promise: subject.promise,
      program: subject.program,
      async trace(script = 'main') {
        if (calls > 0 && (await isDropped())) throw new Untraceable('dropped')
        const event = script === 'vote' ? {isReached: true, detail: '', moments: []} : undefined
        return Object.assign(await subject.trace(), {script, event})
      },
      check: async (...args) =>
        (await isDropped()) ? {result: 'unknown', because: 'dropped'} : subject.check(...args),
      replay: async injection => ((await isDropped()) ? {missed: 'not reached'} : subject.replay(injection)),
    }
  })
  const further = planner === COMMAND_PLAN ? {} : {scripts: [{name: 'kv'}], events: [{name: 'vote'}]}
  const options = {...further, signal: abort.signal, failFast: true, forMs: machine.hasLimit ? 4_800_000 : undefined}
  return searchOn(
    subjects,
    options,
    () => nowMs,
    one => (search = one),
  )
}

const machines = (mishaps: number) =>
  fc.record({
    workers: fc.integer({min: 1, max: 4}),
    checkMs: fc.constantFrom(1, 100, 500),
    hasLimit: fc.boolean(),
    mishaps: fc.array(
      fc.record({
        at: fc.nat(80),
        calls: fc.constantFrom(1, 2, 10, 1_000),
        what: fc.constantFrom<Mishap>('drop', 'delay', 'interrupt'),
      }),
      {minLength: Math.min(1, mishaps), maxLength: mishaps},
    ),
  })

describe.each(PLANS)('the plan of %s', (_, planner) => {
  async function neverPasses(numRuns: number) {
    const results = new Set<string>()
    const property = fc.asyncProperty(machines(3), fc.constantFrom(...BUGS), async (machine, bug) => {
      results.add(resultOf(await searchedOn(machine, planner, [bug])))
      return !results.has('pass')
    })
    await fc.assert(property, {seed: SEED, numRuns})
    expect([...results]).toEqual(expect.arrayContaining(['fail', 'unknown']))
  }
  it('never passes a bug, whatever work is dropped, delayed or interrupted', () => neverPasses(15))
  it('never passes one on many more machines', {tags: 'long'}, () => neverPasses(sized({long: 150, large: 1_000})))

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
