import {viewOf} from '../base/bytes.ts'
import {KafkaError} from '../formats/kafka/errors.ts'
import {writeProduceRequest} from '../formats/kafka/generated/produce-request.ts'
import {readRequestHeader} from '../formats/kafka/request-header.ts'
import {WireReader, WireWriter} from '../formats/kafka/wire.ts'
import type {Address} from '../io/ports.ts'
import {API_VERSIONS, APIS, type ApiKey, isDecoded, type RequestOf, type ResponseOf} from './protocol.ts'

/** Observes the requests of one instance, and their responses. */
export interface Listener {
  /** Called before a request is forwarded. The returned function is called before its response is forwarded. */
  onRequest<K extends ApiKey>(key: K, request: RequestOf<K>): ((response: ResponseOf<K>) => void) | undefined
  /** The proxy address that replaces a broker's advertised address. */
  addressFor(node: number): Address | undefined
  /** Whether writes are rejected with NOT_ENOUGH_REPLICAS. */
  readonly refusesWrites: boolean
}

interface PendingRequest {
  key: ApiKey
  version: number
  onResponse: ((response: never) => void) | undefined
  isRefused: boolean
}

/** The APIs whose responses contain broker addresses or supported versions. */
const CHANGED: ReadonlySet<ApiKey> = new Set([0, 1, 3, 10, API_VERSIONS, 60])
/** The first Produce and Fetch versions whose error responses contain the new leader's address. */
const NAMES_LEADER = {0: 10, 1: 16} as const

/**
 * Decodes one connection between an instance and a broker. It rewrites broker addresses in responses, so that the
 * instance keeps using its proxy. Everything else passes unchanged.
 */
export class ConnectionDecoder {
  readonly #listener: Listener
  readonly #waiting = new Map<number, PendingRequest>()

  constructor(listener: Listener) {
    this.#listener = listener
  }

  /** Takes a request frame without its length prefix, and returns the frame to forward. */
  request(frame: Uint8Array): Uint8Array {
    const r = new WireReader(frame)
    const {key, version, correlation} = readRequestHeader(r)
    if (!isDecoded(key) || version > APIS[key].last) return frame
    if (version >= APIS[key].flexible) r.tagged()
    const bodyAt = r.at
    const request = APIS[key].request(r, version)
    const onResponse = this.#listener.onRequest(key, request as never)
    const isRefused = key === 0 && this.#listener.refusesWrites && (request as RequestOf<0>).acks !== 0
    if (onResponse || CHANGED.has(key)) this.#waiting.set(correlation, {key, version, onResponse, isRefused})
    return isRefused ? withoutRecords(frame, bodyAt, request as RequestOf<0>, version) : frame
  }

  /** Takes a response frame without its length prefix, and returns the frame to forward. */
  translateResponse(frame: Uint8Array): Uint8Array {
    const correlation = viewOf(frame).getInt32(0)
    const waiting = this.#waiting.get(correlation)
    if (!waiting) return frame
    this.#waiting.delete(correlation)
    const {key, onResponse: answered} = waiting
    const r = new WireReader(frame, 4)
    // An ApiVersions response always has header v0, because the client does not know the broker's versions yet.
    const tagged = waiting.version >= APIS[key].flexible && key !== API_VERSIONS
    if (tagged) r.tagged()
    const refused = key === API_VERSIONS && viewOf(frame).getInt16(4) === KafkaError.UNSUPPORTED_VERSION
    const version = refused ? 0 : waiting.version
    const message = APIS[key].response(r, version)
    if (waiting.isRefused) refuse(message as ResponseOf<0>)
    answered?.(message as never)
    if (!this.#changes(key, version, message) && !waiting.isRefused) return frame
    const w = new WireWriter(frame.length + 64)
    w.int32(correlation)
    if (tagged) w.tagged()
    ;(APIS[key].write as (w: WireWriter, message: object, version: number) => void)(w, message, version)
    return w.written()
  }

  #changes(key: ApiKey, version: number, message: object): boolean {
    if (!CHANGED.has(key)) return false
    if (key === API_VERSIONS) return capVersions(message as ResponseOf<18>)
    if (key === 0 || key === 1) {
      const {nodeEndpoints} = message as ResponseOf<0>
      return version >= NAMES_LEADER[key] && nodeEndpoints.length > 0 && this.#readdress(nodeEndpoints)
    }
    if (key === 3) return this.#readdress((message as ResponseOf<3>).brokers)
    if (key === 60) return this.#readdress((message as ResponseOf<60>).brokers, b => b.brokerId)
    const found = message as ResponseOf<10>
    return version >= 4 ? this.#readdress(found.coordinators) : this.#readdress([found])
  }

  #readdress<T extends object>(brokers: readonly T[], idOf = (b: T) => (b as {nodeId?: number}).nodeId ?? -1): true {
    for (const broker of brokers) Object.assign(broker, this.#listener.addressFor(idOf(broker)))
    return true
  }
}

/** Lowers the advertised versions to those that are decoded here, so that no request passes unobserved. */
function capVersions(response: ResponseOf<18>): boolean {
  let changed = false
  for (const api of response.apiKeys) {
    if (!isDecoded(api.apiKey) || api.maxVersion <= APIS[api.apiKey].last) continue
    api.maxVersion = APIS[api.apiKey].last
    changed = true
  }
  return changed
}

/**
 * Removes the records of a write that is to be rejected. The request is still forwarded, to keep the responses in
 * order, and the broker's response is replaced.
 */
function withoutRecords(frame: Uint8Array, bodyAt: number, request: RequestOf<0>, version: number): Uint8Array {
  const topicData = request.topicData.map(topic => ({
    ...topic,
    // Empty, not null: Apache Kafka never responds to a request with null records.
    partitionData: topic.partitionData.map(({index}) => ({index, records: new Uint8Array(0)})),
  }))
  const w = new WireWriter(256)
  w.raw(frame.subarray(0, bodyAt))
  writeProduceRequest(w, {...request, topicData}, version)
  return w.written()
}

function refuse({responses}: ResponseOf<0>): void {
  for (const {partitionResponses} of responses)
    for (const partition of partitionResponses)
      Object.assign(partition, {errorCode: KafkaError.NOT_ENOUGH_REPLICAS, baseOffset: -1, errorMessage: null})
}
