// Finds the chronik commands in a Markdown page, and checks them against the built command line without running them.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Command, Interfaces} from '@oclif/core'
import {messageOf} from '../../src/base/errors.ts'
import {HELP_PAGES} from '../../src/cli/help/pages.ts'
import {requireSuitesFor} from '../../src/cli/verify/flags.ts'
import {findRuns, isLabFile} from '../../src/run/suites.ts'
import {projectRoot} from './chronik.ts'

export interface DocumentedCommand {
  /** Without `chronik`. */
  words: string[]
  /** It is in running text, where a flag may be named without its value. */
  isInline: boolean
}

const manifest: Interfaces.Manifest = JSON.parse(readFileSync(join(projectRoot, 'oclif.manifest.json'), 'utf8'))
const COMMANDS = new Map(
  Object.values(manifest.commands).flatMap(command =>
    [command.id, ...command.aliases].map(id => [id, command] as const),
  ),
)
const FIRST_WORDS = new Set([...COMMANDS.keys()].map(id => id.split(':')[0]))
const BLOCK = /^```(\w*)[^\n]*\n(.*?)^```$/gms
const WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|[^\s'"])+/g
const END_OF_COMMAND = /^(\||&&?|\|\||;|\d?>.*|#.*|--)$/
/** Such as FILE, N=PATH, … or ext4|xfs. */
const PLACEHOLDER = /^[A-Z][A-Z=/:_-]*$|…|\||^\$/

/** In running text, `chronik` may be left out of a command of several words, as in `verify all --for 10m`. */
export function commandsIn(page: string): DocumentedCommand[] {
  const lines = [...page.matchAll(BLOCK)].flatMap(([, language, body]) => {
    if (language === 'console') return [...body.replaceAll('\\\n', ' ').matchAll(/^\$ (.*)$/gm)].map(([, line]) => line)
    return ['sh', 'shell', 'bash', 'yaml'].includes(language) ? body.replaceAll('\\\n', ' ').split('\n') : []
  })
  const spans = [...page.replace(BLOCK, '').matchAll(/`([^`\n]+)`/g)].map(([, span]) =>
    isCommand(span.split(' ')) ? `chronik ${span}` : span,
  )
  return [
    ...lines.flatMap(line => invocationsIn(line).map(words => ({words, isInline: false}))),
    ...spans.flatMap(span => invocationsIn(span).map(words => ({words, isInline: true}))),
  ]
}

/** `wal --power-loss` is no command: `wal` is also a suite. */
function isCommand([first, second]: string[]): boolean {
  return second !== undefined && FIRST_WORDS.has(first) && (COMMANDS.has(first) || !second.startsWith('-'))
}

function invocationsIn(line: string): string[][] {
  const words: string[] = line.match(WORD) ?? []
  const comment = words.findIndex(word => word.startsWith('#'))
  return words.flatMap((word, at) => {
    if (word !== 'chronik' || (comment >= 0 && at > comment)) return []
    const rest = words.slice(at + 1)
    const end = rest.findIndex(one => END_OF_COMMAND.test(one))
    return [rest.slice(0, end < 0 ? undefined : end).map(one => one.replace(/^(['"])(.*)\1$/s, '$2'))]
  })
}

/** Why chronik would refuse it; undefined if it would not. */
export function problemOf({words, isInline}: DocumentedCommand): string | undefined {
  const [first, second] = words
  if (first === undefined || PLACEHOLDER.test(first) || /^(-h|--help|-V|--version|autocomplete)$/.test(first))
    return undefined
  if (first === 'help')
    return second === undefined || second in HELP_PAGES || FIRST_WORDS.has(second) ? undefined : `no help on ${second}`
  for (let length = words.length; length > 0; length--) {
    const command = COMMANDS.get(words.slice(0, length).join(':'))
    if (command) return problemOfArguments(command, words.slice(length), isInline)
  }
  const isTopic = FIRST_WORDS.has(first) && (second === undefined || PLACEHOLDER.test(second))
  return isTopic ? undefined : 'no such command'
}

function problemOfArguments(command: Command.Cached, words: string[], isInline: boolean): string | undefined {
  const positional: string[] = []
  const given: Record<string, true> = {}
  for (let at = 0; at < words.length; at++) {
    const [, name, attached] = /^(--[a-z][\w-]*|-[a-zA-Z])(?:=(.*))?$/s.exec(words[at]) ?? []
    if (name === undefined) positional.push(words[at])
    if (name === undefined || name === '-h' || name === '--help') continue
    const flag = Object.values(command.flags).find(one => name === `--${one.name}` || name === `-${one.char}`)
    if (!flag) return `unknown flag ${name}`
    given[flag.name] = true
    if (flag.type === 'boolean') continue
    const value = attached ?? (/^--?[a-z]/.test(words[at + 1] ?? '--a') ? undefined : words[++at])
    if (value === undefined && !isInline) return `${name} needs a value`
    if (value !== undefined && flag.options && !flag.options.includes(value) && !PLACEHOLDER.test(value))
      return `${name} does not take ${value}`
  }
  if (command.strict && positional.filter(word => word !== '…').length > Object.keys(command.args).length)
    return 'too many arguments'
  return command.id === 'verify' ? problemOfSuites(positional, given) : undefined
}

/** `chronik finding save` creates it in the user's project. */
const FOLDER_OF_TESTS = 'crash-tests'

function problemOfSuites(suites: string[], flags: Record<string, true>): string | undefined {
  const isOpen = (word: string): boolean => word === 'all' || PLACEHOLDER.test(word)
  try {
    for (const suite of suites) if (!isOpen(suite) && !isLabFile(suite) && suite !== FOLDER_OF_TESTS) findRuns(suite)
    if (suites.length > 0 && !suites.some(isOpen)) requireSuitesFor(flags, suites)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}
