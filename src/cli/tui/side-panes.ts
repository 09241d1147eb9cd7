import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {clock} from './labels.ts'
import {cells, cut, fitted, type Line, padded, type Span, span} from './lines.ts'
import type {LoadFigure, Model} from './model.ts'
import {nameOf, troubledFirst} from './partitions.ts'

/** The totals of all running loads. */
function sums(loads: readonly LoadFigure[]) {
  const of = (pick: (l: LoadFigure) => number): number => loads.reduce((sum, l) => sum + pick(l), 0)
  return {
    perSecond: of(l => l.perSecond),
    acked: of(l => l.acked),
    missing: of(l => l.missing),
    open: of(l => l.open),
    p50Ms: Math.max(0, ...loads.map(l => l.p50Ms)),
  }
}

/** `load 52/s acked 6,204 missing 0` */
export function loadSummary(model: Model): Span[] {
  if (model.loads.length === 0) return [span(model.ownLoad === 'starting' ? 'load starting' : 'load off')]
  const s = sums(model.loads)
  return [
    span(`load ${s.perSecond}/s acked ${formatCount(s.acked)} `),
    span(`missing ${formatCount(s.missing)}`, s.missing > 0 ? 'bad' : undefined),
  ]
}

const BARS = '▁▂▃▄▅▆▇█'

/** One bar per second, relative to the highest rate. An election shows as a dip. */
function bars(rates: readonly number[]): string {
  const most = Math.max(1, ...rates)
  return rates.map(r => BARS[Math.min(5, Math.round((r / most) * 5))]).join('')
}

function loadPane(model: Model): Line[] {
  if (model.loads.length === 0 && model.rates.length === 0)
    return [[span(model.ownLoad === 'starting' ? ' starting: topic and clients' : ' off; b starts 50 writes/s', 'dim')]]
  const s = sums(model.loads)
  const acks = model.snapshot?.hasOwnClient ? '' : ` acks=${[...new Set(model.loads.map(l => l.acks))].join('/')} `
  const first: Line =
    model.loads.length === 0
      ? [span(' off; b starts it', 'dim')]
      : [
          span(`${acks} ${s.perSecond}/s  acked ${formatCount(s.acked)}  `),
          span(`missing ${formatCount(s.missing)}`, s.missing > 0 ? 'bad' : undefined),
          span(`  open ${formatCount(s.open)}`),
        ]
  const p50 = model.loads.length === 0 ? '' : `   p50 ${s.p50Ms} ms`
  const lines: Line[] = [first, [span(` acked/s  ${bars(model.rates)}${p50}`)]]
  if (model.stood) {
    const {ms, atMs, after} = model.stood
    lines.push([span(` writes blocked ${formatDuration(ms)} at ${clock(atMs)}${after === '' ? '' : ` (${after})`}`)])
  }
  return lines
}

const LEFT_CELLS = 59

function partitionPane(model: Model, shown: ClusterSnapshot, rows: number): Span[] {
  const all = troubledFirst(shown)
  const position = shown.hasOwnClient ? ' TERM      END OFFSET' : 'EPOCH  HIGH WATERMARK'
  const lines = [span(`   PARTITION   LEADER  ${position}  IN SYNC`, 'dim')]
  const available = all.length > rows - 1 ? rows - 2 : rows - 1
  for (const p of all.slice(0, available)) {
    const name = cut(`${p.topic}/${p.partition}`, 11)
    const mark = p.highWatermark === undefined ? '-' : formatCount(p.highWatermark)
    const isr = p.isr.map(n => `n${n}`).join(' ')
    const leader = p.leader === 0 ? '-' : `n${p.leader}`
    const row = `   ${name.padEnd(12)}${leader.padEnd(6)}${String(p.epoch).padStart(7)}${mark.padStart(16)}  ${isr}`
    lines.push(span(row, nameOf(p) in model.unwritable ? 'bad' : undefined))
  }
  if (all.length > available) lines.push(span(`   ${all.length - available} more: chronik topic ls`))
  if (all.length === 0)
    lines.push(span(model.gone || shown.hasOwnClient ? '   no node reports any' : '   no topics yet'))
  return lines
}

/** Partitions on the left, load on the right, each `rows` high, under their titles. */
export function sidePanes(model: Model, shown: ClusterSnapshot, width: number, rows: number): Line[] {
  const left = partitionPane(model, shown, rows)
  const right = loadPane(model)
  const title = `── Partitions ${'─'.repeat(LEFT_CELLS - 14)}┬─ Load ${'─'.repeat(Math.max(0, width - LEFT_CELLS - 8))}`
  const lines: Line[] = [[span(title)]]
  for (let i = 0; i < rows; i++) {
    const {text, tone} = left[i] ?? span('')
    lines.push([
      span(padded(cut(text, LEFT_CELLS), LEFT_CELLS), model.gone ? 'dim' : tone),
      span('│'),
      ...fitted(right[i] ?? [], width - LEFT_CELLS - 1),
    ])
  }
  return lines
}

/** The title of the pane below, whose left part ends at the border between the two panes above. */
export function underSides(left: string, right: string, width: number): string {
  const begin = `── ${left} `
  const end = ` ${right} ──`
  const available = LEFT_CELLS - cells(begin) - cells(end)
  if (available < 1) return `${cut(begin, LEFT_CELLS)}┴${'─'.repeat(width - LEFT_CELLS - 1)}`
  return `${begin}${'─'.repeat(available)}${end}┴${'─'.repeat(Math.max(0, width - LEFT_CELLS - 1))}`
}
