import {minimize} from '../../base/minimize.ts'
import {type Incident, type ScheduleStep, type StepResult, targetOf} from '../../lab/schedule/model.ts'
import {type Feature, featuresOf, withoutFeatures} from './features.ts'
import {normalized, type TestCase} from './test-case.ts'

export interface ShrinkOptions {
  /** Runs a test case once. Does it have the same finding? */
  fails(testCase: TestCase): Promise<boolean>
  /** How many may run at once. Default: 1. */
  jobs?: number
  isOver(): boolean
  improved(testCase: TestCase): void
  /** Every feature that is left has been tried in vain. */
  isolated?(): void
  /** The features of other runs with the same finding. */
  alsoFailed?: ReadonlyArray<readonly Feature[]>
  /** The steps of the remaining types of fault all stay. */
  onlyFeatures?: boolean
}

/** Lists up to this length rarely survive the loss of a half, and every attempt costs a run. */
const SHORT = 8

/** What a run really did: without the steps after its failure, and with a delay for each trigger that timed out. */
export function asExecuted(testCase: TestCase, results: readonly StepResult[], failedIn?: number): TestCase {
  const incidents = testCase.incidents
    .slice(0, (failedIn ?? results.at(-1)?.incident ?? -1) + 1)
    .map((steps, incident) =>
      begunOf(steps, incident, results).map((step, at): ScheduleStep => {
        const waitedMs = results.find(r => r.incident === incident && r.step === at)?.timedOutMs
        if (waitedMs === undefined) return step
        const {afterMs = 0, on: _on, operation: _operation, call: _call, ...rest} = step
        return {
          afterMs: afterMs + waitedMs,
          ...rest,
          ...(targetOf(step) === 'observed' && {who: 'leader'}),
        } as ScheduleStep
      }),
    )
  return {...testCase, incidents}
}

/** A step that was in progress at the end of the run has no result, so the first one without a result stays too. */
function begunOf(steps: Incident, incident: number, results: readonly StepResult[]): Incident {
  const last = Math.max(-1, ...results.filter(result => result.incident === incident).map(({step}) => step))
  return last + 2 < steps.length ? normalized(steps.slice(0, last + 2)) : steps
}

/**
 * Removes incidents, features and steps while the finding remains, largest gains first. A candidate that
 * passed may have been lucky, so it is retried once nothing else helps; it must then fail twice in a row.
 */
export async function shrink(original: TestCase, o: ShrinkOptions): Promise<TestCase> {
  let best = original
  const passes = new Map<string, number>()
  /** Runs that were started before their turn. */
  const ahead = new Map<string, Promise<boolean>>()
  const running = new Set<Promise<unknown>>()
  let attemptsMax = 1

  function candidateOf(change: Partial<TestCase>): {candidate: TestCase; key: string; passed: number} {
    const incidents = (change.incidents ?? best.incidents).map(normalized).filter(steps => steps.length > 0)
    const candidate = {...best, ...change, incidents}
    const key = JSON.stringify(candidate)
    return {candidate, key, passed: passes.get(key) ?? 0}
  }

  function start(candidate: TestCase): Promise<boolean> {
    const run = o.fails(candidate)
    const ended: Promise<unknown> = run.catch(() => undefined).then(() => running.delete(ended))
    running.add(ended)
    return run
  }

  /** Most candidates pass, so the free jobs run those that would be next. */
  function runAhead(changes: Iterable<Partial<TestCase>>): void {
    for (const change of changes) {
      if (running.size >= (o.jobs ?? 1)) return
      const {candidate, key, passed} = candidateOf(change)
      if (passed < attemptsMax && !ahead.has(key) && key !== JSON.stringify(best)) ahead.set(key, start(candidate))
    }
  }

  async function attempt(change: Partial<TestCase>, next: Iterable<Partial<TestCase>> = []): Promise<boolean> {
    const {candidate, key, passed} = candidateOf(change)
    if (key === JSON.stringify(best)) return true
    if (passed >= attemptsMax) return false
    for (let run = 0; run <= passed; run++) {
      while (!ahead.has(key) && running.size >= (o.jobs ?? 1)) await Promise.race(running)
      const fails = ahead.get(key) ?? (!o.isOver() && start(candidate))
      ahead.delete(key)
      if (!o.isOver()) runAhead(next)
      if (await fails) continue
      passes.set(key, passed + 1)
      return false
    }
    best = candidate
    o.improved(best)
    return true
  }

  function fewer<T>(items: readonly T[], using: (kept: T[]) => Partial<TestCase>, longest?: number): Promise<T[]> {
    function* changes(lists: Iterable<T[]>): Generator<Partial<TestCase>> {
      for (const kept of lists) yield using(kept)
    }
    return minimize(items, (kept, next) => attempt(using(kept), changes(next)), longest)
  }

  async function fewerSteps(): Promise<void> {
    // Repetitions of an incident shrink together.
    const groups = best.incidents.map(steps => JSON.stringify(steps))
    const current = new Map<string, Incident>(groups.map((group, at) => [group, best.incidents[at]]))
    for (const [group, steps] of current) {
      const using = (kept: Incident) => ({incidents: groups.map(g => (g === group ? kept : (current.get(g) ?? [])))})
      current.set(group, await fewer(steps, using, steps.length > SHORT ? undefined : 1))
    }
  }

  /** The features that other failed runs lack come first, and are tried together. */
  async function fewerFeatures(): Promise<void> {
    const lacking = (feature: Feature): number => o.alsoFailed?.filter(run => !run.includes(feature)).length ?? 0
    await attempt(withoutFeatures(best, featuresOf(best).filter(lacking)))
    const setup = best
    const features = featuresOf(setup).sort((a, b) => lacking(b) - lacking(a))
    const using = (kept: Feature[]): TestCase =>
      withoutFeatures(
        setup,
        features.filter(feature => !kept.includes(feature)),
      )
    await fewer(features, using, features.length > SHORT ? Math.ceil(features.length / 4) : 1)
    if (!o.isOver()) o.isolated?.()
  }

  if (o.onlyFeatures) await fewerFeatures()
  for (; attemptsMax <= 2 && !o.onlyFeatures; attemptsMax++)
    for (let before: TestCase | undefined, tried = 0; (before !== best || tried < passes.size) && !o.isOver(); ) {
      before = best
      tried = passes.size
      // The last incident is the one after which the failure was first seen. Otherwise, another may do alone.
      const alone = best.incidents.map(steps => ({incidents: [steps]})).reverse()
      if (!(await attempt({incidents: best.incidents.slice(-1)}, alone)))
        for (const change of alone) if (ahead.has(candidateOf(change).key) && (await attempt(change))) break
      if (best.incidents.length > 1) await fewer(best.incidents, incidents => ({incidents}))
      await fewerFeatures()
      await fewerSteps()
    }
  await Promise.all(running)
  return best
}
