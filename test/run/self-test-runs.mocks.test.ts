import {existsSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {basename} from 'node:path'
import {setImmediate} from 'node:timers/promises'
import {expect, it, vi} from 'vitest'
import {startSuite} from '../../src/run/run.ts'
import {type SelfTest, type SelfTestHalf, selfTest, selfTestFailed} from '../../src/run/self-test.ts'
import {SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {tempDir} from '../helpers/temp-dir.ts'

vi.mock('../../src/run/run.ts', () => ({startSuite: vi.fn(), drawSeed: () => '1'}))
vi.mock('../../src/run/suites.ts', () => ({findLab: () => ({})}))
vi.mock('../../src/run/plants.ts', () => ({
  listChanges: async () => [{name: 'synced-twice', change: 'every file is synced twice', harmless: true}],
}))

it('verify self-test keeps the run of a false positive, and no other', async () => {
  const folders: string[] = []
  vi.mocked(startSuite).mockImplementation(({request: {plant}}) => {
    const dir = tempDir(tmpdir(), `${plant}-`)
    folders.push(dir)
    const result = plant === undefined ? 'pass' : 'fail'
    return {
      dir,
      done: Promise.resolve({result, steps: [{checks: [{check: 'records-valid', result, seen: ''}]}]}),
    } as never
  })

  const {controls} = await selfTest({who: {} as never, onRun() {}, onEvent() {}, stopped: () => false}, () => {})

  const kept = folders.filter(dir => existsSync(dir))
  expect(kept.map(dir => basename(dir))).toEqual([expect.stringMatching(/^synced-twice-/)])
  expect(controls.flatMap(({accused}) => accused?.dir ?? [])).toEqual(kept)
})

/**
 * Runs the self-test on suites in which these checks fail in turn, until the run is interrupted. Only the planted bugs
 * make any fail.
 */
function selfTestWith(only: SelfTestHalf, failing: (named: readonly string[]) => string[]): Promise<SelfTest> {
  vi.mocked(startSuite).mockImplementation(({request: {plant}}, emit) => {
    const row = SELF_TEST_CASES.find(one => one.plant === plant)
    let isInterrupted = false
    const run = async () => {
      await setImmediate()
      const checks = []
      for (const check of row ? failing(row.checks) : []) {
        if (isInterrupted) break
        const verdict = {check, result: 'fail'}
        checks.push(verdict)
        emit({say: 'verdict', step: 1, verdict} as never)
      }
      return {result: row ? 'fail' : 'pass', steps: [{checks}]}
    }
    const interrupt = (): void => {
      isInterrupted = true
    }
    return {dir: tempDir(), done: run(), interrupt} as never
  })
  return selfTest({who: {} as never, only, onRun() {}, onEvent() {}, stopped: () => false}, () => {})
}

it('the halves of verify self-test have all planted bugs and all controls, and each can pass', async () => {
  const plants = await selfTestWith('plants', named => [...named])
  expect(plants.plants).toHaveLength(SELF_TEST_CASES.length)
  expect([plants.controls, selfTestFailed(plants)]).toEqual([[], false])

  const controls = await selfTestWith('controls', named => [...named])
  expect(controls.controls.map(({name}) => name)).toEqual(expect.arrayContaining(['nothing', 'synced-twice']))
  expect([controls.plants, selfTestFailed(controls)]).toEqual([[], false])
})

it('verify self-test ends a run once its bug is caught, and not at the failure of another check', async () => {
  const {plants} = await selfTestWith('plants', named => ['earlier', ...named, 'later'])
  expect(plants.filter(({caught, also}) => !caught || also.join() !== 'earlier')).toEqual([])
})

it('verify self-test continues a run while the first check of its bug has never failed', async () => {
  const {vacuous} = await selfTestWith('plants', named => named.toReversed())
  expect(vacuous).toEqual([])
})
