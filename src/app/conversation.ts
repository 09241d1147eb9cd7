import {viewOf} from '../base/bytes.ts'
import {KafkaError} from '../formats/kafka/errors.ts'
import {writeProduceRequest} from '../formats/kafka/generated/produce-request.ts'
import {readRequestHeader} from '../formats/kafka/request-header.ts'
import {WireReader, WireWriter} from '../formats/kafka/wire.ts'
import type {Address} from '../io/ports.ts'
import {API_VERSIONS, APIS, type ApiKey, isUnderstood, type RequestOf, type ResponseOf} from './protocol.ts'

/** Hears what one instance and the brokers say to each other. */
export interface Listener {
  /** Called before the broker gets it; what is returned hears the answer, before the instance gets that. */
  asked<K extends ApiKey>(key: K, request: RequestOf<K>): ((response: ResponseOf<K>) => void) | undefined
  /** Where this instance reaches a broker, instead of the address that the broker has given. */
  addressFor(node: number): Address | undefined
  /** Writes are refused now, as by a broker whose followers are not in sync. */
  readonly refusesWrites: boolean
}

interface Waiting {
  key: ApiKey
  version: number
  answered: ((response: never) => void) | undefined
  isRefused: boolean
}

/** APIs whose answers name brokers, or say what they understand. */
const CHANGED: ReadonlySet<ApiKey> = new Set([0, 1, 3, 10, API_VERSIONS, 60])
/** First versions in which a refused write or read names the new leader with its address. */
const NAMES_LEADER = {0: 10, 1: 16} as const

/**
 * One connection of a program to a broker, read on its way. Answers that name brokers are changed, so that the program
 * goes on talking through its own addresses; everything else passes as it is.
 */
export class Conversation {
  readonly #listener: Listener
  readonly #waiting = new Map<number, Waiting>()

  constructor(listener: Listener) {
    this.#listener = listener
  }

  /** A whole request, behind its length; returns what the broker gets. */
  request(frame: Uint8Array): Uint8Array {
    const r = new WireReader(frame)
    const {key, version, correlation} = readRequestHeader(r)
    if (!isUnderstood(key) || version > APIS[key].last) return frame
    if (version >= APIS[key].flexible) r.tagged()
    const bodyAt = r.at
    const request = APIS[key].request(r, version)
    const answered = this.#listener.asked(key, request as never)
    const isRefused = key === 0 && this.#listener.refusesWrites && (request as RequestOf<0>).acks !== 0
    if (answered || CHANGED.has(key)) this.#waiting.set(correlation, {key, version, answered, isRefused})
    return isRefused ? withoutRecords(frame, bodyAt, request as RequestOf<0>, version) : frame
  }

  /** A whole answer, behind its length; returns what the program gets. */
  translateResponse(frame: Uint8Array): Uint8Array {
    const correlation = viewOf(frame).getInt32(0)
    const waiting = this.#waiting.get(correlation)
    if (!waiting) return frame
    this.#waiting.delete(correlation)
    const {key, answered} = waiting
    const r = new WireReader(frame, 4)
    // Whoever asks for versions does not know yet whether the broker understands later headers.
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
    if (key === API_VERSIONS) return onlyUnderstood(message as ResponseOf<18>)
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

/** A later version of an API that is read here would pass unread: the program is told of the last one that is not. */
function onlyUnderstood(response: ResponseOf<18>): boolean {
  let changed = false
  for (const api of response.apiKeys) {
    if (!isUnderstood(api.apiKey) || api.maxVersion <= APIS[api.apiKey].last) continue
    api.maxVersion = APIS[api.apiKey].last
    changed = true
  }
  return changed
}

/**
 * The broker appends nothing of it, and answers in its turn: answers have to come in the order of the requests. What it
 * says is replaced.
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
