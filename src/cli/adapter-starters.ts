// The starters of `adapter new`, made from the sources in starters/LANGUAGE.
import {lstatSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {messageOf, UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {packageRoot} from '../base/package-root.ts'
import {shellWord} from '../base/shell-word.ts'
import type {StoreKind} from '../search/crash/subjects/adapter/protocol.ts'

export const STARTER_LANGUAGES = ['go', 'rust', 'python', 'java', 'c', 'javascript'] as const
export type StarterLanguage = (typeof STARTER_LANGUAGES)[number]

/** Spells the path of a file in the starter's directory for a shell. */
type PathOf = (name: string) => string

interface Recipe {
  /** The first is the one to edit. */
  files: readonly string[]
  build?: (path: PathOf) => string
  /** Never compiles: it runs under the tracer, once for each crash state. */
  run: (path: PathOf) => string
}

const RECIPES: Record<StarterLanguage, Recipe> = {
  go: {
    files: ['main.go', 'store.go', 'go.mod'],
    build: path => `go build -C ${path('.')} -o adapter`,
    run: path => path('adapter'),
  },
  rust: {
    files: ['src/main.rs', 'src/store.rs', 'Cargo.toml'],
    build: path => `cargo build --manifest-path ${path('Cargo.toml')} --target-dir ${path('target')}`,
    run: path => path('target/debug/adapter'),
  },
  python: {files: ['adapter.py', 'store.py'], run: path => `python3 ${path('adapter.py')}`},
  java: {
    files: ['Adapter.java', 'Store.java'],
    build: path => `javac -cp ${path('.')} ${path('Adapter.java')}`,
    // Without this flag, each killed JVM would leave a file in the temporary directory.
    run: path => `java -XX:-UsePerfData -cp ${path('.')} Adapter`,
  },
  c: {
    files: ['adapter.c', 'store.c', 'store.h'],
    build: path => `cc -g -pthread -o ${path('adapter')} ${path('adapter.c')} ${path('store.c')}`,
    run: path => path('adapter'),
  },
  javascript: {files: ['adapter.mjs', 'store.mjs'], run: path => `node ${path('adapter.mjs')}`},
}

/** Paths and shell commands, all for the current directory. */
export interface AdapterStarter {
  /** The first is the one to edit. */
  files: string[]
  build: string | null
  adapter: string
}

/** Writes a starter into `dir`, which it creates if needed. If one of its files exists, it writes none. */
export function writeAdapterStarter(dir: string, language: StarterLanguage, kind: StoreKind): AdapterStarter {
  const {files, build, run} = RECIPES[language]
  const texts = files.map(name => forKind(readFileSync(join(packageRoot(), 'starters', language, name), 'utf8'), kind))
  const paths = files.map(name => join(dir, name))
  try {
    const taken = paths.find(path => lstatSync(path, {throwIfNoEntry: false}))
    if (taken) throw new UsageError(`${oneLine(taken)} already exists, so nothing was written.`)
    for (const path of paths) mkdirSync(dirname(path), {recursive: true})
    for (const [i, path] of paths.entries()) writeFileSync(path, texts[i], {flag: 'wx'})
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(`Cannot write a starter into ${oneLine(dir)}: ${oneLine(messageOf(error))}`)
  }
  const path: PathOf = name => shellWord(explicitPath(join(dir, name)))
  return {files: paths, build: build?.(path) ?? null, adapter: run(path)}
}

/** Keeps a relative path from being read as a flag, or looked up on the PATH. */
function explicitPath(path: string): string {
  return /^(\/|\.\.?(\/|$))/.test(path) ? path : `./${path}`
}

/**
 * A source serves all kinds, and is a working adapter for `kv` as it stands. The lines after a comment `only KIND…`
 * belong to those kinds, up to the next such comment or `end only`.
 */
function forKind(source: string, kind: StoreKind): string {
  const kept: string[] = []
  let isWanted = true
  let followsMarker = false
  for (const line of source.split('\n')) {
    const marker = /^\s*(?:\/\/|#) (?:only ([a-z ]+)|end only)$/.exec(line)
    const isExtraBlank = followsMarker && line === '' && kept.at(-1) === ''
    if (marker) isWanted = marker[1]?.split(' ').includes(kind) ?? true
    else if (isWanted && !isExtraBlank) kept.push(line)
    followsMarker = marker !== null
  }
  const description = kind === 'log' ? '$1log$1, $1durable$1, $1snapshots$1' : `$1${kind}$1, $1durable$1`
  return `${kept.join('\n').trimEnd()}\n`.replace(/(["'])kv\1, \1durable\1/, description)
}
