// `wal diff`.
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {distinct, groupedBy} from '../../base/lists.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {wrapWords} from '../../base/wrap.ts'
import {NOT_FULLY_READABLE} from '../../cluster/replica-logs/compare.ts'
import type {Replica} from '../../engines/disk/reader.ts'
import {readSettled} from '../../engines/disk/reread.ts'
import type {Absent, Comparison, Side} from '../../engines/disk/results.ts'
import {distinctNames} from '../../engines/disk/text.ts'
import {sanitise} from '../render/sanitise.ts'
import {terminalColumns, wrap} from '../terminal.ts'
import {compareLogs} from './compare-logs.ts'
import {DiffDiagrams} from './diff-diagram.ts'
import {differingLines} from './differing.ts'
import {type Inspection, logName, pathOf, reopened, replicasOf} from './inspection.ts'
import {exitOfComparisons, isIncomplete} from './verdicts.ts'

const NAMED_MAX = 5
const CONTINUATION = '    '

export async function diff(inspection: Inspection, width = terminalColumns()): Promise<ExitCode> {
  const {reader} = inspection
  const print = (line: string): void => {
    for (const part of wrapped(line, width)) inspection.out(part)
  }
  const all: Comparison[] = []
  const diagrams = new DiffDiagrams(inspection.colour ?? false)
  const found = replicasOf(inspection, 'all')
  const {sets, single} = replicaSets(found, inspection.targets.length)
  // Beside other logs, the metadata log has no data of clients, and an idle cluster may keep all of it in snapshots.
  const compareItems = (set: readonly Replica[]): Promise<Comparison[]> =>
    compareLogs(set, {isTermEnough: sets.length > 1 && set.at(0)?.log.group === reader.metadataGroup})
  const {compare = compareItems} = (await reader.comparer?.(found)) ?? {}
  const fresh = (replica: Replica): Replica[] =>
    [reopened(reader, replica) ?? []].flat().map(log => ({...replica, log}))
  for (const replicas of sets) {
    const [comparisons] = await readSettled<Replica[], Comparison[]>([replicas], {
      read: (set, previous) => compare(previous ? set.flatMap(fresh) : set),
      isSuspect: results => exitOfComparisons(results) !== EXIT.ok,
      version: versionOf,
    })
    if (inspection.asJson) for (const comparison of comparisons) inspection.json(jsonOf(comparison))
    else if (sets.length > 1 && areIdentical(comparisons)) print(identicalLine(comparisons))
    else {
      const detailsOf = (comparison: Comparison): Promise<string[]> =>
        differingLines(comparison, replicas.flatMap(fresh))
      for (const line of await linesOf(comparisons, diagrams, detailsOf, width)) inspection.out(line)
    }
    all.push(...comparisons)
  }
  const {absent = []} = inspection
  if (all.length + absent.length === 0)
    throw new UsageError('Nothing to compare: no log has two replicas in these nodes or paths.')
  for (const line of diagrams.legend()) inspection.out(line)
  for (const one of absent)
    if (inspection.asJson) inspection.json(absentJson(one, all.at(0)))
    else print(`${one.name} ${one.why}, and was not compared.`)
  if (inspection.asJson) for (const group of single) inspection.json({group, verdict: 'single'})
  else if (single.length > 0) print(singleText(single))
  if (!inspection.asJson) inspection.out(wrap(sanitise(conclusion(all, absent)), 0))
  const exit = exitOfComparisons(all)
  return exit === EXIT.ok && absent.length > 0 ? EXIT.unknown : exit
}

/**
 * Names the logs that only one node has. The files do not show whether another node should have such a log, so these
 * logs do not change the exit code.
 */
function singleText(logs: readonly string[]): string {
  return `Not compared, because only one of these nodes has a replica: ${listed(logs)}.`
}

function listed(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${formatCount(names.length - NAMED_MAX)} more` : ''
  return `${names.slice(0, NAMED_MAX).join(', ')}${more}`
}

/**
 * The JSON row of a node without files. The row has the fields of a comparison, with another replica as its left side.
 */
function absentJson({node, path, why}: Absent, other: Comparison | undefined): object {
  const right = {
    node,
    dir: path,
    damaged: false,
    absent: why === 'is empty' || why === 'has no log' ? 'empty' : 'missing',
  }
  const left = {...other?.sides[0].json, damaged: other?.sides[0].damage !== undefined}
  return {group: other?.log ?? null, verdict: 'apart', left, right, same: null, at: null}
}

/** Returns the replicas of each log that has at least two replicas, and the names of the other logs. */
function replicaSets(all: readonly Replica[], targets: number): {sets: Replica[][]; single: string[]} {
  // Two folders that the user has named are compared whatever their names.
  const isNamedPair = targets === 2 && all.length === 2 && all.every(({log}) => log.folderName !== undefined)
  const replicas = all.filter(({log}) => !log.isAuxiliary)
  const logs = [...groupedBy(replicas, ({log}) => (isNamedPair ? '' : logName(log)))]
  return {
    sets: logs.flatMap(([, set]) => (set.length > 1 ? [withDistinctLabels(set)] : [])),
    single: logs.flatMap(([name, set]) => (set.length > 1 ? [] : name)),
  }
}

/** Copies of one log in one node's directory are named by their folders or files. */
function withDistinctLabels(replicas: Replica[]): Replica[] {
  if (new Set(replicas.map(({label}) => label)).size === replicas.length) return replicas
  const paths = replicas.map(replica =>
    pathOf(replica, replica.log.segments?.at(0)?.file.replace(/\/?[^/]*$/, '') ?? ''),
  )
  const nameOf = distinctNames(paths)
  return replicas.map((replica, i) => ({...replica, label: nameOf(paths[i])}))
}

/** The files of a path are taken to be at rest, unless its reader can tell. */
function versionOf(replicas: readonly Replica[]): string | undefined {
  const versions = replicas.map(({log, node}) => log.version?.() ?? (node === undefined ? '' : undefined))
  return versions.includes(undefined) ? undefined : versions.join()
}

/** It begins with the result that gives the exit code. */
function conclusion(all: readonly Comparison[], absent: readonly Absent[]): string {
  const logsWith = (has: (comparison: Comparison) => boolean): Comparison[] =>
    [...groupedBy(all.filter(has), ({log}) => log).values()].map(([first]) => first)
  const total = logsWith(() => true).length
  const share = (logs: readonly Comparison[]): string =>
    `${formatCount(logs.length)} of ${countWithCommas(total, 'log')}`
  const diverged = logsWith(({verdict}) => verdict === 'DIVERGED')
  if (diverged.length > 0) {
    const places = diverged.map(one => `${one.log} at ${placeOf(one)}`)
    return `DIVERGED: the replicas differ in ${share(diverged)}: ${listed(places)}.`
  }
  const incomplete = logsWith(isIncomplete)
  const left = [...absent.map(({name}) => name), ...incomplete.map(({log}) => log)]
  if (left.length > 0) return `UNKNOWN: no divergence was found, but these were not compared in full: ${listed(left)}.`
  const behind = logsWith(({verdict}) => verdict === 'behind')
  const withRecords = new Set(all.flatMap(({log, unit}) => (unit === 'records' ? log : [])))
  const termsOnly = logsWith(one => one.sameWithoutContents !== undefined && !withRecords.has(one.log))
  const tails = logsWith(({verdict}) => verdict === 'tail')
  return [
    `OK: the replicas of ${countWithCommas(total, 'log')} agree`,
    tails.length > 0 ? `, apart from uncommitted entries at the end of ${listed(tails.map(({log}) => log))}.` : '.',
    behind.length > 0 ? ` A replica is behind in ${share(behind)}.` : '',
    termsOnly.length > 0
      ? ` Some replicas of ${listed(termsOnly.map(({log}) => log))} have only the term of a snapshot in common.`
      : '',
  ].join('')
}

function areIdentical(comparisons: readonly Comparison[]): boolean {
  const isIdentical = (one: Comparison): boolean =>
    one.verdict === 'same' && one.same !== undefined && !one.hasGaps && !isIncomplete(one)
  return comparisons.length > 0 && comparisons.every(isIdentical)
}

/** Among several logs, one whose replicas are identical gets one line, with the range that all of them have. */
function identicalLine(comparisons: readonly Comparison[]): string {
  const labels = distinct(comparisons.flatMap(({sides}) => sides.map(({label}) => label)))
  const results = [...groupedBy(comparisons, ({unit}) => unit).values()].map(pairs => {
    const ranges = pairs.flatMap(({same}) => same ?? [])
    const same = {from: Math.max(...ranges.map(({from}) => from)), to: Math.min(...ranges.map(({to}) => to))}
    return sharedText({...pairs[0], same})
  })
  return `${comparisons[0].log}  ${labels.join(' ')}: ${results.join(', ')}`
}

async function linesOf(
  comparisons: readonly Comparison[],
  diagrams: DiffDiagrams,
  detailsOf: (comparison: Comparison) => Promise<string[]>,
  width: number | undefined,
): Promise<string[]> {
  if (comparisons.length === 0) return []
  const results = [...new Set(comparisons.flatMap(({unit, sides}) => sides.map(side => replicaLine(unit, side))))]
  for (const comparison of comparisons)
    results.push(pairLine(comparison), ...(comparison.at === undefined ? [] : await detailsOf(comparison)))
  return [sanitise(comparisons[0].log), ...diagrams.draw(comparisons), ...results.flatMap(line => wrapped(line, width))]
}

/** Sanitises a line, and indents its continuation further than its beginning. */
function wrapped(line: string, width: number | undefined): string[] {
  const text = sanitise(line)
  if (text.length <= (width ?? Infinity)) return [text]
  const indent = ' '.repeat(text.length - text.trimStart().length)
  const parts = wrapWords(text.trimStart(), width && width - indent.length - CONTINUATION.length)
  return parts.map((part, at) => `${indent}${at > 0 ? CONTINUATION : ''}${part}`)
}

function replicaLine(unit: string, {label, first, last, commit, damage}: Side): string {
  const range = last < first ? `no ${unit}` : `${unit} ${first} to ${last}`
  return `  ${label}  ${range}${commit === undefined ? '' : `, committed to ${commit}`}${damage ? `; ${NOT_FULLY_READABLE}: ${damage}` : ''}`
}

function pairLine(comparison: Comparison): string {
  const {sides, caveat} = comparison
  const result = [sharedText(comparison), verdictText(comparison), caveat].filter(Boolean).join('; ')
  return `  ${sides[0].label} and ${sides[1].label}: ${result}`
}

function sharedText({unit, sides, same, sameWithoutContents, hasGaps}: Comparison): string {
  const range = same ?? sameWithoutContents
  if (!range) return `no ${unit} in common`
  const result = same ? `${unit} identical` : unit === 'entries' ? 'the same terms' : 'records present'
  const where = sides.some(side => side.damage) ? ', where both can be read' : hasGaps ? ', where both have them' : ''
  return `${result} from ${range.from} to ${range.to}${where}`
}

function placeOf({unit, numbering, at}: Comparison): string {
  return `${unit === 'entries' ? 'index' : (numbering ?? 'offset')} ${at}`
}

function verdictText(comparison: Comparison): string | undefined {
  const {verdict, sides} = comparison
  const where = placeOf(comparison)
  if (verdict === 'DIVERGED') return `DIVERGED at ${where}`
  if (verdict === 'tail') return `different from ${where}, which is not known to be committed on both`
  if (verdict !== 'behind') return undefined
  const [shorter, longer] = sides.toSorted((a, b) => a.last - b.last)
  const committed = Math.min(longer.last, longer.commit ?? -1) - shorter.last
  const missing = `${shorter.label} is ${formatCount(longer.last - shorter.last)} behind`
  return committed > 0 ? `${missing} (${formatCount(committed)} committed)` : missing
}

function jsonOf(comparison: Comparison): object {
  const {log, sides, same, hasGaps, at, caveat, json} = comparison
  const [left, right] = sides.map(side => ({...side.json, damaged: side.damage !== undefined}))
  const claimsEquality = comparison.verdict === 'same' || comparison.verdict === 'behind'
  const verdict = claimsEquality && isIncomplete(comparison) ? 'incomplete' : comparison.verdict
  return {
    group: log,
    verdict,
    left,
    right,
    same: same ?? null,
    hasGaps: hasGaps || undefined,
    at: at ?? null,
    why: caveat,
    ...json,
  }
}
