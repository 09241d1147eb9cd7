// Env files and interpolation, as the Compose specification defines them.
import {FileProblem} from './problem.ts'
import type {Source, Variables} from './source.ts'

/** `$$`, `$NAME`, or `${NAME}` with an optional operator, whose operand may contain references. */
const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?)([-+?])((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*))?\})/g
/** A comment, a blank line, `NAME`, or `NAME=VALUE`. A quoted value may span lines. */
const ENTRY =
  /[ \t]*(?:#.*|(?:export +)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:'([^']*)'.*|"((?:[^"\\]|\\[\s\S])*)".*|(.*)))?)?\n/gy
/** Variables that repeat each other grow exponentially. */
const VALUE_LENGTH_MAX = 1 << 16

export function placeholder(name: string): string {
  return `\${${name}}`
}

/** Unlike Compose, keeps a reference without a value: whether that matters depends on the setting. */
export function interpolate(text: string, variables: Variables): string {
  return text.replace(
    REFERENCE,
    (_, bare?: string, braced?: string, colon?: string, operator?: string, operand = '') => {
      const name = bare ?? braced
      if (name === undefined) return '$'
      const value = colon && variables[name] === '' ? undefined : variables[name]
      if (operator === '+') return value === undefined ? '' : interpolate(operand, variables)
      return value ?? (operator === '-' ? interpolate(operand, variables) : placeholder(name))
    },
  )
}

export function parseEnvFile({text, path, env}: Source, outer: Variables = env): Record<string, string> {
  const variables: Record<string, string> = {}
  const known = {...outer}
  let end = 0
  for (const [entry, name, literal, quoted, plain] of `${text}\n`.matchAll(ENTRY)) {
    end += entry.length
    if (name === undefined) continue
    const value = literal ?? interpolate(quoted ?? plain?.replace(/\s#.*/, '').trim() ?? placeholder(name), known)
    if (value.length > VALUE_LENGTH_MAX) throw new FileProblem(`${name} in ${path} is longer than 64 KiB.`)
    variables[name] = value
    known[name] = outer[name] ?? value
  }
  if (end < text.length)
    throw new FileProblem(`line ${text.slice(0, end).split('\n').length} of ${path} is not NAME=VALUE.`)
  return variables
}
