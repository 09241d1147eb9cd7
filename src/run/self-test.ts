import type {Requester} from '../base/contracts/action.ts'
import {cpusAllowed} from '../base/io/node/cpus-allowed.ts'
import type {Plant} from '../engines/api.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import type {Report} from '../report/report.ts'
import {listChanges} from './plants.ts'
import {drawSeed, type RunningSuite, startSuite} from './run.ts'
import {removeRuns} from './runs.ts'
import {CONTROL, type Place, placesOf, SELF_TEST_CASES, type SelfTestCase} from './self-test-plan.ts'
import {several} from './several.ts'
import {findLab} from './suites.ts'

/** The number of runs for a bug that depends on timing. */
export const TRIES = 8
/** On less than a CPU, two clusters would spend most of it on their heartbeats. */
const atOnce = (): number => (cpusAllowed() < 1 ? 1 : 2)

export interface PlantTried extends SelfTestCase {
  name: string
  caught: boolean
  runs: number
  /** Checks that are named for it and failed. */
  by: string[]
  /** Checks that failed besides those that are named, before the run was ended. */
  also: string[]
}

export interface ControlTried extends Place {
  name: string
  change: string
  result: Report['result']
  /** The check that failed, what it observed, and the run folder with its evidence. */
  accused?: {check: string; seen: string; dir?: string}
}

/** The two halves of the self-test, which can run separately. */
export const SELF_TEST_HALVES = ['plants', 'controls'] as const
export type SelfTestHalf = (typeof SELF_TEST_HALVES)[number]

export interface SelfTest {
  plants: PlantTried[]
  controls: ControlTried[]
  /** Checks that are listed first for some bug, but that no bug made fail. */
  vacuous: string[]
  /** Planted bugs without a row, which only the simulator tests. */
  notSought: string[]
}

/** How the broker of one run is changed, and when that run ends. */
export interface SelfTestRun {
  plant?: string
  settings?: Plant['settings']
  /** Whether the run ends when this check fails. */
  endsAt?(check: string): boolean
}

export function startSelfTestRun(
  {lab, step, powerLoss}: Place,
  {plant, settings, endsAt}: SelfTestRun,
  who: Requester,
  onEvent?: (line: HostLine) => void,
): RunningSuite {
  const request = {suite: lab, plant, powerLoss, seed: drawSeed()}
  const only = step === undefined ? undefined : [step]
  const running = startSuite({request, lab: findLab(lab), settings, only, who}, line => {
    onEvent?.(line)
    if (line.say === 'verdict' && line.verdict.result === 'fail' && endsAt?.(line.verdict.check)) running.interrupt()
  })
  return running
}

/**
 * Tests the checks: each planted bug must be caught by a check that is listed for it, and no harmless change may fail.
 */
export async function selfTest(
  o: {
    who: Requester
    only?: SelfTestHalf
    onRun(run: RunningSuite): void
    /** `name`: the planted bug, or the lab of a control run. */
    onEvent(name: string, line: HostLine): void
    stopped(): boolean
  },
  emit: (text: string) => void,
): Promise<SelfTest> {
  const listed = await listChanges()
  const failed = new Set<string>()
  const run = async (at: Place, how: SelfTestRun & {isControl?: boolean}): Promise<Report & {keptIn?: string}> => {
    const running = startSelfTestRun(at, how, o.who, line => o.onEvent(how.plant ?? at.lab, line))
    o.onRun(running)
    const report = await running.done
    if (how.isControl && report.result === 'fail') return {...report, keptIn: running.dir}
    // Failed runs are never pruned, and the planted bugs would leave hundreds.
    removeRuns([running.dir])
    return report
  }
  const rows = o.only === 'controls' ? [] : SELF_TEST_CASES
  const plants = rows.map((row, at) => async () => {
    const name = listed.find(p => p.id === row.plant)?.name ?? row.plant
    const by = new Set<string>()
    const also = new Set<string>()
    // Once the bug is caught, the rest of the run would mostly wait for a broken cluster. But the run goes on while its
    // first check has never failed, because that check would be called vacuous.
    const [first] = row.checks
    const endsAt = (check: string): boolean => check === first || (row.checks.includes(check) && failed.has(first))
    let runs = 0
    while (by.size === 0 && runs < TRIES && !o.stopped()) {
      const report = await run(row, {plant: name, endsAt})
      runs++
      for (const {check, result} of checksOf(report)) {
        if (result !== 'fail') continue
        failed.add(check)
        if (row.checks.includes(check)) by.add(check)
        else also.add(check)
      }
    }
    const caught = by.size > 0
    if (!caught && o.stopped()) return
    emit(`${row.plant} ${name}: ${caught ? 'caught' : 'ESCAPED'} (${runs} ${runs === 1 ? 'run' : 'runs'})`)
    done.plants[at] = {...row, name, caught, runs, by: [...by], also: [...also].sort()}
  })
  const harmless: Array<Place & Plant> = [
    ...placesOf([CONTROL, ...SELF_TEST_CASES]).map(place => ({
      ...place,
      name: 'nothing',
      change: 'nothing (unmodified broker)',
    })),
    ...listed.filter(c => c.harmless).map(c => ({...CONTROL, ...c})),
  ]
  const controls = harmless.map((control, at) => async () => {
    const {name, change, settings, lab, step, powerLoss} = control
    const what = {isControl: true, ...(settings ? {settings} : control.harmless ? {plant: name} : {})}
    let report = await run(control, what)
    // An unknown result, as on a busy machine, is retried once. A failure is not.
    if (report.result === 'unknown' && !o.stopped()) report = await run(control, what)
    const bad = checksOf(report).find(c => c.result === 'fail')
    emit(`${name}${control.harmless ? '' : ` (${lab})`}: ${bad ? `FALSE POSITIVE in ${bad.check}` : report.result}`)
    done.controls[at] = {
      lab,
      ...(step === undefined ? {} : {step}),
      ...(powerLoss ? {powerLoss} : {}),
      name,
      change,
      result: report.result,
      ...(bad ? {accused: {check: bad.check, seen: bad.seen, dir: report.keptIn}} : {}),
    }
  })
  const done: SelfTest = {plants: [], controls: [], vacuous: [], notSought: []}
  await several(o.only === 'plants' ? plants : [...plants, ...controls], atOnce(), o.stopped, job => job())
  const named = new Set(rows.map(row => row.checks[0]))
  return {
    plants: done.plants.filter(Boolean),
    controls: done.controls.filter(Boolean),
    vacuous: [...named].filter(check => !failed.has(check)).sort(),
    notSought: listed.flatMap(p =>
      p.id && !SELF_TEST_CASES.some(row => row.plant === p.id) ? [`${p.id} ${p.name}`] : [],
    ),
  }
}

/** True if a bug escaped, a control did not pass, or a check never failed. */
export function selfTestFailed({plants, controls, vacuous}: SelfTest): boolean {
  return plants.some(p => !p.caught) || controls.some(c => c.result !== 'pass') || vacuous.length > 0
}

function checksOf(report: Report): NumberedVerdict[] {
  return report.steps.flatMap(s => s.checks)
}
