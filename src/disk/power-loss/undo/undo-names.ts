// The part of a power loss that undoes creations, removals, renames and links.

import {existsSync, lstatSync, mkdirSync, renameSync, rmSync} from 'node:fs'
import {basename, dirname, join, relative, resolve} from 'node:path'
import {kernelText} from '../../../base/io/node/kernel-text.ts'
import type {Lost} from '../lossy/power-loss.ts'
import {contentsOf} from './contents.ts'
import {idAt} from './file-id.ts'
import type {Journal, NameChange} from './journal.ts'
import {isIn} from './paths.ts'
import type {RemovedFiles} from './removed-files.ts'

/** A loss, with the time of the oldest change that it undid. */
export type Undone = Lost & {second: number}

/** Undoing this change would destroy data that is durable. It is kept, and so are all changes before it. */
const IRREVERSIBLE = 'irreversible'
type Outcome = Lost[] | typeof IRREVERSIBLE

export interface UndoneNames {
  /** Each with the number of its change. */
  undone: Array<Undone & {change: number}>
  /** The number of the last change that survives, or 0. */
  lastKept: number
}

/** What is durable in one directory: all changes so far, or those of some names. */
interface DurableNames {
  isSynced: boolean
  names: Set<string>
}

/**
 * Those of these changes that no sync of a directory has made durable. A rename is atomic, so the sync of either
 * directory counts, and the changes of one name reach the disk in order.
 */
export function unsyncedByPosix(names: readonly NameChange[], journal: Journal): NameChange[] {
  const syncs = journal.syncedDirs.toSorted((a, b) => a.upTo - b.upTo)
  const unsynced: NameChange[] = []
  let directories = new Map<string, DurableNames>()
  const durableIn = (path: string): DurableNames => {
    const durable = directories.get(path) ?? {isSynced: false, names: new Set()}
    directories.set(path, durable)
    return durable
  }
  for (const change of names.toReversed()) {
    for (const {path} of syncs.splice(syncs.findLastIndex(({upTo}) => upTo < change.number) + 1)) {
      if (path === undefined) return unsynced.reverse()
      durableIn(path).isSynced = true
    }
    const {what, path, to = path} = change
    const entries = (what === 'l' ? [to] : [path, to]).map(it => ({...durableIn(dirname(it)), name: basename(it)}))
    if (entries.some(entry => entry.isSynced || entry.names.has(entry.name)))
      for (const entry of entries) entry.names.add(entry.name)
    else unsynced.push(change)
    // Earlier changes know a renamed directory by its old path.
    if ((what === 'n' || what === 'e') && [...directories.keys()].some(dir => isIn(dir, to) || isIn(dir, path)))
      directories = new Map([...directories].map(([dir, it]) => [pathAfter(dir, {...change, what: 'e'}) ?? dir, it]))
  }
  return unsynced.reverse()
}

/** Undoes the `lost` changes, the newest first. `root` is a real path. */
export function undoNames(
  root: string,
  removed: RemovedFiles,
  names: readonly NameChange[],
  lost: readonly NameChange[],
): UndoneNames {
  const undone: UndoneNames['undone'] = []
  const handled = new Set<NameChange>()
  /** The later changes that are durable, with absolute paths. */
  const later: NameChange[] = []
  const now = (path: string): string | undefined => later.reduce<string | undefined>(pathAfter, path)
  const isLost = new Set(lost)
  const reverter = new Reverter(root, removed)
  for (const original of [...names].reverse()) {
    const change = {...original, path: resolve(root, original.path), to: original.to && resolve(root, original.to)}
    // The data directory itself was moved, so earlier paths are those of another tree.
    if ([change.path, change.to].some(path => path && isIn(root, path))) break
    if (!isLost.has(original)) {
      if (['n', 'e', 'd'].includes(change.what)) later.unshift(change)
      continue
    }
    const [path, to] = [now(change.path), now(change.to ?? change.path)]
    const isReachable = path !== undefined && to !== undefined && (isIn(path, root) || isIn(to, root))
    const outcome = isReachable ? reverter.revert(change, path, to) : []
    if (outcome === IRREVERSIBLE) break
    handled.add(original)
    undone.push(...outcome.map(it => ({...it, second: change.second, change: change.number})))
  }
  return {undone, lastKept: names.findLast(name => !handled.has(name))?.number ?? 0}
}

class Reverter {
  readonly #root: string
  readonly #removed: RemovedFiles
  readonly #mounts = mountPoints()

  constructor(root: string, removed: RemovedFiles) {
    this.#root = root
    this.#removed = removed
  }

  /** `path` and `to` are those of the change, adjusted for later durable renames. */
  revert(change: NameChange, path: string, to: string): Outcome {
    if (this.#mounts.some(mount => isIn(mount, to))) return IRREVERSIBLE
    switch (change.what) {
      case 'c':
      case 'm':
        return this.#creation(path)
      case 'r':
      case 'd':
        return this.#removal(change, path)
      case 'e':
        return this.#exchange(change, path, to)
      case 'l':
        return this.#removed.originalAt(path) === change.id ? this.#creation(to) : this.#rename(change, path, to)
      case 'n':
        return isIn(to, this.#root) ? this.#rename(change, path, to) : this.#moveOut(change, path, to)
    }
  }

  #creation(path: string): Lost[] {
    if (!idAt(path)) return []
    const {bytes, preallocated} = contentsOf(path)
    rmSync(path, {recursive: true, force: true})
    return [{...this.#lost(path, 'name'), bytes, ...(preallocated > 0 ? {preallocated} : {})}]
  }

  #removal(change: NameChange, path: string): Lost[] {
    if (idAt(path) || !existsSync(dirname(path))) return []
    if (change.what === 'd') this.#removed.restoreDirectory(change.id, path)
    else if (!this.#removed.restore(change, change.id, path)) return []
    return [this.#lost(path, 'removal')]
  }

  #exchange({id, replaced}: NameChange, path: string, to: string): Outcome {
    // The process died before the call.
    if (this.#removed.originalAt(path) === id) return []
    if (this.#removed.originalAt(to) !== id || this.#removed.originalAt(path) !== replaced) return IRREVERSIBLE
    const aside = join(dirname(path), `.chronik-exchange-${process.pid}`)
    renameSync(path, aside)
    renameSync(to, path)
    renameSync(aside, to)
    return [path, to].filter(it => isIn(it, this.#root)).map(it => this.#lost(it, 'replacement'))
  }

  #rename(change: NameChange, path: string, to: string): Outcome {
    const {id, replaced} = change
    if (this.#removed.originalAt(to) !== id) return []
    if (idAt(path)) return IRREVERSIBLE
    // Outside the data directory, the later removal of the old parent is not in the journal.
    if (!isIn(path, this.#root)) mkdirSync(dirname(path), {recursive: true, mode: 0o700})
    if (!existsSync(dirname(path))) return IRREVERSIBLE
    renameSync(to, path)
    const isBack =
      replaced !== undefined &&
      (lstatSync(path).isDirectory()
        ? this.#removed.restoreDirectory(replaced, to)
        : this.#removed.restore(change, replaced, to))
    return [this.#lost(to, isBack ? 'replacement' : 'name')]
  }

  /** A file that it replaced outside the data directory was not kept, so in that case the new name stays too. */
  #moveOut(change: NameChange, path: string, to: string): Outcome {
    if (this.#removed.originalAt(path) === change.id) return []
    if (idAt(path) || !existsSync(dirname(path))) return IRREVERSIBLE
    if (change.replaced === undefined && this.#removed.originalAt(to) === change.id) renameSync(to, path)
    else if (!this.#removed.restore(change, change.id, path)) return IRREVERSIBLE
    return [this.#lost(path, 'removal')]
  }

  #lost(path: string, what: Lost['what']): Lost {
    return {path: relative(this.#root, path), bytes: 0, at: 0, what}
  }
}

/** Where a later change has moved a path. Undefined: it has removed or replaced a directory above it. */
function pathAfter(path: string | undefined, {what, path: from, to}: NameChange): string | undefined {
  if (path === undefined) return undefined
  if (to === undefined) return path.startsWith(`${from}/`) ? undefined : path
  if (isIn(path, from)) return to + path.slice(from.length)
  if (what === 'e') return isIn(path, to) ? from + path.slice(to.length) : path
  return path.startsWith(`${to}/`) ? undefined : path
}

/** The fifth field of mountinfo, in which white space is escaped in octal (proc(5)). */
function mountPoints(): string[] {
  return kernelText('/proc/self/mountinfo')
    .split('\n')
    .flatMap(line => line.split(' ')[4] ?? [])
    .map(path => path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))))
}
