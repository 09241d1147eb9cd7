// The diagram of `wal diff`.
import {termAt} from '../../base/term-runs.ts'
import type {Diagram} from '../../cluster/replica-logs/diagram.ts'
import type {GroupLogs, Mark} from '../../cluster/replica-logs/model.ts'
import {drawLogs, legendLines} from '../../cluster/replica-logs/text.ts'
import type {Comparison} from '../../engines/disk/results.ts'
import {sanitise} from '../render/sanitise.ts'
import {hasUnicode, painted, terminalColumns, WIDTH} from '../terminal.ts'

const INDENT = '  '
const ASCII: Record<string, string> = {'│': '|', '×': 'x', '…': '~'}

/** Draws any number of logs, and then one legend. */
export class DiffDiagrams {
  readonly #drawn: Diagram[] = []
  readonly #width = terminalColumns() ?? WIDTH
  readonly #colour: boolean

  constructor(colour: boolean) {
    this.#colour = colour
  }

  /** No lines if the replicas have no entries with terms. */
  draw(comparisons: readonly Comparison[]): string[] {
    const logs = logsOf(comparisons)
    if (!logs?.replicas.some(({runs}) => runs.length > 0)) return []
    const {diagram, lines} = drawLogs(logs, {width: this.#width - INDENT.length})
    this.#drawn.push(diagram)
    const texts = lines.map(spans => spans.map(({text, tone}) => (tone ? painted(text, tone, this.#colour) : text)))
    return texts.map(parts => forLocale(`${INDENT}${parts.join('')}`.trimEnd()))
  }

  legend(): string[] {
    return legendLines(this.#drawn, this.#width).map(line => painted(forLocale(line), 'dim', this.#colour))
  }
}

function logsOf(all: readonly Comparison[]): GroupLogs | undefined {
  const comparisons = all.filter(({sides}) => sides.every(side => side.runs))
  if (comparisons.length === 0) return undefined
  const sides = new Map(comparisons.flatMap(({sides}) => sides.map(side => [side.label, side])))
  const replicas = [...sides.values()].map(({label, runs = [], snapshot, commit, damage, topicId}) => ({
    name: sanitise(label),
    topicId,
    runs,
    snapshot,
    commit,
    problem: damage,
    marks: contentMarks(comparisons.filter(({sides}) => sides.some(side => side.label === label))),
  }))
  return {group: comparisons[0].log, kind: comparisons[0].unit === 'records' ? 'kafka' : 'raft', replicas}
}

/** The diagram finds different terms itself, but not different content within one term. */
function contentMarks(comparisons: readonly Comparison[]): Mark[] {
  return comparisons.flatMap(({at, sides}) => {
    if (at === undefined) return []
    const [a, b] = sides.map(({runs = []}) => termAt(runs, at))
    return a !== undefined && b !== undefined && a !== b ? [] : [{from: at, to: at, note: `differs at ${at}`}]
  })
}

function forLocale(text: string): string {
  return hasUnicode(process.env) ? text : text.replace(/[│×…]/g, symbol => ASCII[symbol])
}
