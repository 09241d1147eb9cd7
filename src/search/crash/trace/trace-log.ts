// What the traces of a search have shown, for its report.
import type {CrashCoverage} from '../../../base/contracts/crash-search.ts'
import type {Limit, LimitId} from '../../../base/contracts/limits.ts'
import {limitsOf} from './limits.ts'
import type {Timeline} from './timeline.ts'

export class TraceLog {
  readonly #traced = new Set<string>()
  readonly #untraceable = new Map<string, string>()
  readonly #implied = new Map<string, boolean>()
  readonly #caveats = new Set<string>()
  readonly #limits = new Map<LimitId, Limit>()
  #hasUnobservedFiles = false
  #extent: CrashCoverage['extent']

  /** For each script that could not be traced, the reason. */
  get untraceable(): ReadonlyMap<string, string> {
    return this.#untraceable
  }

  /** The kinds of operation that the program is expected to make, and that no trace has had. */
  get absent(): string[] {
    return [...this.#implied].flatMap(([name, hasAppeared]) => (hasAppeared ? [] : name))
  }

  /** Observations that do not limit the verdict. */
  get caveats(): ReadonlySet<string> {
    return this.#caveats
  }

  /** What the traces leave untested. Of each kind, it is the first that was seen. */
  get limits(): Limit[] {
    return [...this.#limits.values()]
  }

  get usesAio(): boolean {
    return this.#limits.has('aio-errors')
  }

  get hasUnobservedFiles(): boolean {
    return this.#hasUnobservedFiles
  }

  /** The smallest extent that the plan of a required trace has. No plan has the crashes between mapped writes. */
  get extent(): CrashCoverage['extent'] {
    return this.#extent && this.#limits.has('mapped-writes') ? 'each kind of state' : this.#extent
  }

  hasTraced(script: string): boolean {
    return this.#traced.has(script)
  }

  add({script, implied, caveats, disks}: Timeline): void {
    for (const caveat of caveats) this.#caveats.add(caveat)
    this.#hasUnobservedFiles ||= [...disks.values()].some(disk => disk.unobserved.size > 0)
    this.#traced.add(script)
    this.#untraceable.delete(script)
    for (const [name, hasAppeared] of implied) this.#implied.set(name, hasAppeared || this.#implied.get(name) === true)
  }

  /** Takes any trace, also that of a recovery or of a run with an error. */
  addLimitsOf({limits, disks}: Timeline): void {
    for (const limit of [...limits, ...limitsOf(disks.values())])
      if (!this.#limits.has(limit.id)) this.#limits.set(limit.id, limit)
  }

  addUntraceable(script: string, why: string): void {
    this.#untraceable.set(script, why)
  }

  addExtent(extent: CrashCoverage['extent']): void {
    if (extent && this.#extent !== 'each kind of state') this.#extent = extent
  }
}
