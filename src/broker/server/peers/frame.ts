import {EMPTY, shortLivedBytes, utf8} from '../../../base/bytes.ts'
import {PROBE_KIND} from '../../../base/contracts/peer-probe.ts'
import {crc32} from '../../../base/crc32.ts'
import type {GroupAddress} from '../../../base/ids.ts'
import {ProtobufWriter} from '../../../protocol/protobuf.ts'
import {encodeEntry, entrySize} from '../../../protocol/wal/eraftpb.ts'
import {ByteQueue} from '../../io/byte-queue.ts'
import {encodeMessage} from '../../raft/codec.ts'
import type {Message} from '../../raft/types.ts'

/**
 * Frames between nodes, big-endian: u32 length of the payload, u32 CRC-32 (IEEE) of the payload, payload. The first
 * byte of a payload is its kind, the rest its body.
 */
export const FRAME_BYTES_MAX = 8 * 1024 * 1024
const HEADER = 8
/**
 * Entry payloads of at least this size are sent without a copy. Smaller ones are copied, because each chunk of a write
 * also has a cost.
 */
const BY_REFERENCE_BYTES_MIN = 512

export const FrameKind = {Hello: 0, Raft: 1, Forward: 2, Heartbeat: 3, Probe: PROBE_KIND, Snapshot: 5} as const
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

export function encodeFrame(kind: FrameKind, body: Uint8Array): Uint8Array {
  const frame = shortLivedBytes(HEADER + 1 + body.length)
  frame[HEADER] = kind
  frame.set(body, HEADER + 1)
  writeHeader(frame, 1 + body.length, crc32(frame.subarray(HEADER)))
  return frame
}

function writeHeader(frame: Uint8Array, payloadBytes: number, crc: number): void {
  setU32(frame, 0, payloadBytes)
  setU32(frame, 4, crc)
}

function setU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24
  bytes[at + 1] = value >>> 16
  bytes[at + 2] = value >>> 8
  bytes[at + 3] = value
}

function u32(bytes: Uint8Array, at: number): number {
  return ((bytes[at] << 24) | (bytes[at + 1] << 16) | (bytes[at + 2] << 8) | bytes[at + 3]) >>> 0
}

/**
 * Collects the messages of a turn for one peer into one frame: a repeated field 1 {1 group, 2 message}. Large payloads
 * are not copied, so only the system copies a batch on its way to the followers.
 */
export class RaftFrame {
  #scratch = new ProtobufWriter(INITIAL_SCRATCH)
  /** The frame in order: the scratch up to `upTo`, then bytes that are stored elsewhere. */
  #cuts: Array<{upTo: number; elsewhere: Uint8Array}> = []
  #elsewhere = 0
  readonly #head = new ProtobufWriter(256)
  readonly #names = new Map<GroupAddress, Uint8Array>()

  /** Bytes of the body so far. */
  get length(): number {
    return this.#scratch.length + this.#elsewhere
  }

  add(group: GroupAddress, message: Message): void {
    const head = this.#head
    head.reset()
    encodeMessage(message.entries.length > 0 ? {...message, entries: []} : message, head)
    let size = head.length
    for (const entry of message.entries) size += fieldSize(entrySize(entry))
    const name = this.#names.get(group) ?? this.#encodeName(group)
    const w = this.#scratch
    w.varint((1 << 3) | 2)
    w.varint(fieldSize(name.length) + fieldSize(size))
    w.bytesField(1, name)
    w.varint((2 << 3) | 2)
    w.varint(size)
    w.raw(head.written())
    for (const entry of message.entries) {
      w.varint((7 << 3) | 2)
      w.varint(entrySize(entry))
      const {data} = entry
      if (data.length < BY_REFERENCE_BYTES_MIN) encodeEntry(entry, w)
      else {
        // The order of fields is free, so the payload comes last.
        encodeEntry({...entry, data: EMPTY}, w)
        w.varint((4 << 3) | 2)
        w.varint(data.length)
        this.#cuts.push({upTo: w.length, elsewhere: data})
        this.#elsewhere += data.length
      }
    }
  }

  #encodeName(group: GroupAddress): Uint8Array {
    if (this.#names.size >= NAMES_KEPT) this.#names.clear()
    const name = utf8(group)
    this.#names.set(group, name)
    return name
  }

  /** Returns the pieces of the whole frame, and begins an empty one. */
  take(): Uint8Array[] {
    const written = this.#scratch.written()
    const copy = shortLivedBytes(HEADER + 1 + written.length)
    copy[HEADER] = FrameKind.Raft
    copy.set(written, HEADER + 1)
    const pieces: Uint8Array[] = []
    let from = 0
    for (const {upTo, elsewhere} of this.#cuts) {
      pieces.push(copy.subarray(from, HEADER + 1 + upTo), elsewhere)
      from = HEADER + 1 + upTo
    }
    if (from < copy.length) pieces.push(from === 0 ? copy : copy.subarray(from))
    let crc = crc32(pieces[0].subarray(HEADER))
    for (let i = 1; i < pieces.length; i++) crc = crc32(pieces[i], crc)
    writeHeader(copy, 1 + this.length, crc)
    if (written.length > SCRATCH_BYTES_KEPT) this.#scratch = new ProtobufWriter(INITIAL_SCRATCH)
    else this.#scratch.reset()
    this.#cuts = []
    this.#elsewhere = 0
    return pieces
  }
}

/** The number of cached encoded group addresses. Few groups are awake at a time. */
const NAMES_KEPT = 256
const INITIAL_SCRATCH = 512
/** A scratch buffer that has grown beyond this is released after its frame. */
const SCRATCH_BYTES_KEPT = 64 * 1024

/** The size of a length-delimited field with a one-byte tag. */
function fieldSize(bytes: number): number {
  let lengthBytes = 1
  for (let left = bytes; left > 127; left = Math.floor(left / 128)) lengthBytes++
  return 1 + lengthBytes + bytes
}

/** Calls `onFrame` for every frame in the bytes, which must be complete. CRCs are not checked. */
export function eachFrame(bytes: Uint8Array, onFrame: (kind: number, body: Uint8Array) => void): void {
  for (let at = 0; at < bytes.length; ) {
    const end = at + HEADER + u32(bytes, at)
    onFrame(bytes[at + HEADER], bytes.subarray(at + HEADER + 1, end))
    at = end
  }
}

/** Finds the frames in the pieces that a connection delivers. */
export class FrameReader {
  readonly #queue = new ByteQueue()
  bytesMax: number

  constructor(bytesMax = FRAME_BYTES_MAX) {
    this.bytesMax = bytesMax
  }

  /** Calls `onFrame` for each complete frame. Returns why the stream cannot be used, or undefined. */
  push(piece: Uint8Array, onFrame: (kind: number, body: Uint8Array) => void): string | undefined {
    const queue = this.#queue
    queue.push(piece)
    for (;;) {
      const header = queue.peek(HEADER)
      if (!header) return undefined
      const length = u32(header, 0)
      const crc = u32(header, 4)
      if (length === 0 || length > this.bytesMax) return `a frame of ${length} bytes`
      const frame = queue.take(HEADER + length)
      if (!frame) return undefined
      const payload = frame.subarray(HEADER)
      if (crc32(payload) !== crc) return 'a frame whose CRC is wrong'
      onFrame(payload[0], payload.subarray(1))
    }
  }
}
