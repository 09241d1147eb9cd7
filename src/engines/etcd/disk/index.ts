import {join, resolve} from 'node:path'
import {once} from '../../../base/once.ts'
import type {DiskEntry, DiskFile, DiskMarker, DiskProblem, DiskState, FilePosition} from '../../api.ts'
import {NO_CACHE} from '../../disk/read-cache.ts'
import {type Database, readDatabase} from './database.ts'
import {isUnused, type Layout, layoutOf} from './layout.ts'
import {type Member, readMember, readNames} from './member.ts'
import {nextStartOf, ofOtherProgram} from './next-start.ts'
import {nextStepsOf} from './next-steps.ts'
import type {WalRecord, WalState} from './records.ts'
import {describeEntry, describeOtherEntry} from './requests.ts'
import {framesFrom, type Scanned, type SegmentDamage, scanSegments} from './segments.ts'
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
import {Truncations} from './truncations.ts'
import {
  damageProblem,
  emptyWal,
  firstDamage,
  missingFromWal,
  skippedSegments,
  truncatedEarlier,
} from './wal-problems.ts'

type Item = DiskEntry | DiskMarker | DiskProblem

/** The records in one part of `fromEnd`. */
const PART_LENGTH = 1_000

/** Reads only the names of files, and the start of the WAL, until a field is used. */
export function readDataDirectory(path: string, cache = NO_CACHE): DiskState {
  const layout = cache.ofNames('layout', () => layoutOf(path))
  if (!layout) return readSingleFiles(resolve(path)) ?? {}
  const member = once(() => readMember(layout))
  const worded = (found: DiskProblem[]): DiskProblem[] =>
    layout.isOtherProgram
      ? found.map(one => ({...one, nextStart: one.nextStart && ofOtherProgram(one.nextStart)}))
      : found
  const inWal = once(() => worded(walProblems(member())))
  // The database is read again, because a running member may have made a snapshot since.
  const database = once(
    () => member().database && readDatabase(join(layout.snapDir ?? '', 'db'), 'all', member().wal.memberId),
  )
  const inSnapDir = once(() => worded(snapDirProblems(member(), database())))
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
      // The remedies are for etcd's files and tools.
      if (layout.isOtherProgram) return []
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
    entries: {
      [Symbol.iterator]: () => walItems(member(), inWal()),
      fromEnd: () => walItemsFromEnd(layout, () => walItems(member(), inWal())),
    },
    hasChecksums: true,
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
    if (isReported) continue
    if (isRecord(scanned)) yield itemOf(member, scanned, member.wal.truncations)
    else yield damageProblem(member, scanned as Scanned<SegmentDamage>)
  }
  yield* pending
}

/** Only the whole WAL shows what the damage in a segment means, so such a segment is taken from `all`. */
function* walItemsFromEnd(layout: Layout, all: () => Iterable<Item>): Generator<Item[]> {
  const reader = {nameOf: readNames(layout), isOtherProgram: layout.isOtherProgram}
  let replacedFrom = Infinity
  for (const segment of layout.segments.toReversed()) {
    const records = [...scanSegments([segment])]
    const own = new Truncations(Infinity)
    for (const [i, scanned] of records.entries()) own.observe(scanned, records[i - 1]?.content)
    const replaces: Truncations['replaces'] = (index, scanned) => index >= replacedFrom || own.replaces(index, scanned)
    if (records.every(isRecord))
      for (let end = records.length; end > 0; end -= PART_LENGTH)
        yield records.slice(Math.max(0, end - PART_LENGTH), end).map(scanned => itemOf(reader, scanned, {replaces}))
    else yield [...itemsIn(segment, all())]
    replacedFrom = Math.min(replacedFrom, own.lowest)
  }
}

function isRecord(scanned: Scanned): scanned is Scanned<WalRecord> {
  return scanned.content.kind !== 'damage'
}

function* itemsIn(file: string, items: Iterable<Item>): Generator<Item> {
  for (const item of items) if (item.file === file) yield item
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

function itemOf(
  member: Pick<Member, 'nameOf' | 'isOtherProgram'>,
  scanned: Scanned<WalRecord>,
  truncations: Pick<Truncations, 'replaces'>,
): Item {
  const {file, at, bytes, content} = scanned
  switch (content.kind) {
    case 'entry': {
      const {index, term, data} = content
      const overwritten = truncations.replaces(index, scanned) || undefined
      const summary = member.isOtherProgram ? describeOtherEntry(content) : describeEntry(content)
      return {file, at, bytes, index, term, overwritten, summary, content: data}
    }
    case 'state':
      return hardStateOf(member, {file, at, bytes, content})
    case 'snapshot': {
      const {index, term, voters} = content
      return {file, at, bytes, marker: 'SnapshotMarker', index, term, summary: votersText(member, voters)}
    }
    case 'metadata': {
      const summary = member.isOtherProgram
        ? "the program's own"
        : `member ${content.member} of cluster ${content.cluster}`
      return {file, at, bytes, marker: 'Metadata', summary}
    }
    case 'crc':
      return {file, at, bytes, marker: 'Metadata', summary: `previous CRC ${content.crc.toString(16).padStart(8, '0')}`}
  }
}

function hardStateOf(
  {nameOf}: Pick<Member, 'nameOf'>,
  {file, at, bytes, content}: Scanned<WalState>,
): DiskMarker & {marker: 'HardState'} {
  const {term, vote, commit} = content
  return {file, at, bytes, marker: 'HardState', term, vote: vote === '0' ? null : nameOf(vote), commit}
}

function votersText({nameOf}: Pick<Member, 'nameOf'>, voters: readonly string[]): string | undefined {
  return voters.length > 0 ? `voters ${voters.map(nameOf).sort().join(' ')}` : undefined
}
