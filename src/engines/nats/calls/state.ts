// Reads all that the JetStream API shows of a scope.
import type {Json, Scope} from '../../api.ts'
import {STREAMS} from './arguments.ts'
import type {Connection, Response} from './connection.ts'
import {describeMessage} from './message.ts'

export const NO_STREAM = 10_059
const NO_MESSAGE = 10_037
/** Temporarily unavailable, and a stream that is offline. */
const NOT_READY: ReadonlySet<number | undefined> = new Set([10_008, 10_118, undefined])
/** A group without a leader does not respond. */
const READ_MS = 3_000
const MESSAGES_MAX = 150

export async function readScope(connection: Connection, {name}: Scope): Promise<Json> {
  const streams = await Promise.all(STREAMS.map(letter => readStream(connection, name + letter)))
  return Object.fromEntries(STREAMS.map((letter, at) => [letter, streams[at]]))
}

export async function readStream(connection: Connection, stream: string): Promise<Record<string, Json> | undefined> {
  const api = async (subject: string, body?: Json): Promise<Response> => {
    const response = await connection.api(subject, body, READ_MS)
    if (response.error && NOT_READY.has(response.error.err_code)) throw new Error(response.error.description)
    return response
  }
  const {error, sources, ...info} = await api(`STREAM.INFO.${stream}`, {deleted_details: true, subjects_filter: '>'})
  if (error) return error.err_code === NO_STREAM ? undefined : {error: error.description}
  if (info.cluster && !info.cluster.leader) throw new Error('the stream has no leader')
  const read = async (key: string | number, query: Json): Promise<[string | number, string | undefined]> => {
    const {message, error: failure} = await api(`STREAM.MSG.GET.${stream}`, query)
    return [
      key,
      message ? describeMessage(message) : failure?.err_code === NO_MESSAGE ? undefined : failure?.description,
    ]
  }
  const {first_seq, last_seq, subjects = {}, consumer_count} = info.state
  const from = Math.max(1, first_seq - 1)
  const sequences = Array.from({length: Math.min(MESSAGES_MAX, last_seq + 2 - from)}, (_, at) => from + at)
  const [messages, last, list] = await Promise.all([
    Promise.all(sequences.map(seq => read(seq, {seq}))),
    Promise.all(Object.keys(subjects).map(subject => read(subject, {last_by_subj: subject}))),
    consumer_count > 0 ? api(`CONSUMER.LIST.${stream}`) : undefined,
  ])
  if (list?.missing?.length > 0) throw new Error('a consumer does not respond')
  return {
    ...info,
    sources: byName(sources),
    messages: Object.fromEntries(messages),
    last_by_subject: Object.fromEntries(last),
    consumers: byName(list?.consumers),
  }
}

function byName(list: Array<{name: string}> = []): Json {
  return Object.fromEntries(list.map(one => [one.name, one]))
}
