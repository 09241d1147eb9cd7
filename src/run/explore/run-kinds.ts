// Divides the jobs of a search between drawn schedules and rapid faults. Each kind has its own sequence of seeds, so a
// schedule does not depend on how many rapid runs came before it.
import {BUILT_IN_WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import type {SearchSpace} from './space.ts'

export type RunKind = 'schedule' | 'rapid'

/** The time for rapid faults, in relation to that for schedules. */
const RAPID_WEIGHT = {usual: 0.7, withVariedCalls: 0.3}
/** Stands for the duration of a run until one has ended. */
const FIRST_RUN_MS = 10_000

interface Use {
  started: number
  running: number
  /** The duration of the runs that have ended. */
  spentMs: number
}

export class RunKinds {
  readonly #uses: Record<RunKind, Use> = {
    schedule: {started: 0, running: 0, spentMs: 0},
    rapid: {started: 0, running: 0, spentMs: 0},
  }

  get started(): number {
    return this.#uses.schedule.started + this.#uses.rapid.started
  }

  /** Calls `run` with the kind that is next, and the number of earlier runs of that kind. */
  async next(space: SearchSpace, run: (kind: RunKind, earlier: number) => Promise<unknown>): Promise<void> {
    const kind = this.#nextKind(space, rapidWeightOf(space))
    await this.count(kind, earlier => run(kind, earlier))
  }

  /** Calls `run` with the number of earlier runs of this kind, and adds its time to theirs. */
  async count(kind: RunKind, run: (earlier: number) => Promise<unknown>): Promise<void> {
    const use = this.#uses[kind]
    const beganMs = performance.now()
    use.running++
    try {
      await run(use.started++)
    } finally {
      use.running--
      use.spentMs += performance.now() - beganMs
    }
  }

  #nextKind({faults, hasRapidRuns}: SearchSpace, rapidWeight: number): RunKind {
    if (!hasRapidRuns) return 'schedule'
    if (faults.length === 0) return 'rapid'
    const {rapid, schedule} = this.#uses
    return expectedMs(rapid) < rapidWeight * expectedMs(schedule) ? 'rapid' : 'schedule'
  }
}

/** Calls that vary need many short runs. */
function rapidWeightOf({callsOf, has}: SearchSpace): number {
  const hasVariedCalls = BUILT_IN_WORKLOAD_NAMES.some(name => has(name) && callsOf(name).length > 0)
  return hasVariedCalls ? RAPID_WEIGHT.withVariedCalls : RAPID_WEIGHT.usual
}

/** The time that the runs so far will have taken when they have all ended. */
function expectedMs({running, spentMs, started}: Use): number {
  const ended = started - running
  return ended > 0 ? (spentMs * started) / ended : running * FIRST_RUN_MS
}
