// Divides the jobs of a search between drawn schedules and rapid faults. Each kind has its own sequence of seeds, so a
// schedule does not depend on how many rapid runs came before it.
import type {SearchSpace} from './space.ts'

export type RunKind = 'schedule' | 'rapid'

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
  async next(space: SearchSpace, run: (kind: RunKind, earlier: number) => Promise<void>): Promise<void> {
    const kind = this.#nextKind(space)
    const use = this.#uses[kind]
    const beganMs = performance.now()
    use.running++
    try {
      await run(kind, use.started++)
    } finally {
      use.running--
      use.spentMs += performance.now() - beganMs
    }
  }

  #nextKind({faults, hasRapidRuns}: SearchSpace): RunKind {
    if (!hasRapidRuns) return 'schedule'
    if (faults.length === 0) return 'rapid'
    const {rapid, schedule} = this.#uses
    if (rapid.running !== schedule.running) return rapid.running < schedule.running ? 'rapid' : 'schedule'
    return rapid.spentMs < schedule.spentMs ? 'rapid' : 'schedule'
  }
}
