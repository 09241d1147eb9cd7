import {join, resolve} from 'node:path'
import {once} from '../../../base/once.ts'
import type {DiskEntry, DiskFile, DiskMarker, DiskProblem, DiskState, FilePosition} from '../../api.ts'
import {type Database, readDatabase} from './database.ts'
import {isUnused, layoutOf} from './layout.ts'
import {type Member, readMember} from './member.ts'
import {nextStartOf} from './next-start.ts'
import {nextStepsOf} from './next-steps.ts'
import type {WalState} from './records.ts'
import {describeEntry} from './requests.ts'
import {framesFrom, type Scanned, scanSegments} from './segments.ts'
import {readSingleFiles} from './single-files.ts'
import {
  changedValue,
  databaseAhead,
  databaseFile,
  databaseMarker,
  databaseProblem,
  snapshotProblems,
} from './snap-problems.ts'
import {checkValues} from './stored-values.ts'
import {
  damageProblem,
  emptyWal,
  firstDamage,
  missingFromWal,
  skippedSegments,
  truncatedEarlier,
} from './wal-problems.ts'

type Item = DiskEntry | DiskMarker | DiskProblem

/** Reads only the names of files, or the start of a single one, until a field is used. */
export function readDataDirectory(path: string): DiskState {
  const layout = layoutOf(path)
  if (!layout) return readSingleFiles(resolve(path)) ?? {}
  const member = once(() => readMember(layout))
  const inWal = once(() => walProblems(member()))
  // The database is read again, because a running member may have made a snapshot since.
  const database = once(
    () => member().database && readDatabase(join(layout.snapDir ?? '', 'db'), 'all', member().wal.memberId),
  )
  const inSnapDir = once(() => snapDirProblems(member(), database()))
  const values = once(() => [...valueItems(member(), database()), ...truncatedEarlier(member())])
  const problems = once(() => [...inWal(), ...inSnapDir(), ...values().filter(item => 'problem' in item)])
  return {
    get hardState() {
      const {state} = member().wal
      return state && hardStateOf(member(), state)
    },
    get hardStateProblem() {
      return inWal().find(({problem}) => problem === 'corrupt' || problem === 'undecoded')
    },
    get nextStart() {
      return nextStartOf(member(), problems())
    },
    get nextSteps() {
      const isIntact = !database()?.damage && values().some(item => 'checked' in item)
      const intactIndex = isIntact ? member().database?.consistentIndex : undefined
      const problemsWithout = (files: readonly string[]): DiskProblem[] => {
        const other = readMember(layout, files)
        return [
          ...walProblems(other),
          ...snapDirProblems(other, database()),
          ...values().filter(one => 'problem' in one),
        ]
      }
      return nextStepsOf({member: member(), problems: problems(), intactIndex, problemsWithout})
    },
    isUnused: file => isUnused(layout, file),
    snapshots: {[Symbol.iterator]: () => [...snapDirItems(member()), ...inSnapDir()].values()},
    entries: {[Symbol.iterator]: () => walItems(member(), inWal())},
    entriesFrom: position => walItemsFrom(layout.segments, position),
    files: {[Symbol.iterator]: () => values().values()},
  }
}

function walProblems(member: Member): DiskProblem[] {
  if (member.segments.length === 0) {
    const why = 'there is no WAL: it has been lost, or is in the directory of --wal-dir'
    return [{file: `${member.snapDir}/../wal`, problem: 'undecoded', why}]
  }
  const damage = firstDamage(member)
  const isReadToItsEnd = member.isWholeWal && (!damage || damage.nextStart?.action === 'truncates')
  const missing = isReadToItsEnd ? (missingFromWal(member) ?? databaseAhead(member) ?? emptyWal(member)) : undefined
  return [...skippedSegments(member), damage, missing].filter(problem => problem !== undefined)
}

function snapDirProblems(member: Member, database: Database | undefined): DiskProblem[] {
  const problem = database && databaseProblem(member, database)
  return [...snapshotProblems(member), ...(problem ? [problem] : [])]
}

function valueItems(member: Member, database: Database | undefined): Array<DiskFile | DiskProblem> {
  if (!database?.bytes) return []
  if (database.damage) return [{file: database.file, bytes: database.bytes, summary: 'the database', checked: true}]
  const values = checkValues(member, database)
  return [changedValue(database, values) ?? databaseFile(database, values.unchecked)]
}

function* snapDirItems(member: Member): Generator<Item> {
  for (const {damage, voters, ...snapshot} of member.snapshotFiles) {
    if (damage) continue
    if (snapshot.index <= (member.wal.state?.content.commit ?? 0))
      yield {...snapshot, summary: votersText(member, voters)}
    else yield {...snapshot, marker: 'Metadata', summary: `snapshot at index ${snapshot.index}, above the commit index`}
  }
  if (member.database?.bytes && !member.database.damage) yield databaseMarker(member.database)
}

function* walItems(member: Member, problems: readonly DiskProblem[]): Generator<Item> {
  const pending = new Set(problems)
  for (const scanned of scanSegments(member.segments)) {
    const before = pending.size
    for (const problem of pending)
      if (problem.file === scanned.file && (problem.at ?? 0) === scanned.at) {
        pending.delete(problem)
        yield problem
      }
    const isReported = scanned.content.kind === 'damage' && pending.size < before
    if (!isReported) yield itemOf(member, scanned)
  }
  yield* pending
}

/** Votes are member ids here, because the names are known only from the whole log. */
function* walItemsFrom(segments: readonly string[], from: FilePosition | undefined): Generator<Item> {
  for (const {content, ...position} of framesFrom(segments, from))
    if (content.kind === 'entry')
      yield {...position, index: content.index, term: content.term, summary: describeEntry(content)}
    else if (content.kind === 'state') yield hardStateOf({nameOf: id => id}, {...position, content})
    else if (content.kind === 'snapshot')
      yield {...position, marker: 'SnapshotMarker', index: content.index, term: content.term}
    else if (content.kind === 'damage' && content.seenAs !== 'end')
      yield {...position, problem: content.seenAs === 'torn' ? 'torn' : 'corrupt', why: content.why}
}

function itemOf(member: Member, scanned: Scanned): Item {
  const {file, at, bytes, content} = scanned
  switch (content.kind) {
    case 'entry': {
      const {index, term, data} = content
      const overwritten = member.wal.truncations.replaces(index, scanned) || undefined
      return {file, at, bytes, index, term, overwritten, summary: describeEntry(content), content: data}
    }
    case 'state':
      return hardStateOf(member, {file, at, bytes, content})
    case 'snapshot': {
      const {index, term, voters} = content
      return {file, at, bytes, marker: 'SnapshotMarker', index, term, summary: votersText(member, voters)}
    }
    case 'metadata':
      return {file, at, bytes, marker: 'Metadata', summary: `member ${content.member} of cluster ${content.cluster}`}
    case 'crc':
      return {file, at, bytes, marker: 'Metadata', summary: `previous CRC ${content.crc.toString(16).padStart(8, '0')}`}
    case 'damage':
      return damageProblem(member, {file, at, bytes, content})
  }
}

function hardStateOf(
  {nameOf}: Pick<Member, 'nameOf'>,
  {file, at, bytes, content}: Scanned<WalState>,
): DiskMarker & {marker: 'HardState'} {
  const {term, vote, commit} = content
  return {file, at, bytes, marker: 'HardState', term, vote: vote === '0' ? null : nameOf(vote), commit}
}

function votersText({nameOf}: Member, voters: readonly string[]): string | undefined {
  return voters.length > 0 ? `voters ${voters.map(nameOf).sort().join(' ')}` : undefined
}
