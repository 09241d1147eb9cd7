// Generates the source of a lab, such as the regression test of a finding.
import {oneLine} from '../one-line.ts'

const INDENT = '  '
/** A longer array or object gets a line for each of its parts. */
const INLINE_MAX = 100

interface LabFile {
  /** The lines of its first comment. */
  header?: readonly string[]
  /** What it needs from `chronik/lab`, besides `lab`. */
  imports?: readonly string[]
  options: object
  /** The source of the function that runs the lab. */
  run: string
}

export function labFile({header = [], imports = [], options, run}: LabFile): string {
  return [
    ...header.map(comment),
    `import {${['lab', ...imports].join(', ')}} from 'chronik/lab'`,
    '',
    `export default lab(\n${indented(`${literal(options)},\n${run},`)}\n)\n`,
  ].join('\n')
}

/** JSON data as source code. */
export function literal(value: unknown): string {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' && /^[\w .,/=<>-]*$/.test(value) ? `'${value}'` : JSON.stringify(value)
  const [open, close] = Array.isArray(value) ? '[]' : '{}'
  const parts = Array.isArray(value) ? value.map(item => literal(item ?? null)) : properties(value)
  const inline = parts.join(', ')
  return open + (inline.length <= INLINE_MAX ? inline : `\n${indented(`${parts.join(',\n')},`)}\n`) + close
}

/** JavaScript also ends a comment at U+2028 and U+2029. */
export function comment(text: string): string {
  return `// ${oneLine(text).replace(/[\u2028\u2029]/g, ' ')}`
}

export function indented(source: string): string {
  return INDENT + source.replaceAll('\n', `\n${INDENT}`)
}

function properties(object: object): string[] {
  return Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${/^[a-z]\w*$/i.test(key) ? key : literal(key)}: ${literal(value)}`)
}
