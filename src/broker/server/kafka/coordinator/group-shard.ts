import type {Partition} from '../../backend.ts'
import {DecidedRecords} from '../../partition/decided-records.ts'
import type {Group} from './group.ts'
import {readOffsetsRecord} from './records.ts'
import type {Shard} from './shards.ts'

/** The groups of one partition of `__consumer_offsets`. */
export class GroupShard implements Shard {
  readonly groups = new Map<string, Group>()
  readonly #make: (id: string) => Group
  readonly #records: DecidedRecords

  /** `offsetsWait`: transactional offsets wait for the transaction's outcome. */
  constructor(make: (id: string) => Group, offsetsWait = true) {
    this.#make = make
    this.#records = new DecidedRecords((key, value) => this.#replay(key, value), offsetsWait)
  }

  restore(values: ReturnType<Partition['compacted']>['values']): void {
    this.groups.clear()
    for (const {key, value} of values) this.#replay(key, value)
    this.#records.restore([])
  }

  /** Transactional offsets take effect at their commit marker. */
  take(batch: Uint8Array): void {
    this.#records.take(batch)
  }

  #replay(key: Uint8Array, value: Uint8Array | undefined): void {
    const record = readOffsetsRecord(key, value)
    if (!record) return
    const group = this.group(record.group)
    if (record.kind === 'consumer') group.consumer.replay(record.record)
    else if (record.kind === 'group' && record.generation !== undefined)
      group.classic.restore(record.generation, record.protocolType, record.stand)
    else if (record.kind === 'group') group.classic.forget()
    else if (record.value) group.offsets.set(`${record.topic}/${record.partition}`, record.value)
    else group.offsets.delete(`${record.topic}/${record.partition}`)
  }

  /** Creates the group if it does not exist. */
  group(id: string): Group {
    let group = this.groups.get(id)
    if (!group) {
      group = this.#make(id)
      this.groups.set(id, group)
    }
    return group
  }

  /** The partitions, as `orders/0`, for which the group has offsets in open transactions. */
  undecided(groupId: string): Set<string> {
    const topicPartitions = new Set<string>()
    for (const {records} of this.#records.undecided())
      for (const {key, value} of records) {
        const record = readOffsetsRecord(key, value)
        if (record?.kind === 'offset' && record.group === groupId)
          topicPartitions.add(`${record.topic}/${record.partition}`)
      }
    return topicPartitions
  }

  /** Some of these records may no longer be in the log. Earlier markers of their producers do not apply to them. */
  loaded(undecided: ReturnType<Partition['compacted']>['undecided']): void {
    this.#records.restore(undecided)
    for (const [id, group] of this.groups) if (group.idle) this.groups.delete(id)
    for (const group of this.groups.values()) group.resume()
  }

  drop(): void {
    for (const group of this.groups.values()) group.drop()
  }
}
