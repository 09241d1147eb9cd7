import {basename} from 'node:path'
import {systemCode} from '../base/errors.ts'
import type {ReadOnlyFiles} from '../base/io/ports.ts'
import {isKafkaNode} from './kafka/disk/node.ts'
import {startsLikeSegment} from './kafka/disk/segment.ts'
import {findFolders, namedFile} from './kafka/disk/volume.ts'
import {groupPlaces} from './wal/node.ts'
import {otherFormatOf} from './wal/other-formats.ts'
import {firstRecord, startsLikeWal} from './wal/scan.ts'
import {segmentNumbers} from './wal/segments.ts'
import {isSnapshotName} from './wal/snapshot.ts'

/** `raft-wal`: the segments (`wal_0_0.log`) and snapshots of docs/internals/formats.md. `kafka`: Apache Kafka. */
export type DiskFormat = 'raft-wal' | 'kafka'

/** The format of a file, or of the files below a directory, by names and content. Undefined: unsupported. */
export function formatOf(files: ReadOnlyFiles, path: string): DiskFormat | undefined {
  const stat = files.stat(path)
  if (stat?.kind === 'file') return formatOfFile(files, path, stat.size)
  // Other systems use some of the same names: a RabbitMQ stream has `00000000000000000000.index`.
  const isOwn = (file: {path: string}): boolean => !isOtherFormat(files, file.path)
  const entries = findFolders(files, path).flatMap(folder => folder.entries)
  if (entries.some(entry => entry.role === 'current' && isOwn(entry))) return 'kafka'
  if (groupPlaces(files, path).some(place => place.listing !== 'unknown' || place.segments.some(isOwn)))
    return 'raft-wal'
  return entries.some(entry => entry.role !== 'foreign' && isOwn(entry)) ? 'kafka' : undefined
}

/** The format of a node's data directory, as `readNode` chooses it. Undefined if the node has no log yet. */
export function formatOfNode(files: ReadOnlyFiles, dataDir: string): DiskFormat | undefined {
  if (isKafkaNode(files, dataDir)) return 'kafka'
  return files.stat(`${dataDir}/wal`) ? 'raft-wal' : undefined
}

/** Is it the whole directory of one node of Kafka, the embedded broker or chronik-server? */
export function isNodeDirectory(files: ReadOnlyFiles, path: string): boolean {
  try {
    const hasWal = files.stat(`${path}/wal`)?.kind === 'directory' && formatOf(files, path) === 'raft-wal'
    return hasWal || isKafkaNode(files, path)
  } catch (error) {
    // The reader of the format reports I/O errors.
    if (systemCode(error)) return false
    throw error
  }
}

function formatOfFile(files: ReadOnlyFiles, path: string, bytes: number): DiskFormat | undefined {
  if (isOtherFormat(files, path)) return undefined
  if (segmentNumbers(basename(path)) || isSnapshotName(basename(path))) return 'raft-wal'
  if (namedFile(files, path).kind !== 'other') return 'kafka'
  return startsLikeWal(files, path) || firstRecord(files, path, bytes) ? 'raft-wal' : undefined
}

/** Magic bytes override the name, and also valid records further on, which an archive of logs contains. */
function isOtherFormat(files: ReadOnlyFiles, path: string): boolean {
  // The payload of a log's first record may contain magic bytes.
  return otherFormatOf(files, path) !== undefined && !startsLikeWal(files, path) && !startsLikeSegment(files, path)
}
