import {
  accessSync,
  constants,
  lstatSync,
  readdirSync,
  realpathSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import {homedir, tmpdir} from 'node:os'
import {basename, dirname, join, parse, sep} from 'node:path'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {makeFolder, makeTemporaryFolder} from '../../../base/io/node/make-folder.ts'

/** Bytes. `sun_path` holds 108 on Linux and 104 on macOS, and a longer path is truncated. */
const SOCKET_PATH_MAX = 100
const SOCKET_FOLDER = 'chronik-'

/**
 * Creates a cluster's directory, or accepts an existing one that this user owns. Returns its real path: the directory
 * may be reached through a symbolic link, but nothing inside it may.
 */
export function ownFolder(dir: string): string {
  makeFolder(dir)
  const real = realpathSync(dir)
  const {uid} = statSync(real)
  const me = process.getuid?.() ?? uid
  if (uid !== me)
    throw new ChronikError('CHRONIK_NOT_OURS', EXIT.environment, `${real} belongs to user ${uid}; you are ${me}.`)
  return real
}

/** The cluster's directory if it is private and its path is short enough; otherwise a dedicated one. */
export function socketFolder(dir: string): string {
  if (fitsSockets(dir) && isPrivate(dir)) return dir
  const root = [process.env.XDG_RUNTIME_DIR, tmpdir()].find(
    path => path?.startsWith('/') && fitsSockets(join(path, `${SOCKET_FOLDER}XXXXXX`)) && isWritable(path),
  )
  return makeTemporaryFolder(SOCKET_FOLDER, root ?? '/tmp')
}

function fitsSockets(dir: string): boolean {
  return Buffer.byteLength(join(dir, 'supervisor.sock')) <= SOCKET_PATH_MAX
}

/** After `su`, and in containers, XDG_RUNTIME_DIR often names a directory that is missing or another user's. */
function isWritable(dir: string): boolean {
  try {
    accessSync(dir, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Is this the name of a dedicated socket directory? */
export function isSocketFolder(name: string): boolean {
  return name.startsWith(SOCKET_FOLDER) && name.length === SOCKET_FOLDER.length + 6
}

function isPrivate(dir: string): boolean {
  const {uid, mode} = statSync(dir)
  return uid === (process.getuid?.() ?? uid) && (mode & 0o077) === 0
}

/** Removes the sockets of a dead supervisor, and their directory if it is a dedicated one. */
export function removeSockets(socketPath: string, clusterDir: string): void {
  const folder = dirname(socketPath)
  try {
    for (const name of readdirSync(folder))
      if (/^(supervisor|[kn][1-9]\d*|r[1-9]\d*-[1-9]\d*)\.sock$/.test(name) && lstatSync(join(folder, name)).isSocket())
        rmSync(join(folder, name), {force: true})
    if (folder !== clusterDir && isSocketFolder(basename(folder))) rmdirSync(folder)
  } catch {
    // Already removed, or it holds other files.
  }
}

/** Protects directories that must never be deleted, whatever they hold. Undefined: it may be deleted. */
export function whyNotDeleted(dir: string): string | undefined {
  const real = realpathSync(dir)
  if (real === parse(real).root) return 'it is the root of the file system'
  const home = process.env.HOME ?? homedir()
  if (real === safeReal(home)) return 'it is your home directory'
  const cwd = process.cwd()
  if (cwd === real || cwd.startsWith(real + sep)) return 'it contains the current directory'
  return undefined
}

function safeReal(path: string): string | undefined {
  try {
    return realpathSync(path)
  } catch {
    return undefined
  }
}

/** Bytes reserved for a start on a full disk: the lock, configurations and the supervisor's files take a few pages. */
const RESERVE_BYTES = 256 * 1024

/** Releases the reserved space for this start. */
export function freeReserve(dir: string): void {
  rmSync(reservePath(dir), {force: true})
}

/** Reserves space for the next start, if there is any. */
export function keepReserve(dir: string): void {
  try {
    writeFileSync(reservePath(dir), Buffer.alloc(RESERVE_BYTES), {mode: 0o600})
  } catch {
    rmSync(reservePath(dir), {force: true})
  }
}

const reservePath = (dir: string): string => join(dir, 'reserve')
