import fc from 'fast-check'
import {expect} from 'vitest'
import {CLUSTER_PLAN} from '../../../../src/search/crash/plan/cluster-plan.ts'
import {COMMAND_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {type Subject, Untraceable} from '../../../../src/search/crash/subject.ts'
import {FakeSubject, plainLog, resultOf, searchOn, store} from '../fake-program.ts'

export const SEED = 20_270_101
const BUGS = ['manifest in place', 'manifest unsynced', 'no checksum', 'log unsynced', 'responds first']
export const PLANS = [
  ['a cluster', CLUSTER_PLAN],
  ['a command', COMMAND_PLAN],
] as const

type Mishap = 'drop' | 'delay' | 'interrupt'
export interface Machine {
  workers: number
  checkMs: number
  /** By the number of the subject's call. Each lasts for some calls. */
  mishaps: Array<{at: number; calls: number; what: Mishap}>
  hasLimit: boolean
}

export async function searchedOn(machine: Machine, planner: Subject['planner'], bugs: string[]) {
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
    const subject = bugs.length > 0 ? new FakeSubject(store(...bugs), 3) : new FakeSubject(plainLog(), 1)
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

export const machines = (mishaps: number) =>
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

export async function neverPasses(planner: Parameters<typeof searchedOn>[1], numRuns: number) {
  const results = new Set<string>()
  const property = fc.asyncProperty(machines(3), fc.constantFrom(...BUGS), async (machine, bug) => {
    results.add(resultOf(await searchedOn(machine, planner, [bug])))
    return !results.has('pass')
  })
  await fc.assert(property, {seed: SEED, numRuns})
  expect([...results]).toEqual(expect.arrayContaining(['fail', 'unknown']))
}
