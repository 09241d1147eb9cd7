// Collects the secrets from what a program is given: its command, its variables, its configuration, and the files that
// those name.
import {existsSync, readFileSync, statSync} from 'node:fs'
import {resolve} from 'node:path'
import {unescape as unescapeUrl} from 'node:querystring'
import {isSecret, redactArguments, redactText, redactValue, type Secret, suggestsSecret} from '../secrets.ts'

export interface Given {
  words?: readonly string[]
  /** Variables and settings. */
  values?: Readonly<Record<string, string | undefined>>
  /** The contents of configuration files. */
  configurations?: readonly string[]
  /** Where relative paths begin. Absent: the files that are named are not read. */
  cwd?: string
}

const FILE_BYTES_MAX = 256 * 1024
/** How deep `sh -c` may be nested, and how long a chain of files that name each other may be. */
const DEPTH_MAX = 3
const SHELL_WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\;&|()<>`])+|[;&|()<>`\n]/gs
const QUOTED = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs
/** `name = value`, `name: value`, `"name": "value",`, `name value`, or the same after `export` or a dash. */
const SETTING_LINE = /^(?:export\s+|-\s+)?["']?([\w.-]+)["']?(?:\s*[:=]\s*|\s+)(\S.*?)[,;]?$/
const XML_ELEMENT = /<([\w.-]+)>([^<]+)<\/\1>/g
/** Source code is not read, because `token = next()` is no secret. */
const CONFIGURATION_FILE = /(\.(conf|config|cfg|cnf|ini|toml|ya?ml|json|hcl|properties|env|xml)|rc)$/i
const CONFIGURATION_NAME = /conf|cfg|settings|env-?file|include/i
const PATH = /^\.{0,2}\//
/** As in `SEED=127.0.0.1:7000`. */
const ADDRESS = /^(\w+:\/\/)?(localhost|\d+\.\d+\.\d+\.\d+)(:\d+)?(,|\/?$)/

export function secretsGiven(given: Given): Secret[] {
  return collected(given, DEPTH_MAX).filter(
    ({value}) => !ADDRESS.test(value) && !(PATH.test(value) && existsSync(value)),
  )
}

export function secretsInValues(values: Given['values']): Secret[] {
  return secretsGiven({values})
}

/** Each has the form in which the command has it, and the one that the shell passes on. */
export function secretsInShell(command: string, cwd?: string): Secret[] {
  return secretsGiven({words: [command], cwd})
}

function collected({words = [], values = {}, configurations = [], cwd}: Given, depth: number): Secret[] {
  if (depth < 0) return []
  const settings = [...Object.entries(values), ...configurations.flatMap(settingsIn)].flatMap(([name, value]) =>
    value ? [{name, value}] : [],
  )
  const commands = [...words, ...Object.values(values)].filter(
    text => text !== undefined && /\s/.test(text),
  ) as string[]
  const named = cwd === undefined ? [] : [...settings, ...words.map((word, at) => namedWord(word, words[at - 1]))]
  return [
    ...redactArguments(words).secrets,
    ...settings.flatMap(({name, value}) => redactValue(name, value).secrets),
    ...configurations.flatMap(text => redactText(text).secrets),
    ...commands.flatMap(command => collected({words: shellWords(command), cwd}, depth - 1)),
    ...named.flatMap(one => inFile(one, cwd ?? '', depth - 1)),
  ].flatMap(withDecoded)
}

/** A word that the shell computes is left out. */
function shellWords(command: string): string[] {
  return (command.match(SHELL_WORD) ?? []).map(word => {
    const isComputed = /^[;&|()<>`\n]$/.test(word) || /[$`]/.test(word.replace(/'[^']*'|\\./gs, ''))
    if (isComputed) return ''
    return word.replace(
      QUOTED,
      (_, single, double, escaped) => single ?? escaped ?? double.replace(/\\(["\\$`])/g, '$1'),
    )
  })
}

function settingsIn(configuration: string): Array<[name: string, value: string]> {
  const lines = configuration.split('\n').flatMap((line): Array<[string, string]> => {
    const [, name, rest] = SETTING_LINE.exec(line.trim()) ?? []
    // A block or a list begins, whose own lines follow.
    if (name === undefined || /^[{[|>#:=]/.test(rest)) return []
    const [, double, single] = /^(?:"((?:\\.|[^"\\])*)"|'([^']*)')/.exec(rest) ?? []
    return [[name, double ?? single ?? rest.split(/\s#/)[0].trimEnd()]]
  })
  return [
    ...lines,
    ...Array.from(configuration.matchAll(XML_ELEMENT), ([, name, value]): [string, string] => [name, value]),
  ]
}

function namedWord(word: string, previous = ''): Secret {
  const [, name, value] = /^([\w.-]+)=(.*)$/s.exec(word) ?? []
  return name === undefined ? {name: previous.startsWith('-') ? previous : '', value: word} : {name, value}
}

/** The file at the path `value` is a configuration, or holds nothing but a secret, as that of `--password-file`. */
function inFile({name, value}: Secret, cwd: string, depth: number): Secret[] {
  const path = value.replace(/^(@|file:(\/\/)?)/, '')
  const ofContents = name.replace(/[._-]?(file|path|location)$/i, '')
  const isConfiguration = CONFIGURATION_FILE.test(path) || CONFIGURATION_NAME.test(name)
  const text = isConfiguration || suggestsSecret(ofContents) ? textAt(resolve(cwd, path)) : undefined
  if (text === undefined) return []
  const isOneValue = isSecret(ofContents) && /^\S+$/.test(text.trim())
  return [
    ...(isOneValue ? [{name: ofContents, value: text.trim()}] : []),
    ...collected({configurations: [text], cwd}, depth),
  ]
}

/** Undefined for anything but a small text file. */
function textAt(path: string): string | undefined {
  try {
    const stats = statSync(path)
    const text = stats.isFile() && stats.size <= FILE_BYTES_MAX ? readFileSync(path, 'utf8') : undefined
    return text?.includes('\0') ? undefined : text
  } catch {
    // Most words are no paths.
    return undefined
  }
}

/** A program prints the value that it has read, without the escapes of its URL or of its configuration's strings. */
function withDecoded(secret: Secret): Secret[] {
  const {name, value} = secret
  const decoded = new Set([value, unescapeUrl(value), value.replace(/\\(["'\\/$])/g, '$1')])
  return Array.from(decoded, form => ({name, value: form}))
}
