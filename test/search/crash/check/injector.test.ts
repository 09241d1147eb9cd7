import {expect, it, vi} from 'vitest'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {firstCrashOf} from '../../../../src/search/crash/trace/timeline.ts'
import {type FakeProgram, type FakeRun, FakeSubject, openOf, searched, store} from '../fake-program.ts'

const FILES: Record<number, string> = {4: 'x', 6: 'y', 7: 'z'}
const ALL_PASSED = {x: 'passed', y: 'passed', z: 'passed'}

/** A correct store that also creates three directories. */
function program(onError: (disk: FakeRun, file: string) => unknown = () => undefined): FakeProgram {
  return {
    savedBefore: 3,
    start: disk => (disk.read('damage') === undefined ? store().start(disk) : []),
    put(disk, value, count) {
      store().put(disk, value, 1)
      try {
        if (FILES[count]) disk.call('mkdir', FILES[count], {isDirectory: true})
      } catch {
        onError(disk, FILES[count])
      }
    },
  }
}

async function withErrors(code: FakeProgram) {
  const replay = vi.spyOn(FakeSubject.prototype, 'replay')
  const result = await searched(code, {only: {call: 'mkdir', fault: 'error'}, forMs: 1_000_000})
  const runs = replay.mock.calls.flatMap(([{source, from, step}]) =>
    source.origin ? [] : `${step.operation.path} from ${from ? 'saved' : 'start'}`,
  )
  const sites = result.search.results.coverage.sites.filter(({call}) => call === 'mkdir')
  return {...result, runs, coverage: Object.fromEntries(sites.map(({file, faults}) => [file, faults.error]))}
}

it('tries each error from the first start, and from a saved state', async () => {
  const {runs, coverage, causes} = await withErrors(program())
  expect([coverage, causes]).toEqual([ALL_PASSED, []])
  expect(runs).toEqual(expect.arrayContaining(['x from start', 'x from saved']))
})

it('finds the harmful error', async () => {
  const {coverage, causes, findings} = await withErrors(program((disk, file) => file === 'y' && disk.open('damage')))
  expect([coverage.y, causes]).toEqual(['failed', ['error-ignored y']])
  expect(findings[0].state.timeline.origin).toBeUndefined()
})

it('leaves a required error open if no run reaches it', async () => {
  const put: FakeProgram['put'] = (disk, value, count) =>
    program().put(disk, value, FILES[count] === 'z' && disk.injected ? 1 : count)
  const {coverage, search} = await withErrors({...program(), put})
  expect(coverage).toEqual({...ALL_PASSED, z: 'not tried'})
  expect(openOf(search)).toEqual(['error not reached'])
})

it('reports harm that needs the restart as no second crash, with a lab that repeats it', async () => {
  const code = program((disk, file) => file === 'y' && disk.origin && disk.open('damage'))
  const {findings, causes} = await withErrors(code)
  const only = selectorOf(findings[0])
  expect([causes, firstCrashOf(findings[0].state), only.finding?.after]).toEqual([
    ['error-ignored y'],
    undefined,
    undefined,
  ])
  expect((await searched(code, {only})).causes).toEqual(causes)
})
