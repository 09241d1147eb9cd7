// Every test runs somewhere: in a stage of .ci/run, or in a part of the long tier.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {setImmediate} from 'node:timers/promises'
import picomatch from 'picomatch'
import {describe, expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'

interface Part {
  minutes: number
  runsAlone?: boolean
  files?: string[]
  repeats?: string[]
}

interface Project {
  name: string
  include: string[]
  exclude?: string[]
}

const load = (path: string) => import(join(projectRoot, path))
const PARTS: Record<string, Part> = (await load('scripts/testing/long-parts.mjs')).PARTS
const PROJECTS_OF_STAGES: Record<string, string[]> = (await load('scripts/testing/stages.mjs')).PROJECTS
const PROJECTS: Array<{test: Project}> = (await load('vitest.config.ts')).default.test.projects
const {hasLongTag, selectionOf, testFiles} = await load('scripts/testing/selection.mjs')
const {defaultJobs, runParts} = await load('scripts/testing/schedule.mjs')
const {closingLines, exitCodeOf} = await load('scripts/testing/part-results.mjs')

const FILES: string[] = testFiles()
const read = (file: string): string => readFileSync(join(projectRoot, file), 'utf8')

/** The files that each stage runs, once for each of its projects. */
const CI_RUNS = PROJECTS.flatMap(({test: {name, include, exclude}}) => {
  const isInProject = picomatch(include, {ignore: exclude})
  const files = FILES.filter(file => isInProject(file))
  const stages = Object.keys(PROJECTS_OF_STAGES).filter(stage => PROJECTS_OF_STAGES[stage].includes(name))
  return stages.map(stage => ({stage, files}))
})

function stagesOf(file: string): string[] {
  return CI_RUNS.filter(run => run.files.includes(file)).map(run => run.stage)
}

function partsWith(matches: (part: Part) => boolean | undefined): string[] {
  return Object.keys(PARTS).filter(name => matches(PARTS[name]))
}

describe('the tiers', () => {
  it('give every test file to exactly one stage or part', () => {
    const owners = FILES.map(file => ({
      file,
      owners: [...stagesOf(file), ...partsWith(part => part.files?.includes(file))],
    }))
    expect(owners.filter(one => one.owners.length !== 1)).toEqual([])
  })

  it('name only files that exist', () => {
    const named = Object.values(PARTS).flatMap(({files = [], repeats = []}) => [...files, ...repeats])
    expect(named.filter(file => !FILES.includes(file))).toEqual([])
  })

  it('give every test with the tag "long" to exactly one part', () => {
    const selected = Object.values(PARTS).flatMap(part => selectionOf(part).files)
    const tagged = FILES.filter(hasLongTag)
    expect(tagged.length).toBeGreaterThan(0)
    expect(tagged.filter(file => selected.filter(other => other === file).length !== 1)).toEqual([])
  })

  it('have that tag only in test files, where the runner looks for it', () => {
    const helpers = readdirSync(join(projectRoot, 'test'), {recursive: true, encoding: 'utf8'})
      .map(name => `test/${name}`)
      .filter(file => /\.tsx?$/.test(file) && !FILES.includes(file))
    expect(helpers.filter(hasLongTag)).toEqual([])
  })

  it('repeat every test of CI that has a larger size', () => {
    const withSizes = FILES.filter(file => /\bsized(<.*>)?\(\{\s*ci:/.test(read(file)))
    expect(withSizes.length).toBeGreaterThan(0)
    expect(withSizes.filter(file => partsWith(part => part.repeats?.includes(file)).length !== 1)).toEqual([])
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
    expect(partsWith(part => !(part.minutes > 0))).toEqual([])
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
