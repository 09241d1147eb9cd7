import {candidatesFor} from './completion.ts'
import {hintRows} from './key-help.ts'
import {DEFAULT_SUITE, verifyLine} from './keys/verify.ts'
import {abridged, cells, cutMiddle, fitted, type Line, span} from './lines.ts'
import type {Model} from './model.ts'

export type Format = 'full' | 'usual' | 'compact'

/** The rows below the panes. */
export function footer(model: Model, width: number, format: Format): Line[] {
  if (model.menu) return hintRows(model, width, 1)
  const hints = format === 'compact' || model.tour ? 1 : 2
  // A prompt always gets a second row for its own keys.
  if (format !== 'usual' && (model.typing || model.question))
    return [...commandRows(model, width, 'usual'), ...hintRows(model, width, hints - 1)]
  return [...commandRows(model, width, format), ...hintRows(model, width, hints)]
}

/** The `$` line and its result, or the current prompt. One row in the `full` and `compact` formats, otherwise two. */
function commandRows(model: Model, width: number, format: Format): Line[] {
  const [first, second] = words(model)
  if (format === 'usual') return [fitted(first(width), width), fitted(second(width), width)]
  if (first(width).every(s => s.text.trim() === '')) return [fitted(second(width), width)]
  const begin = first(Math.floor(width * 0.6))
  const taken = begin.reduce((sum, s) => sum + cells(s.text), 0)
  const gap = format === 'full' ? '    ' : ' '
  return [fitted([...begin, span(gap), ...second(width - taken - gap.length)], width)]
}

function commandHint(line: string, {commands}: Model): string {
  const candidates = line === '' ? [] : candidatesFor(line, commands)
  return candidates.length > 0
    ? `Tab: ${candidates.join(' ')}`
    : 'any chronik command · Tab complete · Enter run · Esc back'
}

type Part = (width: number) => Line

function words(model: Model): [Part, Part] {
  const {typing, question, command} = model
  const fixed =
    (text: string, tone?: 'dim' | 'warn'): Part =>
    width => [span(cutMiddle(text, width), tone)]
  if (typing) {
    const [mark, hint] = {
      command: [':', commandHint(typing.text, model)],
      filter: ['/', 'Enter apply filter (empty shows all) · Esc back'],
      mark: ['mark', 'add a marker to the journal · Enter add · Esc back'],
    }[typing.what]
    return [fixed(` ${mark} ${typing.text}_`), width => [span(abridged(`   ${hint}`, width), 'dim')]]
  }
  if (question === 'leave')
    return [fixed(` ${model.name} is up.`, 'warn'), fixed(' Enter keep it running · d stop it · Esc back')]
  if (question === 'down')
    return [
      fixed(` $ chronik cluster down${model.clusterFlag}`, 'warn'),
      fixed('   Stops nodes and supervisor; data is kept. Enter confirm · Esc back'),
    ]
  if (question === 'verify')
    return [
      fixed(` $ ${verifyLine(model, DEFAULT_SUITE)}`, 'warn'),
      fixed(`   Kills and restarts every node of ${model.name}. Enter confirm · Esc back`),
    ]
  const result = command.result === '' && command.state === 'running' ? '…' : command.result
  const tone = command.state === 'failed' ? 'bad' : undefined
  return [
    width => (command.line === '' ? [span('')] : [span(` $ ${abridged(command.line, width - 3)}`)]),
    width => [span(`   ${abridged(result, width - 3)}`, tone)],
  ]
}
