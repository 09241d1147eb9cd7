import type {IncomingMessage} from 'node:http'
import {LineReader} from '../../base/line-reader.ts'
import type {Address, KeyChange, WatchEvent, WatchRequest} from '../api.ts'
import {decode, type KeyValue, keysUnder} from './gateway.ts'
import {open} from './http.ts'

interface WatchResponse {
  result?: {
    events?: Array<{type?: 'DELETE'; kv: KeyValue}>
    canceled?: boolean
    cancel_reason?: string
    compact_revision?: string
  }
  error?: {message: string}
}

/** One watch. The gateway sends each response as a line, and a response has all events of its revisions. */
export class WatchStream {
  readonly watcher: string
  readonly #closed = new AbortController()
  readonly #events: WatchEvent[] = []
  readonly #opened: Promise<IncomingMessage>
  #end: {oldest: number} | {error: unknown} | undefined

  constructor(node: Pick<Address, 'host' | 'port'>, {watcher, prefix, after}: WatchRequest) {
    this.watcher = watcher
    const body = JSON.stringify({create_request: {...keysUnder(prefix), start_revision: after + 1}})
    this.#opened = open(node, '/v3/watch', this.#closed.signal, body)
    this.#receive().then(
      oldest => {
        this.#end = {oldest}
      },
      (error: unknown) => {
        this.#end = {error}
      },
    )
  }

  /** The events that have arrived. After the last of them, why the watch has ended. */
  async take(): Promise<{events: WatchEvent[]} | {oldest: number}> {
    await this.#opened
    if (this.#events.length > 0 || !this.#end) return {events: this.#events.splice(0)}
    if ('error' in this.#end) throw this.#end.error
    return this.#end
  }

  close(): void {
    this.#closed.abort()
  }

  /** Returns the revision of the compaction that has ended it. */
  async #receive(): Promise<number> {
    for await (const line of linesOf(await this.#opened)) {
      const {result, error} = JSON.parse(line) as WatchResponse
      if (!result) throw new Error(error?.message)
      if (result.compact_revision) return Number(result.compact_revision)
      if (result.canceled) throw new Error(`the watch was cancelled: ${result.cancel_reason}`)
      for (const {type, kv} of result.events ?? [])
        this.#events.push({...entryOf(kv), ...(type === 'DELETE' && {value: null}), revision: Number(kv.mod_revision)})
    }
    throw new Error('the watch has ended')
  }
}

async function* linesOf(response: IncomingMessage): AsyncIterable<string> {
  const lines: string[] = []
  const reader = new LineReader(line => lines.push(line), Infinity)
  for await (const chunk of response) {
    reader.push(chunk)
    yield* lines.splice(0)
  }
}

export function entryOf({key, value}: KeyValue): KeyChange {
  const padded = decode(value)
  return {key: decode(key), value: padded.trimEnd(), bytes: padded.length}
}
