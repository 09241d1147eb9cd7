// Generated code is never redacted. Where it needs a secret, it reads that from an environment variable.
import {spansInField} from '../redaction/data.ts'
import {knownSecrets} from '../redaction/known-secrets.ts'
import {mergedSpans} from '../secrets.ts'
import {shellWord} from '../shell-word.ts'

/** Text that is written as it is, or a variable that holds the text of a secret. */
export type Part = string | {variable: string}

/** `before`: the text that precedes it, such as its flag. `field`: the property that has it. */
export function partsOf(text: string, {before = '', field = ''} = {}): Part[] {
  const parts: Part[] = []
  let at = 0
  for (const {name, from, to} of mergedSpans(spansInField(text, field, before))) {
    parts.push(text.slice(at, from), {variable: knownSecrets.variableFor({name, value: text.slice(from, to)})})
    at = to
  }
  return [...parts, text.slice(at)].filter(part => part !== '')
}

/** One word of a shell script. `quote` quotes the text around its secrets. */
export function scriptWord(word: string, {before = '', quote = shellWord} = {}): string {
  const parts = partsOf(word, {before})
  return parts.map(part => (typeof part === 'string' ? quote(part) : reference(part.variable))).join('') || "''"
}

/** A file with `@NAME@` in place of each secret. */
export function template(text: string): {text: string; variables: string[]} {
  const parts = partsOf(text)
  return {
    text: parts.map(part => (typeof part === 'string' ? part : `@${part.variable}@`)).join(''),
    variables: parts.flatMap(part => (typeof part === 'string' ? [] : part.variable)),
  }
}

/** The command that fills in a template from its input. Unlike sed, it gives no character of a secret a meaning. */
export function templateFilter(variables: readonly string[]): string {
  const names = [...new Set(variables)]
  const program = `BEGIN { n = split("${names.join(' ')}", names, " ") } { for (i = 1; i <= n; i++) { mark = "@" names[i] "@"; done = ""; while (at = index($0, mark)) { done = done substr($0, 1, at - 1) ENVIRON[names[i]]; $0 = substr($0, at + length(mark)) } $0 = done $0 } print }`
  return `${names.map(name => `${name}=${reference(name)}`).join(' ')} awk '${program}'`
}

export function variablesOfScript(script: string): string[] {
  return knownSecrets.variables.filter(name => script.includes(reference(name)))
}

/** Makes a shell script exit 2 if one of its variables is missing, because 0 and 1 are its verdicts. */
export function withVariablesRequired(script: string): string {
  const checks = variablesOfScript(script).map(
    name => `[ -n "\${${name}:-}" ] || { echo 'Set the environment variable ${name} to its secret.' >&2; exit 2; }\n`,
  )
  return script.replace(/^(#.*\n)*/, comments => comments + checks.join(''))
}

function reference(variable: string): string {
  return `"\${${variable}}"`
}
