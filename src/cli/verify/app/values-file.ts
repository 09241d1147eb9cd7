import {messageOf, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {readUserText} from '../../user-file.ts'

/** A string, a number or word that may contain placeholders, or punctuation. */
const TOKEN = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|(?:\{\w+\}|[\w.+-])+|\S/g
const NESTING: ReadonlyMap<string, number> = new Map(Object.entries({'{': 1, '[': 1, '}': -1, ']': -1}))

/** The templates of `--values`: one per line, or JSON that spans lines. A lone array there lists the templates. */
export function templatesIn(file: string): string[] {
  const all = readUserText(file).split(/\r\n|[\r\n]/)
  const lines = all.filter(line => line.trim() !== '')
  const templates = indentedJson(lines, file) ?? lines
  if (templates.length === 0) throw new UsageError(`${oneLine(file)} is empty`)
  return templates
}

function indentedJson(lines: readonly string[], file: string): string[] | undefined {
  const documents = valuesIn(lines.join('\n').match(TOKEN) ?? [])
  const problem = documents.map(syntaxErrorOf).find(Boolean)
  // A line may be malformed on purpose, to test how the service rejects it.
  if (problem && !(/^\s*[[{]/.test(lines[0]) && /^\s/.test(lines[1] ?? ''))) return undefined
  if (problem) throw new UsageError(oneLine(`${file} looks like indented JSON, but is not valid: ${problem}`))
  if (documents.length >= lines.length) return undefined
  const isList = documents.length === 1 && documents[0][0] === '['
  const values = isList ? valuesIn(documents[0].slice(1, -1)) : documents
  return values.map(tokens => (tokens[0].startsWith('"') ? JSON.parse(tokens[0]) : tokens.join('')))
}

/** Groups tokens into top-level values, which commas may separate. */
function valuesIn(tokens: readonly string[]): string[][] {
  const values: string[][] = []
  let depth = 0
  for (const token of tokens) {
    if (depth > 0) values[values.length - 1].push(token)
    else if (token !== ',') values.push([token])
    depth += NESTING.get(token) ?? 0
  }
  return values
}

function syntaxErrorOf(tokens: readonly string[]): string | undefined {
  try {
    JSON.parse(tokens.join(' ').replace(/\{\w+\}/g, '1'))
    return undefined
  } catch (error) {
    // The position does not refer to the file.
    return messageOf(error).replace(/ in JSON at position.*/, '')
  }
}
