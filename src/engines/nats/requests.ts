// Single requests to the JetStream API. The library's own methods read a configuration before they change it.
import type {ClusterInfo} from '@nats-io/jetstream'
import {type NatsConnection, RequestError} from '@nats-io/transport-node'
import type {Rejected} from '../api.ts'

interface Response {
  error?: {err_code: number; description: string}
}

const READ_MS = 2_000
/** An election takes up to 9 s. */
const CHANGE_MS = 11_000
const NOT_FOUND = {stream: 10_059, consumer: 10_014}
/** The metadata leader returns these before it proposes anything (jetstream_api.go, jetstream_cluster.go). */
const REJECTIONS: ReadonlySet<number> = new Set([
  10_005, // no suitable peers
  10_008, // temporarily unavailable
  10_123, // a move together with a change of the replica count
  10_124, // a move is in progress
  10_226, // a reconfiguration is in progress
])

/** `null`: the stream or consumer does not exist. */
export async function lookUp<T>(connection: NatsConnection, subject: string): Promise<T | null> {
  const response = (await connection.request(`$JS.API.${subject}`, '', {timeout: READ_MS})).json<T & Response>()
  if (!response.error) return response
  if (Object.values(NOT_FOUND).includes(response.error.err_code)) return null
  throw new Error(response.error.description)
}

/** Throws if the outcome is unknown. */
export async function change(
  connection: NatsConnection,
  subject: string,
  body?: object,
): Promise<Rejected | undefined> {
  try {
    const payload = body ? JSON.stringify(body) : ''
    const {error} = (await connection.request(`$JS.API.${subject}`, payload, {timeout: CHANGE_MS})).json<Response>()
    if (error && !REJECTIONS.has(error.err_code)) throw new Error(`${error.description} (${error.err_code})`)
    return error && {rejected: error.description}
  } catch (error) {
    if (error instanceof RequestError && error.isNoResponders()) return {rejected: 'no responders'}
    throw error
  }
}

/** The names of a group's servers. Without a leader, none is current. */
export function peersOf({leader, replicas = []}: ClusterInfo = {}): {all: string[]; current: string[]} {
  const all = [...new Set([...(leader ? [leader] : []), ...replicas.map(peer => peer.name)])]
  return {all, current: leader ? [leader, ...replicas.flatMap(peer => (peer.current ? [peer.name] : []))] : []}
}
