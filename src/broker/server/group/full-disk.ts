import type {GroupName} from '../../../base/ids.ts'
import type {Clock} from '../../../base/io/ports.ts'

/** What FullDisk uses of its node. */
export interface FullDiskHost {
  clock: Clock
  /** How long (ms) the transfer of a leadership may take. */
  handOverMs: number
  groups(): Iterable<{handOver(): boolean}>
  /** Called when the first log waits for free space (true), and when none does any more (false). */
  changed(full: boolean): void
}

/**
 * Tracks the logs of this node that wait for free space. While there are any, it keeps transferring every leadership to
 * members that can write: an election may bring one back, and some groups have no other candidate at first.
 */
export class FullDisk {
  readonly #host: FullDiskHost
  readonly #waiting = new Set<GroupName>()

  constructor(host: FullDiskHost) {
    this.#host = host
  }

  setFull(group: GroupName, full: boolean): void {
    const before = this.#waiting.size > 0
    if (full) this.#waiting.add(group)
    else this.#waiting.delete(group)
    const now = this.#waiting.size > 0
    if (now === before) return
    this.#host.changed(now)
    if (now) this.#transferAll()
  }

  #transferAll(): void {
    if (this.#waiting.size === 0) return
    for (const group of this.#host.groups()) group.handOver()
    this.#host.clock.after(this.#host.handOverMs, () => this.#transferAll())
  }
}
