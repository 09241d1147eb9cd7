// A node has two Ra systems, `coordination/NODE` and `quorum/NODE`. Each has a WAL, and a directory for each group.
import {existsSync} from 'node:fs'
import {join, resolve} from 'node:path'
import {contentOf, directoriesIn, filesIn} from '../../../io/node/live-files.ts'
import type {DiskEntry, DiskLog, DiskProblem, DiskState} from '../../api.ts'
import {METADATA_GROUP, partitionOf} from '../names.ts'
import {hardStates, type StoredEntry, segmentItems, snapshotItem} from './member-files.ts'
import {describeEntry} from './terms.ts'
import {type WalItem, walItems} from './wal.ts'

const HARD_STATES = 'meta.dets'
/** The directories between RabbitMQ's base directory and a Ra system. */
const ON_THE_WAY = /^(mnesia|coordination|quorum|.+@.+)$/
const GROUP_IN_CONFIG = /\bcluster_name =>\s*(?:'((?:[^'\\]|\\.)*)'|(\w+))/

type Stored = StoredEntry | DiskProblem

/** `path`: a Ra system, or any directory above it up to RabbitMQ's base directory. */
export function readDataDirectory(path: string): DiskState {
  const groups = systemsIn(resolve(path)).flatMap(groupsOf)
  const others = groups.filter(({name}) => name !== METADATA_GROUP)
  return {
    ...groups.find(({name}) => name === METADATA_GROUP)?.log,
    partitions: others.map(({name, log}) => ({...partitionOf(name), ...log})),
  }
}

function systemsIn(dir: string): string[] {
  if (existsSync(join(dir, HARD_STATES))) return [dir]
  return directoriesIn(dir).flatMap(name => (ON_THE_WAY.test(name) ? systemsIn(join(dir, name)) : []))
}

function groupsOf(system: string): Array<{name: string; log: DiskLog}> {
  const statesFile = join(system, HARD_STATES)
  const states = hardStates(statesFile, contentOf(statesFile) ?? Buffer.alloc(0))
  let wal: WalItem[] | undefined
  /** The WAL is read first, because a running node moves entries from there to segments. */
  function* storedFor(uid: string): Generator<Stored> {
    wal ??= [...itemsIn(system, '.wal', walItems)]
    yield* itemsIn(join(system, uid), '.segment', segmentItems)
    for (const item of wal) if ('problem' in item || item.uid === uid) yield item
  }
  return directoriesIn(system).map(uid => {
    const [, quoted, bare] = GROUP_IN_CONFIG.exec(`${contentOf(join(system, uid, 'config'))}`) ?? []
    const snapshots = snapshotsIn(join(system, uid, 'snapshots'))
    const entries = entriesOf(() => storedFor(uid), states.get(uid)?.applied)
    return {name: quoted ?? bare ?? uid, log: {hardState: states.get(uid), snapshots, entries}}
  })
}

/** Ra truncates a log by appending an index again. A first pass finds where it has done that. */
function* entriesOf(stored: () => Iterable<Stored>, commit: number | undefined): Generator<DiskEntry | DiskProblem> {
  const truncations = new Map<string, number>()
  let last = -1
  for (const item of stored()) {
    if ('problem' in item) continue
    if (item.index <= last) truncations.set(`${item.file}@${item.at}`, item.index)
    last = item.index
  }
  for (const item of stored()) {
    truncations.delete(`${item.file}@${item.at}`)
    if ('problem' in item) yield item
    else {
      const overwritten = item.index >= Math.min(...truncations.values()) || undefined
      yield {...item, ...describeEntry(item.data), commit, overwritten}
    }
  }
}

function* snapshotsIn(dir: string): Generator<DiskEntry | DiskProblem> {
  for (const name of directoriesIn(dir))
    yield* itemsIn(join(dir, name), 'snapshot.dat', (file, bytes) => [snapshotItem(file, bytes)])
}

function* itemsIn<Item>(
  dir: string,
  suffix: string,
  decode: (file: string, bytes: Buffer) => Iterable<Item>,
): Generator<Item> {
  for (const name of filesIn(dir).filter(name => name.endsWith(suffix))) {
    const bytes = contentOf(join(dir, name))
    if (bytes) yield* decode(join(dir, name), bytes)
  }
}
