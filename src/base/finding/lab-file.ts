// Generates the source of a lab, such as the regression test of a finding.
import {oneLine} from '../one-line.ts'
import {knownSecrets} from '../redaction/known-secrets.ts'
import {type Part, partsOf} from './secret-variables.ts'

const INDENT = '  '
/** A longer array or object gets a line for each of its parts. */
const INLINE_MAX = 100
/** A function of `chronik/lab`. */
export const SECRET_READER = 'secretFromEnv'
const SECRET_READ = new RegExp(`\\b${SECRET_READER}\\('(\\w+)'\\)`, 'g')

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
  const body = `export default lab(\n${indented(`${literal(options)},\n${run},`)}\n)\n`
  const secrets = secretsOfLab(body)
  const ofSecrets = secrets.length > 0 ? [`It reads secrets from the environment: ${secrets.join(', ')}.`] : []
  const names = ['lab', ...imports, ...(secrets.length > 0 ? [SECRET_READER] : [])]
  return [...[...header, ...ofSecrets].map(comment), `import {${names.join(', ')}} from 'chronik/lab'`, '', body].join(
    '\n',
  )
}

/** The environment variables from which generated source reads secrets. */
export function secretsOfLab(source: string): string[] {
  return [...new Set(Array.from(source.matchAll(SECRET_READ), ([, name]) => name))]
}

/** All environment variables without which a generated lab refuses to run. */
export function variablesOfLab(source: string): string[] {
  const declared = /^ *(?:command: \{.*)?needsEnv: \[([^\]]*)\]/m.exec(source)?.[1].match(/\w+/g) ?? []
  return [...new Set([...secretsOfLab(source), ...declared])]
}

/**
 * JSON data as source code. A secret becomes a call of `secretFromEnv`. `field`: the name of the value's property or
 * array. `before`: the name or the word that precedes it.
 */
export function literal(value: unknown, field = '', before = ''): string {
  if (typeof value === 'string') return textLiteral(partsOf(value, {field, before}))
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const [open, close] = Array.isArray(value) ? '[]' : '{}'
  const parts = Array.isArray(value)
    ? value.map((item, at) =>
        literal(item ?? null, field, typeof value[at - 1] === 'string' ? `${value[at - 1]} ` : ''),
      )
    : properties(value)
  const inline = parts.join(', ')
  return open + (inline.length <= INLINE_MAX ? inline : `\n${indented(`${parts.join(',\n')},`)}\n`) + close
}

function textLiteral(parts: readonly Part[]): string {
  const sources = parts.map(part => (typeof part === 'string' ? quoted(part) : `${SECRET_READER}('${part.variable}')`))
  return sources.join(' + ') || "''"
}

function quoted(text: string): string {
  return /^[\w .,/=<>-]*$/.test(text) ? `'${text}'` : JSON.stringify(text)
}

/** JavaScript also ends a comment at U+2028 and U+2029. */
export function comment(text: string): string {
  return `// ${oneLine(knownSecrets.redact(text)).replace(/[\u2028\u2029]/g, ' ')}`
}

export function indented(source: string): string {
  return INDENT + source.replaceAll('\n', `\n${INDENT}`)
}

function properties(object: object): string[] {
  return Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${/^[a-z]\w*$/i.test(key) ? key : quoted(key)}: ${literal(value, key, `${key}=`)}`)
}
