import {UsageError} from '../../../base/errors.ts'
import {kafkaApi} from '../../../protocol/kafka/api-names.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {decodeFrame, encodeFrame, type Struct} from '../../../protocol/kafka/frames.ts'
import {API_KEYS} from '../../../protocol/kafka/generated/api-keys.ts'
import {APIS_BY_KEY} from '../../../protocol/kafka/generated/apis.ts'
import type {RequestHeader} from '../../../protocol/kafka/request-header.ts'
import type {Message, Rule} from '../interceptor.ts'
import {kafkaError} from './error-names.ts'
import {addErrors, type CodeOf, dropUnsetTags, errorCodes, failItems, type Selects, splitRequest} from './items.ts'
import {type Layout, layoutOf} from './layouts.ts'
import type {TopicNames} from './topic-names.ts'

/** A part of a request that can fail alone. */
interface Item {
  topic?: string
  partition?: number
  records?: Uint8Array | null
}

export interface RequestFailure {
  api: string
  /** A name such as `MESSAGE_TOO_LARGE`, or an error code. */
  error: string
  topic?: string
  partition?: number
  /** The broker executes the request, and only its response has the error. */
  response?: boolean
  /** A further condition on each item. */
  selects?(item: Item): boolean
  /** Called once for each message with a selected item. False lets it pass. */
  takes?(header: RequestHeader): boolean
}

/** A rule that answers requests with an error. Throws if the API cannot fail in this way. */
export function errorRule(failure: RequestFailure, names: TopicNames): Rule {
  const {key} = kafkaApi(failure.api)
  const {code} = kafkaError(failure.error)
  const layoutAt = layoutsOf(failure)
  const side = failure.response || !layoutAt(0).request ? 'response' : 'request'
  return {
    side,
    matches: header => header.key === key,
    apply: message => {
      const {header, frame} = message
      const body = decodeFrame(side, header, frame)
      // A write with acks=0 has no response to carry the error.
      if (!body || body.acks === 0) return
      let isTaken: boolean | undefined
      const selects: Selects = fields => {
        if (!isSelected(itemOf(fields, names), failure)) return false
        isTaken ??= failure.takes?.(header) ?? true
        return isTaken
      }
      const layout = layoutAt(header.version)
      const {id, together, request = []} = layout
      if (side === 'request')
        return failRequest(message, body, layout, errorCodes(body, request, {code, selects, id, together}))
      const response = failItems(body, layout.response, errorCodes(body, layout.response, {code, selects, together}))
      if (isTaken) message.replace(encodeResponse(header, response, layout))
    },
  }
}

function layoutsOf({api, error, topic, partition}: RequestFailure): (version: number) => Layout {
  const {name, key} = kafkaApi(api)
  const {code} = kafkaError(error)
  if (partition !== undefined && topic === undefined) throw new UsageError('A partition needs a topic.')
  const scope = partition !== undefined ? 'partition' : topic !== undefined ? 'topic' : undefined
  const codec = APIS_BY_KEY.get(key)
  const newest = codec && layoutOf(name, {version: codec.last, code, scope})
  if (!newest)
    throw new UsageError(`chronik cannot write an error response for ${name}.`, `chronik request drop ${key}`)
  if (scope && newest.scope !== 'partition' && newest.scope !== scope)
    throw new UsageError(`${name} cannot return this error for a single ${scope}.`)
  return version => layoutOf(name, {version, code, scope}) ?? newest
}

function itemOf(fields: Struct, names: TopicNames): Item {
  return {
    topic: fields.name || fields.topic || names.get(fields.topicId as string),
    partition: fields.index ?? fields.partition ?? fields.partitionIndex ?? fields.partitionId,
    records: fields.records,
  } as Item
}

function isSelected(item: Item, {topic = item.topic, partition = item.partition, selects}: RequestFailure): boolean {
  return item.topic === topic && item.partition === partition && (selects?.(item) ?? true)
}

/** The broker gets only the items that do not fail. */
function failRequest(message: Message, request: Struct, layout: Layout, codeOf: CodeOf): void {
  const {header} = message
  const {rest, errors} = splitRequest(request, {request: [], ...layout}, codeOf)
  if (!errors) return
  if (!rest) {
    // Responses must keep the order of their requests, so a request without effects takes this one's place.
    const substitute = encodeFrame('request', {...header, key: API_KEYS.ApiVersions, version: 0}, {})
    message.replace(substitute, () => encodeResponse(header, errors, layout))
    return
  }
  message.replace(encodeFrame('request', header, rest), frame => {
    const response = decodeFrame('response', header, frame)
    if (!response) return frame
    addErrors(response, errors, layout.response)
    return encodeResponse(header, response, layout)
  })
}

function encodeResponse(header: RequestHeader, response: Struct, layout: Layout): Buffer {
  dropUnsetTags(response, layout.response)
  // KIP-511: a broker rejects a version of ApiVersions in version 0.
  const isVersion0 = header.key === API_KEYS.ApiVersions && response.errorCode === KafkaError.UNSUPPORTED_VERSION
  return encodeFrame('response', isVersion0 ? {...header, version: 0} : header, response)
}
