import {equalBytes, toHex} from '../../base/bytes.ts'
import type {GroupReading} from '../../base/contracts/disk-reading.ts'
import {type GroupName, groupName, METADATA_TOPIC, splitGroupName, topicInFolder} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {EntrySums} from '../disk/entry-sums.ts'
import type {ChecksumsAbove} from '../disk/evidence-reader.ts'
import type {FoldListener} from './fold.ts'
import {firstLogId, type GroupPlace, readGroup} from './group.ts'
import {type Listing, readGroupsLog} from './groups-log.ts'
import type {ReadLog} from './live-entries.ts'
import {firstRecord} from './scan.ts'
import {type SegmentFile, segmentFiles, segmentNumbers} from './segments.ts'
import {isToBeRebuilt, topicFileDamage, topicIdOf} from './topic-file.ts'

/** The deepest directory is wal/__meta/__raft_metadata/0. The rest is a margin. */
const DEPTH_MAX = 8

/** A deleted topic's folder is renamed to this. */
const DELETED_TOPIC = /\.deleted-([^/]+)$/

/**
 * Reads every group in a node's data directory, sorted by folder. `dataDir` may also be its `wal` folder, the folder of
 * one group, or one segment file; file names are relative to it. With `sums`, memory grows with the entries above the
 * index that it returns. With `only`, the logs of other groups are not read.
 */
export function readWalNode(
  files: ReadOnlyFiles,
  dataDir: string,
  o: {sums?: ChecksumsAbove; only?: GroupName; alongside?: LogVisitor} = {},
): GroupReading[] {
  const name = namer(dataDir)
  const readings: GroupReading[] = []
  const owned = isOwned(files, plain(dataDir))
  for (const place of groupPlaces(files, dataDir)) {
    if (o.only !== undefined && place.group !== o.only) continue
    const topicId = owned ? topicIdOf(files, place) : undefined
    const read = (listener?: FoldListener): GroupReading => {
      const sums = o.sums && new EntrySums(o.sums(place.group, topicId))
      const found = readGroup(files, place, name, both(sums, listener))
      if (sums && found.marked) found.reading.sums = sums.found
      return found.reading
    }
    let reading: GroupReading | undefined
    o.alongside?.(place, listener => {
      reading = read(listener)
    })
    reading ??= read()
    if (topicId !== undefined) reading.topicId = topicId
    if (isToBeRebuilt(files, place)) reading.rebuilding = true
    const unnamed = owned && topicFileDamage(files, place)
    if (unnamed) reading.damage.push({file: name(unnamed.path), at: 0, bytes: 0, why: unnamed.why})
    readings.push(reading)
  }
  const damage = groupsLog(files, dataDir)?.damage
  if (damage && readings[0]) readings[0].damage.push({file: 'groups.log', at: damage.at, bytes: 0, why: damage.why})
  return readings
}

/** Called for each log. If it calls `read`, `readWalNode` shares that pass over the files. */
type LogVisitor = (place: GroupPlace, read: ReadLog) => void

function both(a: FoldListener | undefined, b: FoldListener | undefined): FoldListener | undefined {
  if (!a || !b) return a ?? b
  return {
    append(entry, file) {
      a.append(entry, file)
      b.append(entry, file)
    },
    drop(index, all) {
      a.drop(index, all)
      b.drop(index, all)
    },
  }
}

/** Returns a function that makes a path relative to `dir`; for `dir` itself, if that is a file, it returns its name. */
export function namer(dir: string): (path: string) => string {
  const root = plain(dir)
  return path => {
    if (path === root) return path.slice(path.lastIndexOf('/') + 1)
    const prefix = root === '/' ? '/' : `${root}/`
    return path.startsWith(prefix) ? path.slice(prefix.length) : path
  }
}

/** The groups in a directory: those with segments, and those that groups.log lists although their segments are gone. */
export function groupPlaces(files: ReadOnlyFiles, dataDir: string, only?: GroupName): GroupPlace[] {
  const root = plain(dataDir)
  if (files.stat(root)?.kind === 'file') return oneFile(files, root)
  const listing = groupsLog(files, root)
  if (only === undefined) return placesBy(files, root, listing)
  // A node may have thousands of groups, so a listed one is looked for in its usual folder first.
  const dir = groupDirIn(`${root}/wal`, only)
  const usual = listing?.listed.has(only) && placeOf(files, dir, splitGroupName(only).partition, listing, true)
  if (usual && usual.group === only && usual.segments.length > 0) return [usual]
  return placesBy(files, root, listing).filter(place => place.group === only)
}

/** Without a listing, the groups with segments. */
function placesBy(files: ReadOnlyFiles, root: string, listing: Listing | undefined): GroupPlace[] {
  // A node creates groups.log before its first group, so a missing one was lost.
  const owned = isOwned(files, root)
  const places: GroupPlace[] = []
  const seen = new Set<string>()
  const begin = files.stat(`${root}/wal`)?.kind === 'directory' ? `${root}/wal` : root
  for (const dir of foldersWithSegments(files, begin)) {
    for (const partition of partitionsIn(files, dir)) {
      const place = placeOf(files, dir, partition, listing, owned)
      if (place && !seen.has(`${place.group} ${place.dir}`)) {
        seen.add(`${place.group} ${place.dir}`)
        places.push(place)
      }
    }
  }
  const gone = [...(listing?.listed ?? [])].filter(([group]) => !places.some(p => p.group === group))
  const aside = gone.length > 0 ? deletedLogIds(files, begin) : undefined
  for (const [group, logId] of gone) {
    // Its topic was deleted, and the line of groups.log that recorded this was damaged.
    if (aside?.has(toHex(logId))) continue
    const {topic, partition} = splitGroupName(group)
    const dir = groupDirIn(begin, group)
    places.push({...where(topic, partition, dir, files), segments: [], listing: {listed: logId}})
  }
  return places
}

/** Where a node keeps the segments of a group. */
function groupDirIn(walDir: string, group: GroupName): string {
  return `${walDir}/${splitGroupName(group).topic === METADATA_TOPIC ? '__meta/' : ''}${group}`
}

/** The ids of the logs in the folders that deleted topics were moved to. */
function deletedLogIds(files: ReadOnlyFiles, begin: string): Set<string> {
  const found = new Set<string>()
  for (const folder of files.list(begin).filter(name => DELETED_TOPIC.test(name))) {
    for (const dir of foldersWithSegments(files, `${begin}/${folder}`)) {
      for (const partition of partitionsIn(files, dir)) {
        const place = {...where(folder, partition, dir, files), segments: segmentFiles(files, dir, partition)}
        const logId = firstLogId(files, {...place, listing: 'unknown'})
        if (logId) found.add(toHex(logId))
      }
    }
  }
  return found
}

/** The ids of the deleted topics whose folders a node has renamed. */
export function deletedTopicIds(files: ReadOnlyFiles, dataDir: string): string[] {
  return files.list(`${plain(dataDir)}/wal`).flatMap(name => DELETED_TOPIC.exec(name)?.[1] ?? [])
}

/** Is it a directory that the lab made for a node? */
function isOwned(files: ReadOnlyFiles, dataDir: string): boolean {
  return files.stat(`${dataDir}/node.json`)?.kind === 'file'
}

function plain(dir: string): string {
  return dir.length > 1 ? dir.replace(/\/+$/, '') : dir
}

function groupsLog(files: ReadOnlyFiles, dataDir: string): Listing | undefined {
  return readGroupsLog(files, `${plain(dataDir)}/groups.log`)
}

function where(topic: string, partition: number, dir: string, files: ReadOnlyFiles) {
  const beside = `${dir.slice(0, Math.max(0, dir.lastIndexOf('/')))}/snapshots`
  const own = `${dir}/snapshots`
  const snapshotDir = topic === METADATA_TOPIC && files.stat(own)?.kind !== 'directory' ? beside : own
  return {group: groupName(topic, partition), topic, partition, dir, snapshotDir}
}

function oneFile(files: ReadOnlyFiles, path: string): GroupPlace[] {
  const slash = path.lastIndexOf('/')
  const dir = slash < 0 ? '.' : path.slice(0, slash)
  const numbers = segmentNumbers(path.slice(slash + 1)) ?? {partition: 0, number: 0}
  const segments = [{number: numbers.number, path, bytes: files.stat(path)?.size ?? 0}]
  const address = groupInRecords(files, segments) ?? pathGroup(dir, numbers.partition)
  return [{...where(address.topic, address.partition, dir, files), segments, listing: 'unknown'}]
}

function* foldersWithSegments(files: ReadOnlyFiles, dir: string, depth = 0): Generator<string> {
  const names = files.list(dir).sort(byNumberThenName)
  if (names.some(name => segmentNumbers(name))) yield dir
  if (depth === DEPTH_MAX) return
  for (const name of names)
    if (name !== 'snapshots' && files.stat(`${dir}/${name}`)?.kind === 'directory')
      yield* foldersWithSegments(files, `${dir}/${name}`, depth + 1)
}

function byNumberThenName(a: string, b: string): number {
  const [x, y] = [Number(a), Number(b)]
  if (Number.isInteger(x) && Number.isInteger(y)) return x - y
  return a < b ? -1 : a > b ? 1 : 0
}

function partitionsIn(files: ReadOnlyFiles, dir: string): number[] {
  const found = new Set<number>()
  for (const name of files.list(dir)) {
    const numbers = segmentNumbers(name)
    if (numbers) found.add(numbers.partition)
  }
  return [...found].sort((a, b) => a - b)
}

function placeOf(
  files: ReadOnlyFiles,
  dir: string,
  partition: number,
  listing: Listing | undefined,
  owned: boolean,
): GroupPlace | undefined {
  const segments = segmentFiles(files, dir, partition)
  const byPath = pathGroup(dir, partition)
  // In a node's directory, the path identifies the group. Elsewhere, the records do.
  const address = listing ? byPath : (groupInRecords(files, segments) ?? byPath)
  const group = groupName(address.topic, address.partition)
  const logId = listing?.listed.get(group)
  const place = {...where(address.topic, address.partition, dir, files), segments}
  const removed = listing?.removed.get(group)
  // Another topic may have the name by now, and the line that lists its log may be damaged.
  if (removed && equalBytes(firstLogId(files, {...place, listing: 'unknown'}) ?? removed, removed)) return undefined
  if ((listing || owned) && !logId && DELETED_TOPIC.test(byPath.topic)) return undefined
  return {...place, listing: logId ? {listed: logId} : listing || owned ? 'unlisted' : 'unknown'}
}

/** `…/orders/1` is partition 1 of orders. */
function pathGroup(dir: string, partition: number): {topic: string; partition: number} {
  const parts = dir.split('/')
  const number = parts.pop() ?? ''
  return {topic: topicInFolder(/^\d+$/.test(number) ? (parts.pop() ?? '') : number), partition}
}

/** The group that the first valid record names. */
function groupInRecords(
  files: ReadOnlyFiles,
  segments: readonly SegmentFile[],
): {topic: string; partition: number} | undefined {
  for (const {path, bytes} of segments) {
    const record = firstRecord(files, path, bytes)
    if (record?.version === 2) return {topic: record.topic, partition: record.partition}
  }
  return undefined
}

/** The log id of each group with segments here, from the segments themselves and not from groups.log. */
export function logsOnDisk(files: ReadOnlyFiles, dataDir: string): Map<GroupName, Uint8Array> {
  const found = new Map<GroupName, Uint8Array>()
  for (const place of placesBy(files, plain(dataDir), undefined)) {
    const byPath = pathGroup(place.dir, place.partition)
    const logId = firstLogId(files, place)
    // The records of a deleted topic still have its name, although its folder was renamed.
    if (logId && groupName(byPath.topic, byPath.partition) === place.group) found.set(place.group, logId)
  }
  return found
}
