import cliTruncate from 'cli-truncate'
import stringWidth from 'string-width'
import {oneLine} from '../base/one-line.ts'

/** What stands behind a piece of text; the word says it first, colour only underlines it. */
export type Tone = 'good' | 'bad' | 'warn' | 'dim' | 'strong'

export interface Span {
  text: string
  tone?: Tone
}

/** One row of the screen. Never wider than the screen, never more than one row. */
export type Line = Span[]

export interface Size {
  columns: number
  rows: number
}

/** Whatever the text is made of, it moves no cursor. */
export function span(text: string, tone?: Tone): Span {
  const shown = oneLine(text)
  return tone ? {text: shown, tone} : {text: shown}
}

export function plainText(line: Line): string {
  return line.map(s => s.text).join('')
}

/** ASCII and box drawing, which most rows consist of. string-width is slow for anything but ASCII. */
const ONE_COLUMN_EACH = /^[ -~·…─-▟]*$/

/** How many columns of a terminal a text takes. */
export function cells(text: string): number {
  return ONE_COLUMN_EACH.test(text) ? text.length : stringWidth(oneLine(text))
}

/** Cut at the end: what does not fit is `…`. */
export function cut(text: string, width: number): string {
  return truncate(oneLine(text), width, 'end')
}

/** Cut in the middle: beginning and end stay. */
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

/** A row that fits: what is too long is cut at the end. */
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

/** `── Title ── more ───────────── right ─`, as wide as asked. */
export function rule(width: number, left = '', right = ''): string {
  const begin = left === '' ? '' : `── ${left} `
  const end = right === '' ? '' : ` ${right} ─`
  const room = width - cells(begin) - cells(end)
  if (room < 1) return right === '' ? cut(begin, width) : rule(width, left)
  return `${begin}${'─'.repeat(room)}${end}`
}

const graphemes = new Intl.Segmenter(undefined, {granularity: 'grapheme'})
const ASCII: Record<string, string> = {
  '─': '-',
  '│': '|',
  '┬': '+',
  '┴': '+',
  '·': '-',
  '…': '~',
  '↑': '^',
  '↓': 'v',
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

/** The same row for a terminal without UTF-8: as wide as before. */
export function asciiOnly(line: Line): Line {
  return line.map(s => {
    if (/^[\u0020-\u007e]*$/.test(s.text)) return s
    let text = ''
    for (const {segment} of graphemes.segment(oneLine(s.text)))
      text += /^[\u0020-\u007e]$/.test(segment) ? segment : (ASCII[segment] ?? '?').repeat(cells(segment))
    return {...s, text}
  })
}
