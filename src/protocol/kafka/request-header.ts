import type {WireReader} from './wire.ts'

export interface RequestHeader {
  key: number
  version: number
  correlation: number
  clientId: string | null
}

/** Reads the fields that all requests start with. In flexible versions, tagged fields follow. */
export function readRequestHeader(r: WireReader): RequestHeader {
  return {key: r.int16(), version: r.int16(), correlation: r.int32(), clientId: r.nullableString(false)}
}
