import type {LabOptions} from '../../lab/api.ts'
import {
  type Incident,
  isFault,
  referenceOf,
  type Schedule,
  type ScheduleStep,
  type StepResult,
} from '../../lab/schedule/model.ts'

/** A schedule and the cluster that it runs on: the contents of a generated lab. */
export interface TestCase extends Schedule {
  /** A power loss makes the disks lossy, whatever `disk` says. */
  cluster: NonNullable<LabOptions['cluster']>
}

export function faultCount({incidents}: Schedule): number {
  return incidents.flat().filter(isFault).length
}

export function losesPower({incidents}: Schedule): boolean {
  return incidents.flat().some(step => step.do === 'kill' && step.powerLoss)
}

/** Without the incidents after the one in which a run ended. */
export function untilLastStep(testCase: TestCase, steps: readonly StepResult[]): TestCase {
  return {...testCase, incidents: testCase.incidents.slice(0, (steps.at(-1)?.incident ?? 0) + 1)}
}

/** Removes steps that refer to a missing step, and names that no step refers to. */
export function normalized(incident: Incident): Incident {
  const kept: ScheduleStep[] = []
  for (const step of incident) {
    const reference = referenceOf(step)
    if (reference === undefined || kept.some(earlier => earlier.name === reference)) kept.push(step)
  }
  const used = new Set(kept.map(referenceOf))
  return kept.map(step => (used.has(step.name) ? step : {...step, name: undefined}))
}

/** a to z, then a2, b2 and so on. */
export function stepName(index: number): string {
  return `${String.fromCharCode(97 + (index % 26))}${index < 26 ? '' : Math.floor(index / 26) + 1}`
}
