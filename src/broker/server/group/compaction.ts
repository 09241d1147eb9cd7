import type {Index, Term} from '../../../base/ids.ts'
import type {Snapshot} from '../../../protocol/wal/eraftpb.ts'
import type {RawNode} from '../../raft/types.ts'
import type {GroupLog} from '../../wal/types.ts'
import type {GroupRules} from './rules.ts'

/**
 * A snapshot is delayed by this fraction of the interval, so that slightly lagging followers still find their entries
 * in the log.
 */
const WAITS = 4

/** The part of a group that its compaction uses. */
interface Compacted {
  readonly applied: Index
  readonly appliedTerm: Term
  readonly closed: boolean
  readonly raft: Pick<RawNode, 'status'>
  readonly log: Pick<GroupLog, 'firstIndex' | 'compact'>
  readonly machine: {snapshot(): Uint8Array; dropped(index: Index): void}
}

/**
 * Keeps a group's log short. It takes a snapshot every `interval` applied entries, and truncates the log to it a
 * quarter of an interval later. Until then the snapshot is only in memory, and a crash loses no data.
 */
export class Compaction {
  readonly #group: Compacted
  readonly #interval: number
  readonly #of: GroupRules['snapshotOf']
  #taken: Snapshot | undefined
  #running = false

  constructor(group: Compacted, interval: number, of: GroupRules['snapshotOf']) {
    this.#of = of
    this.#group = group
    this.#interval = interval
  }

  /** Call when the group has applied something. */
  applied(): void {
    const {applied, appliedTerm, log, machine, raft} = this.#group
    if (this.#running) return
    if (!this.#taken) {
      if (applied - (log.firstIndex() - 1) < this.#interval) return
      const {confState} = raft.status()
      this.#taken = {data: this.#of(machine.snapshot()), metadata: {index: applied, term: appliedTerm, confState}}
    }
    if (applied >= this.#taken.metadata.index + Math.floor(this.#interval / WAITS)) void this.#compact(this.#taken)
  }

  /** Call when a leader's snapshot was installed. */
  installed(): void {
    this.#taken = undefined
  }

  async #compact(snapshot: Snapshot): Promise<void> {
    const {log, machine} = this.#group
    this.#running = true
    this.#taken = undefined
    const taken = await log.compact(snapshot)
    this.#running = false
    if (taken && !this.#group.closed) machine.dropped(snapshot.metadata.index)
  }
}
