import {appendFileSync, existsSync} from 'node:fs'
import {join} from 'node:path'
import type {JournalEvent, JournalKind} from '../../base/contracts/journal.ts'
import {environmentError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {readFileEnd} from '../../base/io/node/file-end.ts'

const KEPT = 2_000
/** How much of the journal's end a new supervisor reads; enough for more than `KEPT` events. */
const TAIL_BYTES = 4 << 20

/**
 * `events.jsonl`: all actions and observations, numbered and appended immediately. The newest events stay in memory for
 * subscribers.
 */
export class Journal {
  readonly #path: string
  readonly #listeners = new Set<(event: JournalEvent) => void>()
  readonly #recent: JournalEvent[] = []
  #number = 0
  /** The last line is torn, so the next event must begin with a newline. */
  #torn = false

  constructor(dir: string) {
    this.#path = join(dir, 'events.jsonl')
    if (!existsSync(this.#path)) return
    const text = endOf(this.#path)
    for (const line of text.split('\n')) {
      try {
        const event = JSON.parse(line) as JournalEvent
        this.#number = Math.max(this.#number, event.number)
        this.#recent.push(event)
      } catch {
        // A torn last line, or a first line that the read window has cut.
      }
    }
    this.#recent.splice(0, Math.max(0, this.#recent.length - KEPT))
    this.#torn = text !== '' && !text.endsWith('\n')
  }

  get number(): number {
    return this.#number
  }

  add(kind: JournalKind, text: string, more: {node?: NodeId; data?: Record<string, unknown>} = {}): JournalEvent {
    const event: JournalEvent = {
      number: ++this.#number,
      wallMs: Date.now(),
      monotonicNs: process.hrtime.bigint().toString(),
      kind,
      ...(more.node === undefined ? {} : {node: more.node}),
      text,
      ...(more.data ? {data: more.data} : {}),
    }
    try {
      appendFileSync(this.#path, `${this.#torn ? '\n' : ''}${JSON.stringify(event)}\n`, {mode: 0o600})
      this.#torn = false
    } catch {
      this.#torn = true
      // A full disk must not stop the supervisor, which may be needed to heal it.
    }
    this.#recent.push(event)
    if (this.#recent.length > KEPT) this.#recent.shift()
    for (const listener of this.#listeners) listener(event)
    return event
  }

  from(number: number): JournalEvent[] {
    return this.#recent.filter(e => e.number >= number)
  }

  listen(listener: (event: JournalEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
}

function endOf(path: string): string {
  try {
    return readFileEnd(path, TAIL_BYTES).bytes.toString()
  } catch (error) {
    throw environmentError(error, path) ?? error
  }
}
