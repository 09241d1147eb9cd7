// `wal diff`.
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {groupedBy} from '../../base/lists.ts'
import {formatCount} from '../../base/units.ts'
import {readSettled} from '../../engines/wal/reread.ts'
import {sanitise} from '../render/sanitise.ts'
import {DiffDiagrams} from './diff-diagram.ts'
import type {Absent, Comparison, Inspection, Inspector, Side, Source} from './inspector.ts'
import {exitOfComparisons, isIncomplete} from './verdicts.ts'

const NAMED_MAX = 5

export async function diff(inspector: Inspector, inspection: Inspection): Promise<ExitCode> {
  const all: Comparison[] = []
  const diagrams = new DiffDiagrams(inspection.colour ?? false)
  const {sets, single} = await inspector.replicaSets(inspection)
  for (const replicas of sets) {
    const [comparisons] = await readSettled<Source<Comparison[]>, Comparison[]>([replicas], {
      read: source => source.read(),
      isSuspect: found => exitOfComparisons(found) !== EXIT.ok,
      version: source => source.version(),
    })
    if (inspection.asJson) for (const comparison of comparisons) inspection.json(jsonOf(comparison))
    else for (const line of linesOf(comparisons, diagrams)) inspection.out(line)
    all.push(...comparisons)
  }
  const {absent = []} = inspection
  if (all.length + absent.length === 0)
    throw new UsageError('Nothing to compare: no log has two replicas in these nodes or paths.')
  for (const line of diagrams.legend()) inspection.out(line)
  for (const one of absent)
    if (inspection.asJson) inspection.json(absentJson(one, all.at(0)))
    else inspection.out(sanitise(`${one.name} ${one.why}, and was not compared.`))
  if (inspection.asJson) for (const group of single) inspection.json({group, verdict: 'single'})
  else if (single.length > 0) inspection.out(sanitise(singleText(single)))
  const exit = exitOfComparisons(all)
  return exit === EXIT.ok && absent.length > 0 ? EXIT.unknown : exit
}

/**
 * Names the logs that only one node has. The files do not show whether another node should have such a log, so these
 * logs do not change the exit code.
 */
function singleText(logs: readonly string[]): string {
  const more = logs.length > NAMED_MAX ? ` and ${formatCount(logs.length - NAMED_MAX)} more` : ''
  return `Not compared, because only one of these nodes has a replica: ${logs.slice(0, NAMED_MAX).join(', ')}${more}.`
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

/** Every pair is compared, because two replicas can diverge beyond the end of a third. */
export function pairsOf<T>(replicas: readonly T[]): Array<[T, T]> {
  return replicas.flatMap((a, i) => replicas.slice(i + 1).map((b): [T, T] => [a, b]))
}

/** A node that was down while a topic was deleted and recreated still has the old topic. */
export function differentTopics(a: string | undefined, b: string | undefined): string | undefined {
  return a && b && a !== b ? `different topics, with IDs ${a} and ${b}` : undefined
}

/** Returns the replicas of each log that has at least two replicas, and the names of the other logs. */
export function replicasByLog<T>(
  replicas: readonly T[],
  logOf: (replica: T) => string,
): {replicated: T[][]; single: string[]} {
  const logs = [...groupedBy(replicas, logOf)]
  return {
    replicated: logs.flatMap(([, set]) => (set.length > 1 ? [set] : [])),
    single: logs.flatMap(([log, set]) => (set.length > 1 ? [] : log)),
  }
}

function linesOf(comparisons: readonly Comparison[], diagrams: DiffDiagrams): string[] {
  if (comparisons.length === 0) return []
  const replicas = new Set(comparisons.flatMap(({unit, sides}) => sides.map(side => replicaLine(unit, side))))
  const results = [...replicas, ...comparisons.flatMap(pairLines)].map(line => sanitise(line))
  return [sanitise(comparisons[0].log), ...diagrams.draw(comparisons), ...results]
}

function replicaLine(unit: string, {label, first, last, commit, damage}: Side): string {
  const range = last < first ? `no ${unit}` : `${unit} ${first} to ${last}`
  return `  ${label}  ${range}${commit === undefined ? '' : `, committed to ${commit}`}${damage ? `  DAMAGED ${damage}` : ''}`
}

function pairLines(comparison: Comparison): string[] {
  const {sides, at, caveat} = comparison
  const result = [sharedText(comparison), verdictText(comparison), caveat].filter(Boolean).join('; ')
  const details = at === undefined ? [] : sides.map(side => `    ${side.label}  ${side.differing ?? 'missing'}`)
  return [`  ${sides[0].label} and ${sides[1].label}: ${result}`, ...details]
}

function sharedText({unit, sides, same, sameWithoutContents, hasGaps}: Comparison): string {
  const range = same ?? sameWithoutContents
  if (!range) return `no ${unit} in common`
  const result = same ? `${unit} identical` : unit === 'entries' ? 'the same terms' : 'records present'
  const where = sides.some(side => side.damage) ? ', where both can be read' : hasGaps ? ', where both have them' : ''
  return `${result} from ${range.from} to ${range.to}${where}`
}

function verdictText({verdict, unit, numbering, at, sides}: Comparison): string | undefined {
  const where = `${unit === 'entries' ? 'index' : (numbering ?? 'offset')} ${at}`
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
