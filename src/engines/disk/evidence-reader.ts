import type {GroupReading, RecordFound, Undecoded} from '../../base/contracts/disk-reading.ts'
import type {GroupName, Index} from '../../base/ids.ts'
import type {Codecs} from '../../protocol/kafka/codecs.ts'

/**
 * The optional part of a disk reader that replays a node's logs as its recovery does, and finds the records of clients
 * inside the entries. Each method takes a node's directory or a copy, and follows no link.
 */
export interface EvidenceReader {
  /** With `only`, the other logs are not read. */
  logs(nodeDir: string, only?: GroupName): GroupReading[]
  /** Also has the checksums of the entries above `above`, and the records in them. */
  logsAndRecords(nodeDir: string, above: ChecksumsAbove, codecs?: Codecs): NodeAndRecords
  /** Reads the records of clients, one log at a time. */
  recordsByLog(nodeDir: string, codecs?: Codecs): RecordsOfLog
}

export interface NodeAndRecords {
  groups: GroupReading[]
  records: RecordFound[]
  undecoded: Undecoded[]
  /** The ids of the deleted topics whose files the node has kept. */
  putAside?: string[]
}

/**
 * For each log, an index above which every entry needs its own checksum; Infinity: none does. `topicId` is given if
 * there is a valid `topic.json`.
 */
export type ChecksumsAbove = (group: GroupName, topicId: string | undefined) => Index

/**
 * Visits the records of one log in the entries `from` to `to`, in order. `begin` returns the visitor, and is called
 * again if the visit has to start over.
 */
export type RecordsOfLog = (
  group: GroupName,
  range: {from: Index; to: Index},
  begin: () => (record: RecordFound) => void,
) => void
