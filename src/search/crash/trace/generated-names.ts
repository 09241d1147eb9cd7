// Learns which file names a program generates, by comparing its runs. `filePattern` has to guess that from one name,
// and takes some short random ones for words.
import {basename, dirname} from 'node:path'
import type {FileOperation} from '../../../disk/tracer/records.ts'

/** With two runs, one pair of random names in sixty would share its first character. */
const RUNS = 3
/** The first digits of a hash, as in Git's object store. */
const HASH_DIRECTORY = /^[\da-f]{2}$/

interface Template {
  prefix: string
  suffix: string
  /** Absent: it varies. */
  length?: number
}

export class GeneratedNames {
  readonly #templates: Template[] = []
  /** Those that every run has. */
  readonly #fixed = new Set<string>()
  /** The directories that have a subdirectory for each beginning of a hash. */
  readonly #hashParents = new Set<string>()

  /** `run` repeats the program from the same disk. `existing`: the paths on that disk. */
  async learn(existing: readonly string[], run: () => Promise<readonly FileOperation[]>): Promise<void> {
    const runs: string[][] = []
    const namesOfRuns = (): Array<Set<string>> => runs.map(paths => new Set(paths.map(path => basename(path))))
    const varying = (): string[][] =>
      namesOfRuns().map((names, _, all) => [...names].filter(name => !all.every(other => other.has(name))))
    do runs.push((await run()).flatMap(newPathOf))
    while (runs.length < RUNS && (runs.length === 1 ? runs[0] : varying().flat()).length > 0)
    const [first, ...others] = varying()
    for (const name of [...existing.map(path => basename(path)), ...namesOfRuns()[0]])
      if (!this.#templates.some(one => fits(one, name))) this.#fixed.add(name)
    for (const [at, name] of first.entries()) {
      const samples = others.flatMap(names => names[at] ?? [])
      this.#fixed.delete(name)
      if (samples.length > 0) this.#templates.push(templateOf([name, ...samples]))
    }
    this.#templates.sort((a, b) => (b.prefix + b.suffix).length - (a.prefix + a.suffix).length)
    const parents = [...new Set([...existing, ...runs.flat()])]
      .filter(path => HASH_DIRECTORY.test(basename(path)))
      .map(path => dirname(path))
    for (const [at, parent] of parents.entries()) if (parents.indexOf(parent) < at) this.#hashParents.add(parent)
  }

  /** Adds `generic` if a name in its paths is generated. */
  mark(operation: FileOperation): FileOperation {
    if (this.#templates.length + this.#hashParents.size === 0) return operation
    return {...operation, generic: {path: this.#generalise(operation.path), to: this.#generalise(operation.to)}}
  }

  #generalise(path: string): string {
    const generic = path.split('/').map((name, at, names) => {
      if (HASH_DIRECTORY.test(name) && this.#hashParents.has(names.slice(0, at).join('/'))) return '*'
      if (name === '' || this.#fixed.has(name)) return name
      const template =
        this.#templates.find(one => fits(one, name)) ?? this.#templates.flatMap(one => withPrefixOf(name, one))[0]
      return template ? `${template.prefix}*${template.suffix}` : name
    })
    return generic.join('/')
  }
}

function newPathOf({kind, path, to}: FileOperation): string[] {
  if (kind === 'rename' || kind === 'link') return [to || path].filter(Boolean)
  return ['create', 'mkdir', 'symlink', 'mknod', 'bind'].includes(kind) ? [path] : []
}

function fits({prefix, suffix, length}: Template, name: string): boolean {
  return name.startsWith(prefix) && name.endsWith(suffix) && (length ?? name.length) === name.length
}

/** `.state-*~` also explains `.index-abcdefgh~`: a program names the temporary copies of all its files alike. */
function withPrefixOf(name: string, {prefix, suffix, length}: Template): Template[] {
  if (length === undefined || suffix === '' || !/[._-]$/.test(prefix) || !name.endsWith(suffix)) return []
  const own = name.slice(0, prefix.length - length)
  return own.endsWith(prefix.slice(-1)) ? [{prefix: own, suffix}] : []
}

function templateOf(names: readonly string[]): Template {
  const reversed = (text: string): string => [...text].reverse().join('')
  const length = names.every(name => name.length === names[0].length) ? names[0].length : undefined
  return {prefix: fixedStartOf(names), suffix: reversed(fixedStartOf(names.map(reversed))), length}
}

/** Counters and times share their first digits, which a later run may not have. */
function fixedStartOf([first, ...others]: readonly string[]): string {
  let end = 0
  while (end < first.length && others.every(name => name[end] === first[end])) end++
  return first.slice(0, end).replace(/(?<![A-Za-z\d])[A-Za-z\d]$|\d+$/, '')
}
