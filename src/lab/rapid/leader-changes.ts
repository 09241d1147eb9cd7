// Decides which leader changes count as work: those whose writes were read, in a cluster that also commits.
import type {LogRecording} from '../../checks/raft/recording.ts'

/** After so many leader changes without an acknowledged write, the cluster must show that it still commits. */
const WITHOUT_COMMIT = {beforeRestart: 3, whileWriting: 5}

interface LeaderChange {
  atMs: number
  /** Its step has kept the writes from the new leader on purpose. */
  lackedWrites: boolean
}

export class LeaderChanges {
  readonly #all: LeaderChange[] = []
  /** The cluster has been healed at this time, and has then been required to commit. */
  #recoveredMs = -Infinity

  add(change: LeaderChange): void {
    this.#all.push(change)
  }

  recovered(atMs: number): void {
    this.#recoveredMs = atMs
  }

  get seen(): number {
    return this.#all.length
  }

  /** Those of an incident in progress are expected to be read. */
  readIn(recordings: readonly LogRecording[]): number {
    const isUnread = ({atMs}: LeaderChange): boolean =>
      recordings.some(({toMs, unreadMs}) => toMs < atMs && atMs <= toMs + unreadMs)
    return this.#all.filter(change => !isUnread(change)).length
  }

  /**
   * Must the faults pause for a recovery? A restart repairs much of what keeps a cluster from committing, and so would
   * hide it. `acknowledgedMs`: when the newest acknowledged write was sent.
   */
  needsRecovery(acknowledgedMs: number, {isBeforeRestart}: {isBeforeRestart: boolean}): boolean {
    const idle = this.#all.filter(({atMs}) => atMs > Math.max(acknowledgedMs, this.#recoveredMs))
    if (isBeforeRestart && idle.length >= WITHOUT_COMMIT.beforeRestart) return true
    return idle.filter(({lackedWrites}) => !lackedWrites).length >= WITHOUT_COMMIT.whileWriting
  }
}
