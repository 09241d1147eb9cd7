import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import type {DecodedRecord} from '../../../protocol/kafka/decoded-records.ts'
import type {ConfigRecord} from '../../../protocol/kafka/generated/config-record.ts'
import type {PartitionChangeRecord} from '../../../protocol/kafka/generated/partition-change-record.ts'
import type {RegisterBrokerRecord} from '../../../protocol/kafka/generated/register-broker-record.ts'
import type {TopicRecord} from '../../../protocol/kafka/generated/topic-record.ts'
import type {VotersRecord} from '../../../protocol/kafka/generated/voters-record.ts'
import {LogFile, lastOffsetOf} from './log-file.ts'
import {offsetInName} from './names.ts'
import {type Folder, latestSnapshot, segmentsOf} from './volume.ts'

interface Assignment {
  replicas: number[]
  /** The log directory ID of each replica. Empty before Kafka 3.7. */
  directories: string[]
}

/** The topics of a cluster according to one node's metadata log. */
export class MetadataImage {
  /** Topic IDs by topic name. */
  readonly topicIds = new Map<string, string>()
  readonly deletedIds = new Set<string>()
  /** The nodes that have registered a directory, by its ID. */
  readonly owners = new Map<string, Set<number>>()
  readonly #assignments = new Map<string, Assignment>()
  readonly #settings = new Map<string, string[]>()
  #compactsByDefault = false

  assignment(topic: string, partition: number): Assignment | undefined {
    const id = this.topicIds.get(topic)
    return id === undefined || this.deletedIds.has(id) ? undefined : this.#assignments.get(`${id} ${partition}`)
  }

  /** Was compaction enabled at any time? A default in `server.properties` is not visible here. */
  wasCompacted(topic: string): boolean {
    return this.#compactsByDefault || this.valuesOf(topic, 'cleanup.policy').some(value => value.includes('compact'))
  }

  /** The values that a setting of the topic has had since the snapshot. */
  valuesOf(topic: string, name: string): readonly string[] {
    return this.#settings.get(`${topic} ${name}`) ?? []
  }

  apply({type, fields}: DecodedRecord): void {
    if (type === 'TopicRecord') {
      const {name, topicId} = fields as TopicRecord
      this.topicIds.set(name, topicId)
    } else if (type === 'RemoveTopicRecord') this.deletedIds.add((fields as TopicRecord).topicId)
    else if (type === 'PartitionRecord' || type === 'PartitionChangeRecord') {
      const {topicId, partitionId, replicas, directories} = fields as PartitionChangeRecord
      const before = this.#assignments.get(`${topicId} ${partitionId}`)
      this.#assignments.set(`${topicId} ${partitionId}`, {
        replicas: replicas ?? before?.replicas ?? [],
        directories: directories ?? before?.directories ?? [],
      })
    } else if (type === 'RegisterBrokerRecord') {
      const {brokerId, logDirs} = fields as RegisterBrokerRecord
      for (const directory of logDirs) this.#addOwner(directory, brokerId)
    } else if (type === 'KRaftVoters') {
      for (const {voterId, voterDirectoryId} of (fields as VotersRecord).voters)
        this.#addOwner(voterDirectoryId, voterId)
    } else if (type === 'ConfigRecord') {
      const {name, resourceName, value} = fields as ConfigRecord
      if (!value) return
      const values = this.valuesOf(resourceName, name)
      if (!values.includes(value)) this.#settings.set(`${resourceName} ${name}`, [...values, value])
      if (name === 'log.cleanup.policy' && value.includes('compact')) this.#compactsByDefault = true
    }
  }

  #addOwner(directoryId: string, nodeId: number): void {
    this.owners.set(directoryId, (this.owners.get(directoryId) ?? new Set<number>()).add(nodeId))
  }
}

/** Replays the latest snapshot and the log after it. Undefined if any of that is missing or cannot be decoded. */
export async function readMetadataImage(files: ReadOnlyFiles, folder: Folder): Promise<MetadataImage | undefined> {
  const image = new MetadataImage()
  const snapshot = latestSnapshot(folder)
  let next = snapshot ? offsetInName(snapshot.name) : 0
  const all = segmentsOf(files, folder)
  const segments = all.filter((_, i) => i === all.length - 1 || offsetInName(all[i + 1].name) > next)
  for (const entry of snapshot ? [snapshot, ...segments] : segments) {
    const log = new LogFile(files, entry)
    let lastType: string | undefined
    for (const seen of log.batches()) {
      if (seen.seen === 'invalid') {
        if (seen.end && entry === segments.at(-1)) break
        return undefined
      }
      if (entry !== snapshot) {
        if (lastOffsetOf(seen.header) < next) continue
        if (seen.header.baseOffset > next) return undefined
        next = lastOffsetOf(seen.header) + 1
      }
      const {records, why} = await log.records(seen, 'metadata')
      if (why || records.some(record => record.why)) return undefined
      for (const record of records) image.apply(record)
      lastType = records.at(-1)?.type
    }
    if (entry === snapshot && lastType !== 'SnapshotFooter') return undefined
  }
  return next > 0 ? image : undefined
}
