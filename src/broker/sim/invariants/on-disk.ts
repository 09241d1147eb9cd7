import {EMPTY, fromUtf8} from '../../../base/bytes.ts'
import {type Index, splitGroupName, type Term} from '../../../base/ids.ts'
import {TAG_BATCH} from '../../../engines/wal/batches.ts'
import {iterateRecords} from '../../../protocol/kafka/record-batch.ts'
import type {ConfChangeV2, HardState} from '../../../protocol/wal/eraftpb.ts'
import {type GroupIdentity, idOf, nameOf, topicIdOn, topicKey} from '../group-identity.ts'
import type {Machine} from '../machine.ts'
import {notHeld} from './full-pass.ts'
import type {Known} from './known.ts'
import {type LogMirror, WalMirror, type WrittenEntry} from './wal-mirror.ts'

/** What must hold for everything that a node writes to its disk; decoded from the bytes. */
export class OnDisk {
  readonly #known: Known

  constructor(known: Known) {
    this.#known = known
    for (const machine of known.machines) {
      const events = {
        written: (log: LogMirror, entry: WrittenEntry) => this.#written(machine, log, entry),
        overwritten: (group: GroupIdentity, from: Index) => this.#overwritten(machine, group, from),
        rotated: () => known.count('rotated'),
        synced: (group: GroupIdentity, m: LogMirror, states: readonly HardState[]) =>
          this.#synced(machine, group, m, states),
      }
      const mirror = new WalMirror(events, topic => topicIdOn(machine.disk, topic))
      machine.disk.watcher = mirror
      known.mirrors.set(machine.id, mirror)
    }
  }

  /**
   * Log matching: on all nodes that ever wrote it, the entry with a given index and term is the same, and follows the
   * same entry.
   */
  #written(machine: Machine, log: LogMirror, entry: WrittenEntry): void {
    const {group, written} = log
    const {index, crc, change} = entry
    if (entry.tag === TAG_BATCH && this.#known.again.size > 0) this.#recordsWritten(machine, group, entry.data)
    const term = written.term(index) as Term
    const before = written.term(index - 1)
    if (change) this.#changeWritten(machine, log, index, term, change)
    const {entries, committed} = this.#known.truth(group)
    const key = `${index} ${term}`
    const known = entries.get(key)
    if (!known) entries.set(key, {crc, before})
    else if (known.crc !== crc)
      this.#known.fail('logs-match', `n${machine.id} writes a different entry ${index} of term ${term} of ${group}`)
    else if (known.before !== undefined && before !== undefined && known.before !== before)
      this.#known.fail(
        'logs-match',
        `n${machine.id} writes entry ${index} of term ${term} of ${group} after one of term ${before}, others have it after term ${known.before}`,
      )
    const is = committed[index]
    if (is !== undefined && is !== term && this.#appliedBy(machine, group) >= index)
      this.#known.fail(
        'commit-monotonic',
        `n${machine.id} overwrites entry ${index} of ${group}, committed in term ${is}, by term ${term}`,
      )
  }

  #appliedBy(machine: Machine, group: GroupIdentity): Index {
    return this.#known.open(machine, group)?.applied ?? 0
  }

  /** Committed entries stay on the disks of a majority, even while a log is being overwritten. */
  #overwritten(machine: Machine, group: GroupIdentity, from: Index): void {
    this.#known.count('overwrote entries')
    if (this.#known.isDeleted(group)) return
    const short = notHeld({mirrors: this.#known.mirrors, bad: this.#known.bad}, group, this.#known.truth(group), from)
    if (short)
      this.#known.fail(
        'acknowledged-on-quorum',
        `n${machine.id} overwrites its log of ${group} from entry ${from} on: ${short}`,
      )
  }

  /**
   * Thesis 4.1: a leader begins a change only when it has applied every earlier one, and everything before its term is
   * committed.
   */
  #changeWritten(machine: Machine, {group, written}: LogMirror, index: Index, term: Term, change: ConfChangeV2): void {
    const {configurations} = this.#known.truth(group)
    configurations.wrote(index, term, change)
    this.#known.count('members changed')
    const here = this.#known.open(machine, group)
    if (here?.raft.role !== 'leader' || here.raft.term !== term) return
    for (let at = here.applied + 1; at < index; at++)
      if (configurations.isChange(at, written.term(at)))
        this.#known.fail(
          'same-members',
          `n${machine.id} leads ${group} and begins change ${index}; change ${at} is not applied yet`,
        )
    let first = index
    while (first > written.base + 1 && written.term(first - 1) === term) first--
    if (here.raft.commit < first - 1)
      this.#known.fail(
        'same-members',
        `n${machine.id} leads ${group} and begins change ${index}; entries before its term ${term} (up to ${first - 1}) are committed only up to ${here.raft.commit}`,
      )
  }

  /** These clients send a record only once, so it can only be in one topic. */
  #recordsWritten(machine: Machine, group: GroupIdentity, batch: Uint8Array): void {
    const {topic} = splitGroupName(nameOf(group))
    if (!this.#known.again.has(topic)) return
    const key = topicKey(topic, idOf(group))
    for (const {value} of iterateRecords(batch)) {
      const text = fromUtf8(value ?? EMPTY)
      const to = this.#known.writtenTo.get(text)
      if (!to) this.#known.writtenTo.set(text, new Set([key]))
      else if (!to.has(key)) {
        this.#known.fail(
          'no-duplicate',
          `n${machine.id} writes ${text} to the log of ${key}; it was sent once, and is in that of ${[...to]}`,
        )
        to.add(key)
      }
    }
  }

  #synced(machine: Machine, group: GroupIdentity, mirror: LogMirror, states: readonly HardState[]): void {
    let before = mirror.hardState
    const promised = this.#known.truth(group).promised.get(`${machine.id}.${machine.disks}`) ?? 0
    for (const state of states) {
      if (state.term < promised)
        this.#known.fail(
          'term-monotonic',
          `n${machine.id} ${group}: the synced term is ${state.term}, but it had responded to another node in term ${promised}`,
        )
      if (state.term < before.term)
        this.#known.fail(
          'term-monotonic',
          `n${machine.id} ${group}: the synced term decreases from ${before.term} to ${state.term}`,
        )
      else if (state.term === before.term && before.vote !== 0 && state.vote !== before.vote)
        this.#known.fail(
          'one-vote-per-term',
          `n${machine.id} ${group}: in term ${state.term} the synced vote changes from ${before.vote} to ${state.vote}`,
        )
      if (state.commit < before.commit)
        this.#known.fail(
          'commit-monotonic',
          `n${machine.id} ${group}: the synced commit decreases from ${before.commit} to ${state.commit}`,
        )
      if (state.vote !== 0) this.#known.vote(machine, group, state.term, state.vote, 'synced')
      else if (this.#known.truth(group).asked.has(`${machine.id}.${machine.incarnations} ${state.term}`))
        this.#known.fail(
          'one-vote-per-term',
          `n${machine.id} campaigns in ${group} in term ${state.term}, and stores no vote for itself`,
        )
      before = state
    }
  }
}
