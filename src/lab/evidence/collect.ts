import {join} from 'node:path'
import {emptyLog, type GroupReading} from '../../base/contracts/disk-reading.ts'
import type {NodeId} from '../../base/ids.ts'
import type {DiskReading, RecordFound} from '../../checks/evidence.ts'
import type {ChecksumsAbove, NodeAndRecords} from '../../engines/disk/evidence-reader.ts'
import type {DiskReader} from '../../engines/disk/reader.ts'
import type {Codecs} from '../../protocol/kafka/codecs.ts'
import type {Copies} from './copies.ts'
import {diskContentsOf, type ReadingOptions} from './engine-disk.ts'
import {keepShared, SharedList, sharedIn} from './shared-list.ts'

/**
 * Copies a node's data directory into the run folder, and parses the copy with the engine's reader. It reads
 * everything, but keeps only the entries above `above`, and shares those that the previous copy (`before`) has.
 */
export function collectDisk(o: {
  reader: DiskReader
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
  /** For a reader without `evidence`. */
  items?: Omit<ReadingOptions, 'above'>
  /** Where the copy goes, relative to the run folder; undefined: the next free name. */
  name?: string
}): DiskReading {
  const {reader, above = () => 0} = o
  const dir = o.copies.take(o.node, o.dataDir, o.name)
  const copy = join(o.runDir, dir)
  const contents: NodeAndRecords =
    reader.evidence?.logsAndRecords(copy, above, o.codecs) ??
    diskContentsOf(reader.logsOfNode(copy), {...o.items, above: group => above(group, undefined)})
  const {groups, records, undecoded, putAside = []} = contents
  const reading: DiskReading = {
    node: o.node,
    dir,
    after: o.after,
    copiedAtMs: o.atMs,
    groups: groups.map(g => (g.rebuilding && g.damage.length > 0 ? emptied(g) : g)),
    records,
  }
  if (undecoded.length > 0) reading.undecoded = undecoded
  if (putAside.length > 0) reading.putAside = putAside
  return keepNew(reading, o.before)
}

/** The remains of an interrupted rebuild are ignored: the next start fetches the whole log again. */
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

/** Shares the records and entry checksums that a copy has in common with the previous one. */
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
