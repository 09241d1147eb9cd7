// What the traces of a search have shown, for its report.
import type {CrashCoverage} from '../../contracts/crash-search.ts'
import {caveatsOf, usesAio} from './caveats.ts'
import type {Timeline} from './timeline.ts'

export class TraceLog {
  readonly #traced = new Set<string>()
  readonly #untraceable = new Map<string, string>()
  readonly #implied = new Map<string, boolean>()
  readonly #caveats = new Set<string>()
  #usesAio = false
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

  /** Sentences about what the traces leave open. */
  get caveats(): ReadonlySet<string> {
    return this.#caveats
  }

  get usesAio(): boolean {
    return this.#usesAio
  }

  get hasUnobservedFiles(): boolean {
    return this.#hasUnobservedFiles
  }

  /** The smallest extent that the plan of a required trace has. */
  get extent(): CrashCoverage['extent'] {
    return this.#extent
  }

  hasTraced(script: string): boolean {
    return this.#traced.has(script)
  }

  add({script, implied, caveats, disks}: Timeline): void {
    for (const caveat of [...caveats, ...caveatsOf(disks.values())]) this.#caveats.add(caveat)
    this.#usesAio ||= usesAio(disks.values())
    this.#hasUnobservedFiles ||= [...disks.values()].some(disk => disk.unobserved.size > 0)
    this.#traced.add(script)
    this.#untraceable.delete(script)
    for (const [name, hasAppeared] of implied) this.#implied.set(name, hasAppeared || this.#implied.get(name) === true)
  }

  addUntraceable(script: string, why: string): void {
    this.#untraceable.set(script, why)
  }

  addExtent(extent: CrashCoverage['extent']): void {
    if (extent && this.#extent !== 'each kind of state') this.#extent = extent
  }
}
