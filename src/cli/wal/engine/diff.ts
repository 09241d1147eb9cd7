import {createHash} from 'node:crypto'
import {basename} from 'node:path'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {DiffWord} from '../../../inspect/diff.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {sanitise} from '../../render/sanitise.ts'
import {worstExit} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import type {Disk} from './sources.ts'

const LISTS = ['entries', 'records'] as const
type List = (typeof LISTS)[number]

interface Item {
  term?: number
  digest: string
  file: string
  at: number
}

/** One replica, with its items by index and by offset. A deleted record is null. */
type Replica = Record<List, Map<number, Item | null>> & {disk: Disk; commit: number; problem?: string}

interface Comparison {
  list: List
  sides: [Replica, Replica]
  verdict: DiffWord
  same?: {from: number; to: number}
  /** The first difference. */
  at?: number
}

export async function diff(disks: readonly Disk[], inspection: Inspection): Promise<ExitCode> {
  if (inspection.targets.length === 1)
    throw new UsageError('wal diff needs two nodes or paths, or no argument to compare all nodes.')
  const codes: ExitCode[] = []
  for (const group of new Set(disks.flatMap(disk => disk.logs(inspection.group).map(log => log.group)))) {
    const [comparisons] = await readSettled<GroupName, Comparison[]>([group], {
      read: () => compareAll(disks.flatMap(disk => replicaOn(disk, group) ?? [])),
      isSuspect: all => disks.some(disk => disk.node !== undefined) && all.some(one => exitOf(one) !== EXIT.ok),
      version: () => undefined,
    })
    if (comparisons.length > 0 && !inspection.asJson) inspection.out(sanitise(group))
    for (const comparison of comparisons)
      if (inspection.asJson) inspection.json({group, ...jsonOf(comparison)})
      else for (const line of linesOf(comparison)) inspection.out(sanitise(line))
    codes.push(...comparisons.map(exitOf))
  }
  if (codes.length === 0) throw new UsageError('Nothing to compare: no log has two replicas in these directories.')
  return worstExit(codes)
}

function replicaOn(disk: Disk, group: GroupName): Replica | undefined {
  const [log] = disk.logs(group)
  if (!log) return undefined
  const replica: Replica = {disk, commit: log.hardState?.commit ?? 0, entries: new Map(), records: new Map()}
  for (const item of log.items) {
    const {file, at} = item
    if (item.kind === 'Problem') {
      if (item.problem !== 'torn') replica.problem ??= `${basename(disk.nameOf(file))}@${at}: ${item.why}`
      continue
    }
    const digest = createHash('sha1')
      .update(item.content ?? item.summary ?? '')
      .digest('base64')
    if (item.kind === 'Record') replica.records.set(item.offset, item.deleted ? null : {digest, file, at})
    else if (item.kind === 'Entry') replica.entries.set(item.index, {term: item.term, digest, file, at})
    else replica.commit = Math.max(replica.commit, item.index)
  }
  return replica
}

/** Every pair, because any one replica may be too short to show how two others differ. */
function compareAll(replicas: readonly Replica[]): Comparison[] {
  const lists = LISTS.filter(list => replicas.some(replica => replica[list].size > 0))
  if (lists.length === 0 && replicas.some(replica => replica.problem)) lists.push('records')
  return lists.flatMap(list => replicas.flatMap((a, n) => replicas.slice(n + 1).map(b => compare(list, a, b))))
}

function compare(list: List, a: Replica, b: Replica): Comparison {
  const [left, right] = [rangeOf(a[list]), rangeOf(b[list])]
  const shared = [...new Set([...a[list].keys(), ...b[list].keys()])]
    .filter(at => at >= Math.max(left.first, right.first) && at <= Math.min(left.last, right.last))
    .sort((x, y) => x - y)
  const result: Comparison = {list, sides: [a, b], verdict: left.last === right.last ? 'same' : 'behind'}
  for (const at of shared) {
    const [x, y] = [a[list].get(at), b[list].get(at)]
    if (x === null || y === null) continue
    if (x && y && x.term === y.term && x.digest === y.digest) result.same = {from: result.same?.from ?? at, to: at}
    // Records are committed. Entries of different terms may not be, but one term has only one entry at an index.
    else if (x && y)
      return {...result, at, verdict: x.term !== y.term && at > Math.min(a.commit, b.commit) ? 'tail' : 'DIVERGED'}
    else if (!mayLack(x ? b : a, list, at)) return {...result, at, verdict: 'DIVERGED'}
  }
  return result.same ? result : {...result, verdict: 'apart'}
}

/** The item may be in bytes that were not decoded, or in a snapshot. */
function mayLack({problem, commit}: Replica, list: List, at: number): boolean {
  return problem !== undefined || (list === 'entries' && at <= commit)
}

function rangeOf(items: Replica[List]): {first: number; last: number} {
  let [first, last] = [Infinity, -1]
  for (const [at, item] of items) if (item) [first, last] = [Math.min(first, at), Math.max(last, at)]
  return {first, last}
}

/** Replicas that could not be compared are not known to be equal. Records stand in for compacted entries. */
function exitOf({list, sides, verdict}: Comparison): ExitCode {
  if (verdict === 'DIVERGED') return EXIT.failed
  const hasRecords = list === 'entries' && sides.every(side => side.records.size > 0)
  return (verdict === 'apart' && !hasRecords) || sides.some(side => side.problem) ? EXIT.unknown : EXIT.ok
}

function linesOf({list, sides, verdict, same, at}: Comparison): string[] {
  const [a, b] = sides
  const shorter = rangeOf(a[list]).last < rangeOf(b[list]).last ? a : b
  const ending: Record<DiffWord, string> = {
    same: '',
    apart: '',
    behind: `; ${shorter.disk.name} ends earlier`,
    tail: `; different terms from ${at}, which is not known to be committed`,
    DIVERGED: `; DIVERGED at ${at}`,
  }
  const shared = same ? `${list} identical from ${same.from} to ${same.to}` : `no ${list} in common`
  const lines = [`  ${a.disk.name} and ${b.disk.name}: ${shared}${ending[verdict]}`]
  for (const {disk, problem, [list]: items} of sides) {
    const item = at === undefined ? undefined : items.get(at)
    if (at !== undefined) lines.push(`    ${disk.name}  ${item ? `${disk.nameOf(item.file)}@${item.at}` : 'missing'}`)
    if (problem) lines.push(`    ${disk.name}  not read in full: ${problem}`)
  }
  return lines
}

function jsonOf({list, sides, verdict, same, at}: Comparison): object {
  const [left, right] = sides.map(({disk, problem, [list]: items}) => {
    const {first, last} = rangeOf(items)
    return {node: disk.node, dir: disk.pathOf('.'), ...(last >= 0 && {first, last}), damaged: problem !== undefined}
  })
  return {list, verdict, left, right, same: same ?? null, at: at ?? null}
}
