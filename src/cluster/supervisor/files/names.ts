// The names that a cluster uses in its directory. They are free when it is created, so that they are its own later.
import {existsSync, lstatSync, readdirSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {PLAIN_USER, SUPER_USER} from '../../../base/contracts/security.ts'
import {UsageError} from '../../../base/errors.ts'
import {FileReader} from '../../../base/io/node/file-reader.ts'
import {oneLine} from '../../../base/one-line.ts'
import {FETCHED} from '../attached/attached.ts'
import {ASIDE} from '../faults/damage-file.ts'
import {SESSION_DIR} from '../session/files.ts'
import {CA_FILE} from './client-files.ts'
import {readSpec, readSpecFile, specPath} from './spec.ts'

const LOG = /^((events|actions|secrets)\.jsonl|supervisor\.log|node[1-9]\d*\.log(\.1|\.times)?)$/
const LOCK = /^lock(\.\d+|\.after-[\da-f]{16})?$/
const OTHER_FILE =
  /^((cluster|processes|faults|supervisor)\.json(\.tmp|\.new)?|(supervisor|n[1-9]\d*)\.sock|node[1-9]\d*\.(conf|tracer\.pid)|reserve|routes(\.tmp|\.direct\.\d+\.\d+)?|(verify|client)-topics)$/
/** Only a cluster with security writes them. */
const OF_CLIENTS = [CA_FILE, ...['client', SUPER_USER, PLAIN_USER].map(name => `${name}.properties`)]

const FIRST_EVENT = /^\{"number":\d+,"wallMs":\d+,"monotonicNs":/
const LOCK_OWNER = /^\{"pid":\d+,"startTime":/

export function isLog(name: string): boolean {
  return LOG.test(name)
}

export function isClusterFile(name: string): boolean {
  return isLog(name) || LOCK.test(name) || OTHER_FILE.test(name)
}

export function isNodeFolder(name: string): boolean {
  return /^node[1-9]\d*$/.test(name)
}

/** Any folder of a cluster but a node's data directory. */
export function isClusterFolder(name: string): boolean {
  return [ASIDE, FETCHED, SESSION_DIR].includes(name) || /^node[1-9]\d*\.(unsynced|conf\.d)$/.test(name)
}

/**
 * Throws if a new cluster in `dir` would overwrite or delete anything that chronik has not written. A start that has
 * failed, was killed or is in progress leaves logs, a lock and a draft, which are recognised by their contents.
 */
export function requireFreeNames(dir: string, {hasSecurity}: {hasSecurity: boolean}): void {
  if (!existsSync(dir) || !statSync(dir).isDirectory()) return
  const draft = `${specPath(dir)}.tmp`
  const hasDraft = readSpecFile(draft) !== undefined
  const wasStarted = hasDraft || begins(join(dir, 'events.jsonl'), FIRST_EVENT) || begins(join(dir, 'lock'), LOCK_OWNER)
  const isTaken = (name: string): boolean => {
    const path = join(dir, name)
    const stats = lstatSync(path, {throwIfNoEntry: false})
    if (!stats) return false
    const isBlank = stats.isFile() && stats.size === 0
    if (isLog(name)) return !isBlank && !(wasStarted && stats.isFile())
    if (LOCK.test(name)) return !(isBlank && name !== 'lock') && !begins(path, LOCK_OWNER)
    if (path === draft) return !isBlank && !hasDraft
    // The creation removes the data directories of a draft, and refuses any others.
    if (isNodeFolder(name)) return !hasDraft && !(stats.isDirectory() && readdirSync(path).length === 0)
    const isOfFile = isClusterFile(name) || (hasSecurity && OF_CLIENTS.includes(name))
    // No file is written over a folder, and `purge` keeps that.
    return isClusterFolder(name) || (isOfFile && !stats.isDirectory())
  }
  const taken = readdirSync(dir).sort().find(isTaken)
  // Another command may have created the cluster meanwhile.
  if (taken === undefined || readSpec(dir)) return
  const why = `a cluster would overwrite ${join(dir, taken)}, and chronik cannot show that it wrote that`
  throw new UsageError(oneLine(`Nothing was changed: ${why}. Pass a new or empty folder to --dir.`))
}

function begins(path: string, pattern: RegExp): boolean {
  if (!lstatSync(path, {throwIfNoEntry: false})?.isFile()) return false
  const reader = FileReader.open(path)
  try {
    return pattern.test(reader?.read(0, 100).toString() ?? '')
  } finally {
    reader?.close()
  }
}
