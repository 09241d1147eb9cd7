import {viewOf} from '../base/bytes.ts'
import type {Address} from '../base/io/ports.ts'
import {KafkaError} from '../protocol/kafka/errors.ts'
import {API_KEYS} from '../protocol/kafka/generated/api-keys.ts'
import {readRequestHeader} from '../protocol/kafka/request-header.ts'
import {WireReader, WireWriter} from '../protocol/kafka/wire.ts'
import {APIS, type ApiKey, isDecoded, type RequestOf, type ResponseOf} from './protocol.ts'

/** Observes the requests of one instance, and their responses. */
export interface Listener {
  /** Called before a request is forwarded. The returned function is called before its response is forwarded. */
  onRequest<K extends ApiKey>(
    key: K,
    request: RequestOf<K>,
    clientId?: string | null,
  ): ((response: ResponseOf<K>) => void) | undefined
  /** The proxy address that replaces a broker's advertised address. */
  addressFor(node: number): Address | undefined
}

interface PendingRequest {
  key: ApiKey
  version: number
  onResponse: ((response: never) => void) | undefined
}

/** The APIs whose responses contain broker addresses or supported versions. */
const CHANGED: ReadonlySet<ApiKey> = new Set([
  API_KEYS.Produce,
  API_KEYS.Fetch,
  API_KEYS.Metadata,
  API_KEYS.FindCoordinator,
  API_KEYS.ApiVersions,
  API_KEYS.DescribeCluster,
])
/** The first Produce and Fetch versions whose error responses contain the new leader's address. */
const NAMES_LEADER = {[API_KEYS.Produce]: 10, [API_KEYS.Fetch]: 16} as const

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
    const {key, version, correlation, clientId} = readRequestHeader(r)
    if (!isDecoded(key) || version > APIS[key].last) return frame
    if (version >= APIS[key].flexible) r.tagged()
    const request = APIS[key].readRequest(r, version)
    const onResponse = this.#listener.onRequest(key, request as never, clientId)
    if (onResponse || CHANGED.has(key)) this.#waiting.set(correlation, {key, version, onResponse})
    return frame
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
    const tagged = waiting.version >= APIS[key].flexible && key !== API_KEYS.ApiVersions
    if (tagged) r.tagged()
    const refused = key === API_KEYS.ApiVersions && viewOf(frame).getInt16(4) === KafkaError.UNSUPPORTED_VERSION
    const version = refused ? 0 : waiting.version
    const message = APIS[key].readResponse(r, version)
    answered?.(message as never)
    if (!this.#changes(key, version, message)) return frame
    const w = new WireWriter(frame.length + 64)
    w.int32(correlation)
    if (tagged) w.tagged()
    ;(APIS[key].writeResponse as (w: WireWriter, message: object, version: number) => void)(w, message, version)
    return w.written()
  }

  #changes(key: ApiKey, version: number, message: object): boolean {
    if (!CHANGED.has(key)) return false
    if (key === API_KEYS.ApiVersions) return capVersions(message as ResponseOf<18>)
    if (key === API_KEYS.Produce || key === API_KEYS.Fetch) {
      const {nodeEndpoints} = message as ResponseOf<0>
      return version >= NAMES_LEADER[key] && nodeEndpoints.length > 0 && this.#readdress(nodeEndpoints)
    }
    if (key === API_KEYS.Metadata) return this.#readdress((message as ResponseOf<3>).brokers)
    if (key === API_KEYS.DescribeCluster) return this.#readdress((message as ResponseOf<60>).brokers, b => b.brokerId)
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
