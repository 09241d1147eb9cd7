import {join} from 'node:path'
import {isOlder} from '../../api.ts'
import {type Database, readDatabase} from './database.ts'
import {type Layout, numberedFiles} from './layout.ts'
import type {WalSnapshot} from './records.ts'
import {Replay} from './replay.ts'
import {addedMember} from './requests.ts'
import {framesFrom, seemsEmpty} from './segments.ts'
import {readSnapshotFiles, type SnapshotFile} from './snapshot-files.ts'

/** The files of one member, as etcd's bootstrap.go sees them. */
export interface Member extends Layout {
  /** The oldest segments, if they begin with zeros or are empty. etcd reads nothing from them. */
  skipped: string[]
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

/** `without`: the WAL segments and snapshot files to leave out, as if they were removed. */
export function readMember(layout: Layout, without: readonly string[] = []): Member {
  const {snapDir, isOtherProgram} = layout
  const kept = (files: readonly string[]): string[] => files.filter(file => !without.includes(file))
  const segments = kept(layout.segments)
  const database = smallDatabaseOf(layout)
  const first = segments.findIndex(path => path === layout.tail || !layout.isWholeWal || !seemsEmpty(path))
  const loaded = segments.slice(Math.max(0, first))
  const wal = new Replay(loaded)
  const snapshotFiles = snapDir === undefined ? [] : readSnapshotFiles(kept(numberedFiles(snapDir, 'snap')))
  const version = database && (database.clusterVersion ?? wal.clusterVersion)
  const loadsSnapshotFiles = isOtherProgram ? snapDir !== undefined : version !== undefined && isOlder(version, '3.7')
  const committed = wal.snapshots.filter(({index}) => index > 0 && index <= (wal.state?.content.commit ?? 0))
  const hasFile = ({index, term}: WalSnapshot): boolean =>
    snapshotFiles.some(file => !file.damage && file.index === index && file.term === term)
  const startIndex = committed.findLast(snapshot => !loadsSnapshotFiles || hasFile(snapshot))?.index ?? 0
  return {
    ...layout,
    segments,
    skipped: segments.slice(0, segments.length - loaded.length),
    wal,
    database,
    snapshotFiles,
    loadsSnapshotFiles,
    newestSnapshot: committed.at(-1),
    startIndex,
    lastIndex: Math.max(startIndex, wal.lastIndex),
    nameOf: namesOf(layout, database, wal.names),
  }
}

/** `Member.nameOf`, without reading the whole WAL. Only the first members have their names there, at its start. */
export function readNames(layout: Layout): Member['nameOf'] {
  const names = new Map<string, string>()
  for (const {content} of framesFrom(layout.segments.slice(0, 1))) {
    if (content.kind !== 'entry') continue
    const member = addedMember(content)
    if (!member) break
    names.set(...member)
  }
  return namesOf(layout, smallDatabaseOf(layout), names)
}

/** Other programs number their nodes, so their ids are decimal. */
function namesOf(layout: Layout, database: Database | undefined, inWal: Map<string, string>): Member['nameOf'] {
  return id => (layout.isOtherProgram ? `${BigInt(`0x${id}`)}` : (database?.names.get(id) ?? inWal.get(id) ?? id))
}

function smallDatabaseOf({snapDir, isOtherProgram}: Layout): Database | undefined {
  return snapDir === undefined || isOtherProgram ? undefined : readDatabase(join(snapDir, 'db'), 'small')
}
