import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {runTask} from '../../../src/broker/sim/task.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {bundle} from './bundle.ts'
import {type Judged, type Outcome, Results, summary} from './results.ts'
import {SoundRuns} from './sound.ts'
import {listedIn, type Mutant, mutantsOf} from './spots.ts'
import {Trials} from './trial.ts'
import {Types} from './types.ts'

const root = join(import.meta.dirname, '../../..')
// Bundles look for packages from where they lie.
const cache = join(root, 'node_modules/.cache')
mkdirSync(cache, {recursive: true})
const scratch = tempDir(cache)
const elsewhere = tempDir()
afterAll(() => {
  for (const dir of [scratch, elsewhere]) rmSync(dir, {recursive: true, force: true})
})

/** Simulated time a seed, ms. */
const forMs = 1_000
const file = 'src/broker/raft/parts.ts'
const source = readFileSync(join(root, file), 'utf8')
const [first] = mutantsOf(file, source)

describe('mutants on trial', () => {
  it('trial: one that never commits is caught; one that changes nothing is told from it', async () => {
    const about = {seed: 1, scenario: 'standard', forMs}
    const {acknowledged, simulated, steps} = await runTask({...about, number: 1}, () => {})
    const runs = [{...about, acknowledged, simulated, steps}]
    expect(first.change).toMatch(/^=== becomes !==/)
    const program = join(scratch, 'mutants.mjs')
    await bundle(root, 'test/broker/mutants/worker.ts', program, {
      files: new Map([[file, source]]),
      mutants: [first],
    })
    const trials = new Trials(program)
    try {
      expect(await trials.of(1, runs)).toMatchObject({end: 'caught', seeds: 1, by: 'leader-elected'})
      expect(await trials.of(0, runs)).toEqual({end: 'survived', seeds: 1, differed: 0})
      expect(await trials.of(1, runs, true)).toMatchObject({end: 'caught'})
    } finally {
      await trials.close()
    }
  }, 300_000)

  it('sound: a run that was ended goes on with the next scenario; seeds in which a mutant decides otherwise are known', async () => {
    const about = {
      changed: {files: new Map([[file, source]]), mutants: [first]},
      forMs: 300,
      kept: join(elsewhere, 'sound.json'),
      sources: 'one',
    }
    // A module is loaded once, so each call has a folder of its own.
    const within = (name: string): string => {
      mkdirSync(join(scratch, name))
      return join(scratch, name)
    }
    const begun = await SoundRuns.of(root, within('begun'), {...about, scenarios: ['standard']})
    const ended = await SoundRuns.of(root, within('ended'), {...about, scenarios: ['standard', 'elections']})
    expect(ended.runs.map(run => run.scenario)).toEqual(['standard', 'elections'])
    expect(ended.runs[0]).toEqual(begun.runs[0])
    expect([ended.isReached(1), ended.isAtLoad(1), ended.differing(1, 5).length]).toEqual([true, false, 2])
  }, 300_000)

  it('types: what the compiler refuses is left out, unused names are not a reason', () => {
    writeFileSync(join(elsewhere, 'tsconfig.json'), readFileSync(join(root, 'tsconfig.json')))
    writeFileSync(join(elsewhere, 'a.ts'), 'export const a = (b: string | undefined) => b\n')
    const types = new Types(elsewhere, ['a.ts'])
    expect(types.accept('a.ts', 'export const a = (b: string | undefined) => b && b.length\n')).toBe(true)
    expect(types.accept('a.ts', 'export const a = (b: string | undefined) => b.length\n')).toBe(false)
    expect(types.accept('a.ts', 'export const a = (b: string) => { const c = 1; return b }\n')).toBe(true)
  }, 120_000)

  it('results: a caught mutant stays caught, a survivor is tried again when the sources change', () => {
    const path = join(elsewhere, 'results.jsonl')
    const second: Mutant = {...first, nth: 1}
    const caught: Outcome = {
      end: 'caught',
      by: 'acknowledged-on-quorum',
      text: 'lost',
      seeds: 2,
      seed: 5,
      scenario: 'standard',
    }
    const survived: Outcome = {end: 'survived', seeds: 8, differed: 3}
    const results = new Results(path, 'one')
    results.add(first, caught)
    results.add(second, survived)
    const later = new Results(path, 'one')
    expect([later.of(first, false), later.of(second, false)]).toEqual([caught, survived])
    expect(later.of(second, true)).toBeUndefined()
    const changed = new Results(path, 'two')
    expect([changed.of(first, false), changed.of(second, false)]).toEqual([caught, undefined])
  })

  it('summary: only survivors that change what the broker does are failures, unless it was decided about them', () => {
    const about = {file, code: first.code, change: first.change}
    const list = [{...about, harmless: 'it only costs time'}]
    const ends: Outcome[] = [
      {end: 'caught', by: 'acknowledged-on-quorum', text: 'lost', seeds: 2, seed: 5, scenario: 'standard'},
      {end: 'survived', seeds: 8, differed: 3},
      {end: 'survived', seeds: 8, differed: 0},
      {end: 'not reached'},
      {end: 'decided', decided: list[0]},
      {end: 'decided', decided: {...about, noticedBy: 'test/broker/raft/core.test.ts'}},
    ]
    const {failed, lines, passed} = summary(ends.map((outcome): Judged => ({mutant: first, outcome})))
    expect([passed, failed]).toEqual([3, 1])
    expect(lines.join('\n')).toContain('1 caught of 3 that change what the broker does (33.3 %)')
    const moved: Mutant = {...first, line: 99}
    expect(listedIn(list, moved)).toBe(list[0])
    expect(listedIn(list, {...first, change: 'another'})).toBeUndefined()
    // The same line may do harm at another place of its file.
    expect(listedIn(list, {...first, nth: 1})).toBeUndefined()
    expect(listedIn([{...list[0], nths: [1]}], {...first, nth: 1})).toBeDefined()
  })
})
