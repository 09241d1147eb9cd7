import {hidesQuorum} from '../../base/contracts/attached.ts'
import {describeLeader} from '../../base/contracts/describe-quorum.ts'
import {describeSize} from '../../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {focused} from './focused.ts'
import {clock, healthText, upFor} from './labels.ts'
import {cells, fitted, type Line, type Span, span} from './lines.ts'
import type {Model} from './model.ts'

/** The first row: cluster, engine, nodes, health, any planted bug or running suite, and the selected group's leader. */
export function header(model: Model, width: number): Line {
  const shown = focused(model)
  const wide = width >= 112
  const title = span(' chronik', 'strong')
  if (!shown) {
    const word = model.gone ? `${model.gone.word} ${model.gone.by}` : 'connecting'
    return fitted([title, span(`  ${model.name}    `), span(word, 'warn')], width)
  }
  const time = wide ? span(clock(model.nowMs)) : undefined
  const health = healthSpan(model, shown, wide)
  const notes = notesOf(model, shown)
  const leader = span(leaderText(model, shown), model.gone ? 'dim' : undefined)
  const gap = wide ? '    ' : '   '
  const parts = [` · ${shown.engine}`, ` · ${nodeCount(shown)}`, ` · up ${upFor(model.nowMs - shown.startedWallMs)}`]
  const preferred = Math.round(42 + (width - 80) * 0.55)
  const timeCells = time ? cells(time.text) + 4 : 0
  for (const [kept, right] of variants(parts, [health, ...notes], leader)) {
    const left = `  ${model.name}${kept.join('')}`
    const rightCells = right.reduce((sum, s) => sum + cells(s.text), 0) + (right.length - 1) * gap.length
    const leftCells = cells(title.text) + cells(left)
    const available = width - timeCells - rightCells
    if (available < leftCells + 3) continue
    const at = Math.max(leftCells + 3, Math.min(Math.max(preferred, leftCells + 4), available))
    const line: Line = [title, span(left), span(' '.repeat(at - leftCells)), ...between(right, gap)]
    if (time) line.push(span(' '.repeat(Math.max(2, width - 10 - at - rightCells))), time)
    return fitted(line, width)
  }
  // Truncate the planted bug's name rather than hide that a suite is running.
  return fitted([title, span(`  ${model.name}  `), ...between([health, ...notes.reverse()], '  ')], width)
}

/** On a narrow screen, these are dropped in turn: the uptime, the number of nodes, the leader, the engine. */
function variants(parts: string[], first: Span[], leader: Span): Array<[string[], Span[]]> {
  const [engine, nodes, up] = parts
  return [
    [
      [engine, nodes, up],
      [...first, leader],
    ],
    [
      [engine, nodes],
      [...first, leader],
    ],
    [[engine], [...first, leader]],
    [[], [...first, leader]],
    [[engine], first],
    [[], first],
  ]
}

function between(spans: readonly Span[], gap: string): Line {
  return spans.flatMap((s, i) => (i === 0 ? [s] : [span(gap), s]))
}

function nodeCount(s: ClusterSnapshot): string {
  return describeSize(s.nodes.length, s.controllers?.length)
}

function healthSpan(model: Model, s: ClusterSnapshot, wide: boolean): Span {
  if (model.gone) return span(`${model.gone.word} since ${clock(model.gone.atMs)}`, 'bad')
  const since = s.health === 'NO LEADER' || s.health === 'NO QUORUM' ? ` since ${clock(model.healthSince.atMs)}` : ''
  const word = healthText(s)
  return span(`${word}${wide && s.health === 'DEGRADED' ? ' up' : ''}${since}`, s.health === 'HEALTHY' ? 'good' : 'bad')
}

function notesOf(model: Model, s: ClusterSnapshot): Span[] {
  const notes: Span[] = []
  if (s.plant) notes.push(span(`PLANTED ${s.plant}`, 'warn'))
  const {verify} = model
  if (verify?.state === 'running') {
    const at = verify.steps.length
    // The comparison of replicas follows the lab's own steps.
    const progress = verify.of === undefined ? `step ${at}` : `${at} of ${Math.max(at, verify.of)}`
    notes.push(span(`verify: ${progress}`, 'warn'))
  } else if (s.heldBy && !model.gone) notes.push(span(`locked by ${s.heldBy}`, 'warn'))
  return notes
}

function leaderText(model: Model, s: ClusterSnapshot): string {
  if (model.gone) return model.gone.by
  return describeLeader(s) ?? (hidesQuorum(s.attached) ? 'leader unknown' : 'no leader')
}
