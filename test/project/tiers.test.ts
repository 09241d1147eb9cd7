// Every test runs somewhere: in a stage of .ci/run, or in a part of the long tier.
import {existsSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {setImmediate} from 'node:timers/promises'
import picomatch from 'picomatch'
import {describe, expect, it, vi} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {tempDir} from '../helpers/temp-dir.ts'

interface Part {
  minutes: number
  runsAlone?: boolean
}

interface Project {
  name: string
  include: string[]
  exclude?: string[]
}

const load = (path: string) => import(join(projectRoot, path))
const PARTS: Record<string, Part> = (await load('scripts/testing/long-parts.mjs')).PARTS
const PROJECTS: Array<{test: Project}> = (await load('vitest.config.ts')).default.test.projects
const {partOf, testFiles} = await load('scripts/testing/selection.mjs')
const {defaultJobs, runParts} = await load('scripts/testing/schedule.mjs')
const {beginRun} = await load('scripts/testing/long-run.mjs')
const {closingLines, exitCodeOf} = await load('scripts/testing/part-results.mjs')

const FILES: string[] = testFiles()

function projectsOf(file: string): string[] {
  return PROJECTS.filter(({test}) => picomatch.isMatch(file, test.include, {ignore: test.exclude})).map(
    ({test}) => test.name,
  )
}

describe("a test file's name", () => {
  it.each([
    ['a.test.ts', 'quick', undefined],
    ['kafka.test.ts', 'quick', undefined],
    ['a.mocks.test.ts', 'quick-mocks', undefined],
    ['a.e2e.test.ts', 'e2e', undefined],
    ['a.mocks.e2e.test.ts', 'e2e-mocks', undefined],
    ['a.brokers.test.ts', 'brokers', undefined],
    ['a.long.test.ts', 'long', 'variants'],
    ['a.brokers.long.test.ts', 'long', 'brokers'],
    ['damage.long.test.ts', 'long', 'damage'],
    ['kafka.remedies.long.test.ts', 'long', 'remedies'],
    ['a.also-long.test.ts', 'quick', 'variants'],
    ['a.sweeps.also-long.mocks.e2e.test.ts', 'e2e-mocks', 'sweeps'],
  ])('%s gives the project %s and the part %s', (name, project, part) => {
    const file = `test/kafka/${name}`
    expect([projectsOf(file), partOf(file)]).toEqual([[project], part])
  })

  it('has only known words, in their order', () => {
    const part = `(\\.(${Object.keys(PARTS).join('|')}))?`
    const inCi = `(${part}\\.also-long)?((\\.mocks)?(\\.e2e)?|\\.brokers)`
    const valid = new RegExp(`^[\\w-]+(${part}\\.long|${inCi})\\.test\\.tsx?$`)
    expect(FILES.filter(file => !valid.test(basename(file)))).toEqual([])
  })

  it('must have .also-long if the file has a size for CI', () => {
    expect(() => sized({ci: 1, long: 2})).toThrow('.also-long')
    expect(sized({long: 2})).toBe(2)
  })

  it('must have .mocks if the file replaces a module', () => {
    expect(() => vi.doMock('node:punycode')).toThrow('.mocks')
  })
})

describe('the tiers', () => {
  it('give every test file to exactly one project', () => {
    expect(FILES.filter(file => projectsOf(file).length !== 1)).toEqual([])
  })

  it('have files in every part, because Vitest runs all files if it is given none', () => {
    expect(Object.keys(PARTS).filter(part => !FILES.some(file => partOf(file) === part))).toEqual([])
  })
})

describe('the schedule of the long tier', () => {
  type NamedPart = Part & {name: string}

  /** Runs the parts on a simulated clock, and gives the minutes in which each ran. A look at the CPUs takes a minute. */
  async function timetable(parts: NamedPart[], jobs: number, idleFromMinute = 0): Promise<string[]> {
    let now = 0
    const timers: Array<{endsAt: number; end(): void}> = []
    const wait = (minutes: number) => new Promise<void>(end => timers.push({endsAt: now + minutes, end}))
    const run = async ({name, minutes}: NamedPart) => {
      const start = now
      await wait(minutes)
      return `${name} ${start}-${now}`
    }
    const results = runParts(parts, jobs, run, () => wait(1).then(() => now > idleFromMinute))
    for (;;) {
      await setImmediate()
      const next = timers.sort((a, b) => a.endsAt - b.endsAt).shift()
      if (!next) return results
      now = next.endsAt
      next.end()
    }
  }

  const short = {name: 'short', minutes: 2}
  const medium = {name: 'medium', minutes: 3}
  const long = {name: 'long', minutes: 5}

  it('starts the longest parts first, and gives the results in the order of the parts', async () => {
    expect(await timetable([short, medium, long], 2)).toEqual(['short 5-7', 'medium 1-4', 'long 0-5'])
  })

  it('starts a part beside another only when a CPU is idle', async () => {
    expect(await timetable([medium, long], 2, 3)).toEqual(['medium 4-7', 'long 0-5'])
  })

  it('starts a part at once when no other is running', async () => {
    expect(await timetable([short, medium, long], 2, Infinity)).toEqual(['short 8-10', 'medium 5-8', 'long 0-5'])
  })

  it('runs one part after the other with one job', async () => {
    expect(await timetable([short, medium, long], 1)).toEqual(['short 8-10', 'medium 5-8', 'long 0-5'])
  })

  it('runs nothing beside a part that must run alone', async () => {
    const parts = [{name: 'a', minutes: 9, runsAlone: true}, {name: 'b', minutes: 1, runsAlone: true}, short, long]
    expect(await timetable(parts, 3)).toEqual(['a 5-14', 'b 14-15', 'short 1-3', 'long 0-5'])
  })

  it('has one job for each whole core by default, and at most two', () => {
    expect([0.5, 1, 1.5, 2, 16].map(cpus => defaultJobs(cpus))).toEqual([1, 1, 1, 2, 2])
  })

  it('knows the time of every part', () => {
    expect(Object.values(PARTS).filter(part => !(part.minutes > 0))).toEqual([])
  })
})

describe('the sample of the long tier', () => {
  it.each([1, 2, 3, 7])('is never empty, and three commits run all of %d cases', length => {
    const cases = Array.from({length}, (_, at) => at)
    const samples = ['0', '1', '2'].map(sample => {
      vi.stubEnv('CHRONIK_TEST_SAMPLE', sample)
      return sampled(cases)
    })
    expect(samples.filter(sample => sample.length === 0 || sample.length > Math.ceil(length / 3))).toEqual([])
    expect(new Set(samples.flat())).toEqual(new Set(cases))
  })
})

describe('a run of the long tier', () => {
  it.each([
    ['an interrupted run', {hasEnded: false}, true],
    ['a run that has ended', {hasEnded: true}, false],
    ['a run that has ended, with --failed', {hasEnded: true, onlyFailed: true}, true],
    ['a run of another part', {hasEnded: true, parts: ['b']}, true],
    ['a run of another build', {hasEnded: false, onlyFailed: true, build: 'new'}, false],
  ])('after %s, keeps or forgets its passes', (_, given, isKept) => {
    const {build, hasEnded, ...options} = {build: 'old', parts: ['a'], ...given}
    const folder = tempDir()
    const first = beginRun(folder, 'old', {parts: ['a']})
    writeFileSync(first.logOf('a'), '')
    if (hasEnded) first.end()
    expect(existsSync(beginRun(folder, build, options).logOf('a'))).toBe(isKept)
  })
})

describe('the closing table of the long tier', () => {
  const part = {seconds: 90, passed: 3, failed: 0, skipped: []}

  it('tells a failed part and an incomplete one from one that passed', () => {
    const results = [
      {...part, name: 'a'},
      {...part, name: 'b', failed: 1, skipped: ['needs Go']},
      {...part, name: 'c', skipped: ['needs Java', 'needs Java']},
    ]
    const lines: string[] = closingLines(results, 180)
    expect(lines.filter(Boolean).map(line => line.replace(/ +/g, ' '))).toEqual([
      'PART RESULT PASSED FAILED SKIPPED MINUTES',
      'a pass 3 0 0 1.5',
      'b FAIL 3 1 1 1.5',
      'c INCOMPLETE 3 0 2 1.5',
      'total FAIL 9 1 3 4.5',
      'wall time 3.0',
      'NOT RUN 1 test of b: needs Go',
      'NOT RUN 2 tests of c: needs Java',
      '9 passed, 1 failed',
    ])
  })

  it('is followed by exit code 0 only if every test ran and passed', () => {
    const passed = {...part, name: 'a'}
    const incomplete = {...passed, skipped: ['needs Go']}
    expect(exitCodeOf([passed])).toBe(0)
    expect(exitCodeOf([passed, incomplete])).toBe(3)
    expect(exitCodeOf([incomplete, {...passed, failed: 1}])).toBe(1)
  })
})
