// States of a NATS scope in which stream B copies stream A.
import type {FlatState, Json} from '../../../src/base/contracts/generated-calls.ts'
import {describeMessage} from '../../../src/engines/nats/calls/message.ts'
import {flatten} from '../../../src/workloads/generated/differences.ts'

export interface CopyState {
  /** The origin's sequences of the messages that the copy has. */
  has: number[]
  /** The copy's last sequence. Default: that of its last message. */
  last?: number
  lag?: number
  /** The sequences that the origin has. Default: 1 to 5. Odd ones have the subject `s.odd`, the others `s.even`. */
  origin?: number[]
  /** A header line for some sequences of the origin. */
  headers?: Record<number, string>
  isSource?: boolean
  link?: Record<string, Json>
  config?: Record<string, Json>
  /** Further fields of the origin. */
  originFields?: Record<string, Json>
  error?: string
  isOlderThanOrigin?: boolean
}

/** Each message is a minute old, and takes this much of the store. */
export const MESSAGE_BYTES = 1_000

function messageOf(sequence: number, from: number, headers: Array<string | undefined | false>): string {
  return describeMessage({
    seq: sequence,
    subject: from % 2 === 1 ? 's.odd' : 's.even',
    time: '2030-01-04T00:00:00Z',
    hdrs: btoa(headers.filter(Boolean).join('\r\n')),
    data: btoa('x'.repeat(MESSAGE_BYTES - 100)),
  })
}

export function stateOf(copy: CopyState): FlatState {
  const {has, lag = 0, origin = [1, 2, 3, 4, 5], headers = {}, isSource, error} = copy
  const sequenceOf = (from: number, at: number): number => (isSource ? at + 1 : from)
  const stored = has.map((from, at) => {
    const sequence = sequenceOf(from, at)
    return [sequence, messageOf(sequence, from, [headers[from], isSource && `Nats-Stream-Source: A ${from} > >`])]
  })
  const link = {name: 'A', ...copy.link}
  const connection = {lag, active: 1, error: error && {description: error}}
  return flatten({
    A: {
      created: `2030-01-0${copy.isOlderThanOrigin ? 3 : 1}T00:00:00Z`,
      ...copy.originFields,
      state: {last_seq: 5, consumer_count: 1},
      messages: Object.fromEntries(origin.map(one => [one, messageOf(one, one, [headers[one]])])),
    },
    B: {
      created: '2030-01-02T00:00:00Z',
      ts: '2030-01-04T00:01:00Z',
      config: {name: 'B', ...(isSource ? {sources: [link]} : {mirror: link}), ...copy.config},
      ...(isSource ? {sources: {A: connection}} : {mirror: connection}),
      state: {messages: has.length, bytes: has.length * MESSAGE_BYTES, last_seq: copy.last ?? stored.at(-1)?.[0] ?? 0},
      messages: Object.fromEntries(stored),
    },
  })
}
