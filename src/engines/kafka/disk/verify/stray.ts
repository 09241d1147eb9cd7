// A directory that Kafka has renamed to `*-stray`. It never deletes or serves one.
import {join} from 'node:path'
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {readPartitionMetadata} from '../files.ts'
import {ifValid, isOnlyNode, type LogDir} from '../log-dir.ts'
import {parsePartitionName} from '../names.ts'
import {type FolderCheck, type KafkaFinding, type LogSummary, unnoticed} from './findings.ts'

/**
 * That is right for a partition that was deleted or reassigned while the broker was down. But Kafka also does it if
 * `partition.metadata` is missing or wrong (KAFKA-16814), or the metadata is lost, and then serves an empty partition.
 */
export function checkStray(files: ReadOnlyFiles, result: FolderCheck, scan: LogSummary, logDir: LogDir): void {
  if (scan.validOffsets === 0) return
  const id = ifValid(() => readPartitionMetadata(files, join(result.folder.path, 'partition.metadata')))?.topicId
  const loss = lossOf(result.folder.name, id, scan.endOffset, logDir)
  if (!loss) return
  const cause = id === undefined ? 'it has no topic ID' : 'the metadata did not assign its topic ID to this broker'
  const why = `Kafka has set this stray log aside because ${cause}; it may have the only copy of offsets ${scan.startOffset} to ${scan.endOffset - 1}`
  result.file('.').addLoss(loss, 'WARNING', why, unnoticed('it does not serve these records'))
}

function lossOf(name: string, id: string | undefined, endOffset: number, logDir: LogDir): KafkaFinding['loss'] {
  const {topic = '', partition = 0} = parsePartitionName(name) ?? {}
  const {image, brokerId = -1, highWatermarks} = logDir
  if (!image) return id === undefined ? 'possible' : undefined
  if (id !== undefined && image.deletedIds.has(id)) return undefined
  const replicas = image.assignment(topic, partition)?.replicas
  const expected = image.topicIds.get(topic) ?? ''
  // A snapshot forgets deleted topics. But nobody can have deleted one while the only node was down.
  if (!replicas || (id !== undefined && !isDamagedCopy(id, expected)))
    return isOnlyNode(logDir) && !image.deletedIds.has(expected) ? 'possible' : undefined
  if (!replicas.includes(brokerId)) return undefined
  // Without another replica, new records get the same offsets.
  const hasSource = replicas.length > 1 || id === expected
  return hasSource && (highWatermarks.get(`${topic}-${partition}`) ?? 0) >= endOffset ? undefined : 'known'
}

/** Two random IDs have hardly any character in common. */
function isDamagedCopy(id: string, expected: string): boolean {
  return [...id].filter((character, i) => character === expected[i]).length > expected.length / 2
}
