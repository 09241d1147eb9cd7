import {join} from 'node:path'
import {isOlder} from '../../api.ts'
import {type Database, readDatabase} from './database.ts'
import type {Layout} from './layout.ts'
import type {WalSnapshot} from './records.ts'
import {Replay} from './replay.ts'
import {readSnapshotFiles, type SnapshotFile} from './snapshot-files.ts'

/** The files of one member, as etcd's bootstrap.go sees them. */
export interface Member extends Layout {
  wal: Replay
  /** Read before the WAL, so that a running member has not applied more than `wal` has. */
  database?: Database
  snapshotFiles: SnapshotFile[]
  /** From 3.7, etcd takes its snapshot from the WAL alone. */
  loadsSnapshotFiles: boolean
  /** The last snapshot record that the commit index has reached. */
  newestSnapshot?: WalSnapshot
  /** The index of the snapshot that etcd starts from; 0 for none. */
  startIndex: number
  lastIndex: number
  /** A member's name, or else its id. */
  nameOf(id: string): string
}

export function readMember(layout: Layout): Member {
  const {snapDir, segments} = layout
  const database = snapDir === undefined ? undefined : readDatabase(join(snapDir, 'db'), 'small')
  const wal = new Replay(segments)
  const snapshotFiles = snapDir === undefined ? [] : readSnapshotFiles(snapDir)
  const loadsSnapshotFiles = database?.clusterVersion !== undefined && isOlder(database.clusterVersion, '3.7')
  const committed = wal.snapshots.filter(({index}) => index > 0 && index <= (wal.state?.content.commit ?? 0))
  const hasFile = ({index, term}: WalSnapshot): boolean =>
    snapshotFiles.some(file => !file.damage && file.index === index && file.term === term)
  const startIndex = committed.findLast(snapshot => !loadsSnapshotFiles || hasFile(snapshot))?.index ?? 0
  return {
    ...layout,
    wal,
    database,
    snapshotFiles,
    loadsSnapshotFiles,
    newestSnapshot: committed.at(-1),
    startIndex,
    lastIndex: Math.max(startIndex, wal.lastIndex),
    nameOf: id => database?.names.get(id) ?? wal.names.get(id) ?? id,
  }
}
