import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import {join} from 'node:path'
import type {Possibility} from '../../../base/contracts/power-loss.ts'
import type {Random} from '../../../base/random.ts'
import {DurableImage, drawKept, type Kept, SECTOR} from './durable-image.ts'
import {Names} from './names.ts'
import {type FileEvent, type Id, keptDir, logPath, readSideLog, type Tracked, type Unsynced} from './unsynced.ts'

/** What a power loss did to one file or name. */
export interface Lost {
  /** Relative to the data directory, at the time of the power loss. */
  path: string
  /** How many bytes were discarded or reverted. */
  bytes: number
  /** Allocated space that was lost too, but held only zeros. */
  preallocated?: number
  /** No change that was undone is older than this. Absent: not known. */
  ageMs?: number
  /** The offset of the first lost byte. */
  at: number
  what:
    | 'bytes'
    /** A truncation was undone. */
    | 'truncation'
    /** Its creation or rename was undone. */
    | 'name'
    /** Its deletion was undone. */
    | 'removal'
    /** The file that it had replaced was restored. */
    | 'replacement'
}

export interface PowerLoss extends Possibility {
  /** Bytes that were written and not synced, lost or not. */
  unsyncedBytes: number
  /** Creations, renames and removals whose directory was not synced. */
  unsyncedNames: number
  lost: Lost[]
}

/**
 * The power loss of the embedded broker, whose process must be dead. Undoes a random part of the unsynced sectors,
 * lengths and names, or `all` of them. What remains counts as synced.
 */
export function cutPower(root: string, side: string, random: Random, o: {all?: boolean} = {}): PowerLoss {
  const state = readSideLog(side)
  const result: PowerLoss = {unsyncedBytes: 0, unsyncedNames: 0, lost: []}
  // Half of the time everything that was not synced is lost; otherwise it is drawn for each file.
  const losesAll = random.below(2) === 0 || o.all === true
  const draw = (): Kept => (losesAll ? 'none' : drawKept(random))
  const tracked = [...state.tracked.values()].sort((a, b) => a.id - b.id)
  const place = (it: Tracked): string => (it.kept ? join(keptDir(side), String(it.id)) : join(root, it.path))
  for (const it of tracked) {
    if (it.kind !== 'file' || it.events.length === 0) continue
    for (const e of it.events) if ('append' in e) result.unsyncedBytes += e.bytes
    const lost = loseBytes(place(it), it.events, random, draw())
    if (lost) result.lost.push({path: it.path, ...lost})
  }
  const changes = tracked.flatMap(it => {
    result.unsyncedNames += it.names.length
    return it.names.length > 0 ? [changesOf(it, random, draw())] : []
  })
  result.lost.push(...loseNames(state, changes, root, side))
  rmSync(keptDir(side), {recursive: true, force: true})
  mkdirSync(keptDir(side), {mode: 0o700})
  writeFileSync(logPath(side), '', {mode: 0o600})
  return result
}

/** Undoes some of a file's unsynced appends and truncations. */
function loseBytes(
  path: string,
  events: readonly FileEvent[],
  random: Random,
  share: Kept,
): Omit<Lost, 'path'> | undefined {
  const stats = lstatSync(path, {throwIfNoEntry: false})
  if (!stats?.isFile()) return undefined
  const starts = events.flatMap(e => ('append' in e ? [e.at] : 'cut' in e ? [e.to] : []))
  const base = Math.min(...starts)
  const from = base - (base % SECTOR)
  const fd = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW)
  try {
    const before = Buffer.alloc(Math.max(0, fstatSync(fd).size - from))
    readSync(fd, before, 0, before.length, from)
    const after = kept(before, from, events, random, share)
    writeSync(fd, after, 0, after.length, from)
    ftruncateSync(fd, from + after.length)
    let bytes = 0
    let at = -1
    for (let i = 0; i < before.length; i++)
      if (i >= after.length || before[i] !== after[i]) {
        if (at < 0) at = i
        bytes++
      }
    if (bytes > 0) return {bytes, at: from + at, what: 'bytes'}
    return after.length > before.length ? {bytes: 0, at: from + before.length, what: 'truncation'} : undefined
  } finally {
    closeSync(fd)
  }
}

function kept(before: Uint8Array, from: number, events: readonly FileEvent[], random: Random, share: Kept): Uint8Array {
  let now = before
  const done: Array<{event: FileEvent; bytes?: Uint8Array}> = []
  for (const event of [...events].reverse()) {
    if ('append' in event) {
      const at = Math.min(Math.max(0, event.at - from), now.length)
      done.unshift({event, bytes: now.subarray(at, Math.min(now.length, at + event.bytes))})
      now = now.subarray(0, at)
    } else if ('cut' in event) {
      // The process died before this write.
      if (from + now.length > event.to) continue
      done.unshift({event})
      now = Buffer.concat([now, Buffer.from(event.lost, 'base64')])
    } else done.unshift({event})
  }
  const image = new DurableImage(now)
  const writes: Array<{n: number; mark: number}> = []
  const markOf = (upTo: number): number => writes.findLast(w => w.n <= upTo)?.mark ?? 0
  for (const {event, bytes} of done) {
    if ('append' in event) image.append(bytes ?? new Uint8Array(0))
    else if ('cut' in event) image.truncate(event.to - from)
    else if ('failed' in event) image.syncFailed(markOf(event.upTo))
    else image.synced(markOf(event.upTo))
    if ('n' in event) writes.push({n: event.n, mark: image.mark()})
  }
  image.powerLoss(random, share)
  return image.content()
}

interface DirChanges {
  dir: Tracked
  /** The names that the power loss changes, with the file of each before and after it. */
  names: Array<{name: string; now: Id | undefined; later: Id | undefined}>
}

function changesOf(dir: Tracked, random: Random, share: Kept): DirChanges {
  const names = new Names<Id>()
  const changed = new Set<string>()
  for (const {changes} of dir.names) {
    for (const [name, was] of changes) {
      if (changed.has(name)) continue
      changed.add(name)
      if (was !== null) {
        names.durable.set(name, was)
        names.names.set(name, was)
      }
    }
    names.change(...changes.map(([name, , to]) => ({name, to: to ?? undefined})))
  }
  const now = new Map(names.names)
  names.powerLoss(random, share)
  const list = [...changed].map(name => ({name, now: now.get(name), later: names.names.get(name)}))
  return {dir, names: list.filter(c => c.now !== c.later)}
}

/** First removes what loses its name, from the deepest directory up; then restores names, from the top down. */
function loseNames(state: Unsynced, changes: readonly DirChanges[], root: string, side: string): Lost[] {
  const lost: Lost[] = []
  const depth = (c: DirChanges): number => c.dir.path.split('/').length
  const keptPath = (id: Id): string => join(keptDir(side), String(id))
  for (const {dir, names} of [...changes].sort((a, b) => depth(b) - depth(a)))
    for (const {name, now, later} of names) {
      const path = dir.path === '.' ? name : `${dir.path}/${name}`
      const full = join(root, path)
      const stats = lstatSync(full, {throwIfNoEntry: false})
      const bytes = stats?.isFile() ? stats.size : 0
      if (now !== undefined && stats) {
        rmSync(keptPath(now), {recursive: true, force: true})
        renameSync(full, keptPath(now))
        const it = state.of(now)
        if (it) state.take({is: now, kind: it.kind, path: it.path, kept: true})
      }
      if (now !== undefined) lost.push({path, bytes, at: 0, what: later === undefined ? 'name' : 'replacement'})
      else lost.push({path, bytes: 0, at: 0, what: 'removal'})
    }
  const back = changes.flatMap(({dir, names}) => names.map(c => ({dir, ...c})))
  // A directory has to be restored before what is in it.
  for (let left = back.filter(b => b.later !== undefined); left.length > 0; ) {
    const rest = left.filter(({dir, name, later}) => {
      const where = dir.kept ? keptPath(dir.id) : join(root, dir.path)
      if (later === undefined || !existsSync(where) || !existsSync(keptPath(later))) return true
      renameSync(keptPath(later), join(where, name))
      const it = state.of(later)
      const path = dir.path === '.' ? name : `${dir.path}/${name}`
      for (const inside of it ? state.below(it.path) : [])
        state.take({is: inside.id, kind: inside.kind, path: path + inside.path.slice((it?.path ?? '').length)})
      if (it) state.take({is: later, kind: it.kind, path})
      return false
    })
    if (rest.length === left.length) break
    left = rest
  }
  return lost
}
