import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {readMetaProperties, readOffsetCheckpoint} from '../files.ts'
import {areSiblings, CLEAN_SHUTDOWN_FILE, hasEntry, type LogDir} from '../log-dir.ts'
import {isKafkaUuid, METADATA_LOG, parsePartitionName} from '../names.ts'
import {REMOTE_INDEX_CACHE} from '../volume.ts'
import {checkAlone, checkSnapshot} from './batches.ts'
import {FAILS_LOG_DIR, type FileCheck, type FolderCheck, REFUSES_TO_START, repairs, unnoticed} from './findings.ts'

/** Verifies the entries at the top of a log directory, and compares its IDs with those of the `others`. */
export async function checkLogDirectory(
  files: ReadOnlyFiles,
  result: FolderCheck,
  logDir: LogDir,
  others: readonly LogDir[],
): Promise<void> {
  const properties = result.existing('meta.properties')
  if (properties) {
    checkProperties(files, properties, logDir)
    compareIds(properties, logDir, others)
  } else if (logDir.isFormatted) result.file('meta.properties').add('CORRUPT', 'the file is missing', REFUSES_TO_START)
  const siblings = others.filter(other => areSiblings(logDir, other))
  for (const {name, kind, role, error} of result.remaining) {
    if (name === '.lock' || name === CLEAN_SHUTDOWN_FILE) continue
    if (name === REMOTE_INDEX_CACHE) result.file(name).skipped = 'NOT CHECKED'
    else if (kind === 'directory') checkSubdirectory(result, name, logDir, siblings)
    else if (error && parsePartitionName(name)) result.file(name).add('UNREADABLE', error)
    else if (role !== 'current') result.file(name).skipped = role === 'temporary' ? 'LEFT OVER' : 'IGNORED'
    else if (kind === 'offset checkpoint')
      result.file(name).read(path => readOffsetCheckpoint(files, path), FAILS_LOG_DIR)
    else if (name === 'bootstrap.checkpoint')
      await checkSnapshot(files, result.file(name), {invalid: REFUSES_TO_START, empty: REFUSES_TO_START})
    else await checkAlone(files, result.file(name))
  }
  checkMissingPartitions(result, logDir, siblings)
  const withMetadata = [logDir, ...siblings].find(({folder}) => hasEntry(folder, METADATA_LOG))
  result.decidesStart = withMetadata?.isFormatted ?? false
  // It may be in another of the node's log.dirs, or in metadata.log.dir.
  if (!withMetadata && logDir.isKRaft && logDir.hasCheckpoints) result.file(METADATA_LOG).skipped = 'NOT CHECKED'
}

function checkProperties(files: ReadOnlyFiles, check: FileCheck, logDir: LogDir): void {
  const properties = check.read(
    path => readMetaProperties(files, path),
    logDir.isFormatted ? REFUSES_TO_START : undefined,
  )
  if (!properties) return
  // Version 0 is the format of ZooKeeper-based brokers, where every property is optional.
  const {version = '0', 'directory.id': directoryId, 'cluster.id': clusterId} = properties
  const idKey = version === '0' ? 'broker.id' : 'node.id'
  const isKRaft = version === '1' || logDir.isFormatted
  if (version !== '0' && version !== '1') check.add('CORRUPT', `unknown version "${version}"`, REFUSES_TO_START)
  else if (!/^-?\d+$/.test(properties[idKey] ?? (isKRaft ? '' : '0')))
    check.add('CORRUPT', 'the node ID is missing or not a number', REFUSES_TO_START)
  else if (directoryId !== undefined && !isKafkaUuid(directoryId))
    check.add('CORRUPT', `directory.id "${directoryId}" is not a UUID`, REFUSES_TO_START)
  // Files that were picked for a bug report often have the cluster ID removed.
  else if (isKRaft && !clusterId)
    check.add(logDir.isFormatted ? 'CORRUPT' : 'WARNING', 'cluster.id is missing', REFUSES_TO_START)
  else {
    compareNodeId(check, logDir)
    compareDirectoryId(check, logDir)
  }
}

/** Kafka compares node.id with server.properties, which is not here. The metadata shows what that said last. */
function compareNodeId(check: FileCheck, {image, directoryId = '', brokerId}: LogDir): void {
  const owners = image?.owners.get(directoryId)
  if (!owners || brokerId === undefined || owners.has(brokerId)) return
  const why = `node.id is ${brokerId}, but node ${[...owners].at(-1)} has registered this directory`
  check.add('CORRUPT', why, {
    ...REFUSES_TO_START,
    text: 'will not start, unless server.properties has this node.id too',
  })
}

/** The metadata assigns each replica to a directory by its ID. A directory with partitions has been registered. */
function compareDirectoryId(check: FileCheck, {image, directoryId = '', brokerId = -1, folder}: LogDir): void {
  const owners = [...(image?.owners.values() ?? [])]
  const hasPartitions = folder.entries.some(({name}) => name !== METADATA_LOG && parsePartitionName(name))
  if (!hasPartitions || image?.owners.has(directoryId) || !owners.some(one => one.has(brokerId))) return
  const why = `directory.id is missing, or is none that node ${brokerId} has registered`
  check.add('WARNING', why, unnoticed('the replicas in this directory may stay offline'))
}

/** These are warnings, because the user may have named unrelated clusters on purpose. */
function compareIds(check: FileCheck, {clusterId, directoryId, brokerId}: LogDir, others: readonly LogDir[]): void {
  const count = (id: string | undefined): number => others.filter(other => other.clusterId === id).length
  const majority = others.find(other => other.clusterId && count(other.clusterId) > count(clusterId))
  if (clusterId && majority)
    check.add(
      'WARNING',
      `cluster.id is ${clusterId}, but ${majority.clusterId} in ${majority.folder.path}; they cannot form one cluster`,
    )
  const duplicate = others.find(other => other.directoryId === directoryId && other.brokerId !== brokerId)
  if (directoryId && duplicate)
    check.add('WARNING', `directory.id ${directoryId} is also used by ${duplicate.folder.path}`)
}

function checkSubdirectory(result: FolderCheck, name: string, logDir: LogDir, siblings: readonly LogDir[]): void {
  if (parsePartitionName(name)) {
    const duplicate = siblings.find(sibling => hasEntry(sibling.folder, name))
    if (duplicate)
      result
        .file(name)
        .add('CORRUPT', `the broker also has this partition in ${duplicate.folder.path}`, REFUSES_TO_START)
  } else if (logDir.hasCheckpoints)
    result
      .file(name)
      .add('CORRUPT', 'the name is not TOPIC-PARTITION; move the directory out of the log directory', REFUSES_TO_START)
  // A controller does not look at other directories.
  else result.file(name).skipped = 'IGNORED'
}

/** Finds partitions that had records according to the checkpoints, and have no directory. */
function checkMissingPartitions(result: FolderCheck, logDir: LogDir, siblings: readonly LogDir[]): void {
  const {image, brokerId = -1, directoryId, recoveryPoints, highWatermarks} = logDir
  const entries = [result, ...siblings].flatMap(({folder}) => folder.entries)
  const present = new Set(entries.map(({name}) => name.replace(/\.[^.]+-(delete|future|stray)$/, '')))
  for (const name of new Set([...recoveryPoints.keys(), ...highWatermarks.keys()])) {
    const offset = Math.max(recoveryPoints.get(name) ?? 0, highWatermarks.get(name) ?? 0)
    const parsed = parsePartitionName(name)
    if (offset <= 0 || !parsed || present.has(name)) continue
    const why = `the partition directory is missing, but the checkpoints have it at offset ${offset}`
    const assignment = image?.assignment(parsed.topic, parsed.partition)
    const replica = assignment?.replicas.indexOf(brokerId) ?? -1
    const recreates = repairs('will create an empty log; the records survive only on other replicas')
    if (directoryId && assignment?.directories[replica] === directoryId)
      result.file(name).add('CORRUPT', why, recreates)
    // The checkpoint may be stale, or the partition may have moved to another disk.
    else if (recoveryPoints.has(name) && (!image || replica >= 0)) {
      const hasMoved = image?.owners.has(directoryId ?? '') && image.owners.has(assignment?.directories[replica] ?? '')
      result.file(name).addLoss(hasMoved ? undefined : 'possible', 'WARNING', why)
    }
  }
}
