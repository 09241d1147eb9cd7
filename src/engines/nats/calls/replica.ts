// Reads one server's replicas of a scope's streams. Only a leader answers the API, and a direct get goes to any
// replica, so the server is made the leader of each stream. The rest comes from its monitoring port.
import {setTimeout} from 'node:timers/promises'
import type {Json, Scope} from '../../api.ts'
import {serverName} from '../names.ts'
import {peersOf} from '../requests.ts'
import type {Stream} from '../state.ts'
import {STREAMS} from './arguments.ts'
import type {Connection} from './connection.ts'
import {ELSEWHERE} from './ignored.ts'
import {NO_STREAM, readStream} from './state.ts'

const BAD_REQUEST = 10_003
const POLL_MS = 50
const REQUEST_MS = 1_000
/** The key of `Scope.memory` for the last read, which the next one waits for. */
const TURN = 'replica read'

const reports = new WeakMap<Connection, Promise<Stream[]>>()

export function readReplica(connection: Connection, scope: Scope, {signal}: {signal: AbortSignal}): Promise<Json> {
  const read = (): Promise<Json> => readInTurn(connection, scope, signal)
  const result = Promise.resolve(scope.memory.get(TURN)).then(read, read)
  scope.memory.set(TURN, result)
  return result
}

async function readInTurn(connection: Connection, {name}: Scope, signal: AbortSignal): Promise<Json> {
  signal.throwIfAborted()
  const report = reports.get(connection) ?? streamsOn(connection).finally(() => reports.delete(connection))
  reports.set(connection, report)
  const own = (await report).filter(stream => stream.name.startsWith(name))
  const shown = own.map(
    async ({name: stream, config, state: {messages, first_seq, last_seq}, consumer_detail = []}) => {
      const consumers = consumer_detail.map(({name: consumer, num_ack_pending}) => [consumer, {num_ack_pending}])
      const local = {config, state: {messages, first_seq, last_seq}, consumers: Object.fromEntries(consumers)}
      return [stream.slice(name.length), {...local, ...(await messagesOf(connection, stream, signal))}]
    },
  )
  const absent = STREAMS.filter(letter => !own.some(stream => stream.name === name + letter))
  const elsewhere = absent.map(async letter => [letter, await placementOf(connection, name + letter)])
  return Object.fromEntries(await Promise.all([...shown, ...elsewhere]))
}

/** In a larger cluster, only some servers have a replica. Undefined: this one should have it, if the stream exists. */
async function placementOf(connection: Connection, stream: string): Promise<Json | undefined> {
  const {number} = connection.node
  const {cluster, error} = await connection.api(`STREAM.INFO.${stream}`, undefined, REQUEST_MS)
  if (error?.err_code === NO_STREAM) return undefined
  if (!cluster?.leader) throw new Error(error?.description ?? 'the stream has no leader')
  return peersOf(cluster).all.includes(serverName(number)) ? undefined : {[ELSEWHERE]: true}
}

async function messagesOf(connection: Connection, stream: string, signal: AbortSignal): Promise<Record<string, Json>> {
  const preferred = serverName(connection.node.number)
  // A request that arrives between two leaders gets no response.
  const leaderNow = async (): Promise<string | undefined> =>
    (await connection.api(`STREAM.INFO.${stream}`, undefined, REQUEST_MS).catch(() => undefined))?.cluster?.leader
  for (let leader = await leaderNow(); leader !== preferred; leader = await leaderNow()) {
    if (leader) await stepDown(connection, stream, preferred)
    await setTimeout(POLL_MS, undefined, {signal})
  }
  const {messages = {}, last_by_subject = {}} = (await readStream(connection, stream)) ?? {}
  if ((await leaderNow()) !== preferred) throw new Error('the leader has changed during the read')
  return {messages, last_by_subject}
}

/** Releases before 2.11 take no placement, and choose any follower. */
async function stepDown(connection: Connection, stream: string, preferred: string): Promise<void> {
  const request = (body?: Json): Promise<{error?: {err_code?: number}} | undefined> =>
    connection.api(`STREAM.LEADER.STEPDOWN.${stream}`, body, REQUEST_MS).catch(() => undefined)
  if ((await request({placement: {preferred}}))?.error?.err_code === BAD_REQUEST) await request()
}

async function streamsOn({node}: Connection): Promise<Stream[]> {
  const response = await fetch(`http://${node.listen.http}/jsz?consumers=true&config=true`)
  const {account_details = []} = (await response.json()) as {account_details?: Array<{stream_detail?: Stream[]}>}
  return account_details.flatMap(account => account.stream_detail ?? [])
}
