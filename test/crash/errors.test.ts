// What follows an injected error on a server, and what the plan of a recovery makes of the damage that it inherits.
import {describe, expect, it} from 'vitest'
import {selectorOf} from '../../src/crash/finding/selector.ts'
import {ADAPTER_PLAN} from '../../src/crash/plan/command-plan.ts'
import {regressionGroups} from '../../src/crash/plan/regression.ts'
import {coverageOf} from '../../src/crash/summary/summary.ts'
import {type FakeProgram, type FakeRun, FakeSubject, resultOf, searched, searchOn, store} from './fake-program.ts'

describe('a server', () => {
  it('needs one error at each site that writes or syncs', async () => {
    const {search} = await searched(store())
    const {work = [], sites} = coverageOf(search)
    const wanted = sites.filter(({call}) => call === 'write' || call === 'fsync').map(one => `${one.call} ${one.file}`)
    expect(work.flatMap(({kind, name}) => (kind === 'error' ? name : [])).sort()).toEqual(wanted.sort())
  })

  it('fails in its required work if it ignores a failed fsync', async () => {
    const {search, causes} = await searched(store('ignores fsync error'), {failFast: true})
    expect([causes, search.budget.requiredDoneMs]).toEqual([['fsync-error-ignored log'], undefined])
  })

  it('cannot pass if it has misbehaved in its trace', async () => {
    const subject = new FakeSubject(store())
    const trace = subject.trace.bind(subject)
    subject.trace = async () => Object.assign(await trace(), {whyUndecided: 'it has stalled'})
    expect(resultOf(await searchOn([subject], {}, () => 0))).toBe('unknown')
  })

  it('gets its error on any node if the planned operation does not come again', async () => {
    const subject = new FakeSubject(store())
    const replay = subject.replay.bind(subject)
    subject.replay = async injection => (injection.isOnAnyNode ? replay(injection) : {missed: 'not reached'})
    expect(resultOf(await searchOn([subject], {}, () => 0))).toBe('pass')
  })
})

/** Each record fills a page, and the log ends at the first one that is not complete. */
function pagedLog(onFailedFsync: (disk: FakeRun, size: number) => void): FakeProgram {
  return {
    start(disk) {
      if (disk.read('log') === undefined) disk.open('log')
      const [valid] = disk.read('log')!.match(/^(v\d{3} {4092})*/)!
      if (valid !== disk.read('log')) disk.call('truncate', 'log', {at: valid.length})
      for (const path of ['log', '.']) disk.call('fsync', path)
      return valid.split(' ').filter(Boolean)
    },
    put(disk, value) {
      const size = disk.read('log')!.length
      disk.write('log', value.padEnd(4_096))
      try {
        disk.call('fsync', 'log')
      } catch (error) {
        onFailedFsync(disk, size)
        throw error
      }
      disk.acknowledge(value)
    },
  }
}

describe('a program that exits after a failed fsync', () => {
  it('fails if its next start builds on the pages in the cache, and so does its regression test', async () => {
    const trusting = pagedLog(() => undefined)
    const {causes, findings} = await searched(trusting, {failFast: true})
    expect(causes).toEqual(['fsync-error-ignored log'])
    expect(findings[0].state.timeline.origin?.timeline.injected?.fault).toBe('error')
    expect((await searched(trusting, {only: selectorOf(findings[0])})).causes).toEqual(causes)
  })

  it('has a regression test whose first step loses only those pages', async () => {
    const trusting = pagedLog(() => undefined)
    const {search, findings} = await searched(trusting, {failFast: true})
    const options = {...search.options, keeps: 'none', hasOptional: false, hasFirstStep: true} as const
    const groups = regressionGroups(findings[0].state.timeline, [], selectorOf(findings[0]), options)
    const crashes = groups.find(({isOwnCrash}) => isOwnCrash)?.required.map(task => task.action())
    expect(crashes).toContainEqual(expect.objectContaining({variant: expect.objectContaining({loses: 'nothing'})}))
  })

  it('passes if it truncates them first', async () => {
    const careful = pagedLog((disk, at) => disk.call('truncate', 'log', {at}))
    expect(resultOf((await searched(careful)).search)).toBe('pass')
  })
})

it('kills a store that has kept a torn tail before its close repairs that', async () => {
  const validIn = (disk: FakeRun) => disk.read('log')?.match(/^(v\d{3} {5000})*/)?.[0] ?? ''
  let inMemory = ''
  const program: FakeProgram = {
    start(disk) {
      if (disk.read('log') === undefined) disk.open('log')
      for (const path of ['log', '.']) disk.call('fsync', path)
      inMemory = validIn(disk)
      return inMemory.split(' ').filter(Boolean)
    },
    put(disk, value) {
      inMemory += value.padEnd(5_004)
      disk.write('log', value.padEnd(5_004))
      disk.call('fsync', 'log')
      disk.acknowledge(value)
      if (!disk.origin) return
      disk.open('next')
      disk.write('next', inMemory)
      disk.call('fsync', 'next')
      disk.call('rename', 'next', {to: 'log'})
      disk.call('fsync', '.')
    },
  }
  const subject = Object.assign(new FakeSubject(program, 3), {planner: ADAPTER_PLAN})
  // Without errors, only a power loss can tear a write.
  subject.replay = async () => ({missed: 'not reached'})
  const search = await searchOn([subject], {failFast: true}, () => 0)
  const [{state}] = search.findings.all
  expect([state.losses.size, state.timeline.origin?.losses.size]).toEqual([0, 1])
})
