// One file of RabbitMQ, which is read without the others.
import {readFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import type {DiskEntry, DiskLog, DiskMarker, DiskProblem} from '../../api.ts'
import {readTable} from './dets.ts'
import {FLAGS_SUFFIX, featureFlags} from './feature-flags.ts'
import {HARD_STATES, isOfNode, magicOf, NAMES, SEGMENT_NAME, WAL_NAME} from './layout.ts'
import {LogSurvey, positionOf} from './log-survey.ts'
import {Member} from './member.ts'
import {SEGMENT_MAGIC, SNAPSHOT_MAGIC, type StoredEntry, segmentItems, snapshotItem} from './member-files.ts'
import {NEEDS_CONTEXT, REFUSES} from './next-start.ts'
import {tableFile} from './system.ts'
import {describeEntry} from './terms.ts'
import {replayWal, WAL_MAGIC, walItems} from './wal.ts'

export interface SingleFile {
  /** Of the Raft groups that it has a part of, by name. */
  logs: Array<{name: string; log: DiskLog}>
  /** If it belongs to none. */
  files?: DiskLog['files']
  problems: DiskProblem[]
}

const isProblem = (item: object): item is DiskProblem => 'problem' in item

/** Undefined: neither its name nor its first bytes are RabbitMQ's. */
export function readSingleFile(file: string): SingleFile | undefined {
  const name = basename(file)
  const magic = magicOf(file)
  if (magic === WAL_MAGIC || (WAL_NAME.test(name) && isOfNode(file))) return readWal(file)
  if (magic === SEGMENT_MAGIC || (SEGMENT_NAME.test(name) && isOfNode(file))) {
    const items = [...segmentItems(file, readFileSync(file))].map(withoutContext)
    return {logs: [{name: nameOf(dirname(file)), log: {entries: entriesOf(items)}}], problems: items.filter(isProblem)}
  }
  if (magic === SNAPSHOT_MAGIC || /[\dA-F]{16}_[\dA-F]{16}\/snapshot\.dat$/.test(file)) {
    const snapshots = [withoutContext(snapshotItem(file, readFileSync(file)))]
    return {logs: [{name: nameOf(join(file, '../../..')), log: {snapshots}}], problems: snapshots.filter(isProblem)}
  }
  if (name === HARD_STATES || name === NAMES) {
    const bytes = readFileSync(file)
    const {why, fails} = readTable(bytes).damage ?? {}
    const nextStart = fails === 'table' ? REFUSES : NEEDS_CONTEXT
    const problems: DiskProblem[] = why ? [{file, problem: 'corrupt', why, nextStart}] : []
    return {logs: [], files: [tableFile(file, bytes.length), ...problems], problems}
  }
  if (!name.endsWith(FLAGS_SUFFIX)) return undefined
  const files = [...featureFlags(file)]
  return {logs: [], files, problems: files.filter(isProblem)}
}

function readWal(file: string): SingleFile {
  const bytes = readFileSync(file)
  const entries = new Map<string, StoredEntry[]>()
  const problems: DiskProblem[] = []
  // Whether a gap stops Ra depends on the snapshots.
  const {failure} = replayWal(bytes, () => Number.POSITIVE_INFINITY)
  for (const item of walItems(file, bytes))
    if (!isProblem(item)) (entries.get(item.uid) ?? entries.set(item.uid, []).get(item.uid))?.push(item)
    else if (failure && item.problem !== 'undecoded') problems.push({...item, problem: 'corrupt', nextStart: REFUSES})
    else problems.push(withoutContext(item))
  const logs = [...entries].map(([uid, items]) => {
    return {name: nameOf(join(file, '..', basename(uid))), log: {entries: entriesOf([...items, ...problems])}}
  })
  const files = logs.length > 0 ? [] : [{file, bytes: bytes.length, summary: 'WAL', checked: true}, ...problems]
  return {logs, files, problems}
}

/** A jump may follow a snapshot in another file, which a marker stands for. */
function* entriesOf(items: ReadonlyArray<StoredEntry | DiskProblem>): Generator<DiskEntry | DiskMarker | DiskProblem> {
  const survey = new LogSurvey()
  for (const item of items) if (!isProblem(item)) survey.add(item)
  const {truncations} = survey
  let last: number | undefined
  for (const item of items) {
    if (isProblem(item)) {
      yield item
      continue
    }
    const {file, at, index, term} = item
    if (last !== undefined && index > last + 1)
      yield {
        file,
        at,
        marker: 'SnapshotMarker',
        index: index - 1,
        term,
        summary: 'earlier entries are not in this file',
      }
    last = index
    truncations.delete(positionOf(item))
    yield {...item, ...describeEntry(item.data), overwritten: index >= Math.min(...truncations.values()) || undefined}
  }
}

function withoutContext<Item extends DiskEntry | DiskProblem>(item: Item): Item {
  return isProblem(item) ? {...item, nextStart: NEEDS_CONTEXT} : item
}

/** The uid, if the member's configuration is not there. */
function nameOf(memberDir: string): string {
  return new Member(memberDir).name
}
