import {existsSync, mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {basename, join} from 'node:path'
import {expect, it, onTestFinished, vi} from 'vitest'
import {startSuite} from '../../src/runner/run.ts'
import {selfTest} from '../../src/runner/self-test.ts'

vi.mock('../../src/runner/run.ts', () => ({startSuite: vi.fn(), drawSeed: () => '1'}))
vi.mock('../../src/runner/suites.ts', () => ({findLab: () => ({})}))
vi.mock('../../src/runner/plants.ts', () => ({
  listChanges: async () => [{name: 'synced-twice', change: 'every file is synced twice', harmless: true}],
}))

it('verify self-test keeps the run of a false positive, and no other', async () => {
  const root = mkdtempSync(join(tmpdir(), 'chronik-test-'))
  onTestFinished(() => rmSync(root, {recursive: true, force: true}))
  const folders: string[] = []
  vi.mocked(startSuite).mockImplementation(({request: {plant}}) => {
    const dir = mkdtempSync(join(root, `${plant}-`))
    folders.push(dir)
    const result = plant === undefined ? 'pass' : 'fail'
    return {dir, done: Promise.resolve({result, steps: [{checks: [{check: 'D1', result, seen: ''}]}]})} as never
  })

  const {controls} = await selfTest({who: {} as never, onRun() {}, onEvent() {}, stopped: () => false}, () => {})

  const kept = folders.filter(dir => existsSync(dir))
  expect(kept.map(dir => basename(dir))).toEqual([expect.stringMatching(/^synced-twice-/)])
  expect(controls.flatMap(({accused}) => accused?.dir ?? [])).toEqual(kept)
})
