// `WatchRequest` and `WatchResponse` of etcd's rpc.proto.
import {utf8} from '../../base/bytes.ts'
import {ProtobufWriter} from '../../protocol/protobuf.ts'
import {Message} from '../../protocol/protobuf-message.ts'
import type {WatchEvent, WatchRequest} from '../api.ts'
import {changeOf, endOfPrefix} from './gateway.ts'

const REQUEST = {create: 1, progress: 3}
const CREATE = {key: 1, rangeEnd: 2, startRevision: 3, progressNotify: 4, watchId: 7}
const RESPONSE = {header: 1, watchId: 2, created: 3, canceled: 4, compactRevision: 5, cancelReason: 6, events: 11}
const HEADER = {revision: 3}
const EVENT = {isDeletion: 1, kv: 2}
const KEY_VALUE = {key: 1, modRevision: 3, value: 5}

export type WatchResponse =
  | {is: 'created'; id: number}
  | {is: 'cancelled'; reason: string}
  | {is: 'compacted'; id: number; oldest: number}
  | {is: 'events'; id: number; events: WatchEvent[]}
  /** Without `id`, it is for the whole stream. */
  | {is: 'progress'; id?: number; revision: number}

/** `id` is positive. */
export function createRequest(id: number, {prefix, after, progress}: WatchRequest): Uint8Array {
  const create = new ProtobufWriter()
  create.bytesField(CREATE.key, utf8(prefix))
  create.bytesField(CREATE.rangeEnd, utf8(endOfPrefix(prefix)))
  create.numberField(CREATE.startRevision, after + 1)
  create.boolField(CREATE.progressNotify, progress !== undefined)
  create.numberField(CREATE.watchId, id)
  return requestOf(REQUEST.create, create.finish())
}

export function progressRequest(): Uint8Array {
  return requestOf(REQUEST.progress, new Uint8Array())
}

function requestOf(field: number, message: Uint8Array): Uint8Array {
  const request = new ProtobufWriter()
  request.messageField(field, message)
  return request.finish()
}

export function responseOf(bytes: Buffer): WatchResponse {
  const response = new Message(bytes)
  const id = response.number(RESPONSE.watchId)
  const oldest = response.number(RESPONSE.compactRevision)
  if (oldest > 0) return {is: 'compacted', id, oldest}
  if (response.number(RESPONSE.canceled)) return {is: 'cancelled', reason: `${response.bytes(RESPONSE.cancelReason)}`}
  if (response.number(RESPONSE.created)) return {is: 'created', id}
  const events = response.messages(RESPONSE.events).map(eventOf)
  if (events.length > 0) return {is: 'events', id, events}
  const revision = response.message(RESPONSE.header).number(HEADER.revision)
  // The id -1 is read without its sign.
  return {is: 'progress', id: Number.isSafeInteger(id) ? id : undefined, revision}
}

function eventOf(event: Message): WatchEvent {
  const kv = event.message(EVENT.kv)
  return {
    ...changeOf(`${kv.bytes(KEY_VALUE.key)}`, `${kv.bytes(KEY_VALUE.value)}`),
    ...(event.number(EVENT.isDeletion) > 0 && {value: null}),
    revision: kv.number(KEY_VALUE.modRevision),
  }
}
