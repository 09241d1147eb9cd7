import {basename} from 'node:path'
import type {ReadOnlyFiles} from '../io/ports.ts'
import {isKafkaNode} from './kafka/node.ts'
import {findFolders, namedFile} from './kafka/volume.ts'
import {groupPlaces} from './node.ts'
import {firstRecord} from './scan.ts'
import {segmentNumbers} from './segments.ts'
import {isSnapshotName} from './snapshot.ts'

/** `raft-wal`: the segments (`wal_0_0.log`) and snapshots of docs/formats.md. `kafka`: Apache Kafka's log files. */
export type DiskFormat = 'raft-wal' | 'kafka'

/** The format of a file, or of the files below a directory, by their names and then by their content. */
export function formatOf(files: ReadOnlyFiles, path: string): DiskFormat | undefined {
  const stat = files.stat(path)
  if (stat?.kind === 'file') return formatOfFile(files, path, stat.size)
  const entries = findFolders(files, path).flatMap(folder => folder.entries)
  if (entries.some(entry => entry.role === 'current')) return 'kafka'
  if (groupPlaces(files, path).length > 0) return 'raft-wal'
  return entries.some(entry => entry.role !== 'foreign') ? 'kafka' : undefined
}

/** The format of a node's data directory, as `readNode` chooses it. Undefined if the node has no log yet. */
export function formatOfNode(files: ReadOnlyFiles, dataDir: string): DiskFormat | undefined {
  if (isKafkaNode(files, dataDir)) return 'kafka'
  return files.stat(`${dataDir}/wal`) ? 'raft-wal' : undefined
}

function formatOfFile(files: ReadOnlyFiles, path: string, bytes: number): DiskFormat | undefined {
  if (segmentNumbers(basename(path)) || isSnapshotName(basename(path))) return 'raft-wal'
  if (namedFile(files, path).kind !== 'other') return 'kafka'
  return firstRecord(files, path, bytes) ? 'raft-wal' : undefined
}
