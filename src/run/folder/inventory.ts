// The inventory of a run's folder lists what chronik has written there, with a digest of each file. Nothing is removed
// from such a folder, unless the inventory shows that chronik has written it and that it is unchanged.
import {readFileSync, renameSync, rmSync, utimesSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {systemCode, UsageError} from '../../base/errors.ts'
import {isWritten} from '../../base/finding/folder.ts'
import {oneLine} from '../../base/one-line.ts'
import {packageVersion} from '../../base/package-root.ts'
import {isAlive, type ProcessId, startTimeOf} from '../../cluster/supervisor/processes/process-id.ts'
import {type Entry, entriesOf, fingerprintOf} from './entries.ts'
import {entriesOfRun, INVENTORY_FILE, placeOf} from './layout.ts'
import {recognised} from './migration.ts'

/** In place of a fingerprint: the folder of another run, which has an inventory of its own. */
const RUN = 'run'
const TOUCH_MS = 500

interface Inventory {
  /** Present while the run is in progress, and if it was killed. */
  writer?: ProcessId
  /** The fingerprint of each path. Present once the run has ended. */
  entries?: Record<string, string>
}

/** The timers of the folders in which this process has a run. */
const timers = new Map<string, NodeJS.Timeout>()

/** Begins the inventory of an empty folder. If this process is killed, the inventory's time says when. */
export function openInventory(dir: string): void {
  write(dir, {writer: {pid: process.pid, startTime: startTimeOf(process.pid) ?? ''}})
  const touch = (): void => {
    if (!isWritten(() => utimesSync(join(dir, INVENTORY_FILE), new Date(), new Date()))) stopTouching(dir)
  }
  stopTouching(dir)
  timers.set(dir, setInterval(touch, TOUCH_MS).unref())
}

/**
 * Lists what the run has written. What others have put into the folder meanwhile is not at a place of the layout. If
 * the list cannot be stored, the folder stays like that of a killed run.
 */
export function closeInventory(dir: string): void {
  stopTouching(dir)
  isWritten(() => {
    const written = entriesOfRun(dir).filter(entry => placeOf(entry))
    write(dir, {entries: listOf(written, entry => (placeOf(entry)?.kind === 'run' ? RUN : fingerprintOf(entry)))})
  })
}

/** Lists everything in a folder that chronik has just copied or unpacked. */
export function inventoryCopy(dir: string): void {
  const copied = entriesOf(dir, () => true)
  write(dir, {entries: listOf(copied, fingerprintOf)})
}

/** Lists a file that chronik has written at the top of the folder after the run's end. */
export function addToInventory(dir: string, name: string): void {
  const entries = read(dir)?.entries
  const added = entriesOf(dir, () => false).filter(({path}) => path === name)
  if (entries) write(dir, {entries: {...entries, ...listOf(added, fingerprintOf)}})
}

/**
 * All entries of the folder, in the order for `removeEntries`. Throws if chronik has not written one of them, or if
 * another process has a run in it. `wayOut` ends the message.
 */
export function ownEntries(dir: string, wayOut: string): Entry[] {
  const refusal = (why: string): UsageError => new UsageError(oneLine(`Nothing was changed: ${why}. ${wayOut}`))
  const {writer, entries: listed} = read(dir) ?? {}
  if (writer && writer.pid !== process.pid && isAlive(writer))
    throw refusal(`${dir} is in use by the run of pid ${writer.pid}`)
  const entries = listed ? entriesOf(dir, ({path}) => listed[path] === 'folder') : entriesOfRun(dir)
  const isRun = (entry: Entry): boolean =>
    listed ? listed[entry.path] === RUN && entry.stats.isDirectory() : placeOf(entry)?.kind === 'run'
  const isListed = (entry: Entry): boolean =>
    entry.path === INVENTORY_FILE ||
    isRun(entry) ||
    (listed?.[entry.path] !== undefined && listed[entry.path] === fingerprintOf(entry))
  const own = listed ? new Set(entries.filter(isListed)) : recognised(entries)
  const foreign = entries.findLast(entry => !own.has(entry))
  if (foreign) {
    const path = join(dir, foreign.path)
    const isChanged = listed !== undefined && Object.hasOwn(listed, foreign.path)
    throw refusal(isChanged ? `${path} differs from what chronik wrote` : `chronik cannot show that it wrote ${path}`)
  }
  // What proves the others is removed last, so that an interrupted removal can be repeated.
  const rank = (entry: Entry): number => (entry.path === INVENTORY_FILE ? 0 : placeOf(entry)?.isRecord ? 1 : 2)
  return entries
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(entry => (isRun(entry) ? [entry, ...ownEntries(join(dir, entry.path), wayOut)] : entry))
}

function stopTouching(dir: string): void {
  clearInterval(timers.get(dir))
  timers.delete(dir)
}

function listOf(entries: readonly Entry[], describe: (entry: Entry) => string): Record<string, string> {
  return Object.fromEntries(entries.flatMap(one => (one.path === INVENTORY_FILE ? [] : [[one.path, describe(one)]])))
}

/** Undefined if the folder has no such file, or if that is another program's. */
function read(dir: string): Inventory | undefined {
  const file = entriesOf(dir, () => false).find(({path, stats}) => path === INVENTORY_FILE && stats.isFile())
  if (!file) return undefined
  try {
    const stored = JSON.parse(readFileSync(file.fullPath, 'utf8'))
    return stored?.schema === 1 && typeof stored.chronik === 'string' ? stored : undefined
  } catch (error) {
    if (systemCode(error) !== undefined) throw error
    return undefined
  }
}

function write(dir: string, inventory: Inventory): void {
  const path = join(dir, INVENTORY_FILE)
  const text = `${JSON.stringify({schema: 1, chronik: packageVersion(), ...inventory}, null, 1)}\n`
  // A copied folder may have a link of this name.
  rmSync(`${path}.tmp`, {force: true})
  try {
    writeFileSync(`${path}.tmp`, text, {mode: 0o600, flag: 'wx'})
    renameSync(`${path}.tmp`, path)
  } finally {
    rmSync(`${path}.tmp`, {force: true})
  }
}
