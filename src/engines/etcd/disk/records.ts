// The records of etcd's WAL (walpb/record.proto and raftpb/raft.proto).
import {Message, unlessMalformed} from '../../../protocol/protobuf-message.ts'

export interface WalEntry {
  kind: 'entry'
  type: number
  term: number
  index: number
  data: Buffer
}

export interface WalState {
  kind: 'state'
  term: number
  /** A member id, or '0'. */
  vote: string
  commit: number
}

export interface WalSnapshot {
  kind: 'snapshot'
  index: number
  term: number
  /** Empty before 3.5. */
  voters: string[]
}

export type WalRecord =
  | WalEntry
  | WalState
  | WalSnapshot
  | {kind: 'metadata'; member: string; cluster: string}
  | {kind: 'crc'; crc: number}

export interface Envelope {
  /** The CRC-32C of the data of all records so far, including those of earlier segments. */
  crc: number
  data: Buffer
  /** Undefined if the data does not match its type. */
  record?: WalRecord
}

const DECODERS: Record<number, ((data: Message, crc: number) => WalRecord) | undefined> = {
  1: data => ({kind: 'metadata', member: data.id(1), cluster: data.id(2)}),
  2: data => ({kind: 'entry', type: data.number(1), term: data.number(2), index: data.number(3), data: data.bytes(4)}),
  3: data => ({kind: 'state', term: data.number(1), vote: data.id(2), commit: data.number(3)}),
  4: (_, crc) => ({kind: 'crc', crc}),
  5: data => ({kind: 'snapshot', index: data.number(1), term: data.number(2), voters: data.message(3).ids(1)}),
}

export function decodeEnvelope(bytes: Buffer): Envelope | undefined {
  const envelope = unlessMalformed(() => new Message(bytes))
  if (!envelope) return undefined
  const crc = envelope.number(2)
  const data = envelope.bytes(3)
  const type = envelope.number(1)
  const record = unlessMalformed(() => DECODERS[type]?.(new Message(data), crc))
  // Another program may store any bytes as its metadata.
  return {crc, data, record: record ?? (type === 1 ? {kind: 'metadata', member: '0', cluster: '0'} : undefined)}
}
