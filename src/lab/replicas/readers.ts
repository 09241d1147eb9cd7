// The two ways to get the records of one replica: from its node, and from its data directory.
import {messageOf} from '../../base/errors.ts'
import {type GroupName, type Offset, splitGroupName} from '../../base/ids.ts'
import type {FinalLog} from '../../checks/history/final-log.ts'
import type {EvidenceReader} from '../../engines/disk/evidence-reader.ts'
import type {DecodedLog, DiskReader} from '../../engines/disk/reader.ts'
import type {Codecs} from '../../protocol/kafka/codecs.ts'
import {TOPIC_MISSING} from '../../workloads/clients/checked-client.ts'
import type {NodeFetcher} from '../../workloads/clients/node-reader.ts'

export type Records = Map<Offset, string>
export type ReplicaContent = {records: Records} | {error: string}

const REQUEST_MS = 5_000
/** With these responses, a node says that it has no record at the offset. */
const NO_RECORDS: ReadonlySet<string> = new Set(['OFFSET_OUT_OF_RANGE', TOPIC_MISSING])

/** Reads to the end of `log`, or as far as the node serves records. */
export async function readFromNode(fetcher: NodeFetcher, log: FinalLog): Promise<ReplicaContent> {
  const records: Records = new Map()
  try {
    for (let from = log.from; from < log.end; ) {
      const fetched = await fetcher.read(splitGroupName(log.group), from, REQUEST_MS)
      if ('error' in fetched) return NO_RECORDS.has(fetched.error) ? {records} : fetched
      for (const {offset, value} of fetched.records) records.set(offset, value)
      if (fetched.next <= from) break
      from = fetched.next
    }
    return {records}
  } finally {
    await fetcher.close()
  }
}

/** Reads the logs of a data directory, whose node may be running. Undefined: the records of a log cannot be decoded. */
export type DiskRecords = (dataDir: string) => (group: GroupName) => ReplicaContent | undefined

export function diskRecordsOf(reader: DiskReader, codecs: Codecs | undefined): DiskRecords {
  return reader.evidence ? recordsInEntries(reader.evidence, codecs) : recordsAmongItems(reader)
}

function recordsInEntries(evidence: EvidenceReader, codecs: Codecs | undefined): DiskRecords {
  return dataDir => group =>
    orError(() => {
      const records: Records = new Map()
      evidence.recordsByLog(dataDir, codecs)(group, {from: 0, to: Infinity}, () => {
        records.clear()
        return ({offset, value}) => records.set(offset, value)
      })
      return {records}
    })
}

/** For an engine whose `disk` function returns the `value` of each record. */
function recordsAmongItems(read: DiskReader): DiskRecords {
  return dataDir => {
    let logs: DecodedLog[] | undefined
    return group =>
      orError(() => {
        logs ??= read.logsOfNode(dataDir)
        const records: Records = new Map()
        for (const item of logs.find(log => log.group === group)?.items ?? []) {
          if (item.kind !== 'Record') continue
          if (item.deleted) records.delete(item.offset)
          else if (item.value === undefined) return undefined
          else records.set(item.offset, item.value)
        }
        // An empty list does not show whether this reader returns records at all.
        return records.size > 0 ? {records} : undefined
      })
  }
}

/** A running node may delete or replace a file while it is being read. */
function orError(read: () => ReplicaContent | undefined): ReplicaContent | undefined {
  try {
    return read()
  } catch (error) {
    return {error: messageOf(error)}
  }
}
