import type {Index, Term} from '../../../base/ids.ts'
import type {ConfState, Entry} from '../../../protocol/wal/eraftpb.ts'
import {encodePartitionState, type PartitionState} from '../../../protocol/wal/partition-state.ts'
import type {Group} from '../group/group.ts'
import type {AppliedState} from './applied.ts'
import {beginning} from './compact-log.ts'
import type {SegmentContent} from './retention-rule.ts'

/** Above this many states, every second one is dropped, so segments are removed later and in larger groups. */
const STATES_MAX = 64

/** The state at the end of a segment. */
interface AtSegmentEnd {
  index: Index
  term: Term
  confState: ConfState
  state: PartitionState
}

/**
 * Removes segments whose records are below the log start. A log can only start after an entry at which the state is
 * known, so the state is recorded at the end of each segment, and becomes the small snapshot at the new start.
 */
export class Trimming {
  readonly #applied: AppliedState
  readonly #group: () => Group
  /** Is a compaction pending? Other replicas will start their logs with its result, so it must run first. */
  readonly #waits: () => boolean
  #ends: AtSegmentEnd[] = []
  #running = false

  constructor(applied: AppliedState, group: () => Group, waits: () => boolean = () => false) {
    this.#waits = waits
    this.#applied = applied
    this.#group = group
  }

  /** Call before an entry is applied. */
  before(entry: Entry): void {
    const {log} = this.#group()
    if (log.beginsSegment(entry.index)) this.#note(entry.index - 1, log.term(entry.index - 1))
  }

  #note(index: Index, term: Term | string): void {
    if (typeof term !== 'number' || this.#ends[this.#ends.length - 1]?.index === index) return
    const {log, raft} = this.#group()
    const {confState} = raft.status()
    const state = this.#applied.state()
    log.keepState({data: encodePartitionState(state), metadata: {index, term, confState}}, low =>
      this.#applied.batches.table(low, index),
    )
    this.#keep({index, term, confState, state})
  }

  #keep({confState, index, state, term}: AtSegmentEnd): void {
    this.#ends.push({index, term, confState, state})
    if (this.#ends.length > STATES_MAX) this.#ends = this.#ends.filter((_, i) => i % 2 === 1)
  }

  /** Call at startup with the states from the segments' sidecars. */
  resumed(ends: readonly AtSegmentEnd[]): void {
    for (const end of ends) this.#keep(end)
  }

  /** Call when a leader's snapshot has replaced the log. */
  restored(): void {
    this.#ends = []
  }

  /**
   * The content of the segments whose entries are all applied; oldest first. What compactions have kept counts as one.
   */
  segments(): SegmentContent[] {
    const {applied, log} = this.#group()
    const layout = log.segments()
    const {batches, kept, nextOffset} = this.#applied
    const {bytes, maxTimestampMs} = kept
    const found: SegmentContent[] =
      kept.length === 0 ? [] : [{bytes, endOffset: batches.firstOffset ?? nextOffset, maxTimestampMs}]
    for (const [i, {bytes, first}] of layout.entries()) {
      const next = layout[i + 1]?.first ?? log.lastIndex() + 1
      if (next - 1 > applied) break
      found.push({bytes, ...batches.within(first, next, nextOffset)})
    }
    return found
  }

  /** Call when the log start may have moved, after all committed entries at hand were applied. */
  async trim(): Promise<void> {
    const group = this.#group()
    const to = this.#running || group.closed || this.#waits() ? undefined : this.#newestBelowStart(group)
    if (!to) return
    const {confState, index, term} = to
    const state = beginning(to.state, this.#applied.logStartOffset)
    this.#running = true
    const taken = await group.log.compact({data: encodePartitionState(state), metadata: {index, term, confState}})
    this.#running = false
    if (!taken || group.closed) return
    this.#applied.dropped(index)
    this.#ends = this.#ends.filter(end => end.index > index)
    // The log start may have moved on meanwhile.
    return this.trim()
  }

  #newestBelowStart({applied, appliedTerm, log, raft}: Group): AtSegmentEnd | undefined {
    const {batches, logStartOffset, nextOffset} = this.#applied
    if (logStartOffset === nextOffset && batches.length > 0)
      return {index: applied, term: appliedTerm, confState: raft.status().confState, state: this.#applied.state()}
    let found: AtSegmentEnd | undefined
    for (const end of this.#ends)
      if (
        end.state.nextOffset <= logStartOffset &&
        end.index >= log.firstIndex() &&
        !this.#conflictsWithCompaction(end)
      )
        found = end
    return found
  }

  /**
   * This replica may have abandoned a compaction that the others have executed, and may repeat it later. So its log
   * must not start where theirs start with kept records, and must not lose the records that the compaction would keep.
   */
  #conflictsWithCompaction({index, state: {nextOffset}}: AtSegmentEnd): boolean {
    const command = this.#applied.compaction
    if (!command || index > command.index) return false
    return nextOffset > command.logStart || command.passed.some(({offset}) => offset === nextOffset)
  }
}
