import {basename} from 'node:path'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {startsLikeSegment} from '../kafka/disk/segment.ts'
import {findFolders, namedFile} from '../kafka/disk/volume.ts'
import {groupPlaces} from '../wal/node.ts'
import {otherFormatOf} from '../wal/other-formats.ts'
import {firstRecord, startsLikeWal} from '../wal/scan.ts'
import {segmentNumbers} from '../wal/segments.ts'
import {isSnapshotName} from '../wal/snapshot.ts'

/** The names of two readers. Their files can have the same names as those of other programs, and of each other. */
type DiskFormat = 'chronik-wal' | 'kafka'

/** The format of a file, or of the files below a directory, by names and content. Undefined: unsupported. */
export function formatOf(files: ReadOnlyFiles, path: string): DiskFormat | undefined {
  const stat = files.stat(path)
  if (stat?.kind === 'file') return formatOfFile(files, path, stat.size)
  // Other systems use some of the same names: a RabbitMQ stream has `00000000000000000000.index`.
  const isOwn = (file: {path: string}): boolean => !isOtherFormat(files, file.path)
  const entries = findFolders(files, path).flatMap(folder => folder.entries)
  if (entries.some(entry => entry.role === 'current' && isOwn(entry))) return 'kafka'
  if (groupPlaces(files, path).some(place => place.listing !== 'unknown' || place.segments.some(isOwn)))
    return 'chronik-wal'
  return entries.some(entry => entry.role !== 'foreign' && isOwn(entry)) ? 'kafka' : undefined
}

function formatOfFile(files: ReadOnlyFiles, path: string, bytes: number): DiskFormat | undefined {
  if (isOtherFormat(files, path)) return undefined
  if (segmentNumbers(basename(path)) || isSnapshotName(basename(path))) return 'chronik-wal'
  if (namedFile(files, path).kind !== 'other') return 'kafka'
  return startsLikeWal(files, path) || firstRecord(files, path, bytes) ? 'chronik-wal' : undefined
}

/** Magic bytes override the name, and also valid records further on, which an archive of logs contains. */
function isOtherFormat(files: ReadOnlyFiles, path: string): boolean {
  // The payload of a log's first record may contain magic bytes.
  return otherFormatOf(files, path) !== undefined && !startsLikeWal(files, path) && !startsLikeSegment(files, path)
}
