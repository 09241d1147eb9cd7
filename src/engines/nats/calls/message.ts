// A stored message as one field of a state, with what decides whether a mirror or source keeps it.
import {createHash} from 'node:crypto'
import type {FlatState} from '../../api.ts'
import type {Response} from './connection.ts'

/** The headers that are shown, by their labels. Only the origin's sequence is taken from that of a source. */
const HEADERS = {
  from: /^Nats-Stream-Source: \S+ (\d+)/m,
  id: /^Nats-Msg-Id: (\S+)/m,
  rollup: /^Nats-Rollup: (\S+)/m,
  ttl: /^Nats-TTL: (\S+)/m,
}

export interface Message {
  /** The field's value. */
  text: string
  sequence: number
  subject?: string
  timeMs: number
  /** Of its headers and payload. */
  bytes: number
  /** Its sequence in the origin, if a source has copied it. */
  from?: number
  id?: string
  rollup?: string
  ttl?: string
}

export function describeMessage({seq, subject, time, hdrs = '', data = ''}: Response): string {
  const hash = createHash('sha1').update(`${hdrs} ${data}`).digest('hex').slice(0, 8)
  const headers = Buffer.from(hdrs, 'base64').toString('latin1')
  const shown = Object.entries(HEADERS).flatMap(([label, pattern]) => {
    const value = pattern.exec(headers)?.[1]
    return value === undefined ? [] : `${label}=${value}`
  })
  return [seq, subject, time, hash, `bytes=${headers.length + Buffer.byteLength(data, 'base64')}`, ...shown].join(' ')
}

/** The messages of a stream, in the order of their sequences. */
export function messagesOf(state: FlatState, stream: string): Message[] {
  const prefix = `${stream}/messages/`
  return Object.entries(state)
    .filter(([path]) => path.startsWith(prefix))
    .map(([path, text]) => messageOf(Number(path.slice(prefix.length)), `${text}`))
    .sort((a, b) => a.sequence - b.sequence)
}

function messageOf(sequence: number, text: string): Message {
  const [, subject, time, , ...labelled] = text.split(' ')
  const {bytes = 0, from, id, rollup, ttl} = Object.fromEntries(labelled.map(word => word.split('=')))
  const timeMs = Date.parse(time)
  return {text, sequence, subject, timeMs, bytes: Number(bytes), from: from && Number(from), id, rollup, ttl}
}
