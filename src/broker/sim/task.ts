import type {Control} from '../plants/control.ts'
import {CONTROLS} from '../plants/controls.ts'
import {planted, plantOf} from '../plants/index.ts'
import type {Plant} from '../plants/plant.ts'
import type {BrokerParts} from '../server/parts.ts'
import {scenarioNamed} from './aimed-scenarios.ts'
import {finalCaseNamed} from './at-rest.ts'
import type {Step} from './event-loop.ts'
import {generate} from './generate.ts'
import type {Violation} from './invariants/truth.ts'
import {runSchedule} from './run.ts'
import type {Schedule} from './schedule.ts'

/** One run, as plain data for a worker. */
export interface Task {
  number: number
  /** The schedule is made from this seed, … */
  seed?: number
  forMs?: number
  nodes?: number
  faults?: readonly string[]
  scenario?: string
  /** … or is this one. */
  schedule?: Schedule
  /** The final test case or drill (at-rest.ts); by default the seed chooses it. */
  scene?: string
  /** The broker has this planted bug. The run continues until the check that has to catch it fails. */
  plant?: string
  /** The broker has this harmless change. */
  control?: string
  /** The number of a generated mutation of the broker (test/broker/mutants). */
  mutant?: number
  trace?: boolean
}

export interface TaskDone {
  number: number
  seed: number
  scenario: string
  violations: Violation[]
  steps: number
  /** Simulated time, µs. */
  simulated: number
  acknowledged: number
  reached: Array<[string, number]>
  schedule: Schedule
}

export async function runTask(task: Task, onTrace: (line: string) => void, pulse?: Int32Array): Promise<TaskDone> {
  const plant = task.plant === undefined ? undefined : knownPlant(task.plant)
  const control = task.control === undefined ? undefined : knownControl(task.control)
  const schedule = task.schedule ?? scheduleOf(task)
  const caught = plant && namedFor(plant)
  const result = await runSchedule({
    schedule,
    parts: partsOf(plant, control),
    settings: control?.settings,
    // When logs contradict each other, nodes may exchange messages forever. A mutant then counts as caught, so its
    // limit is far above what the busiest correct run needs.
    eventsMax: task.mutant !== undefined ? 40_000 + 30 * schedule.forMs : plant && 20_000 + 12 * schedule.forMs,
    stopAt: v => !caught || caught.includes(v.check),
    testCases: task.scene === undefined ? undefined : [finalCaseNamed(task.scene)],
    pulse,
    onStep: task.trace ? step => onTrace(traceLine(step)) : undefined,
  })
  return {
    number: task.number,
    seed: schedule.seed,
    scenario: schedule.scenario,
    violations: result.violations,
    steps: result.steps,
    simulated: result.simulated,
    acknowledged: result.acknowledged,
    reached: [...result.reached],
    schedule,
  }
}

export function scheduleOf(task: Task): Schedule {
  const plant = task.plant === undefined ? undefined : knownPlant(task.plant)
  const seed = task.seed ?? 1
  const names = task.scenario !== undefined ? [task.scenario] : (plant?.scenarios ?? [])
  const name = names[seed % Math.max(1, names.length)]
  const scenario = name === undefined ? undefined : scenarioNamed(name)
  if (name !== undefined && !scenario) throw new Error(`no scenario ${name}`)
  return generate({
    seed,
    scenario,
    forMs: task.forMs,
    nodes: task.nodes,
    faults: task.faults,
  })
}

/** The checks of which one has to catch a planted bug. */
export function namedFor(plant: Plant): readonly string[] {
  return plant.caughtInSim ?? [plant.caughtBy]
}

function partsOf(plant: Plant | undefined, control: Control | undefined): BrokerParts | undefined {
  const parts = (plant ?? control)?.parts
  return parts && planted({parts})
}

function knownControl(name: string): Control {
  const control = CONTROLS.find(c => c.name === name)
  if (!control) throw new Error(`no control ${name}`)
  return control
}

function knownPlant(word: string): Plant {
  const plant = plantOf(word)
  if (!plant) throw new Error(`no planted bug ${word}`)
  return plant
}

/**
 * One line per event, in columns: simulated time in seconds, number of the event, owner, what happens, to what, and a
 * number (bytes or ms).
 */
function traceLine(step: Step): string {
  const at = (step.at / 1_000_000).toFixed(6).padStart(10)
  const about = step.about === '' ? '' : ` ${step.about}`
  const figure = step.figure === 0 ? '' : ` ${step.figure}`
  return `${at} ${String(step.order).padStart(8)} ${(step.owner?.name ?? '').padEnd(7)} ${step.kind.padEnd(12)}${about}${figure}`.trimEnd()
}
