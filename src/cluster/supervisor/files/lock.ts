import {createHash} from 'node:crypto'
import {linkSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import {isAlive, type ProcessId, startTimeOf} from '../processes/process-id.ts'
import {folderId, isOfFolder, type OfFolder} from './folder-id.ts'
import {migrateStateFile} from './migration.ts'

const TAKEOVER_MS = 2_000

type Owner = ProcessId & OfFolder

/**
 * Takes the lock of a cluster's directory. Returns the owner if a live process holds it.
 * The lock is created atomically: it is written under another name, then hard-linked. To replace the lock of a dead
 * owner, a process must first create that owner's turn file in the same way. If the owner of that turn is dead too, the
 * next turn counts. No turn is removed while its lock exists, so exactly one contender wins, and the lock is never
 * absent. A lock that was copied with its directory has no owner.
 */
export function takeLock(dir: string): ProcessId | undefined {
  const path = join(dir, 'lock')
  const own: Owner = {pid: process.pid, startTime: startTimeOf(process.pid) ?? '', folder: folderId(dir)}
  const mine = `${path}.${process.pid}`
  writeFileSync(mine, JSON.stringify(own), {mode: 0o600})
  try {
    const deadline = performance.now() + TAKEOVER_MS
    for (;;) {
      if (linked(mine, path)) return undefined
      const dead = textOf(path)
      if (dead === undefined) continue
      const owner = ownerIn(dead)
      if (holds(dir, owner)) return owner
      const {next, turn} = nextAfter(path, dead, mine)
      if (turn !== undefined && replaced(path, dead, mine, turn)) return undefined
      // A takeover in progress needs only microseconds.
      if (performance.now() > deadline) return next ?? {pid: 0, startTime: ''}
    }
  } finally {
    rmSync(mine, {force: true})
  }
}

/** Who may replace a dead owner's lock: the first live process in the chain of turns. `turn`: this process. */
function nextAfter(path: string, dead: string, mine: string): {next?: Owner; turn?: string} {
  for (let before = dead; ; ) {
    const turn = turnAfter(path, before)
    if (linked(mine, turn)) return {turn}
    const text = textOf(turn)
    // The chain has changed meanwhile.
    if (text === undefined) return {}
    const next = ownerIn(text)
    if (holds(dirname(path), next)) return {next}
    before = text
  }
}

/** The path of the turn file that follows a lock or turn with this content. */
export function turnAfter(path: string, text: string): string {
  return `${path}.after-${createHash('sha256').update(text).digest('hex').slice(0, 16)}`
}

/** Called by the holder of the turn. False: the lock had already been replaced. */
function replaced(path: string, dead: string, mine: string, turn: string): boolean {
  if (textOf(path) !== dead) {
    rmSync(turn, {force: true})
    return false
  }
  renameSync(mine, path)
  // The remaining turns follow earlier owners, whose locks cannot return.
  for (const name of readdirSync(dirname(path)))
    if (name.startsWith(`${basename(path)}.after-`)) rmSync(join(dirname(path), name), {force: true})
  return true
}

/** False: the name exists. */
function linked(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    if (systemCode(error) === 'EEXIST') return false
    throw error
  }
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}

/** Undefined: the content is incomplete or invalid. */
function ownerIn(text: string): Owner | undefined {
  try {
    return JSON.parse(text) as Owner
  } catch {
    return undefined
  }
}

/** The owner of the lock, if that process is alive. */
export function lockHolder(dir: string): ProcessId | undefined {
  const owner = ownerIn(textOf(join(dir, 'lock')) ?? '')
  return holds(dir, owner) ? owner : undefined
}

function holds(dir: string, owner: Owner | undefined): owner is Owner {
  return !!owner && isOfFolder(dir, migrateStateFile(dir, owner)) && isAlive(owner)
}

export function freeLock(dir: string): void {
  rmSync(join(dir, 'lock'), {force: true})
}
