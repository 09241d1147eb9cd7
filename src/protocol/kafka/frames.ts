// Whole frames of any API, including their length and header.
import {LENGTH_BYTES} from '../../base/frame-splitter.ts'
import {invariant} from '../../base/invariant.ts'
import {API_KEYS} from './generated/api-keys.ts'
import {APIS_BY_KEY} from './generated/apis.ts'
import {type RequestHeader, readRequestHeader} from './request-header.ts'
import {WireError, WireReader, WireWriter} from './wire.ts'

/** A message, or a structure in it, with the field names of Kafka's schema. */
export type Struct = Record<string, unknown>
type Side = 'request' | 'response'

/** Undefined if the frame is malformed, or there is no schema for its API and version. */
export function decodeFrame(side: Side, {key, version}: RequestHeader, frame: Uint8Array): Struct | undefined {
  const api = APIS_BY_KEY.get(key)
  if (!api || version < api.first || version > api.last) return undefined
  const r = new WireReader(frame, LENGTH_BYTES)
  try {
    if (side === 'request') readRequestHeader(r)
    else r.int32()
    if (version >= api.flexible && hasFlexibleHeader(side, key)) r.tagged()
    return (side === 'request' ? api.readRequest(r, version) : api.readResponse(r, version)) as Struct
  } catch (error) {
    if (error instanceof WireError) return undefined
    throw error
  }
}

/** Absent fields get their defaults, and those that the version does not have are ignored. */
export function encodeFrame(side: Side, {key, version, correlation, clientId}: RequestHeader, body: Struct): Buffer {
  const api = APIS_BY_KEY.get(key)
  invariant(api !== undefined, 'the API has a schema', {key})
  const w = new WireWriter(256)
  w.int32(0)
  if (side === 'request') {
    w.int16(key)
    w.int16(version)
  }
  w.int32(correlation)
  if (side === 'request') w.string(clientId, false)
  if (version >= api.flexible && hasFlexibleHeader(side, key)) w.tagged()
  if (side === 'request') api.writeRequest(w, body, version)
  else api.writeResponse(w, body, version)
  const frame = Buffer.from(w.written())
  frame.writeInt32BE(frame.length - LENGTH_BYTES)
  return frame
}

/** A client reads the ApiVersions response before it knows the broker's versions. */
function hasFlexibleHeader(side: Side, key: number): boolean {
  return side === 'request' || key !== API_KEYS.ApiVersions
}
