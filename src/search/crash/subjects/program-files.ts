// Finds the files that make up a program, so that a change to it can be noticed.
import {createHash} from 'node:crypto'
import {createReadStream, existsSync, readdirSync, readFileSync, statSync} from 'node:fs'
import {basename, delimiter, dirname, isAbsolute, join, resolve} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import {onPath} from '../../../base/io/node/on-path.ts'

const SCRIPT = /\.[cm]?[jt]s$/
const RELATIVE_PATH = /(?<=['"])\.\.?\/[^'"\n]+(?=['"])/g
const IMPORT_SUFFIXES = ['', '.ts', '.js', '/index.ts', '/index.js']
const LOCKFILES = ['package-lock.json', 'pnpm-lock.yaml', 'yarn.lock']
const CLASS_PATH_FLAGS = ['-cp', '-classpath', '--class-path']

/** The executable, the files that its arguments name, and a JVM's class path. */
export function filesOfCommand(command: string, args: readonly string[]): string[] {
  const named = args.flatMap((word, at) =>
    CLASS_PATH_FLAGS.includes(args[at - 1])
      ? word.split(delimiter).flatMap(classFiles)
      : [word, ...word.split(/[\s'"]+/)],
  )
  return [isAbsolute(command) ? command : (onPath(command) ?? ''), ...named].filter(isFile)
}

function classFiles(entry: string): string[] {
  const dir = entry.replace(/\*$/, '')
  if (!isAbsolute(dir) || !existsSync(dir) || isFile(dir)) return [entry]
  return readdirSync(dir, {recursive: dir === entry, encoding: 'utf8'}).map(name => join(dir, name))
}

/** Adds the local modules of JavaScript, TypeScript and Python files, and the nearest lockfile of the former. */
export function withDependencies(paths: readonly string[]): string[] {
  const all = new Set(paths)
  for (const path of all) for (const other of dependenciesOf(path).filter(isFile)) all.add(other)
  return [...all]
}

function dependenciesOf(path: string): string[] {
  const dir = dirname(path)
  if (path.endsWith('.py')) return readdirSync(dir).flatMap(name => (name.endsWith('.py') ? join(dir, name) : []))
  if (!SCRIPT.test(path)) return []
  const imports = readFileSync(path, 'utf8').match(RELATIVE_PATH) ?? []
  const names = imports.flatMap(name => [name.replace(/\.js$/, '.ts'), ...IMPORT_SUFFIXES.map(suffix => name + suffix)])
  return [...names.map(name => resolve(dir, name)), ...lockfilesAbove(dir)]
}

function lockfilesAbove(dir: string): string[] {
  const found = LOCKFILES.map(name => join(dir, name)).filter(isFile)
  return found.length > 0 || dirname(dir) === dir ? found : lockfilesAbove(dirname(dir))
}

/** By the names of the files without their directories, which differ between machines. */
export async function digestsOf(paths: readonly string[]): Promise<Map<string, string>> {
  const digests = new Map<string, string[]>()
  for (const path of new Set(paths))
    digests.set(basename(path), [...(digests.get(basename(path)) ?? []), await digestOf(path)])
  return new Map([...digests].map(([name, all]) => [name, all.sort().join('+')]))
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha1')
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk)
  } catch (error) {
    // A program can be executable without being readable.
    if (systemCode(error) !== 'EACCES') throw error
    const {size, mtimeMs} = statSync(path)
    hash.update(`${size} ${mtimeMs}`)
  }
  return hash.digest('hex').slice(0, 12)
}

function isFile(path: string): boolean {
  return isAbsolute(path) && existsSync(path) && statSync(path).isFile()
}
