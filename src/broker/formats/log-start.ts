import type {Offset} from '../../base/ids.ts'
import {ProtobufReader, ProtobufWriter} from '../../protocol/protobuf.ts'

/** The data of a log-start entry, {1 offset}. Records below this offset are hidden from clients and may be removed. */
export function encodeLogStart(offset: Offset): Uint8Array {
  const w = new ProtobufWriter(16)
  w.numberField(1, offset)
  return w.finish()
}

/** Throws ProtobufError on invalid data. */
export function decodeLogStart(bytes: Uint8Array): Offset {
  const r = new ProtobufReader(bytes)
  let offset = 0
  while (r.next()) {
    if (r.field === 1) offset = r.number()
    else r.skip()
  }
  return offset
}
