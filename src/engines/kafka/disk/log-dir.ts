import {dirname, join} from 'node:path'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {schemaOfTopic} from '../../../protocol/kafka/decoded-records.ts'
import {readMetaProperties, readOffsetCheckpoint} from './files.ts'
import {type MetadataImage, readMetadataImage} from './metadata-image.ts'
import {METADATA_LOG, parsePartitionName} from './names.ts'
import {type Folder, listFolder} from './volume.ts'

export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'

/** The content of `meta.properties`. */
interface Identity {
  brokerId?: number
  clusterId?: string
  directoryId?: string
  /** Version 0 is that of brokers with ZooKeeper. */
  isKRaft: boolean
}

/** What a log directory records about its partitions. Files that are missing or invalid contribute nothing. */
export interface LogDir extends Identity {
  folder: Folder
  /** A broker has used it. False for a controller's directory, and for the parent of a copied partition. */
  hasCheckpoints: boolean
  /** It is the directory of a KRaft node, not a selection of its files, so missing files are findings. */
  isFormatted: boolean
  cleanShutdown: boolean
  /** Offsets by partition directory name, such as `orders-0`. */
  recoveryPoints: ReadonlyMap<string, number>
  highWatermarks: ReadonlyMap<string, number>
  logStartOffsets: ReadonlyMap<string, number>
  cleanerOffsets: ReadonlyMap<string, number>
  image?: MetadataImage
}

/** The path of the log directory that a folder is, or would be part of. */
export function logDirPath({kind, name, path}: Folder): string {
  return kind === 'partition' || (kind === 'files' && parsePartitionName(name)) ? dirname(path) : path
}

/** The result of a reader, or undefined if the file is missing, unreadable or invalid. */
export function ifValid<T extends object>(read: () => T | string): T | undefined {
  try {
    const result = read()
    return typeof result === 'string' ? undefined : result
  } catch {
    return undefined
  }
}

export function readIdentity(files: ReadOnlyFiles, logDir: string): Identity {
  const properties = ifValid(() => readMetaProperties(files, join(logDir, 'meta.properties'))) ?? {}
  const id = properties['node.id'] ?? properties['broker.id'] ?? ''
  return {
    brokerId: /^\d+$/.test(id) ? Number(id) : undefined,
    isKRaft: properties.version === '1',
    clusterId: properties['cluster.id'],
    directoryId: properties['directory.id'],
  }
}

export function hasEntry(folder: Folder, name: string): boolean {
  return folder.entries.some(entry => entry.name === name)
}

export async function readLogDir(files: ReadOnlyFiles, path: string): Promise<LogDir> {
  const offsets = (name: string): Map<string, number> => {
    const rows = ifValid(() => readOffsetCheckpoint(files, join(path, `${name}-offset-checkpoint`))) ?? []
    return new Map(rows.map(({topic, partition, offset}) => [`${topic}-${partition}`, offset]))
  }
  const folder = listFolder(files, path)
  const hasCheckpoints = folder.entries.some(entry => entry.kind === 'offset checkpoint' && entry.role === 'current')
  const identity = readIdentity(files, path)
  const metadata = folder.entries.find(entry => entry.name === METADATA_LOG && entry.kind === 'directory')
  return {
    ...identity,
    folder,
    hasCheckpoints,
    isFormatted:
      hasEntry(folder, 'bootstrap.checkpoint') ||
      (metadata !== undefined && (hasCheckpoints || hasEntry(folder, '.lock'))),
    cleanShutdown: hasEntry(folder, CLEAN_SHUTDOWN_FILE),
    recoveryPoints: offsets('recovery-point'),
    highWatermarks: offsets('replication'),
    logStartOffsets: offsets('log-start'),
    cleanerOffsets: offsets('cleaner'),
    // The check of the metadata log reports I/O errors.
    image: metadata && (await readMetadataImage(files, listFolder(files, metadata.path)).catch(() => undefined)),
  }
}

/** Is the partition known to be compacted, so that gaps between its offsets are normal? */
export function isCompacted(logDir: LogDir, folderName: string): boolean {
  const name = parsePartitionName(folderName)
  if (!name) return false
  const {topic, partition} = name
  if (schemaOfTopic(topic) !== 'data' || logDir.cleanerOffsets.has(`${topic}-${partition}`)) return true
  return folderName !== METADATA_LOG && logDir.image?.wasCompacted(topic) === true
}

/** No other node has registered, so nothing in the cluster changes while this one is down. */
export function isOnlyNode({image, brokerId}: LogDir): boolean {
  const owners = [...(image?.owners.values() ?? [])].flatMap(ids => [...ids])
  return owners.length > 0 && owners.every(id => id === brokerId)
}

/** Are these two disks of one broker, rather than two brokers or two copies of one disk? */
export function areSiblings(a: LogDir, b: LogDir): boolean {
  const sameBroker = a.brokerId !== undefined && a.brokerId === b.brokerId && a.clusterId === b.clusterId
  const bothHaveMetadata = hasEntry(a.folder, METADATA_LOG) && hasEntry(b.folder, METADATA_LOG)
  return sameBroker && a.directoryId !== b.directoryId && !bothHaveMetadata
}

/** The log directories of the folders, by path. The disks of one broker share its metadata. */
export async function readLogDirs(files: ReadOnlyFiles, folders: readonly Folder[]): Promise<Map<string, LogDir>> {
  const logDirs = new Map<string, LogDir>()
  for (const path of new Set(folders.map(logDirPath))) logDirs.set(path, await readLogDir(files, path))
  const all = [...logDirs.values()]
  for (const logDir of all) logDir.image ??= all.find(other => other.image && areSiblings(logDir, other))?.image
  return logDirs
}
