// The types of the table of APIs, which scripts/kafka-codecs.mjs writes to generated/apis.
import type {ApiName} from './generated/api-keys.ts'
import type {WireReader, WireWriter} from './wire.ts'

/** What Kafka's schema says about an API. */
export interface ApiDefinition {
  key: number
  name: ApiName
  /** The range of its versions. */
  first: number
  last: number
  /** The first version with compact types and tagged fields (KIP-482), in the headers too. */
  flexible: number
}

/** An API with the codecs that send a request `Q` and receive a response `P`. */
export interface ClientSide<Q, P> extends ApiDefinition {
  writeRequest(w: WireWriter, request: Q, version: number): void
  readResponse(r: WireReader, version: number): P
}

/** An API with the codecs that receive a request `Q` and send a response `P`. */
export interface ServerSide<Q, P> extends ApiDefinition {
  readRequest(r: WireReader, version: number): Q
  writeResponse(w: WireWriter, response: P, version: number): void
}
