// A power loss exposes a wrong order of disk calls only if it hits the microseconds between them, so the order itself
// is checked. Each function returns the violation when a call starts, or undefined.
import {EMPTY} from '../../../base/bytes.ts'
import {REBUILD_FILE} from '../../../base/contracts/rebuild.ts'
import {splitGroupName, topicInFolder} from '../../../base/ids.ts'
import {decodeSnapshotMetadata} from '../../../protocol/wal/eraftpb.ts'
import {scanWalRecord, WalKind, type WalRecord} from '../../../protocol/wal/wal-record.ts'
import {RESERVE_BYTES, RESERVE_FILE} from '../../wal/reserve.ts'
import type {DiskCallName, DiskOperation, SimDisk} from '../disk.ts'
import type {Incarnation} from '../machine.ts'
import {notSynced} from './durable.ts'
import {listedIn} from './wal-mirror.ts'

const SEGMENT = /^wal_(\d+)_(\d+)\.log$/
const METADATA_FOLDER = 'wal/__meta/'
const CHANGES: ReadonlySet<DiskCallName> = new Set(['create', 'makeDir', 'append', 'truncate', 'rename', 'remove'])

interface Segment {
  path: string
  dir: string
  name: string
  number: number
  /** The name of another segment of its log. */
  sibling(number: number): string
}

export function outOfOrder(incarnation: Incarnation, operation: DiskOperation<unknown>): string | undefined {
  // After a failed sync, no later one makes those bytes durable.
  if (incarnation.machine.disk.hasFailedSync) return undefined
  if (operation.call === 'syncDir')
    return overlaps(incarnation, operation) ?? namesUnsyncedHead(incarnation, operation.path)
  return (
    overlaps(incarnation, operation) ?? (CHANGES.has(operation.call) ? tooEarly(incarnation, operation) : undefined)
  )
}

function tooEarly(incarnation: Incarnation, {bytes, call, data, path}: DiskOperation<unknown>): string | undefined {
  if (call === 'rename') return stillOpen(incarnation, path) ?? stillListed(incarnation.machine.disk, path)
  const {disk} = incarnation.machine
  const segment = segmentAt(path)
  if (!segment) return undefined
  if (call === 'create') return beforeCreate(disk, segment)
  if (call === 'append' && !disk.file(path)?.length) return beforeHead(disk, segment, data)
  if (call === 'append') return beforeBatch(disk, segment) ?? beforeEntries(incarnation, data)
  return call === 'truncate' ? beforeCut(incarnation, segment, bytes) : beforeRemove(disk, segment)
}

function segmentAt(path: string): Segment | undefined {
  const slash = path.lastIndexOf('/')
  const [name, partition, number] = SEGMENT.exec(path.slice(slash + 1)) ?? []
  if (!name) return undefined
  return {path, dir: path.slice(0, slash), name, number: Number(number), sibling: n => `wal_${partition}_${n}.log`}
}

/**
 * A disk may reorder concurrent calls, so a file or directory must not be touched while a change to it is in progress.
 */
function overlaps({inFlight}: Incarnation, {call, path}: DiskOperation<unknown>): string | undefined {
  // Readers only ask for what was synced. Old snapshots are removed while new ones are stored.
  if (call === 'read' || path.includes('/snapshots')) return undefined
  for (const other of inFlight) {
    if (other.path === path && CHANGES.has(other.call)) return `its ${other.call} has not ended`
    if (call === 'syncDir' && other.call === 'rename' && folderOf(other.path) === path)
      return `the rename of ${other.path} has not ended`
  }
  return undefined
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'))
}

/** The folder of a topic is put aside when its logs are closed. */
function stillOpen({openFiles}: Incarnation, folder: string): string | undefined {
  for (const {path} of openFiles) if (path.startsWith(`${folder}/`)) return `${path} is still open`
  return undefined
}

/** A log that groups.log lists and that is not there counts as lost. A later topic of that name has its own lines. */
function stillListed(disk: SimDisk, path: string): string | undefined {
  if (folderOf(path) !== 'wal') return undefined
  const topic = topicInFolder(path.slice('wal/'.length))
  const folders = [...(disk.folder('wal')?.names.keys() ?? [])].filter(folder => topicInFolder(folder) === topic)
  if (folders.length > 1) return undefined
  const listed = [...listedIn(disk.file('groups.log'))].find(group => splitGroupName(group).topic === topic)
  return listed && `groups.log still lists ${listed}`
}

/** A head names the length of the segment before it. No log may outlive the name of its topic. */
function beforeCreate(disk: SimDisk, {dir, number, sibling}: Segment): string | undefined {
  if (number > 0)
    return disk.file(`${dir}/${sibling(number - 1)}`)?.unsynced ? 'the one before is not synced' : undefined
  if (dir.startsWith(METADATA_FOLDER)) return undefined
  const lacks = notSynced(disk, `${folderOf(dir)}/topic.json`)
  return lacks && `${lacks} is not synced`
}

/** A head must not be durable before the snapshot that it names. */
function beforeHead(disk: SimDisk, {dir}: Segment, head: Uint8Array | undefined): string | undefined {
  const marker = recordIn(WalKind.SnapshotMarker, head)
  if (!marker) return undefined
  const {index, term} = decodeSnapshotMetadata(marker.data)
  const snapshots = `${dir.startsWith(METADATA_FOLDER) ? folderOf(dir) : dir}/snapshots`
  const lacks = index > 0 ? notSynced(disk, `${snapshots}/snapshot_${index}_${term}.snap`) : undefined
  return lacks && `${lacks} is not synced`
}

/** The first record of this kind. */
function recordIn(kind: WalKind, bytes: Uint8Array = EMPTY): WalRecord | undefined {
  for (let at = 0, scanned = scanWalRecord(bytes, at); scanned.found === 'record'; scanned = scanWalRecord(bytes, at)) {
    if (scanned.record.kind === kind) return scanned.record
    at += scanned.bytes
  }
  return undefined
}

/** The head of a new segment is synced before its directory entry. Another call may sync the directory meanwhile. */
function namesUnsyncedHead({created, machine: {disk}, inFlight}: Incarnation, dir: string): string | undefined {
  const {durable, names = []} = disk.folder(dir) ?? {}
  for (const [name] of names) {
    const path = `${dir}/${name}`
    if (durable?.has(name) || !SEGMENT.test(name) || !created.has(path) || !disk.file(path)?.unsynced) continue
    if (![...inFlight].some(other => other.path === path)) return `the head of ${name} is not synced`
  }
  return undefined
}

/** Entries must not use the space that a node has released from its reserve for votes. */
function beforeEntries(
  {hasUsedReserve, machine: {disk}}: Incarnation,
  batch: Uint8Array | undefined,
): string | undefined {
  const reserve = hasUsedReserve ? disk.file(RESERVE_FILE) : undefined
  if (!reserve || (reserve.length === RESERVE_BYTES && !reserve.unsynced)) return undefined
  return recordIn(WalKind.Entry, batch) && 'its reserved space has not been restored'
}

/** A batch is lost with the name of its segment, and a seal promises that there is a next one. */
function beforeBatch(disk: SimDisk, {dir, name, number, sibling}: Segment): string | undefined {
  const folder = disk.folder(dir)
  if (!folder || folder.since.length === 0) return undefined
  const changed = [name, sibling(number + 1)].find(one => folder.names.get(one) !== folder.durable.get(one))
  return changed && `the name ${dir}/${changed} is not synced`
}

/** Recovery truncates a torn tail only after its copy is complete and durable. */
function beforeCut(
  {created, machine: {disk}}: Incarnation,
  {dir, name, path}: Segment,
  size: number,
): string | undefined {
  const copy = `${dir}/cut/${name}@${size}`
  const kept = created.delete(copy) ? disk.file(copy) : undefined
  if (!kept) return undefined
  const cut = (disk.file(path)?.length ?? 0) - size
  if (cut === 0) return 'it has no torn tail'
  if (kept.length !== cut) return `${copy} has ${kept.length} of the ${cut} bytes to be truncated`
  const lacks = notSynced(disk, copy)
  return lacks && `${lacks} is not synced`
}

/** The oldest segment goes first, after its sidecar: a power loss must not leave a gap between two segments. */
function beforeRemove(disk: SimDisk, {dir, name, number, sibling}: Segment): string | undefined {
  const {durable, names} = disk.folder(dir) ?? {}
  // The last segment is removed for its torn head, and a log that is being rebuilt as a whole.
  if (!names?.has(sibling(number + 1)) || names.has(REBUILD_FILE)) return undefined
  if (names.has(name.replace(/log$/, 'idx'))) return 'its sidecar is still there'
  return durable?.has(sibling(number - 1)) ? 'the one before it would come back after a power loss' : undefined
}

/**
 * A replica that votes again must not find its rebuild request after a power loss, or it would rebuild again and forget
 * that vote.
 */
export function requestOutlivesRebuild(disk: SimDisk, dir: string): boolean {
  return disk.folder(dir)?.durable.has(REBUILD_FILE) ?? false
}
