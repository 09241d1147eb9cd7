import {join} from 'node:path'
import type {JournalEvent} from '../../base/contracts/journal.ts'
import {Tail} from '../../base/io/node/tail.ts'

/** Reads a cluster's journal from its file, so no supervisor is needed. */
export class JournalFile {
  readonly #tail: Tail

  constructor(dir: string) {
    this.#tail = new Tail(join(dir, 'events.jsonl'))
  }

  *events(): Generator<JournalEvent> {
    for (const {text} of this.#tail.lines()) {
      const event = parsed(text)
      if (event) yield event
    }
  }
}

function parsed(text: string): JournalEvent | undefined {
  try {
    const value = JSON.parse(text) as Partial<JournalEvent> | null
    if (typeof value?.number === 'number' && typeof value.wallMs === 'number' && typeof value.text === 'string')
      return value as JournalEvent
  } catch {
    // The writer died in the middle of this line.
  }
  return undefined
}
