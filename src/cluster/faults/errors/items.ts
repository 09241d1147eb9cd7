// Edits decoded requests and responses along the paths of a `Layout`.
import type {Struct} from '../../../protocol/kafka/frames.ts'
import {NO_UUID} from '../../../protocol/kafka/wire.ts'
import type {Layout} from './layouts.ts'

/** Decides whether an item fails. It gets the fields of the item and of the structures around it. */
export type Selects = (fields: Struct) => boolean

/** The fields by which a client matches an item of the response with one of its request. */
const IDS = [
  ...['name', 'topic', 'topicId', 'index', 'partition', 'partitionIndex', 'partitionId'],
  ...['groupId', 'memberId', 'key', 'transactionalId', 'resourceType', 'resourceName', 'entity', 'logDir'],
]
/** What Kafka sends with an error, where that differs from the schema's default. */
const UNKNOWN = {
  baseOffset: -1,
  highWatermark: -1,
  lowWatermark: -1,
  committedOffset: -1,
  leaderId: -1,
  nodeId: -1,
  port: -1,
  producerEpoch: -1,
  records: new Uint8Array(0),
  errorMessage: null,
}

const childrenOf = (struct: Struct, field: string): Struct[] => (struct[field] ?? []) as Struct[]
const idsOf = (struct: Struct): Struct => Object.fromEntries(IDS.map(id => [id, struct[id]]))

function failedItem(item: Struct, code: number): Struct {
  return {...UNKNOWN, ...idsOf(item), errorCode: code, partitionErrorCode: code}
}

/** The error code of each item of a request or response. Undefined: it does not fail. */
export type CodeOf = (fields: Struct, enclosing: readonly Struct[]) => number | undefined

/** `path` leads to the items of `root`, and `id` names a plain item. */
export function errorCodes(
  root: Struct,
  path: readonly string[],
  {code, selects, id, together}: {code: number; selects: Selects} & Pick<Layout, 'id' | 'together'>,
): CodeOf {
  if (!together) return fields => (selects(fields) ? code : undefined)
  const failing = new Set<Struct>()
  const search = (fields: Struct, enclosing: readonly Struct[]): undefined => {
    if (selects(fields)) failing.add(enclosing[together.depth])
  }
  splitRequest(root, {request: path, response: path, id}, search)
  return (fields, enclosing) => {
    if (!failing.has(enclosing[together.depth])) return undefined
    return selects(fields) ? code : together.code
  }
}

/** Replaces the failing items of a response with errors. */
export function failItems(struct: Struct, path: readonly string[], codeOf: CodeOf): Struct {
  if (path.length === 0) {
    const code = codeOf(struct, [])
    return code === undefined ? struct : failedItem(struct, code)
  }
  const [field, ...rest] = path
  return {...struct, [field]: childrenOf(struct, field).map(child => failItems(child, rest, within(struct, codeOf)))}
}

function within(struct: Struct, codeOf: CodeOf): CodeOf {
  return (fields, enclosing) => codeOf({...struct, ...fields}, [struct, ...enclosing])
}

interface Paths {
  request: readonly string[]
  response: readonly string[]
  id?: string
}

interface Split {
  /** The request without the selected items. Absent if it has no others. */
  rest?: Struct
  /** The response to the selected items. Absent if there are none. */
  errors?: Struct
}

export function splitRequest(struct: Struct, {request, response, id}: Paths, codeOf: CodeOf): Split {
  if (request.length === 0) {
    const item = id ? {[id]: struct} : struct
    const code = codeOf(item, [])
    return code === undefined ? {rest: struct} : {errors: failedItem(item, code)}
  }
  const below = {request: request.slice(1), response: response.slice(1), id}
  const parts = childrenOf(struct, request[0]).map(child => splitRequest(child, below, within(struct, codeOf)))
  const rest = parts.flatMap(part => part.rest ?? [])
  const errors = parts.flatMap(part => part.errors ?? [])
  return {
    rest: rest.length > 0 ? {...struct, [request[0]]: rest} : undefined,
    errors: errors.length > 0 ? {...struct, [response[0]]: errors} : undefined,
  }
}

/** Adds the items of `errors` to the broker's response, so that each topic still appears once. */
export function addErrors(response: Struct, errors: Struct, [field, ...rest]: readonly string[]): void {
  const children = childrenOf(response, field)
  for (const failed of childrenOf(errors, field)) {
    const same = rest.length > 0 && children.find(child => keyOf(child) === keyOf(failed))
    if (same) addErrors(same, failed, rest)
    else children.push(failed)
  }
}

function keyOf({topicId = NO_UUID, name, topic, transactionalId, producerId}: Struct): unknown {
  return topicId === NO_UUID ? (name ?? topic ?? transactionalId ?? producerId) : topicId
}

/** Decoding gives absent tagged fields their defaults. Sent back, they would tell a client that the leader is -1. */
export function dropUnsetTags(struct: Struct, [field, ...rest]: readonly string[]): void {
  if (childrenOf(struct, 'nodeEndpoints').length === 0) struct.nodeEndpoints = undefined
  for (const tag of ['currentLeader', 'divergingEpoch', 'snapshotId'])
    if (Object.values(struct[tag] ?? {}).every(value => value === -1)) struct[tag] = undefined
  if (field) for (const child of childrenOf(struct, field)) dropUnsetTags(child, rest)
}
