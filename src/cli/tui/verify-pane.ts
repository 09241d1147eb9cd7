import {oneLine} from '../../base/one-line.ts'
import {isViolation, outcomeOf} from '../../checks/verdict.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {countsOf} from '../../report/report.ts'
import {atRun, countsLine, toneOf, WORD} from '../../report/text.ts'
import {cells, fitted, type Line, span} from './lines.ts'
import type {VerifyView} from './model.ts'
import {checksOf} from './verify-model.ts'

export function verifyTitle(view: VerifyView): {left: string; right: string} {
  const checks = checksOf(view)
  const counts = countsLine({...countsOf(checks), notApplicable: 0})
  return {
    left: `Verify ── ${view.head}`,
    right: view.open ? 'Esc back' : checks.length > 0 ? `${counts}, Enter opens` : 'Esc back',
  }
}

/** The list of checks, or the evidence of the selected one. */
export function verifyRows(view: VerifyView, width: number, height: number): Line[] {
  const lines = view.open ? evidence(view, width).slice(view.scroll) : list(view, height)
  const taken = lines.slice(0, height).map(line => fitted(line, width))
  while (taken.length < height) taken.push([])
  return taken
}

function list(view: VerifyView, height: number): Line[] {
  const checks = checksOf(view)
  const lines: Line[] = []
  let chosenAt = 0
  if (view.end !== '') lines.push([span(` ${view.end}`, view.tone)])
  for (const step of view.steps)
    if (step.state === 'running') {
      const progress = view.progress === '' ? '' : `   ${view.progress}`
      lines.push([span('   running  ', 'warn'), span(`${String(step.number).padEnd(5)} ${step.title}${progress}`)])
    }
  const next = view.steps.length + 1
  if (view.state === 'running' && view.of !== undefined && next <= view.of)
    lines.push([span(`   ..       ${next === view.of ? next : `${next} to ${view.of}`}`, 'dim')])
  if (view.steps.length === 0 && view.state === 'running')
    lines.push([span('   ..       starting the workload', 'dim')])
  for (const [i, check] of checks.entries()) {
    const chosen = i === view.chosen
    if (chosen) chosenAt = lines.length
    const outcome = outcomeOf(check)
    const nodes = check.nodes.length > 0 ? `   ${check.nodes.map(n => `n${n}`).join(' ')}` : ''
    const why = check.result === 'pass' ? '' : `   ${oneLine(isViolation(check) ? check.seen : check.because)}`
    lines.push([
      span(` ${chosen ? '>' : ' '} `),
      span(WORD[outcome].padEnd(9), toneOf(outcome)),
      span(`${check.number.padEnd(5)} ${oneLine(check.title)}${nodes}${why}`),
    ])
    const see = check.lines.find(l => l.label === 'see')
    if (isViolation(check) && see) lines.push([span(`            see   ${oneLine(atRun(see.text, view.runPath))}`)])
  }
  const from = Math.max(0, Math.min(chosenAt - Math.floor(height / 2), lines.length - height))
  return lines.slice(from)
}

function evidence(view: VerifyView, width: number): Line[] {
  const check = checksOf(view)[view.chosen]
  if (!check) return []
  const outcome = outcomeOf(check)
  const lines: Line[] = [
    [span(` ${WORD[outcome]}  `, toneOf(outcome)), span(`${check.number}  ${oneLine(check.title)}`, 'strong')],
  ]
  const say = (label: string, text: string): void => {
    if (text === '') return
    const rows = wrapped(oneLine(atRun(text, view.runPath)), Math.max(20, width - 13))
    for (const [i, part] of rows.entries())
      lines.push([span(`   ${(i === 0 ? label : '').padEnd(9)} `, 'dim'), span(part)])
  }
  say('expected', check.expected)
  say('seen', check.seen)
  say('because', check.because)
  for (const line of check.lines) say(line.label, line.text)
  for (const cite of check.cites) say('evidence', citeText(cite))
  say('again', check.again)
  return lines
}

function citeText(cite: NumberedVerdict['cites'][number]): string {
  const note = cite.note ? `  ${cite.note}` : ''
  switch (cite.kind) {
    case 'place':
      return `${cite.node === undefined ? '' : `n${cite.node} `}${cite.file}@${cite.at}${cite.bytes > 0 ? ` (${cite.bytes} bytes)` : ''}${note}`
    case 'event':
      return `event ${cite.event}${note}`
    case 'operation':
      return `operation ${cite.operation} of history.jsonl${note}`
    case 'reading':
      return `n${cite.node} (${cite.source}${cite.pushed ? ', pushed by the node' : ''})${note}`
  }
}

/** Wraps at spaces, and breaks a word that is longer than a row. */
export function wrapped(text: string, width: number): string[] {
  const rows: string[] = []
  let row = ''
  for (const word of text.split(' ')) {
    let rest = word
    if (row !== '' && cells(row) + 1 + cells(rest) > width) {
      rows.push(row)
      row = ''
    }
    while (cells(rest) > width) {
      rows.push(rest.slice(0, width))
      rest = rest.slice(width)
    }
    row = row === '' ? rest : `${row} ${rest}`
  }
  rows.push(row)
  return rows
}
