// Makes concurrent requests arrive while the first one is in its sync, so that they form the next group of a commit.
import {readdirSync} from 'node:fs'
import {kernelText} from '../../../../base/io/node/kernel-text.ts'
import {childrenByProc, processTree} from '../../../../base/io/node/process-tree.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import type {TracedDirectory} from '../directory/traced-directory.ts'
import type {ShellPeer} from '../directory/traced-shell.ts'

/** The time for the first request to reach its sync, and for the others to get as far as they can without it. */
const WAIT = {withinMs: 200, everyMs: 1}

export interface ConcurrentRequests {
  sendFirst(): void
  /** The first request has ended, or the adapter has. */
  hasEnded(): boolean
  sendOthers(): void
}

export class Overlap {
  readonly #directory: TracedDirectory
  readonly #peer: ShellPeer
  #pids: number[] | undefined

  constructor(directory: TracedDirectory, peer: ShellPeer) {
    this.#directory = directory
    this.#peer = peer
  }

  /** If the first request makes no sync, the others overlap only with each other. */
  async send({sendFirst, hasEnded, sendOthers}: ConcurrentRequests): Promise<void> {
    const sync = this.#directory.holdNextSync()
    try {
      sendFirst()
      await timeoutClock.until(() => sync.hasBegun() || hasEnded(), WAIT)
      sendOthers()
      // The threads are not listed at one instant, so a single look could miss that one has woken another.
      if (sync.hasBegun()) await timeoutClock.until(() => this.#isWaiting() && this.#isWaiting(), WAIT)
    } finally {
      sync.release()
    }
  }

  /** Says whether the adapter has all its input, and each of its threads sleeps, apart from the one in the sync. */
  #isWaiting(): boolean {
    if (this.#peer.input.writableLength > 0) return false
    this.#pids ??= processTree(this.#peer.pid, childrenByProc())
    const states = this.#pids.flatMap(threadStatesOf)
    return !states.some(state => state === 'R' || state === 'D') && states.filter(state => state === 't').length <= 1
  }
}

/** As in `ps`: `R` and `D` are busy, and `t` is stopped by the tracer. A process that has exited has none. */
function threadStatesOf(pid: number): string[] {
  try {
    const stats = readdirSync(`/proc/${pid}/task`).map(thread => kernelText(`/proc/${pid}/task/${thread}/stat`))
    return stats.map(stat => stat.charAt(stat.lastIndexOf(')') + 2))
  } catch {
    return []
  }
}
