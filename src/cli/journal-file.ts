import {join} from 'node:path'
import type {JournalEvent} from '../base/contracts/journal.ts'
import {UsageError} from '../base/errors.ts'
import {Tail} from '../base/io/node/tail.ts'
import {oneLine} from '../base/one-line.ts'
import {parseDuration} from '../base/units.ts'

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

/** Converts `--since` to epoch milliseconds. It takes a duration, an event number or the text of a mark. */
export function sinceWallMs(text: string, dir: string, now: number): number {
  if (/^\d+(\.\d+)?(ms|s|m|h)$/.test(text)) return now - parseDuration(text)
  let found: number | undefined
  for (const event of new JournalFile(dir).events())
    if ((event.kind === 'mark' && markText(event) === text) || String(event.number) === text) found = event.wallMs
  if (found === undefined)
    throw new UsageError(
      `"${oneLine(text)}" is neither a mark in this cluster's journal nor a duration (250ms, 5s, 2m).`,
      'chronik events',
    )
  return found
}

/** The text of a mark, without its author. */
export function markText(event: JournalEvent): string {
  const text = event.data?.text
  return typeof text === 'string' ? text : event.text
}
