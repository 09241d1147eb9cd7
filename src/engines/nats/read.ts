import type {ReadResult} from '../api.ts'
import {untilAnswered} from './requests.ts'

type Query = {last_by_subj: string} | {seq: number; next_by_subj: string}

/** The part of the client's stream API that reads use. */
export interface StreamReader {
  getMessage(stream: string, query: Query): Promise<{seq: number; string(): string} | null>
  info(stream: string): Promise<{state: {last_seq: number}}>
}

const BATCH = 128
const ANY_SUBJECT = '>'

/**
 * Reads from the stream's leader. A consumer would add entries to the metadata log, and a direct get may reach any
 * replica. Offsets count from 0, and sequences from 1.
 *
 * Each request asks for the next message at or after a sequence, as a consumer does. So a gap is always one server's
 * own response, and never the effect of a leader change between two requests.
 */
export async function readStream(streams: StreamReader, stream: string, from: number): Promise<ReadResult> {
  const last = await untilAnswered(() => streams.getMessage(stream, {last_by_subj: ANY_SUBJECT}))
  // The stream is empty, or its last message is unreadable.
  const end = last?.seq ?? (await streams.info(stream)).state.last_seq
  const responses = await Promise.all(
    Array.from({length: Math.min(BATCH, end - from)}, (_, n) =>
      streams.getMessage(stream, {seq: from + n + 1, next_by_subj: ANY_SUBJECT}),
    ),
  )
  const records: Array<{offset: number; value: string}> = []
  let next = from
  for (let message = responses[0]; message; message = responses[next - from]) {
    if (message.seq <= next) throw new Error(`requested sequence ${next + 1} or later, and received ${message.seq}`)
    records.push({offset: message.seq - 1, value: message.string()})
    next = message.seq
  }
  return {records, end: records.length === 0 ? Math.min(end, from) : Math.max(end, next)}
}
