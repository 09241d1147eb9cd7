// Finds and installs nats-server.
import {existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {isProgram, onPath} from '../../io/node/on-path.ts'
import {cacheDir, type EngineOptions, type InstallContext, isOlder} from '../api.ts'

export const LATEST_RELEASE = '2.15.3'
/** The first release with the `/raftz` endpoint. */
const OLDEST_RELEASE = '2.10.17'
const PROGRAM = 'nats-server'
const MODULE = 'github.com/nats-io/nats-server/v2'
const VERSION_MS = 20_000
const BUILD_MS = 20 * 60_000

/** `--binary`, or the named release, or the program on PATH, or the newest release that is installed. */
export function findServer({binary, release}: EngineOptions): string {
  const path = binary ?? (release ? installedPath(release) : (onPath(PROGRAM) ?? newestInstalled()))
  if (path && isProgram(path)) return path
  if (binary) throw unavailable(`${binary} is not an executable file.`)
  if (release) throw unavailable(`NATS ${release} is not installed.`, `chronik engine install nats@${release}`)
  throw unavailable(`${PROGRAM} is not on PATH. Install it, or pass --binary PATH.`, 'chronik engine install nats')
}

export async function releaseOfServer(program: string): Promise<string> {
  const {execa} = await import('execa')
  const {stdout} = await execa(program, ['--version'], {stdin: 'ignore', timeout: VERSION_MS, reject: false})
  const release = /^nats-server: v(\d[\w.+-]*)/.exec(stdout)?.[1]
  if (!release) throw unavailable(`${program} is not ${PROGRAM}: its --version does not name a NATS release.`)
  requireSupported(release)
  return release
}

export async function install({
  options: {release = LATEST_RELEASE},
  log,
}: Pick<InstallContext, 'options' | 'log'>): Promise<{home: string}> {
  requireSupported(release)
  const program = installedPath(release)
  const home = dirname(program)
  if (isProgram(program)) return {home}
  const go = onPath('go')
  if (!go) throw unavailable('Installing NATS needs Go on PATH. A downloaded nats-server works with --binary PATH.')
  log(`Building NATS ${release} with Go`)
  mkdirSync(cacheDir(), {recursive: true})
  const work = mkdtempSync(join(cacheDir(), 'building-nats-'))
  try {
    const {execa} = await import('execa')
    const options = {cwd: work, env: {GOBIN: work, CGO_ENABLED: '0'}, timeout: BUILD_MS, reject: false}
    const built = await execa(go, ['install', `${MODULE}@v${release}`], options)
    const errors = built.stderr.split('\n').filter(line => !line.startsWith('go: downloading'))
    if (built.failed)
      throw unavailable(`Cannot build NATS ${release}: ${errors.slice(-3).join(' ') || built.shortMessage}`)
    mkdirSync(home, {recursive: true})
    renameSync(join(work, PROGRAM), program)
    return {home}
  } finally {
    rmSync(work, {recursive: true, force: true})
  }
}

function installedPath(release: string): string {
  return join(cacheDir(), `nats-${release}`, PROGRAM)
}

function newestInstalled(): string | undefined {
  return (existsSync(cacheDir()) ? readdirSync(cacheDir()) : [])
    .flatMap(name => /^nats-(\d.*)/.exec(name)?.[1] ?? [])
    .sort((a, b) => (isOlder(a, b) ? 1 : -1))
    .map(installedPath)
    .find(isProgram)
}

function requireSupported(release: string): void {
  if (!isOlder(release, OLDEST_RELEASE)) return
  const message = `NATS ${release} does not report its Raft state. Use ${OLDEST_RELEASE} or later, such as --engine nats@${LATEST_RELEASE}.`
  throw unavailable(message, `chronik engine install nats@${LATEST_RELEASE}`)
}

function unavailable(message: string, next?: string): ChronikError {
  return new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, oneLine(message), {next})
}
