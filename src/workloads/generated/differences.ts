// Compares two states, apart from the fields that the engine ignores.
import type {FieldDifference, FlatState, IgnoredField, Json, Transition} from '../../base/contracts/generated-calls.ts'
import {isObject} from './arguments.ts'

const CHANGES = ['disappears', 'appears', 'changes'] as const

export interface Comparison {
  /** The most serious comes first. A part that only one state has is one difference. */
  differences: FieldDifference[]
  ignored: Set<IgnoredField>
}

export function flatten(state: Json): FlatState {
  const flat: Record<string, Json> = {}
  const visit = (value: Json | undefined, path: string): void => {
    if (isObject(value)) for (const key of Object.keys(value)) visit(value[key], path ? `${path}/${key}` : key)
    else if (value !== undefined) flat[path] = value
  }
  visit(state, '')
  return flat
}

/** Without `across`, the states are two reads of a running node, and only the unconditional rules apply. */
export function compare(
  before: FlatState,
  after: FlatState,
  rules: readonly IgnoredField[],
  across?: Transition,
): Comparison {
  const ignored = new Set<IgnoredField>()
  const leaves = [...differingLeaves(before, after, rules, across, ignored)]
  const rank = (one: FieldDifference): number => CHANGES.indexOf(changeOf(one)) * 100 + one.path.split('/').length
  return {differences: merged(leaves, before, after).sort((a, b) => rank(a) - rank(b)), ignored}
}

/** For two reads of a running node. It stops at the first difference. */
export function isSame(a: FlatState, b: FlatState, rules: readonly IgnoredField[]): boolean {
  return differingLeaves(a, b, rules).next().done === true
}

/** Adds the rules that have applied to `ignored`. */
function* differingLeaves(
  before: FlatState,
  after: FlatState,
  rules: readonly IgnoredField[],
  across?: Transition,
  ignored?: Set<IgnoredField>,
): Generator<FieldDifference> {
  const applicable = rules.filter(rule =>
    across ? (rule.across?.includes(across) ?? true) : !rule.across && !rule.when,
  )
  for (const path of [...Object.keys(before), ...Object.keys(after).filter(key => !Object.hasOwn(before, key))]) {
    if (before[path] === after[path] || JSON.stringify(before[path]) === JSON.stringify(after[path])) continue
    const difference = {path, before: before[path], after: after[path]}
    const rule = applicable.find(one => path.search(one.path) >= 0 && (one.when?.(difference, {before, after}) ?? true))
    if (rule) ignored?.add(rule)
    else yield difference
  }
}

function merged(leaves: readonly FieldDifference[], before: FlatState, after: FlatState): FieldDifference[] {
  if (leaves.length === 0) return []
  const parts = {before: partsOf(before), after: partsOf(after)}
  const all = new Map<string, FieldDifference>()
  for (const leaf of leaves) {
    const [has, lacks] = leaf.after === undefined ? (['before', 'after'] as const) : (['after', 'before'] as const)
    const path = leaf[lacks] === undefined ? prefixesOf(leaf.path).find(one => !parts[lacks].has(one)) : undefined
    if (path === undefined) all.set(leaf.path, leaf)
    else {
      const fields = (all.get(path)?.[has] ?? {}) as Record<string, Json | undefined>
      fields[leaf.path.slice(path.length + 1)] = leaf[has]
      all.set(path, {path, [has]: fields})
    }
  }
  return [...all.values()]
}

function partsOf(state: FlatState): Set<string> {
  const parents = new Set(Object.keys(state).map(path => path.slice(0, path.lastIndexOf('/') + 1)))
  return new Set([...parents].flatMap(prefixesOf))
}

function prefixesOf(path: string): string[] {
  return Array.from(path.matchAll(/\//g), ({index}) => path.slice(0, index))
}

export function changeOf({before, after}: FieldDifference): (typeof CHANGES)[number] {
  return after === undefined ? 'disappears' : before === undefined ? 'appears' : 'changes'
}

/** A path without what varies between sequences: keys that have a digit, as a scope does, or one letter. */
export function patternOf(path: string): string {
  return path
    .split('/')
    .map(key => (/\d|^.$/.test(key) ? '*' : key))
    .join('/')
}

export function kindOf(difference: FieldDifference): string {
  return `${patternOf(difference.path)} ${changeOf(difference)}`
}

/** Lower is more serious. */
export function rankOfKind(kind: string): number {
  return CHANGES.findIndex(change => kind.endsWith(` ${change}`))
}
