// What a control has shown: the fields of a sequence that change although nothing is restarted.

import type {FieldDifference, FlatState, Json} from '../../base/contracts/generated-calls.ts'
import {sameJson} from '../../base/same-json.ts'
import {isObject} from '../../workloads/generated/arguments.ts'
import {changeOf, kindOf} from '../../workloads/generated/differences.ts'
import type {SequenceRun} from './sequence-run.ts'

/** A single value that differs. */
interface Field {
  /** Without the name of its scope. */
  path: string
  /** Its path, and whether it appears, disappears or changes. */
  id: string
  kind: string
}

interface Copy {
  changed: Field[]
  /** The paths of its state before the wait. */
  paths: string[]
}

export class Control {
  readonly #copies: Copy[]

  /** `runs` are copies of one sequence, which have waited in place of each restart. */
  constructor(runs: readonly SequenceRun[]) {
    this.#copies = runs.flatMap(({failure, scope}) => {
      // Replicas must be equal with or without a restart.
      if (!failure || failure.across === 'replica') return []
      const changed = failure.differences.flatMap(difference => fieldsOf(difference, scope.name))
      return {changed, paths: pathsOf(failure.before, scope.name)}
    })
  }

  get showsChange(): boolean {
    return this.#copies.length > 0
  }

  /** The differences that have a field which the control has not shown to change in the same way. */
  unexplained(differences: readonly FieldDifference[], before: FlatState, scopeName: string): FieldDifference[] {
    const shown = new Set(this.#copies.flatMap(({changed}) => changed.map(({id}) => id)))
    const fields = differences.map(difference => fieldsOf(difference, scopeName))
    const renamed = this.#renamedKinds(fields.flat(), pathsOf(before, scopeName))
    const isExplained = ({path, id, kind}: Field): boolean => {
      if (shown.has(id)) return true
      const left = renamed.get(kind) ?? 0
      if (left === 0 || this.#copies.some(copy => hasPath(copy.paths, path))) return false
      renamed.set(kind, left - 1)
      return true
    }
    return differences.filter((_, at) => !fields[at].every(isExplained))
  }

  /**
   * A key that the broker has chosen, such as a member's id, is different in every run. So a changed field that only
   * the control has explains one field of its kind that the control lacks. This counts such fields by their kinds.
   */
  #renamedKinds(fields: readonly Field[], paths: readonly string[]): Map<string, number> {
    const counts = new Map<string, number>()
    for (const {changed} of this.#copies) {
      const own = changed.filter(({path, id}) => !hasPath(paths, path) && !fields.some(field => field.id === id))
      for (const {kind} of own) {
        const count = own.filter(field => field.kind === kind).length
        counts.set(kind, Math.max(count, counts.get(kind) ?? 0))
      }
    }
    return counts
  }
}

/** Splits a difference of objects, or of arrays of the same length, into those of their elements. */
function fieldsOf({path, before, after}: FieldDifference, scopeName: string): Field[] {
  if (sameJson(before, after)) return []
  const areArrays = Array.isArray(before) && Array.isArray(after)
  const areObjects = [before, after].every(value => value === undefined || isObject(value))
  if (areArrays && before.length !== after.length) {
    const resized = before.length > after.length ? {path, before} : {path, after}
    return [fieldOf(resized, scopeName)]
  }
  const [old, now] = [before, after].map((value): Record<string, Json | undefined> => Object(value))
  const keys = areArrays || areObjects ? Object.keys({...old, ...now}) : []
  if (keys.length === 0) return [fieldOf({path, before, after}, scopeName)]
  return keys.flatMap(key => fieldsOf({path: `${path}/${key}`, before: old[key], after: now[key]}, scopeName))
}

function fieldOf(difference: FieldDifference, scopeName: string): Field {
  const path = difference.path.replaceAll(scopeName, '')
  return {path, id: `${path} ${changeOf(difference)}`, kind: kindOf(difference)}
}

function pathsOf(state: FlatState, scopeName: string): string[] {
  return Object.keys(state).map(path => path.replaceAll(scopeName, ''))
}

/** A state has the path itself, or the array that it leads into. */
function hasPath(paths: readonly string[], path: string): boolean {
  return paths.some(one => one === path || path.startsWith(`${one}/`))
}
