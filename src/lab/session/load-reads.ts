// Fits the reads of the loads into a history that also has the writes of `produce`.
import {type GroupName, groupName, type Offset} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import type {RecordedOperation} from '../../cluster/supervisor/session/load-record.ts'
import type {RecordNames} from './record-names.ts'

type Read = Extract<RecordedOperation, {do: 'read'}>
type Part = Pick<Read, 'from' | 'next' | 'records'> & {reassigned?: true}

/**
 * A load records only the values of loads. Its reads say nothing about the offsets of `produce`, which would count as
 * skipped or lost. So a read is divided at those offsets, and its reader seeks to the part after them.
 */
export class LoadReads {
  readonly #names: RecordNames
  readonly #producedOffsets = new Map<GroupName, Offset[]>()
  /** For each reader, the number of those offsets below its last record. */
  readonly #passed = new Map<string, number>()

  constructor(names: RecordNames) {
    this.#names = names
  }

  /** Call it in the order of the reads. */
  partsOf({process, topic, partition, from, next, records: all}: Read): Part[] {
    const group = groupName(topic, partition)
    const records = all.filter(({offset, value}) => this.#names.of(group, offset, value) === value)
    const produced = this.#offsetsIn(group)
    if (produced.length === 0) return [{from, next, records}]
    const reader = `${process} ${group}`
    const parts: Part[] = []
    for (const record of records) {
      const passed = partitionPoint(produced, offset => offset < record.offset)
      const seeks = passed > (this.#passed.get(reader) ?? passed)
      this.#passed.set(reader, passed)
      if (seeks || parts.length === 0) {
        const start = Math.max(from, (produced[passed - 1] ?? -1) + 1)
        const end = Math.min(next, produced[passed] ?? Infinity)
        parts.push({from: start, next: end, records: [], ...(seeks && {reassigned: true})})
      }
      const part = parts[parts.length - 1]
      part.records.push(record)
      part.next = Math.max(part.next, record.offset + 1)
    }
    return parts
  }

  #offsetsIn(group: GroupName): Offset[] {
    const offsets = this.#producedOffsets.get(group) ?? [...this.#names.producedIn(group).keys()].sort((a, b) => a - b)
    this.#producedOffsets.set(group, offsets)
    return offsets
  }
}
