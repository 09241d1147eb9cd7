// Single requests to the JetStream API. The library's own methods read a configuration before they change it.
import {setTimeout as delay} from 'node:timers/promises'
import type {ClusterInfo} from '@nats-io/jetstream'
import {type MsgHdrs, type NatsConnection, RequestError} from '@nats-io/transport-node'
import type {Rejected} from '../api.ts'

interface Response {
  error?: {err_code: number; description: string}
}

export type Query = {last_by_subj: string} | {seq: number; next_by_subj: string}
export type Message = {seq: number; headers?: MsgHdrs; string(): string}

const NO_MESSAGE = 404
const DIRECT_GET_MS = 1_000
const READ_MS = 2_000
/** An election takes up to 9 s. */
const CHANGE_MS = 11_000
const NOT_FOUND = {stream: 10_059, consumer: 10_014}
/**
 * "Temporarily unavailable". Every server gets each request, and any one that knows no metadata leader responds with
 * this (isLeaderless in jetstream_cluster.go). A leader that it has not yet heard of may still carry out the request.
 */
const LEADERLESS = 10_008
const PROBE_MS = 500
const REPEAT_MS = 200
/** A leader that steps down is replaced at once, and one that has died only after seconds. */
const UNDELIVERED_PAUSES_MS = [50, 100, 200, 300, 400, 400]
/** The metadata leader returns these before it proposes anything (jetstream_api.go, jetstream_cluster.go). */
const REJECTIONS: ReadonlySet<number> = new Set([
  10_005, // no suitable peers
  10_123, // a move together with a change of the replica count
  10_124, // a move is in progress
  10_226, // a reconfiguration is in progress
])

/**
 * Repeats a request that changes nothing, until any copy has a response or the first one times out. Only a leader
 * responds, and a request that arrives before its election is dropped.
 */
export function untilAnswered<T>(send: () => Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout
  return new Promise<T>((resolve, reject) => {
    timer = setInterval(() => send().then(resolve, reject), REPEAT_MS)
    send().then(resolve, reject)
  }).finally(() => clearInterval(timer))
}

/** Sends a message again while nothing listens to its subject. That is far cheaper than a new connection each time. */
export async function untilDelivered<T extends object>(
  send: () => Promise<T | Rejected>,
  signal: AbortSignal,
): Promise<T | Rejected> {
  for (const pauseMs of UNDELIVERED_PAUSES_MS) {
    const result = await send()
    if (!('rejected' in result)) return result
    await delay(pauseMs, undefined, {signal})
  }
  return send()
}

/** `null`: the stream or consumer does not exist. */
export async function lookUp<T>(connection: NatsConnection, subject: string): Promise<T | null> {
  const message = await untilAnswered(() => connection.request(`$JS.API.${subject}`, '', {timeout: READ_MS}))
  const response = message.json<T & Response>()
  if (!response.error) return response
  if (Object.values(NOT_FOUND).includes(response.error.err_code)) return null
  throw new Error(response.error.description)
}

/** The current replicas form a queue group, and a server chooses any member (processMsgResults in client.go). */
export async function directGet(connection: NatsConnection, stream: string, query: Query): Promise<Message | null> {
  const subject = `$JS.API.DIRECT.GET.${stream}`
  const response = await connection.request(subject, JSON.stringify(query), {timeout: DIRECT_GET_MS})
  if (response.headers?.code === NO_MESSAGE) return null
  if (response.headers?.hasError) throw new Error(response.headers.status)
  return {
    seq: Number(response.headers?.get('Nats-Sequence')),
    headers: response.headers,
    string: () => response.string(),
  }
}

/** Throws if the outcome is unknown. */
export async function change(
  connection: NatsConnection,
  subject: string,
  body?: object,
): Promise<Rejected | undefined> {
  // Otherwise each change during an election would have an unknown outcome, and excuse many states.
  if (await isLeaderless(connection)) return {rejected: 'not sent, because JetStream has no metadata leader'}
  try {
    const payload = body ? JSON.stringify(body) : ''
    const {error} = (await connection.request(`$JS.API.${subject}`, payload, {timeout: CHANGE_MS})).json<Response>()
    if (error && !REJECTIONS.has(error.err_code)) throw new Error(`${error.description} (${error.err_code})`)
    return error && {rejected: error.description}
  } catch (error) {
    return rejection(error)
  }
}

/** Does a server say so? Without a response, the leader may only be paused, and should get the change. */
async function isLeaderless(connection: NatsConnection): Promise<boolean> {
  const response = await connection.request('$JS.API.INFO', '', {timeout: PROBE_MS}).catch(() => undefined)
  return response?.json<Response>().error?.err_code === LEADERLESS
}

/** "No responders" means that the server did not deliver the request. Throws any other error again. */
export function rejection(error: unknown): Rejected {
  // A publish wraps the error of its request.
  const errors = [error, (error as Error).cause]
  if (errors.some(one => one instanceof RequestError && one.isNoResponders())) return {rejected: 'no responders'}
  throw error
}

/** The names of a group's servers. Without a leader, none is current. */
export function peersOf({leader, replicas = []}: ClusterInfo = {}): {all: string[]; current: string[]} {
  const all = [...new Set([...(leader ? [leader] : []), ...replicas.map(peer => peer.name)])]
  return {all, current: leader ? [leader, ...replicas.flatMap(peer => (peer.current ? [peer.name] : []))] : []}
}
