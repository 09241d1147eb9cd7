import {minimize} from '../base/minimize.ts'
import type {LoadSpec} from '../lab/api.ts'
import {type Incident, type ScheduleStep, type StepResult, targetOf} from '../lab/schedule/model.ts'
import {normalized, type TestCase} from './test-case.ts'

export interface ShrinkOptions {
  /** Runs a test case once. Does it have the same finding? */
  fails(testCase: TestCase): Promise<boolean>
  isOver(): boolean
  improved(testCase: TestCase): void
}

/** Lists up to this length rarely survive the loss of a half, and every attempt costs a run. */
const SHORT = 8
const OPTIONAL_LOAD = ['background', 'transactions', 'keys', 'groups', 'producers'] as const

/** What a run really did: without the incidents after its failure, and with a delay for each trigger that timed out. */
export function asExecuted(testCase: TestCase, results: readonly StepResult[], failedIn?: number): TestCase {
  const incidents = testCase.incidents
    .slice(0, (failedIn ?? results.at(-1)?.incident ?? -1) + 1)
    .map((steps, incident) =>
      steps.map((step, at): ScheduleStep => {
        const waitedMs = results.find(r => r.incident === incident && r.step === at)?.timedOutMs
        if (waitedMs === undefined) return step
        const {afterMs = 0, on: _on, operation: _operation, ...rest} = step
        return {
          afterMs: afterMs + waitedMs,
          ...rest,
          ...(targetOf(step) === 'observed' && {who: 'leader'}),
        } as ScheduleStep
      }),
    )
  return {...testCase, incidents}
}

/**
 * Removes incidents, steps, workloads and settings while the finding remains, largest gains first. A candidate that
 * passed may have been lucky, so it is retried once nothing else helps; it must then fail twice in a row.
 */
export async function shrink(original: TestCase, o: ShrinkOptions): Promise<TestCase> {
  let best = original
  const passes = new Map<string, number>()
  let attemptsMax = 1

  async function attempt(change: Partial<TestCase>): Promise<boolean> {
    const incidents = (change.incidents ?? best.incidents).map(normalized).filter(steps => steps.length > 0)
    const candidate = {...best, ...change, incidents}
    const key = JSON.stringify(candidate)
    if (key === JSON.stringify(best)) return true
    const passed = passes.get(key) ?? 0
    if (passed >= attemptsMax) return false
    for (let run = 0; run <= passed; run++)
      if (o.isOver() || !(await o.fails(candidate))) {
        passes.set(key, passed + 1)
        return false
      }
    best = candidate
    o.improved(best)
    return true
  }

  async function fewerSteps(): Promise<void> {
    // Repetitions of an incident shrink together.
    const groups = best.incidents.map(steps => JSON.stringify(steps))
    const current = new Map<string, Incident>(groups.map((group, at) => [group, best.incidents[at]]))
    for (const [group, steps] of current) {
      const using = (fewer: Incident): Incident[] => groups.map(g => (g === group ? fewer : (current.get(g) ?? [])))
      current.set(
        group,
        await minimize(steps, fewer => attempt({incidents: using(fewer)}), steps.length > SHORT ? undefined : 1),
      )
    }
  }

  async function simplerSetup(): Promise<void> {
    const setup = best
    const options = [...OPTIONAL_LOAD.filter(name => setup.load?.[name]), ...Object.keys(setup.cluster.settings ?? {})]
    await minimize(
      options,
      kept =>
        attempt(
          without(
            setup,
            options.filter(name => !kept.includes(name)),
          ),
        ),
      options.length,
    )
  }

  for (; attemptsMax <= 2; attemptsMax++)
    for (let before: TestCase | undefined; before !== best && !o.isOver(); ) {
      before = best
      // The last incident is the one after which the failure was first seen.
      if (!(await attempt({incidents: best.incidents.slice(-1)})))
        await minimize(best.incidents, incidents => attempt({incidents}))
      await fewerSteps()
      await simplerSetup()
    }
  return best
}

function without({cluster, incidents, load = {}}: TestCase, options: readonly string[]): TestCase {
  const omit = <T extends object>(all: T): T =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !options.includes(name))) as T
  const simpler: LoadSpec = omit(load)
  if (!simpler.transactions) delete simpler.transactionOpenMs
  return {
    cluster: {...cluster, settings: omit(cluster.settings ?? {})},
    load: simpler,
    incidents: simpler.background ? incidents : incidents.map(steps => steps.map(s => ({...s, operation: undefined}))),
  }
}
