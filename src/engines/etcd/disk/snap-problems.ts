// The files of `member/snap`, and whether they match the WAL (`recoverSnapshot` in etcd's bootstrap.go).
import {dirname, join} from 'node:path'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import type {DiskProblem} from '../../api.ts'
import type {Database} from './database.ts'
import {isFile, numberedName} from './layout.ts'
import type {Member} from './member.ts'
import {etcdWill, fatal} from './next-start.ts'

export function* snapshotProblems(member: Member): Generator<DiskProblem> {
  const {snapDir = '', snapshotFiles, loadsSnapshotFiles, newestSnapshot: newest, startIndex, wal} = member
  const fallBack = etcdWill('repairs', `read the WAL from index ${startIndex + 1} instead`)
  for (const {file, bytes, index, damage: why} of snapshotFiles) {
    if (why === undefined) continue
    // The file is fsynced before its record is written. Records older than the oldest segment are gone.
    const wasSynced = wal.snapshots.some(record => record.index === index) || index < wal.snapshots[0]?.index
    const isNeeded = wasSynced && loadsSnapshotFiles && index > startIndex
    const nextStart = isNeeded ? fallBack : etcdWill('none', 'not use this file')
    yield {file, bytes, problem: wasSynced ? 'corrupt' : 'torn', why, nextStart}
  }
  if (newest && newest.index > startIndex && !snapshotFiles.some(({index}) => index === newest.index)) {
    const file = join(snapDir, numberedName([newest.term, newest.index], 'snap'))
    yield {file, problem: 'corrupt', why: 'the WAL names this snapshot, which is missing', nextStart: fallBack}
  }
}

export function databaseProblem({startIndex}: Member, database: Database): DiskProblem | undefined {
  const {file, bytes, damage, consistentIndex} = database
  if (damage?.isChanging) return {file, bytes, problem: 'undecoded', why: 'it changed while it was read'}
  if (damage) return fatal(database, damage.why)
  const state = bytes === 0 ? 'the database is missing or empty' : `the database is at index ${consistentIndex}`
  if (consistentIndex < startIndex) {
    const why = `${state}, but the snapshot is at ${startIndex}`
    const received = numberedName([startIndex], 'snap.db')
    if (!isFile(join(dirname(file), received))) return fatal(database, why)
    return {file, bytes, problem: 'torn', why, nextStart: etcdWill('repairs', `replace it with ${received}`)}
  }
  if (bytes === 0)
    return {file, problem: 'warning', why: state, nextStart: etcdWill('repairs', 'rebuild it from the WAL')}
  if (!database.hasInvalidMetaPage) return undefined
  return {
    file,
    bytes,
    problem: 'warning',
    why: 'one meta page is invalid',
    nextStart: etcdWill('repairs', 'use the other'),
  }
}

/**
 * A follower may apply entries while it writes them, so a crash can leave the database a little ahead. The last segment
 * then still has its preallocated space, unless an earlier repair has removed that.
 */
export function databaseAhead({database, lastIndex, tail = '', wal}: Member): DiskProblem | undefined {
  const end = wal.damage ?? wal.last
  if (!database || !end || database.consistentIndex <= lastIndex) return undefined
  const isCutShort = nodeFiles.stat(tail)?.size === end.at + end.bytes && !isFile(`${tail}.broken`)
  return {
    file: tail,
    at: wal.damage?.at ?? end.at + end.bytes,
    problem: isCutShort ? 'corrupt' : 'warning',
    why: `the WAL ends at index ${lastIndex}, but the database has applied ${database.consistentIndex}`,
    nextStart: etcdWill('none', 'start, but panic if the leader knows that it had more entries'),
  }
}
