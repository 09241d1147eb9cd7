// Remedies as data, and how they are combined into the steps that `wal verify` prints.
import {existsSync} from 'node:fs'
import {shellWord} from '../base/shell-word.ts'
import type {NextStep} from './api.ts'

/** What the files show about other nodes that hold the same data. */
export type Peers = 'none' | 'some' | 'unknown'

export interface DamagedNode {
  /** What is copied before anything is changed. */
  dir: string
}

export interface Commands {
  stopped?: string[]
  started?: string[]
}

type Text<Damage, Node> = string | ((damages: Damage[], node: Node) => string)

export interface Remedy<Damage, Node> {
  id: string
  applies(damage: Damage, node: Node): boolean
  /** It also deals with all other damage of the node, or of the damage's `log`. */
  replaces?: 'node' | 'log'
  text: Text<Damage, Node>
  /** Only where test/remedies carries the remedy out. `copy` is the path of the copy. */
  commands?(damages: Damage[], node: Node, copy: string): Commands | undefined
  /** Completes "This loses …". It begins with "nothing" or "no", or has "at most N", whenever the files show that. */
  loses: Text<Damage, Node>
  source?: string
}

/** The line of a step's commands at which the operator starts the node. */
export const START_LINE = '# Start the node, and then:'
const NAMES_SHOWN = 5
/** A terminal would not show these as they are. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}\u115f\u1160\u3164\uffa0]/u

/** For damage in a part of a directory. */
export const VERIFY_WHOLE: NextStep = {
  remedies: ['verify-whole'],
  text: "Copy the node's whole directory, and run chronik wal verify on that. The remedy depends on its other files.",
  loses: 'nothing',
}

/** Each step deals with all damage. `remedies` are ordered from the least loss to the most, and so are the steps. */
export function stepsOf<Damage extends {log?: string}, Node extends DamagedNode>(
  remedies: ReadonlyArray<Remedy<Damage, Node>>,
  damages: readonly Damage[],
  node: Node,
): NextStep[] {
  const candidates = damages.map(damage => remedies.filter(remedy => remedy.applies(damage, node)))
  const steps = new Map<string, NextStep>()
  for (const [rank, remedy] of remedies.entries()) {
    if (!candidates.some(own => own.includes(remedy))) continue
    // Other damage gets its least loss, but does not ask again for a replacement that an earlier step has offered.
    const choices = candidates.map(own => {
      if (remedy.replaces === 'node' || own.includes(remedy)) return remedy
      const partial = own.filter(one => one.replaces !== 'node')
      return partial.find(one => !one.replaces || remedies.indexOf(one) > rank) ?? partial.at(0)
    })
    const replaced = new Map(damages.flatMap(({log}, i) => (choices[i]?.replaces ? [[log, choices[i]]] : [])))
    const chosen = damages.map(({log}, i) => (log !== undefined && replaced.get(log)) || choices[i])
    if (chosen.includes(undefined)) continue
    const parts = remedies.filter(one => chosen.includes(one))
    const step = stepOf(
      parts.map(one => [one, damages.filter((_, i) => chosen[i] === one)]),
      node,
    )
    const key = `${step.remedies}`
    if (!steps.has(key)) steps.set(key, step)
  }
  const worst = ({remedies: ids = []}: NextStep): number => remedies.findLastIndex(({id}) => ids.includes(id))
  return [...steps.values()].sort((a, b) => worst(a) - worst(b))
}

function stepOf<Damage, Node extends DamagedNode>(
  parts: ReadonlyArray<[Remedy<Damage, Node>, Damage[]]>,
  node: Node,
): NextStep {
  const copy = unusedPath(`${node.dir}.copy`)
  const all = (field: 'text' | 'loses'): string[] =>
    parts.map(([{[field]: value}, own]) => (typeof value === 'string' ? value : value(own, node)))
  const commands = parts.flatMap(([remedy, own]) => remedy.commands?.(own, node, copy) ?? [])
  const [stopped, started] = (['stopped', 'started'] as const).map(when => commands.flatMap(one => one[when] ?? []))
  const lines = [
    ...chained([sh`cp -a ${node.dir} ${copy}`, ...stopped]),
    ...(started.length > 0 ? [START_LINE, ...chained(started)] : []),
  ]
  const isPrintable = commands.length > 0 && !INVISIBLE.test(lines.join(''))
  return {
    remedies: parts.map(([{id}]) => id),
    text: ['Copy the directory.', ...all('text')].join(' '),
    commands: isPrintable ? lines : undefined,
    loses: combined(all('loses')),
    source: parts.findLast(([{source}]) => source)?.[0].source,
  }
}

/** "No record" is true of its own remedy only, so it is left out beside a loss. */
function combined(all: readonly string[]): string {
  const losses = distinct(all).filter(loss => loss !== 'nothing')
  if (losses.every(loss => /^no(thing)?\b/.test(loss))) return losses.join('; and ') || 'nothing'
  return losses
    .map(loss => loss.replace(/^no \w+(, but |$)/, ''))
    .filter(Boolean)
    .join('; and ')
}

/** No command runs after one has failed, above all after the copy. */
function chained(commands: readonly string[]): string[] {
  return commands.join(' &&\n').replaceAll('\t', '\\\n  ').split('\n')
}

function unusedPath(path: string): string {
  for (let n = 1; ; n++) if (!existsSync(n > 1 ? `${path}${n}` : path)) return n > 1 ? `${path}${n}` : path
}

/** A value that the operator supplies in a variable of the shell. */
export class Variable {
  readonly name: string

  constructor(name: string) {
    this.name = name
  }
}

export type Word = string | number | Variable

/** A command whose values are quoted for a shell. A tab in the template continues it on the next line. */
export function sh(template: TemplateStringsArray, ...values: Array<Word | readonly Word[]>): string {
  const quoted = (word: Word): string => {
    if (word instanceof Variable) return `"\${${word.name}:?}"`
    // Line breaks and tabs structure the commands, so those of a name become another invisible character.
    return shellWord(`${word}`.replace(/[\n\t]/g, '\0')).replace(/^~.*/, "'$&'")
  }
  return String.raw({raw: template}, ...values.map(value => [value].flat().map(quoted).join(' ')))
}

/** "Set A and B.", for those of the values that the files do not show. */
export function toSet(...values: readonly Word[]): string {
  const names = values.filter(value => value instanceof Variable).map(({name}) => name)
  return names.length > 0 ? ` Set ${new Intl.ListFormat('en').format(names)}.` : ''
}

/** Rewrites `file` from its counterpart in the copy, without these ranges of bytes, which ascend. */
export function cutOut(
  file: string,
  ranges: ReadonlyArray<{at?: number; bytes?: number}>,
  {dir}: DamagedNode,
  copy: string,
): string[] {
  const original = copy + file.slice(dir.length)
  let size = 0
  let from = 0
  return ranges.flatMap(({at = 0, bytes = 0}) => {
    size += at - from
    from = at + bytes
    return [sh`truncate -s ${size} ${file}`, sh`tail -c ${`+${from + 1}`} ${original} \t>> ${file}`]
  })
}

export function grouped<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>()
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item])
  return groups
}

export function distinct<T>(items: readonly T[]): T[] {
  return [...new Set(items)]
}

/** `a, b, c, d, e and 2 more` */
export function listed(names: readonly string[]): string {
  const all = distinct(names)
  return (
    all.slice(0, NAMES_SHOWN).join(', ') + (all.length > NAMES_SHOWN ? ` and ${all.length - NAMES_SHOWN} more` : '')
  )
}

export function atMost(count: number, one: string, many = `${one}s`): string {
  return `at most ${count} ${count === 1 ? one : many}`
}

/** Precedes a remedy that needs peers. */
export function doubtAbout(peers: Peers, what: string): string {
  return peers === 'unknown' ? `The files do not show whether ${what}. ` : ''
}
