// Finds and installs a broker that is one Go program.
import {spawnSync} from 'node:child_process'
import {existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {ChronikError, EXIT} from '../base/errors.ts'
import {isProgram, onPath} from '../base/io/node/on-path.ts'
import {oneLine} from '../base/one-line.ts'
import {cacheDir, type EngineOptions, type InstallContext, isOlder} from './api.ts'

const VERSION_MS = 20_000
const BUILD_MS = 20 * 60_000

/** By executable and the time of its last change. Each start of a node may ask for it. */
const releases = new Map<string, string>()

export interface GoProgram {
  /** As in `--engine`. */
  engine: string
  /** The product's name in messages. */
  title: string
  executable: string
  /** Captures the release in the output of `--version`. */
  version: RegExp
  latest: string
  /** `lack` completes "An older release …". */
  oldest: {release: string; lack: string}
  /** The arguments of `go install`, and the files of the directory in which it runs. */
  source(release: string): {args: string[]; files?: Record<string, string>}
}

/** `--binary`, or the named release, or the program on PATH, or the newest release that is installed. */
export function findProgram(program: GoProgram, {binary, release}: EngineOptions): string {
  const {engine, title, executable} = program
  const path = binary ?? (release ? installedPath(program, release) : (onPath(executable) ?? newestInstalled(program)))
  if (path && isProgram(path)) return path
  if (binary) throw unavailable(`${binary} is not an executable file.`)
  const install = `chronik engine install ${engine}`
  if (release) throw unavailable(`${title} ${release} is not installed.`, `${install}@${release}`)
  throw unavailable(`${executable} is not on PATH. Install it, or pass --binary PATH.`, install)
}

export function releaseOfProgram(program: GoProgram, options: EngineOptions): string {
  const path = findProgram(program, options)
  const file = `${program.engine} ${path} ${statSync(path).ctimeMs}`
  const release =
    releases.get(file) ??
    program.version.exec(spawnSync(path, ['--version'], {encoding: 'utf8', timeout: VERSION_MS}).stdout)?.[1]
  if (!release)
    throw unavailable(`${path} is not ${program.executable}: its --version names no ${program.title} release.`)
  releases.set(file, release)
  requireSupported(program, release)
  return release
}

export function describeProgram(program: GoProgram, options: EngineOptions): string {
  return `${program.title} ${releaseOfProgram(program, options)}, ${findProgram(program, options)}`
}

export async function installProgram(
  program: GoProgram,
  {options: {release = program.latest}, log}: Pick<InstallContext, 'options' | 'log'>,
): Promise<{home: string}> {
  const {engine, title, executable} = program
  requireSupported(program, release)
  const path = installedPath(program, release)
  const home = dirname(path)
  if (isProgram(path)) return {home}
  const {args, files = {}} = program.source(release)
  const go = onPath('go')
  if (!go)
    throw unavailable(`Installing ${title} needs Go on PATH. A downloaded ${executable} works with --binary PATH.`)
  log(`Building ${title} ${release} with Go`)
  mkdirSync(cacheDir(), {recursive: true})
  const work = mkdtempSync(join(cacheDir(), `building-${engine}-`))
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(work, name), text)
    const error = await goInstall(go, args, work)
    if (error) throw unavailable(`Cannot build ${title} ${release}: ${error}`)
    mkdirSync(home, {recursive: true})
    renameSync(join(work, executable), path)
    return {home}
  } finally {
    rmSync(work, {recursive: true, force: true})
  }
}

/** Returns the error, if there is one. */
async function goInstall(go: string, args: string[], dir: string): Promise<string | undefined> {
  const {execa} = await import('execa')
  const env = {GOBIN: dir, GOWORK: 'off', CGO_ENABLED: '0'}
  const built = await execa(go, ['install', ...args], {cwd: dir, env, timeout: BUILD_MS, reject: false})
  const errors = built.stderr.split('\n').filter(line => !line.startsWith('go: downloading'))
  return built.failed ? errors.slice(-3).join(' ') || built.shortMessage : undefined
}

function installedPath({engine, executable}: GoProgram, release: string): string {
  return join(cacheDir(), `${engine}-${release}`, executable)
}

function newestInstalled(program: GoProgram): string | undefined {
  return (existsSync(cacheDir()) ? readdirSync(cacheDir()) : [])
    .flatMap(name => new RegExp(`^${program.engine}-(\\d.*)`).exec(name)?.[1] ?? [])
    .sort((a, b) => (isOlder(a, b) ? 1 : -1))
    .map(release => installedPath(program, release))
    .find(isProgram)
}

function requireSupported({engine, title, latest, oldest}: GoProgram, release: string): void {
  if (!isOlder(release, oldest.release)) return
  const message = `${title} ${release} ${oldest.lack}. Use ${oldest.release} or later, such as --engine ${engine}@${latest}.`
  throw unavailable(message, `chronik engine install ${engine}@${latest}`)
}

function unavailable(message: string, next?: string): ChronikError {
  return new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, oneLine(message), {next})
}
