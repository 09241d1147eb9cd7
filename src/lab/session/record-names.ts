// Decides which write of a session a record in a log comes from.
import {type GroupName, groupName, type Offset} from '../../base/ids.ts'
import type {RecordedOperation} from '../../cluster/supervisor/session/load-record.ts'
import {digestOf} from '../../cluster/supervisor/session/produce-record.ts'
import type {Produced, ProducedWrite} from './produced.ts'

/** In place of a name: the history does not know the record. */
export const UNNAMED = ''
const REPLACEMENT = 'other-record-'

/** What `produce` has sent to one partition. */
interface ProducedLog {
  /** In the order of their invocation. An offset has several writes only after a loss. */
  acknowledged: Map<Offset, ProducedWrite[]>
  /** The digests of the other writes, which may be at any offset. */
  unacknowledged: Set<string>
}

/**
 * A value of a load is unique, and is its own name. A line of `produce` may be anything, even a copy of such a value,
 * so it is identified by its partition, its acknowledged offset and its digest.
 */
export class RecordNames {
  /** Each value of the loads, with its place if it was acknowledged. */
  readonly #loaded = new Map<string, {group: GroupName; offset: Offset} | undefined>()
  readonly #loadedLogs = new Set<GroupName>()
  readonly #produced = new Map<GroupName, ProducedLog>()
  readonly #isIncomplete: boolean
  /** The names of other clients' records at the offsets of `produce`, by place and digest. */
  readonly #replacements = new Map<string, string>()

  constructor(loads: readonly RecordedOperation[], {writes, isIncomplete}: Produced) {
    this.#isIncomplete = isIncomplete
    for (const operation of loads) {
      if (operation.do !== 'send') continue
      const {topic, partition, values, sent} = operation
      const group = groupName(topic, partition)
      this.#loadedLogs.add(group)
      for (const [n, value] of values.entries())
        this.#loaded.set(value, sent.result === 'ok' ? {group, offset: sent.offset + n} : undefined)
    }
    for (const write of writes) this.#add(write)
  }

  of(group: GroupName, offset: Offset, value: string): string {
    const log = this.#produced.get(group)
    const writes = log?.acknowledged.get(offset)
    const digest = writes && digestOf(value)
    // If equal lines were acknowledged at one offset, the earlier ones are lost.
    const write = writes?.findLast(one => one.digest === digest)
    if (write) return write.name
    if (this.#isOfLoad(group, offset, value)) return value
    if (!writes) return UNNAMED
    // Without this record, the reader would seem to have skipped the offset.
    const key = `${group} ${offset} ${digest}`
    const name = this.#replacements.get(key) ?? `${REPLACEMENT}${this.#replacements.size + 1}`
    this.#replacements.set(key, name)
    return name
  }

  /** The acknowledged writes of `produce`, by offset. */
  producedIn(group: GroupName): ReadonlyMap<Offset, readonly ProducedWrite[]> {
    return this.#produced.get(group)?.acknowledged ?? new Map()
  }

  hasLoadIn(group: GroupName): boolean {
    return this.#loadedLogs.has(group)
  }

  #isOfLoad(group: GroupName, offset: Offset, value: string): boolean {
    if (!this.#loaded.has(value)) return false
    const place = this.#loaded.get(value)
    if (place?.group === group && place.offset === offset) return true
    // Elsewhere it may be a copy that `produce` has written.
    return !this.#isIncomplete && !this.#produced.get(group)?.unacknowledged.has(digestOf(value))
  }

  #add(write: ProducedWrite): void {
    const {topic, partition, acknowledged, digest} = write
    const group = groupName(topic, partition)
    const log: ProducedLog = this.#produced.get(group) ?? {acknowledged: new Map(), unacknowledged: new Set()}
    this.#produced.set(group, log)
    if (!acknowledged) log.unacknowledged.add(digest)
    else log.acknowledged.set(acknowledged.offset, [...(log.acknowledged.get(acknowledged.offset) ?? []), write])
  }
}

export function isNamed(name: string): boolean {
  return name !== UNNAMED
}

/** Does this name stand for another client's record at an offset at which `produce` has written? */
export function isReplacement(name: string): boolean {
  return name.startsWith(REPLACEMENT)
}
