// `wal diff`.
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {groupedBy} from '../../base/lists.ts'
import {formatCount} from '../../base/units.ts'
import {readSettled} from '../../inspect/reread.ts'
import {sanitise} from '../render/sanitise.ts'
import {DiffDiagrams} from './diff-diagram.ts'
import type {Absent, Comparison, Inspection, Inspector, Side, Source} from './inspector.ts'
import {exitOfComparisons} from './verdicts.ts'

export async function diff(inspector: Inspector, inspection: Inspection): Promise<ExitCode> {
  const all: Comparison[] = []
  const diagrams = new DiffDiagrams(inspection.colour ?? false)
  for (const replicas of await inspector.replicaSets(inspection)) {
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
  const exit = exitOfComparisons(all)
  return exit === EXIT.ok && absent.length > 0 ? EXIT.unknown : exit
}

/** It has the fields of a comparison, with some other replica on the left. */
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

/** A node that was down while a topic was deleted and recreated still has the old one. */
export function differentTopics(a: string | undefined, b: string | undefined): string | undefined {
  return a && b && a !== b ? `different topics, with IDs ${a} and ${b}` : undefined
}

/** The replicas of each log that has at least two. */
export function replicasByLog<T>(replicas: readonly T[], logOf: (replica: T) => string): T[][] {
  return [...groupedBy(replicas, logOf).values()].filter(set => set.length > 1)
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
  const {unit, sides, same, at, caveat} = comparison
  const where = sides.some(side => side.damage) ? ', where both can be read' : ''
  const shared = same ? `${unit} identical from ${same.from} to ${same.to}${where}` : `no ${unit} in common`
  const result = [shared, verdictText(comparison), caveat].filter(Boolean).join('; ')
  const details = at === undefined ? [] : sides.map(side => `    ${side.label}  ${side.differing ?? 'missing'}`)
  return [`  ${sides[0].label} and ${sides[1].label}: ${result}`, ...details]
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

function jsonOf({log, verdict, sides, same, at, json}: Comparison): object {
  const [left, right] = sides.map(side => ({...side.json, damaged: side.damage !== undefined}))
  return {group: log, verdict, left, right, same: same ?? null, at: at ?? null, ...json}
}
