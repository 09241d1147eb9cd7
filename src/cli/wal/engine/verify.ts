import {EXIT, type ExitCode} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import {formatCount} from '../../../base/units.ts'
import type {DiskProblem} from '../../../engines/api.ts'
import type {DecodedLog} from '../../../engines/disk-reader.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import {exitOfVerdicts} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import {noLog} from '../targets.ts'
import {count, span, tally} from '../text.ts'
import {type Disk, holding} from './sources.ts'

/** From best to worst. */
const VERDICTS = ['OK', 'TORN', 'UNKNOWN', 'CORRUPT'] as const
const VERDICT_OF = {torn: 'TORN', undecoded: 'UNKNOWN', corrupt: 'CORRUPT'} as const
const NOUNS = {Entry: ['entry', 'entries'], Record: ['record', 'records'], Snapshot: ['snapshot', 'snapshots']} as const
const PROBLEMS_SHOWN = 10

interface CheckedFile {
  disk: Disk
  group: GroupName
  file: string
  kind?: keyof typeof NOUNS
  bytes: number
  records: number
  /** Indexes or offsets. */
  first?: number
  last?: number
  verdict: (typeof VERDICTS)[number]
  problems: Array<Omit<DiskProblem, 'file'>>
}

export async function verify(disks: readonly Disk[], inspection: Inspection, strict: boolean): Promise<ExitCode> {
  const files = await checkAll(disks, inspection.group)
  const verdicts = files.map(file => file.verdict)
  for (const checked of files)
    if (inspection.asJson) inspection.json(jsonOf(checked))
    else {
      const {disk, group, problems, verdict} = checked
      inspection.out(
        sanitise(`${verdict.padEnd(7)}  ${disk.name}  ${group}  ${nameOf(checked)}  ${contentOf(checked)}`),
      )
      for (const {at, why} of problems.slice(0, PROBLEMS_SHOWN)) inspection.out(sanitise(`         @${at}  ${why}`))
      if (problems.length > PROBLEMS_SHOWN) inspection.out(`         and ${problems.length - PROBLEMS_SHOWN} more`)
    }
  if (!inspection.asJson) inspection.out(tally('file', verdicts, VERDICTS))
  return exitOfVerdicts(verdicts, strict)
}

export async function ls(disks: readonly Disk[], inspection: Inspection): Promise<ExitCode> {
  const files = await checkAll(disks, inspection.group)
  const cells = (f: CheckedFile): string[] =>
    [f.disk.name, f.group, nameOf(f), formatCount(f.bytes), contentOf(f), span(f.first, f.last), f.verdict].map(cell =>
      sanitise(cell),
    )
  const heading = ['NODE', 'GROUP', 'FILE', 'BYTES', 'CONTENT', 'RANGE', 'VERDICT']
  if (inspection.asJson) for (const file of files) inspection.json(jsonOf(file))
  else inspection.out(columns([heading, ...files.map(cells)], new Set([3])))
  return EXIT.ok
}

/** A running node may be in the middle of a write, so a log with a problem is read again. */
async function checkAll(all: readonly Disk[], only: GroupName | undefined): Promise<CheckedFile[]> {
  const disks = holding(all, only)
  const logs = disks.flatMap(disk => disk.logs(only).map(log => ({disk, log})))
  const checked = await readSettled<(typeof logs)[number], CheckedFile[]>(logs, {
    read: ({disk, log}, previous) => (previous ? disk.logs(log.group) : [log]).flatMap(one => checkLog(disk, one)),
    isSuspect: files => files.some(f => f.verdict === 'TORN' || (f.verdict === 'CORRUPT' && f.disk.node !== undefined)),
    version: () => undefined,
  })
  const files = checked.flat()
  const empty = disks.find(disk => !files.some(file => file.disk === disk))
  if (empty) throw noLog(empty.name, only)
  return files
}

/** Adds one check to those of the reader: after the newest snapshot, no entry is missing. */
function checkLog(disk: Disk, {group, items}: DecodedLog): CheckedFile[] {
  const files = new Map<string, CheckedFile>()
  let snapshot: number | undefined
  /** Undefined at the start of a log without a snapshot, and after bytes that were not decoded. */
  let previous: number | undefined
  for (const item of items) {
    const {file, at, bytes} = item
    const checked = files.get(file) ?? {disk, group, file, bytes: 0, records: 0, verdict: 'OK', problems: []}
    files.set(file, checked)
    checked.bytes = Math.max(checked.bytes, at + bytes)
    if (item.kind === 'Problem') {
      addProblem(checked, {at, bytes, problem: item.problem, why: item.why})
      previous = undefined
      continue
    }
    if (item.kind === 'Record' && item.deleted) continue
    checked.kind = item.kind
    checked.records++
    checked.last = item.kind === 'Record' ? item.offset : item.index
    checked.first ??= checked.last
    if (item.kind === 'Record') continue
    if (item.kind === 'Snapshot') snapshot = Math.max(snapshot ?? 0, item.index)
    else if (previous !== undefined && item.index > previous + 1)
      addProblem(checked, {
        at,
        bytes: 0,
        problem: 'corrupt',
        why: `missing entries: ${span(previous + 1, item.index - 1)}`,
      })
    previous = Math.max(snapshot ?? 0, item.index)
  }
  return [...files.values()]
}

function addProblem(checked: CheckedFile, problem: CheckedFile['problems'][number]): void {
  const verdict = VERDICT_OF[problem.problem]
  if (VERDICTS.indexOf(verdict) > VERDICTS.indexOf(checked.verdict)) checked.verdict = verdict
  checked.problems.push(problem)
}

function nameOf({disk, file}: CheckedFile): string {
  return disk.nameOf(file).split('/').slice(-3).join('/')
}

function contentOf({kind = 'Record', records}: CheckedFile): string {
  return count(records, NOUNS[kind][0], NOUNS[kind][1])
}

function jsonOf({disk, ...checked}: CheckedFile): object {
  return {node: disk.node, ...checked, file: disk.pathOf(checked.file)}
}
