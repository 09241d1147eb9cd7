import {basename} from 'node:path'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import {formatCount} from '../../../base/units.ts'
import {ComparedLog, diffLogs, type EntryPlace, type LogDiff} from '../../../inspect/diff.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {sanitise} from '../../render/sanitise.ts'
import {worstExit} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import {reloadGroup, versionOf, type WalSource, walSources} from '../sources.ts'
import {labelOf} from './label.ts'

interface Side {
  source: WalSource
  log: ComparedLog
}

/** Each replica after the first, compared with the first. */
interface Comparison {
  sides: Side[]
  diffs: LogDiff[]
  code: ExitCode
}

export async function diff(inspection: Inspection): Promise<ExitCode> {
  if (inspection.targets.length === 1)
    throw new UsageError('wal diff needs two nodes or paths, or no argument to compare all nodes.')
  const groups = new Map<GroupName, WalSource[]>()
  for (const source of walSources(inspection.targets, {...inspection, allGroups: true}))
    groups.set(source.place.group, [...(groups.get(source.place.group) ?? []), source])
  const replicaSets = [...groups.values()].filter(replicas => replicas.length > 1)
  if (replicaSets.length === 0)
    throw new UsageError('Nothing to compare: no Raft group has two replicas in these directories.')
  const codes: ExitCode[] = []
  for (const replicas of replicaSets) {
    const [{sides, diffs, code}] = await readSettled([replicas], {
      read: compare,
      isSuspect: (comparison: Comparison) => comparison.code !== EXIT.ok,
      version: () => replicas.map(versionOf).join(),
    })
    if (!inspection.asJson) printReplicas(inspection, sides)
    for (const [i, found] of diffs.entries()) printPair(inspection, sides[0], sides[i + 1], found)
    codes.push(code)
  }
  return worstExit(codes)
}

function compare(replicas: readonly WalSource[]): Comparison {
  const sides = replicas.map(source => ({source, log: new ComparedLog(nodeFiles, reloadGroup(source).place)}))
  const diffs = sides.slice(1).map(other => diffLogs(sides[0].log, other.log))
  return {sides, diffs, code: worstExit(diffs.map((found, i) => exitOf(sides[0], sides[i + 1], found)))}
}

function printReplicas(inspection: Inspection, sides: readonly Side[]): void {
  inspection.out(sanitise(sides[0].source.place.group))
  for (const {log, source} of sides) {
    const {damage} = log.reading
    const range = log.last < log.first || log.first === 0 ? 'no entries' : `entries ${log.first} to ${log.last}`
    const bad = damage[0]
      ? `  DAMAGED ${sanitise(basename(damage[0].file))}@${damage[0].at}: ${sanitise(damage[0].why)}`
      : ''
    inspection.out(`  ${labelOf(source)}  ${range}, commit ${log.commit}${bad}`)
  }
}

function printPair(inspection: Inspection, a: Side, b: Side, d: LogDiff): void {
  if (inspection.asJson) {
    const side = ({log, source}: Side) => ({
      ...(source.node === undefined ? {} : {node: source.node}),
      dir: source.place.dir,
      firstIndex: log.first,
      lastIndex: log.last,
      commit: log.commit,
      damaged: log.reading.damage.length > 0,
    })
    const {a: atA, b: atB, at, byteA, byteB, same, word} = d
    inspection.json({
      group: a.source.place.group,
      verdict: word,
      left: side(a),
      right: side(b),
      same: same ?? null,
      at: at ?? null,
      leftEntry: atA ?? null,
      rightEntry: atB ?? null,
      ...(byteA === undefined ? {} : {leftByte: byteA, rightByte: byteB}),
    })
    return
  }
  const [x, y] = [labelOf(a.source), labelOf(b.source)]
  const same = d.same ? `identical from ${d.same.from} to ${d.same.to}` : 'no identical entries'
  inspection.out(`  ${x} and ${y}: ${same}${ending(a, b, d)}`)
  if (d.at === undefined || !d.a || !d.b) return
  inspection.out(`    ${x}  index ${d.at}  ${entryWords(d.a, d.byteA)}`)
  inspection.out(`    ${y}  index ${d.at}  ${entryWords(d.b, d.byteB)}`)
}

function ending({log: a, source}: Side, {log: b, source: other}: Side, d: LogDiff): string {
  if (d.word === 'same') return ''
  if (d.word === 'apart') return ': no index in common'
  if (d.word === 'behind') {
    const [short, long, label] = a.last < b.last ? [a, b, labelOf(source)] : [b, a, labelOf(other)]
    const more = long.last - short.last
    const known = Math.max(0, Math.min(long.last, long.commit) - short.last)
    return `; ${label} ends ${formatCount(more)} earlier${known > 0 ? `, ${formatCount(known)} of them committed: it is behind` : ': an uncommitted tail'}`
  }
  const commits = `commit ${a.commit} and ${b.commit}`
  return d.word === 'DIVERGED'
    ? `; DIVERGED at ${d.at} (${commits})`
    : `; an uncommitted tail from ${d.at} (${commits}), which the leader will overwrite`
}

function entryWords({at, dataBytes, file, term, type}: EntryPlace, byte: number | undefined): string {
  const place = `${sanitise(basename(file))}@${at}`
  return `term ${term}  ${type}, ${formatCount(dataBytes)} bytes  ${place}${byte === undefined ? '' : `  first different byte @${byte}`}`
}

/** Logs that could not be compared in full are not known to be equal. */
function exitOf(a: Side, b: Side, d: LogDiff): ExitCode {
  if (d.word === 'DIVERGED') return EXIT.failed
  const unseen = d.word === 'apart' || a.log.reading.damage.length > 0 || b.log.reading.damage.length > 0
  return unseen ? EXIT.unknown : EXIT.ok
}
