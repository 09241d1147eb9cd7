// `wal verify` for a reader that reports the problems of each log among its items and files.

import {basename, join} from 'node:path'
import {systemCode} from '../../base/errors.ts'
import type {GroupName} from '../../base/ids.ts'
import {fileTreeOf} from '../../base/io/node/file-tree.ts'
import {countWithCommas} from '../../base/plural.ts'
import type {DiskProblem, FilePosition, NextStart, NextStep} from '../../engines/api.ts'
import {DATA} from '../../engines/defined/node.ts'
import {folderIn} from '../../engines/disk/decoded.ts'
import {NOT_READ, unknownFiles, unreadableFiles} from '../../engines/disk/left-out.ts'
import type {DecodedLog, DiskReader} from '../../engines/disk/reader.ts'
import {readSettled} from '../../engines/disk/reread.ts'
import {bySeverity, type CheckedFile, type Verdict, withLoss} from '../../engines/disk/results.ts'
import {span} from '../../engines/disk/text.ts'
import {type Inspection, logsOf, pathOf, replicasOf} from './inspection.ts'
import {noLog, type Target} from './targets.ts'
import {VERDICT_OF} from './verdicts.ts'

const NOUNS = {Entry: ['entry', 'entries'], Record: ['record', 'records'], Snapshot: ['snapshot', 'snapshots']} as const

interface FileTotals {
  disk: Target
  group: GroupName
  file: string
  kind?: keyof typeof NOUNS
  bytes: number
  records: number
  /** Indexes, offsets or sequences. */
  first?: number
  last?: number
  verdict: Verdict
  problems: Array<Omit<DiskProblem, 'file'>>
  /** Of the whole node. */
  nextStart?: NextStart
  whyUndecided?: string
  nextSteps?: readonly NextStep[]
  /** From `DiskLog.files`. */
  summary?: string
  holdsData?: boolean
  isAuxiliary?: boolean
}

export async function checkItems(inspection: Inspection): Promise<CheckedFile[]> {
  const {reader, targets, group} = inspection
  const holders = group === undefined ? undefined : replicasOf(inspection, 'all').map(({path}) => path)
  const disks = targets.filter(({path}) => holders?.includes(path) ?? true)
  return (await Promise.all(disks.map(disk => checkDisk(reader, disk, group)))).flat()
}

/** Adds the files that the reader has left out to those that it has checked. */
async function checkDisk(reader: DiskReader, disk: Target, only: GroupName | undefined): Promise<CheckedFile[]> {
  const owner = {label: disk.name, root: disk.path, node: disk.node}
  // Listed first, so that the reader sees every file in it that a running broker has not removed since.
  const tree = fileTreeOf(join(disk.path, disk.node === undefined ? folderIn(disk.path) : DATA))
  let read: ReadDisk
  try {
    read = await readDisk(reader, disk, only)
  } catch (error) {
    if (systemCode(error) === undefined || tree.unreadable.length === 0) throw error
    const others = unknownFiles(owner, tree.files, [], 'the check has stopped at an unreadable file')
    return [...unreadableFiles(owner, tree.unreadable, []), ...others]
  }
  const {files, isUnused} = read
  // Without that function, the reader does not claim to know the whole directory.
  if (!isUnused) return files
  const candidates = only === undefined ? tree.files.filter(({path}) => !isUnused(path)) : []
  return [
    ...files,
    ...unreadableFiles(
      owner,
      tree.unreadable.filter(({path}) => !isUnused(path)),
      files,
    ),
    ...unknownFiles(owner, candidates, files, NOT_READ),
  ]
}

interface ReadDisk {
  files: CheckedFile[]
  isUnused: DecodedLog['isUnused']
}

/** A running node may be in the middle of a write, so a log with a problem is read again. */
async function readDisk(reader: DiskReader, disk: Target, only: GroupName | undefined): Promise<ReadDisk> {
  const logs = logsOf(reader, disk)
  /** It has what the reader says about the whole node. */
  let [first] = logs
  const readAgain = (group: GroupName): DecodedLog[] => {
    const fresh = logsOf(reader, disk)
    if (fresh[0].group === group) [first] = fresh
    return fresh.filter(log => log.group === group)
  }
  const wanted = logs.filter(log => only === undefined || log.group === only)
  const checked = await readSettled<DecodedLog, FileTotals[]>(wanted, {
    read: (log, previous) => (previous ? readAgain(log.group) : [log]).flatMap(one => checkLog(disk, one)),
    isSuspect: files =>
      files.some(
        ({verdict, problems}) =>
          verdict === 'TORN' || problems.some(({loss}) => loss) || (verdict === 'CORRUPT' && disk.node !== undefined),
      ),
    version: () => undefined,
  })
  const files = checked.flat()
  const nextStart = only === undefined || only === first.group ? first.nextStart : undefined
  if (files.length === 0) throw noLog(disk.name, only)
  const isHealthy = files.every(file => file.problems.length === 0) && nextStart?.action !== 'refuses-to-start'
  const nextSteps = isHealthy && only !== undefined ? undefined : first.nextSteps
  const whyUndecided = nextStart ? undefined : first.whyUndecided
  return {files: files.map(file => fileOf({...file, nextStart, nextSteps, whyUndecided})), isUnused: first.isUnused}
}

/** Adds one check to those of the reader: after the newest snapshot, no entry is missing. */
function checkLog(disk: Target, log: DecodedLog): FileTotals[] {
  const {group} = log
  const files = new Map<string, FileTotals>()
  const totalsOf = ({file, at, bytes}: Required<FilePosition>): FileTotals => {
    const totals = files.get(file) ?? {
      disk,
      group,
      file,
      bytes: 0,
      records: 0,
      verdict: 'OK',
      problems: [],
    }
    files.set(file, totals)
    totals.bytes = Math.max(totals.bytes, at + bytes)
    return totals
  }
  let snapshot: number | undefined
  /** Undefined at the start of a log without a snapshot, and after bytes that were not decoded. */
  let previous: number | undefined
  for (const item of log.itemsWithoutContents ?? log.items) {
    const checked = totalsOf(item)
    if (item.kind === 'Problem') {
      addProblem(checked, item)
      previous = undefined
      continue
    }
    if (item.kind === 'SnapshotMarker' && previous !== undefined) previous = Math.max(previous, item.index)
    if (item.kind === 'SnapshotMarker' || item.kind === 'HardState' || item.kind === 'Metadata') continue
    if (item.kind === 'Record' && item.deleted) continue
    checked.kind = item.kind
    checked.records++
    checked.last = item.kind === 'Record' ? (item.sequence ?? item.offset) : item.index
    checked.first ??= checked.last
    if (item.kind === 'Record') continue
    if (item.kind === 'Snapshot') snapshot = Math.max(snapshot ?? 0, item.index)
    else if (previous !== undefined && item.index > previous + 1)
      addProblem(checked, {
        at: item.at,
        bytes: 0,
        problem: 'corrupt',
        why: `missing entries: ${span(previous + 1, item.index - 1)}`,
      })
    previous = Math.max(snapshot ?? 0, item.index)
  }
  for (const item of log.files ?? []) {
    const isNew = !files.has(item.file)
    const totals = totalsOf(item)
    totals.isAuxiliary ??= isNew && item.file !== ''
    if (item.kind === 'Problem') addProblem(totals, item)
    else {
      totals.summary = item.summary
      if (!item.checked) totals.holdsData = item.holdsData ?? true
      if (!item.checked && totals.verdict === 'OK') totals.verdict = 'NOT CHECKED'
    }
  }
  return [...files.values()]
}

function addProblem(checked: FileTotals, found: FileTotals['problems'][number]): void {
  const {at, bytes, problem, loss, why, nextStart} = found
  const verdict = withLoss(VERDICT_OF[problem], loss)
  if (bySeverity(verdict, checked.verdict) > 0) checked.verdict = verdict
  checked.problems.push({at, bytes, problem, loss, why, nextStart})
}

function fileOf({disk, nextSteps, whyUndecided, isAuxiliary, ...totals}: FileTotals): CheckedFile {
  const {group, file, kind, bytes, records, verdict, problems, summary} = totals
  const counted = kind && countWithCommas(records, NOUNS[kind][0], NOUNS[kind][1])
  // The summary of a file that is not checked says why.
  const showsSummary = summary && (!kind || verdict === 'NOT CHECKED')
  return {
    label: disk.name,
    root: disk.path,
    log: group,
    name: (file || basename(disk.path)).split('/').slice(-3).join('/'),
    bytes,
    content: [counted, showsSummary ? summary : undefined].filter(text => text !== undefined),
    range: totals,
    verdict,
    findings: problems.map(problem => ({
      ...problem,
      // A file that is missing or empty has no position.
      at: problem.at || problem.bytes ? problem.at : undefined,
      torn: problem.problem === 'torn',
      notes: problem.nextStart && [problem.nextStart.text],
    })),
    holdsData: totals.holdsData,
    isAuxiliary,
    nextStart: predictionOf(totals),
    whyUndecided,
    nextSteps,
    json: {node: disk.node, ...totals, file: pathOf(disk, file)},
  }
}

/** A problem that stops the broker counts even if the reader says nothing about the whole node. */
function predictionOf({nextStart, problems}: Omit<FileTotals, 'disk'>): CheckedFile['nextStart'] {
  const all = [nextStart, ...problems.map(problem => problem.nextStart)]
  const refusal = all.find(one => one?.action === 'refuses-to-start')
  if (refusal) return {rank: refusal === nextStart ? 0 : 1, willStart: false, text: refusal.text}
  return nextStart && {rank: 2, willStart: nextStart.action === 'unknown' ? null : true, text: nextStart.text}
}
