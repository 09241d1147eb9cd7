// What a metadata log shows despite its damage.
import {join} from 'node:path'
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import type {LeaderChangeMessage} from '../../../../protocol/kafka/generated/leader-change-message.ts'
import type {PartitionRecord} from '../../../../protocol/kafka/generated/partition-record.ts'
import type {RegisterBrokerRecord} from '../../../../protocol/kafka/generated/register-broker-record.ts'
import type {TopicRecord} from '../../../../protocol/kafka/generated/topic-record.ts'
import type {VotersRecord} from '../../../../protocol/kafka/generated/voters-record.ts'
import {readQuorumState} from '../files.ts'
import {ifValid} from '../log-dir.ts'
import {LogFile} from '../log-file.ts'
import {type Folder, segmentsOf} from '../volume.ts'
import {loadedRecords, replayFailure} from './metadata-replay.ts'

const OF_VOTERS = ['LeaderChange', 'KRaftVoters']

export interface MetadataSurvey {
  voters?: number[]
  /** The IDs of the directories that each broker has registered last. */
  directories: Map<number, string[]>
  /** During a migration, these have a metadata log, but still use ZooKeeper. */
  zooKeeperBrokers: Set<number>
  /** The topic IDs and replicas of the partitions that the valid records create, by names such as `orders-0`. */
  partitions: Map<string, {topicId: string; replicas: number[]}>
  /** Kafka can apply those records. */
  isReplayable: boolean
}

/** With `skipsDamage`, the log is read as if its invalid bytes had been cut out. */
export async function surveyMetadata(
  files: ReadOnlyFiles,
  folder: Folder,
  skipsDamage: boolean,
): Promise<MetadataSurvey> {
  const isReplayable = (await replayFailure(files, folder, skipsDamage)) === undefined
  const survey: MetadataSurvey = {
    directories: new Map(),
    zooKeeperBrokers: new Set(),
    partitions: new Map(),
    isReplayable,
  }
  const topics = new Map<string, string>()
  for await (const {type, fields} of loadedRecords(files, folder, skipsDamage))
    if (OF_VOTERS.includes(type ?? '')) survey.voters = voterIds(fields)
    else if (type === 'RegisterBrokerRecord') {
      const {brokerId, logDirs, isMigratingZkBroker} = fields as RegisterBrokerRecord
      survey.directories.set(brokerId, logDirs)
      if (isMigratingZkBroker) survey.zooKeeperBrokers.add(brokerId)
      else survey.zooKeeperBrokers.delete(brokerId)
    } else if (type === 'TopicRecord') topics.set((fields as TopicRecord).topicId, (fields as TopicRecord).name)
    else if (type === 'PartitionRecord' || type === 'PartitionChangeRecord') {
      const {topicId, partitionId, replicas} = fields as PartitionRecord
      if (replicas) survey.partitions.set(`${topics.get(topicId)}-${partitionId}`, {topicId, replicas})
    }
  const stored = ifValid(() => readQuorumState(files, join(folder.path, 'quorum-state')))?.voters
  return {...survey, voters: stored?.length ? stored : (survey.voters ?? (await lastVoters(files, folder)))}
}

/** The log may still have the records that a damaged snapshot has replaced. */
async function lastVoters(files: ReadOnlyFiles, folder: Folder): Promise<number[] | undefined> {
  let voters: number[] | undefined
  for (const segment of segmentsOf(files, folder)) {
    const log = new LogFile(files, segment)
    for (const seen of log.batches())
      if (seen.seen === 'batch' && seen.header.control)
        for (const {type = '', fields} of (await log.records(seen, 'metadata')).records)
          if (fields && OF_VOTERS.includes(type)) voters = voterIds(fields)
  }
  return voters
}

function voterIds(fields: unknown): number[] {
  return (fields as LeaderChangeMessage | VotersRecord).voters.map(({voterId}) => voterId)
}
