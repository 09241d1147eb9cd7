// Kafka does not notice that metadata records are missing, until a later record refers to something that they created.

import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import type {DecodedRecord} from '../../../../protocol/kafka/decoded-records.ts'
import {LogFile, lastOffsetOf} from '../log-file.ts'
import {offsetInName} from '../names.ts'
import {type Entry, type Folder, latestSnapshot, segmentsOf} from '../volume.ts'

type Fields = Record<string, string | number | undefined>

interface Rule {
  /** What must exist, and what the record then creates or removes. */
  needs?(fields: Fields): string
  creates?(fields: Fields): string
  removes?: true
}

const topic = ({topicId}: Fields): string => `topic ${topicId}`
const partition = ({topicId, partitionId}: Fields): string => `partition ${partitionId} of topic ${topicId}`
const broker = ({brokerId, id, brokerEpoch, epoch}: Fields): string =>
  `broker ${brokerId ?? id} in epoch ${brokerEpoch ?? epoch}`
const acl = ({id}: Fields): string => `ACL ${id}`
const METADATA_VERSION = 'feature metadata.version'

/** The checks of the controller's `replay` methods. */
const RULES: Readonly<Record<string, Rule>> = {
  FeatureLevelRecord: {creates: ({name}) => `feature ${name}`},
  TopicRecord: {creates: topic},
  RemoveTopicRecord: {needs: topic, removes: true},
  PartitionRecord: {needs: topic, creates: partition},
  PartitionChangeRecord: {needs: partition},
  RegisterBrokerRecord: {creates: broker},
  BrokerRegistrationChangeRecord: {needs: broker},
  FenceBrokerRecord: {needs: broker},
  UnfenceBrokerRecord: {needs: broker},
  UnregisterBrokerRecord: {needs: broker, removes: true},
  AccessControlEntryRecord: {creates: acl},
  RemoveAccessControlEntryRecord: {needs: acl, removes: true},
}

/** Why Kafka cannot apply what is left of the latest snapshot and the log after it. Undefined: it can. */
export async function replayFailure(
  files: ReadOnlyFiles,
  folder: Folder,
  skipsDamage = false,
): Promise<string | undefined> {
  const existing = new Set<string>()
  const topicIds = new Map<Fields['name'], string>()
  for await (const {type = '', fields, offset} of loadedRecords(files, folder, skipsDamage)) {
    const rule: Rule | undefined = RULES[type]
    const needed = rule?.needs?.(fields as Fields)
    if (needed && !existing.has(needed)) return `the ${type} at offset ${offset} refers to ${needed}, which is missing`
    if (needed && rule.removes) existing.delete(needed)
    if (type === 'TopicRecord') {
      const {name} = fields as Fields
      if (existing.has(topicIds.get(name) ?? '')) return `topic ${name} is created again at offset ${offset}`
      topicIds.set(name, topic(fields as Fields))
    }
    if (rule?.creates) existing.add(rule.creates(fields as Fields))
  }
  const isNew = existing.size === 0 && offsetInName(latestSnapshot(folder)?.name ?? '') === 0
  return isNew || existing.has(METADATA_VERSION) ? undefined : 'the record of metadata.version is missing'
}

/** Kafka reads the snapshot up to its first invalid batch, and truncates the log at its first. */
export async function* loadedRecords(
  files: ReadOnlyFiles,
  folder: Folder,
  skipsDamage: boolean,
): AsyncGenerator<DecodedRecord> {
  const snapshot = latestSnapshot(folder)
  async function* recordsOf(entry: Entry, from: number): AsyncGenerator<DecodedRecord, boolean> {
    const log = new LogFile(files, entry)
    for (const seen of log.batches()) {
      if (seen.seen === 'invalid' && skipsDamage && entry !== snapshot) continue
      if (seen.seen === 'invalid') return false
      if (lastOffsetOf(seen.header) >= from) yield* (await log.records(seen, 'metadata')).records.filter(r => r.fields)
    }
    return true
  }
  const covered = offsetInName(snapshot?.name ?? '')
  // The snapshot at offset 0 has the records with which the first leader begins the log.
  if (snapshot && covered > 0) yield* recordsOf(snapshot, 0)
  for (const segment of segmentsOf(files, folder)) if (!(yield* recordsOf(segment, covered))) return
}
