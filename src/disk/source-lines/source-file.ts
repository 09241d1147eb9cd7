// Names a source file relative to its package or project, without a path of this machine.
import {readdirSync, readFileSync, statSync} from 'node:fs'
import {homedir, tmpdir} from 'node:os'
import {basename, dirname, extname, isAbsolute, join, normalize, relative} from 'node:path'
import {parse as parseToml} from 'smol-toml'
import {attempt} from './attempt.ts'
import type {Package} from './frame.ts'

const MANIFEST_BYTES_MAX = 8 * 1024 * 1024

export interface SourceFile {
  file: string
  package?: Package
}

/** `compiledIn` is the compiler's working directory. */
export function sourceFileOf(given: string, compiledIn?: string): SourceFile {
  const path = normalize(given)
  // A distribution's build has already replaced its directory.
  if (!isAbsolute(path)) return {file: path.replace(/^(\.\.\/)+/, '')}
  return (
    inCargoRegistry(path) ??
    inNodeModules(path) ??
    inSitePackages(path) ??
    inProject(path) ?? {file: inDirectory(path, compiledIn)}
  )
}

function inCargoRegistry(path: string): SourceFile | undefined {
  const [, name, version, file] = /\/registry\/src\/[^/]+\/([\w-]+?)-(\d+\.\d+\.\d+[^/]*)\/(.+)/.exec(path) ?? []
  return file ? {file, package: {name, version}} : undefined
}

function inNodeModules(path: string): SourceFile | undefined {
  const [, root, name, file] = /^(.*\/node_modules\/((?:@[^/]+\/)?[^/]+))\/(.+)/.exec(path) ?? []
  return file ? {file, package: attempt(() => npmPackageIn(root)) ?? {name}} : undefined
}

function inSitePackages(path: string): SourceFile | undefined {
  const [, root, file] = /^(.*\/(?:site|dist)-packages)\/(.+)/.exec(path) ?? []
  if (!file) return undefined
  const hasFile = (entry: string): boolean | undefined =>
    attempt(() => `\n${textOf(join(root, entry, 'RECORD'))}`.includes(`\n${file},`))
  const entry = attempt(() => readdirSync(root).find(it => it.endsWith('.dist-info') && hasFile(it)))
  const [name, version] = entry ? basename(entry, '.dist-info').split('-') : [basename(file.split('/')[0], '.py')]
  return {file, package: {name, version}}
}

/** By the extension of a source file. Each reads the manifest in a directory, and throws if there is none. */
const MANIFESTS: ReadonlyArray<[RegExp, (dir: string) => Package | undefined]> = [
  [/^\.rs$/, crateIn],
  [/^\.py$/, dir => packageOf(parseToml(textOf(join(dir, 'pyproject.toml'))).project)],
  [/^\.[cm]?[jt]sx?$/, npmPackageIn],
]

function inProject(path: string): SourceFile | undefined {
  const read = MANIFESTS.find(([extension]) => extension.test(extname(path)))?.[1]
  if (!read) return undefined
  for (const dir of projectDirectories(dirname(path))) {
    const found = attempt(() => read(dir))
    if (found) return {file: relative(dir, path), package: found}
  }
  return undefined
}

function npmPackageIn(dir: string): Package | undefined {
  return packageOf(JSON.parse(textOf(join(dir, 'package.json'))))
}

function crateIn(dir: string): Package | undefined {
  const manifestIn = (it: string) => parseToml(textOf(join(it, 'Cargo.toml')))
  const fields = manifestIn(dir).package as {version?: unknown} | undefined
  const crate = packageOf(fields)
  if (!crate || typeof fields?.version !== 'object') return crate
  // `version.workspace = true`
  const workspaces = projectDirectories(dir).map(it => attempt(() => manifestIn(it).workspace))
  const workspace = workspaces.find(Boolean) as {package?: {version?: unknown}} | undefined
  return packageOf({name: crate.name, version: workspace?.package?.version})
}

function packageOf(fields: unknown): Package | undefined {
  const {name, version} = (fields ?? {}) as {name?: unknown; version?: unknown}
  return typeof name === 'string' ? {name, version: typeof version === 'string' ? version : undefined} : undefined
}

function inDirectory(path: string, compiledIn = ''): string {
  // A build directory often lies beside the sources.
  const roots = [compiledIn, attempt(() => process.cwd()) ?? '', dirname(compiledIn)].map(it => normalize(it))
  const root = roots.find(dir => isAbsolute(dir) && mayBeProject(dir) && path.startsWith(join(dir, '/')))
  return root ? relative(root, path) : basename(path)
}

/** A directory and those above it, as far as they may be a project. */
function projectDirectories(from: string): string[] {
  const dirs: string[] = []
  for (let dir = from; mayBeProject(dir); dir = dirname(dir)) dirs.push(dir)
  return dirs
}

/** A path relative to one of the others would still name a user or a temporary directory. */
function mayBeProject(dir: string): boolean {
  const shared = [attempt(homedir) ?? '/', tmpdir(), '/tmp', '/root']
  return !/^\/home(\/[^/]+)?\/?$/.test(dir) && !shared.some(it => join(it, '/').startsWith(join(dir, '/')))
}

function textOf(path: string): string {
  const stats = statSync(path)
  if (!stats.isFile() || stats.size > MANIFEST_BYTES_MAX) throw new Error(`${path} is not a manifest`)
  return readFileSync(path, 'utf8')
}
