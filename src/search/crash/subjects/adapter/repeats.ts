// Decides how long the open-ended parts of a script are. That depends on the trace, and never on a clock.
import type {TracedDirectory} from '../directory/traced-directory.ts'
import type {AdapterTimeline} from './adapter-timeline.ts'

/** A store that rewrites all its data for each request would fill the memory. Its script ends at these trace sizes. */
const TRACED_BYTES_MAX = {ofWrites: 48_000_000, ofWideRequests: 16_000_000}
/** New sites are looked for after so many steps. */
const STRIDE = 10
const STEPS_AFTER_ERROR = 12
/** With fewer files, no crash lies between two deletions that have another one before or after them. */
const SEVERAL_FILES = 3
const ROUNDS_MIN = 2

export class Repeats {
  readonly #counts: number[]
  readonly #directory: TracedDirectory
  readonly #source: AdapterTimeline | undefined
  #stepsAfterError = 0

  /** `source`: the run that this one repeats. It then makes as many steps, but ends soon after an injected error. */
  constructor(timeline: AdapterTimeline, directory: TracedDirectory, source: AdapterTimeline | undefined) {
    this.#counts = timeline.repeats
    this.#directory = directory
    this.#source = source
  }

  /** Repeats `step` until the sum of its results is twice that at the last new site, within these limits. */
  async whileSitesAreNew({min, max}: {min: number; max: number}, step: () => Promise<number>): Promise<void> {
    const nth = this.#counts.push(0) - 1
    let sum = 0
    let sumAtNewSite = 0
    let {sites} = this.#progress()
    for (let isDone = false; !isDone; ) {
      sum += await step()
      const steps = ++this.#counts[nth]
      if (this.#source) {
        const hasMetFault = this.#directory.hasMetFault
        isDone = hasMetFault ? ++this.#stepsAfterError >= STEPS_AFTER_ERROR : steps >= this.#source.repeats[nth]
      } else if (steps % STRIDE === 0) {
        const progress = this.#progress()
        if (progress.sites > sites) sumAtNewSite = sum
        sites = progress.sites
        isDone = progress.bytes > TRACED_BYTES_MAX.ofWrites || sum >= Math.min(max, Math.max(min, 2 * sumAtNewSite))
      }
    }
  }

  /** Makes a round with each reach, until one returns that it has removed several files. */
  async untilSeveralFiles(reaches: readonly number[], round: (reach: number) => Promise<number>): Promise<void> {
    const nth = this.#counts.push(0) - 1
    const bytesMax = this.#progress().bytes + TRACED_BYTES_MAX.ofWideRequests
    for (const reach of reaches.slice(0, this.#source?.repeats[nth])) {
      if (this.#directory.hasMetFault) return
      const files = await round(reach)
      const isEnough = ++this.#counts[nth] >= ROUNDS_MIN && files >= SEVERAL_FILES
      if (isEnough || this.#progress().bytes > bytesMax) return
    }
  }

  /** Returns the number of files that the work has deleted or truncated. */
  async filesRemovedBy(work: () => Promise<void>): Promise<number> {
    const before = this.#progress().removals
    await work()
    return this.#progress().removals - before
  }

  /** A run that repeats another one decides nothing, so it saves the time to read its trace. */
  #progress(): ReturnType<TracedDirectory['progress']> {
    return this.#source ? {sites: 0, removals: 0, bytes: 0} : this.#directory.progress()
  }
}
