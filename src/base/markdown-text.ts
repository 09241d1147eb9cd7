// Puts arbitrary text into GitHub Flavored Markdown so that it is displayed, and copied, unchanged.
import {oneLine} from './one-line.ts'

const ENTITIES: Readonly<Record<string, string>> = {'<': '&lt;', '>': '&gt;', '&': '&amp;'}

/** For a paragraph or a table cell. */
export function text(value: string): string {
  return oneLine(value).replace(/[\\`*_{}[\]<>|#~$]|&(?=\w+;)/g, c => ENTITIES[c] ?? `\\${c}`)
}

/** Joins the paragraphs of a document, and leaves out those that are absent or empty. */
export function markdownDocument(paragraphs: ReadonlyArray<string | false | undefined>): string {
  return `${paragraphs.filter(Boolean).join('\n\n')}\n`
}

export function codeSpan(value: string): string {
  const fence = fenceFor(value, 1)
  const padding = /^[` ]|[` ]$/.test(value) ? ' ' : ''
  return `${fence}${padding}${oneLine(value)}${padding}${fence}`
}

/** In a table, and only there, a pipe must be escaped inside a code span. */
export function codeCell(value: string): string {
  return codeSpan(value).replaceAll('|', '\\|')
}

export function codeBlock(lines: readonly string[]): string {
  const fence = fenceFor(lines.join(' '), 3)
  return [fence, ...lines.map(line => line.replace(/[^\t]+/g, oneLine)), fence].join('\n')
}

/** Uses a block where a span would lose line breaks or tabs. */
export function labelledCommand(label: string, command: string): string {
  return /[\n\t]/.test(command) ? `${label}\n\n${codeBlock(command.split('\n'))}` : `${label} ${codeSpan(command)}`
}

/** Longer than any run of backticks in the text. */
function fenceFor(value: string, minimum: number): string {
  return '`'.repeat([...value.matchAll(/`+/g)].reduce((length, [run]) => Math.max(length, run.length + 1), minimum))
}
