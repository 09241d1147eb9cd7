import cliTruncate from 'cli-truncate'
import stringWidth from 'string-width'
import {oneLine} from '../../base/one-line.ts'
import type {TermColour} from '../../cluster/replica-logs/diagram.ts'

/** The style of a text. Colour only reinforces what the text says. */
export type Tone = 'good' | 'bad' | 'warn' | 'dim' | 'strong' | TermColour

export interface Span {
  text: string
  tone?: Tone
}

/** Exactly one row, no wider than the screen. */
export type Line = Span[]

export interface Size {
  columns: number
  rows: number
}

/** Removes control characters from the text. */
export function span(text: string, tone?: Tone): Span {
  const shown = oneLine(text)
  return tone ? {text: shown, tone} : {text: shown}
}

export function plainText(line: Line): string {
  return line.map(s => s.text).join('')
}

/** ASCII and box drawing, which most rows consist of. string-width is slow for anything but ASCII. */
const ONE_COLUMN_EACH = /^[ -~·×…←-↓─-▟]*$/

/** More do not fit on a row. */
const CLAUSES_MAX = 20

/** The display width of a text, in terminal columns. */
export function cells(text: string): number {
  return ONE_COLUMN_EACH.test(text) ? text.length : stringWidth(oneLine(text))
}

/** Truncates the end, with `…`. */
export function cut(text: string, width: number): string {
  return truncate(oneLine(text), width, 'end')
}

/**
 * Shortens a sentence without joining the halves of two words or numbers. It leaves out whole clauses before the last,
 * which has the outcome, and then words at the end.
 */
export function abridged(sentence: string, width: number): string {
  const clauses = oneLine(sentence).split('; ')
  const [first] = clauses
  const tails = clauses.slice(1, CLAUSES_MAX).map((_, n, kept) => clauses.slice(n - kept.length).join('; '))
  const versions = [
    clauses.join('; '),
    ...tails.slice(1).map(tail => `${first}; …; ${tail}`),
    ...tails.map(tail => `…; ${tail}`),
  ]
  const fitting = versions.find(version => cells(version) <= width)
  if (fitting !== undefined) return fitting
  const shortened = cut(versions[0], width)
  const whole = shortened.replace(/ [^ ]*…$/, ' …')
  // A long path is better cut than left out.
  return cells(whole) > width / 2 ? whole : shortened
}

/** Truncates the middle. Only for a name, or a line that is being typed. */
export function cutMiddle(text: string, width: number): string {
  return truncate(oneLine(text), width, 'middle')
}

/** cli-truncate keeps a wide character that straddles the cut, so its result can be too wide. */
function truncate(text: string, width: number, position: 'end' | 'middle'): string {
  if (cells(text) <= width) return text
  for (let columns = width; columns > 0; columns--) {
    const result = cliTruncate(text, columns, {position})
    if (cells(result) <= width) return result
  }
  return ''
}

export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - cells(text)))
}

/** Truncates a row to this width. */
export function fitted(line: Line, width: number): Line {
  const taken: Line = []
  let left = width
  for (const [i, s] of line.entries()) {
    const more = line.slice(i + 1).some(next => next.text !== '')
    const n = cells(s.text)
    if (n < left || (n === left && !more)) {
      taken.push(s)
      left -= n
      continue
    }
    taken.push({...s, text: cut(more ? `${s.text}…` : s.text, left)})
    break
  }
  return taken
}

/** `── Title ── more ───────────── right ─` */
export function rule(width: number, left = '', right = ''): string {
  const begin = left === '' ? '' : `── ${left} `
  const end = right === '' ? '' : ` ${right} ─`
  const available = width - cells(begin) - cells(end)
  if (available < 1) return right === '' ? cut(begin, width) : rule(width, left)
  return `${begin}${'─'.repeat(available)}${end}`
}

const graphemes = new Intl.Segmenter(undefined, {granularity: 'grapheme'})
const ASCII: Record<string, string> = {
  '─': '-',
  '│': '|',
  '┬': '+',
  '┴': '+',
  '·': '-',
  '×': 'x',
  '…': '~',
  '↑': '^',
  '↓': 'v',
  '←': '<',
  '→': '>',
  '✓': 'v',
  '↵': '/',
  '▁': '_',
  '▂': '_',
  '▃': '.',
  '▄': '.',
  '▅': ':',
  '▆': ':',
  '▇': '#',
  '█': '#',
}

/** Replaces non-ASCII characters, without changing the row's width. */
export function asciiOnly(line: Line): Line {
  return line.map(s => {
    if (/^[\u0020-\u007e]*$/.test(s.text)) return s
    let text = ''
    for (const {segment} of graphemes.segment(oneLine(s.text)))
      text += /^[\u0020-\u007e]$/.test(segment) ? segment : (ASCII[segment] ?? '?').repeat(cells(segment))
    return {...s, text}
  })
}
