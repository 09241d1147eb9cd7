import {styleText} from 'node:util'
import {wrapText} from '../base/wrap.ts'
import type {TermColour} from '../cluster/replica-logs/diagram.ts'
import {type Row, table} from './render/table.ts'

/** Whether to use colour. `--no-color`, NO_COLOR, FORCE_COLOR and TERM=dumb decide, in this order. */
export function wantsColour(stream: {isTTY?: boolean}, argv: readonly string[], env: NodeJS.ProcessEnv): boolean {
  if (argv.includes('--no-color')) return false
  if (env.NO_COLOR !== undefined && env.NO_COLOR !== '') return false
  if (env.FORCE_COLOR !== undefined && env.FORCE_COLOR !== '' && env.FORCE_COLOR !== '0') return true
  return stream.isTTY === true && env.TERM !== 'dumb'
}

export function hasUnicode(env: NodeJS.ProcessEnv): boolean {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG || ''
  return locale === '' || /utf-?8/i.test(locale)
}

type Tone = 'good' | 'bad' | 'warn' | 'dim' | 'strong' | TermColour

const STYLES = {
  good: 'green',
  bad: 'red',
  warn: 'yellow',
  dim: 'dim',
  strong: 'bold',
  blue: 'blueBright',
  cyan: 'cyan',
  yellow: 'yellow',
  magenta: 'magenta',
  green: 'green',
} as const satisfies Record<Tone, string>

export function painted(text: string, tone: Tone, colour: boolean): string {
  return colour && text !== '' ? styleText(STYLES[tone], text, {validateStream: false}) : text
}

/** A table that fits the terminal; in a pipe, each row is one line. The columns in `right` are right-aligned. */
export function columns(rows: readonly Row[], right: ReadonlySet<number> = new Set()): string {
  return table(rows, right, terminalColumns() ?? Infinity)
}

/** The terminal's width. Undefined for a pipe or a file, or if the terminal does not report one. */
export function terminalColumns(stream: NodeJS.WriteStream = process.stdout): number | undefined {
  return (stream.isTTY && stream.columns) || undefined
}

/** The width of text that must fit any terminal. */
export const WIDTH = 80

/** Wraps text to 80 columns, and indents every line. */
export function wrap(text: string, indent: number): string {
  return wrapText(' '.repeat(indent) + text, WIDTH).trimEnd()
}
