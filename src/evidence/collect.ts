import {join} from 'node:path'
import type {NodeId} from '../base/ids.ts'
import type {Codecs} from '../formats/kafka/codecs.ts'
import {readNodeAndRecords} from '../inspect/client-records.ts'
import {type ChecksumsAbove, deletedTopicIds} from '../inspect/node.ts'
import {emptyLog, type GroupReading} from '../inspect/reading.ts'
import {nodeFiles} from '../io/node/read-only-files.ts'
import type {DiskReading, RecordFound} from '../judge/evidence.ts'
import type {Copies} from './copies.ts'
import {keepShared, SharedList, sharedIn} from './shared-list.ts'

/**
 * Copies a node's data directory into the run folder and reads the copy with the independent reader. All of it is read;
 * what is kept is what lies above `above` in each log, and of that only what the copy before (`before`) did not hold
 * too.
 */
export function collectDisk(o: {
  node: NodeId
  dataDir: string
  runDir: string
  copies: Copies
  /** The incarnation that had ended; empty when the node was alive. */
  after: string
  atMs: number
  codecs?: Codecs
  above?: ChecksumsAbove
  before?: DiskReading
  /** Where the copy goes, relative to the run folder; undefined: the next free name. */
  name?: string
}): DiskReading {
  const {above = () => 0} = o
  const dir = o.copies.take(o.node, o.dataDir, o.name)
  const copy = join(o.runDir, dir)
  const {groups, records, undecoded} = readNodeAndRecords(nodeFiles, copy, undefined, above, o.codecs)
  const reading: DiskReading = {
    node: o.node,
    dir,
    after: o.after,
    copiedAtMs: o.atMs,
    groups: groups.map(g => (g.rebuilding && g.damage.length > 0 ? emptied(g) : g)),
    records,
  }
  if (undecoded.length > 0) reading.undecoded = undecoded
  const putAside = deletedTopicIds(nodeFiles, copy)
  if (putAside.length > 0) reading.putAside = putAside
  return keepNew(reading, o.before)
}

/** What an interrupted rebuilding has left counts for nothing: the next start fetches all of it from the others. */
function emptied({dir, files, group, topicId}: GroupReading): GroupReading {
  return {
    group,
    ...(topicId === undefined ? {} : {topicId}),
    rebuilding: true,
    dir,
    records: 0,
    votes: [],
    ...emptyLog(),
    files,
  }
}

/** Lets a copy share with the one before what both hold: its records, and the sums of its entries. */
function keepNew(reading: DiskReading, before: DiskReading | undefined): DiskReading {
  const records = sharedIn<RecordFound>(before, 'records')
  keepShared(reading, 'records', SharedList.like(records, reading.records, {groupOf: r => r.group, same: sameRecord}))
  const earlier = new Map(before?.groups.map(g => [g.group, g.sums]))
  for (const {group, sums} of reading.groups) {
    if (!sums) continue
    const own = earlier.get(group)
    const list = own?.from === sums.from ? sharedIn<number>(own, 'crc32') : undefined
    keepShared(sums, 'crc32', SharedList.like(list, sums.crc32, {same: (a, b) => a === b}))
  }
  return reading
}

function sameRecord(a: RecordFound, b: RecordFound): boolean {
  return a.offset === b.offset && a.value === b.value && a.index === b.index && a.at === b.at && a.file === b.file
}
