import {afterEach, expect, it, vi} from 'vitest'
import {selectorOf} from '../../src/crash/finding/selector.ts'
import {firstCrashOf} from '../../src/crash/trace/timeline.ts'
import {type FakeProgram, type FakeRun, FakeSubject, searched, store} from './fake-program.ts'

afterEach(() => vi.restoreAllMocks())

const FILES: Record<number, string> = {4: 'x', 6: 'y', 7: 'z'}
const ALL_PASSED = {x: 'passed', y: 'passed', z: 'passed'}

/** A correct store that also creates three directories. */
function program(onError: (disk: FakeRun, file: string) => unknown = () => undefined): FakeProgram {
  return {
    savedBefore: 3,
    start: disk => (disk.read('damage') === undefined ? store().start(disk) : []),
    put(disk, value, count) {
      if (disk.read('read-only') === undefined || !disk.injected) store().put(disk, value, 1)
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
  const sites = result.search.coverage.sites.filter(({call}) => call === 'mkdir')
  return {...result, runs, coverage: Object.fromEntries(sites.map(({file, faults}) => [file, faults.error]))}
}

it('tries several errors in one run from a saved state', async () => {
  const {runs, coverage, causes} = await withErrors(program())
  expect([runs, coverage, causes]).toEqual([['x from saved'], ALL_PASSED, []])
})

it('repeats the harmful error alone, and gives those after it a new run', async () => {
  const {runs, coverage, causes, findings} = await withErrors(
    program((disk, file) => file === 'y' && disk.open('damage')),
  )
  expect(runs).toEqual(['x from saved', 'y from start', 'z from saved'])
  expect([coverage, causes]).toEqual([{...ALL_PASSED, y: 'failed'}, ['error-ignored y']])
  expect(findings[0].state.timeline.origin).toBeUndefined()
})

it('finds harm that the next error would undo', async () => {
  const onError = (disk: FakeRun, file: string) =>
    file === 'x' ? disk.open('damage') : disk.read('damage') === '' && disk.call('unlink', 'damage')
  expect((await withErrors(program(onError))).causes).toEqual(['error-ignored x'])
})

it('does not count an error that comes after the program has stopped writing', async () => {
  const onError = (disk: FakeRun, file: string) =>
    disk.read('read-only') === undefined && disk.open(file === 'y' ? 'damage' : 'read-only')
  expect((await withErrors(program(onError))).causes).toEqual(['error-ignored y'])
})

it('is unknown if only two errors together do harm', async () => {
  const {coverage, causes, search} = await withErrors(program(disk => disk.periods.length > 1 && disk.open('damage')))
  expect([coverage, causes, search.unknown.length]).toEqual([{...ALL_PASSED, y: 'unknown'}, [], 1])
})

it('falls back to a run from the start, and does not count a site that neither run reaches', async () => {
  const put: FakeProgram['put'] = (disk, value, count) => {
    const isSkipped = (FILES[count] === 'y' && disk.injected?.from) || (FILES[count] === 'z' && disk.injected)
    program().put(disk, value, isSkipped ? 1 : count)
  }
  const {runs, coverage} = await withErrors({...program(), put})
  expect(runs).toContain('y from start')
  expect(coverage).toEqual({...ALL_PASSED, z: 'not tried'})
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
