// The files of `member/snap`, and whether they match the WAL (`recoverSnapshot` in etcd's bootstrap.go).
import {dirname, join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {formatCount} from '../../../base/units.ts'
import {type DiskFile, type DiskMarker, type DiskProblem, isOlder, type NextStart} from '../../api.ts'
import {type Database, readDatabase} from './database.ts'
import {isFile, numberedName} from './layout.ts'
import type {Member} from './member.ts'
import {CANNOT_TELL, etcdWill, fatal} from './next-start.ts'
import type {ValueCheck} from './stored-values.ts'

const UNNOTICED = etcdWill('none', 'not notice this, and may serve wrong data')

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
  const place = {file, at: damage?.at, bytes: damage?.bytes ?? bytes}
  if (damage?.effect === 'fatal') return fatal(place, damage.why)
  const state = bytes === 0 ? 'the database is missing or empty' : `the database is at index ${consistentIndex}`
  if (consistentIndex < startIndex) {
    const why = `${state}, but the snapshot is at ${startIndex}`
    const received = numberedName([startIndex], 'snap.db')
    if (!isFile(join(dirname(file), received))) return fatal(database, damage ? `${damage.why}; ${why}` : why)
    const replacement = readDatabase(join(dirname(file), received), 'all')
    if (replacement.damage || replacement.bytes === 0)
      return fatal(replacement, `it is to replace the database, but is damaged: ${replacement.damage?.why ?? 'empty'}`)
    return {file, bytes, problem: 'torn', why, nextStart: etcdWill('repairs', `replace it with ${received}`)}
  }
  if (damage)
    return {
      ...place,
      problem: 'corrupt',
      why: damage.why,
      nextStart: damage.effect === 'unknown' ? CANNOT_TELL : UNNOTICED,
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

export function changedValue({file, bytes}: Database, {changed}: ValueCheck): DiskProblem | undefined {
  if (!changed) return undefined
  const why = `the key or value of revision ${changed.revision} is in no entry of the WAL`
  if (changed.isCertain) return {file, bytes, problem: 'corrupt', why, nextStart: UNNOTICED}
  return {file, bytes, problem: 'warning', loss: 'possible', why, nextStart: UNNOTICED}
}

export function databaseMarker({file, bytes, consistentIndex, clusterVersion = 'unknown'}: Database): DiskMarker {
  const summary = `consistent index ${consistentIndex}, cluster version ${clusterVersion}`
  return {file, bytes, marker: 'Metadata', summary}
}

/** For a database without damage. `unchecked`: the number of values that were not compared with the WAL. */
export function databaseFile({file, bytes, revisions}: Database, unchecked: number): DiskFile {
  const values = `${formatCount(unchecked)} of ${formatCount(revisions.digests.length)} values`
  const limit =
    unchecked > 0 ? `; its pages are valid, but ${values} have neither a checksum nor a copy in an intact WAL` : ''
  return {file, bytes, summary: `revision ${revisions.newest}${limit}`, checked: unchecked === 0}
}

/**
 * A follower may apply entries while it writes them, so a crash can leave the database a little ahead. The last segment
 * then still has its preallocated space, unless an earlier repair has removed that.
 */
export function databaseAhead({database, lastIndex, tail = '', wal}: Member): DiskProblem | undefined {
  const end = wal.damage ?? wal.last
  if (!database || !end || database.consistentIndex <= lastIndex) return undefined
  const isCutShort = linkedFiles.stat(tail)?.size === end.at + end.bytes && !isFile(`${tail}.broken`)
  const ahead = database.consistentIndex - lastIndex
  // The first entry of a new leader is empty, so ignoring it does no harm.
  const ignoresWrites = database.names.size === 1 && ahead > 1
  const wasSynced = isCutShort || wal.wasDamageSynced
  return {
    file: tail,
    at: wal.damage?.at ?? end.at + end.bytes,
    problem: isCutShort || ignoresWrites ? 'corrupt' : 'warning',
    why: `the WAL ends at index ${lastIndex}, but the database has applied ${database.consistentIndex}`,
    nextStart: ignoresWrites
      ? aloneAndBehind(database, ahead)
      : etcdWill(
          wasSynced && database.names.size > 1 ? 'unknown' : 'none',
          'start, but panic if the leader knows that it had more entries',
        ),
  }
}

/** From 3.6, a member is ready only when it has applied an entry of its own. It proposes one at each timeout. */
function aloneAndBehind({clusterVersion = '3.6'}: Database, ahead: number): NextStart {
  if (isOlder(clusterVersion, '3.6')) return etcdWill('none', `start, but ignore its next ${ahead} entries`)
  return etcdWill('refuses-to-start', `not become ready until it has ignored ${ahead} new entries, about one every 7 s`)
}
