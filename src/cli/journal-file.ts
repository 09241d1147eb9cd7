import type {JournalEvent} from '../base/contracts/journal.ts'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {parseDuration} from '../base/units.ts'
import {JournalFile} from '../cluster/supervisor/journal-file.ts'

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

/** The time from which `--since` counts back in a stored run; 0 without an event. */
export function lastEventMs(dir: string): number {
  let wallMs = 0
  for (const event of new JournalFile(dir).events()) wallMs = event.wallMs
  return wallMs
}

/** The text of a mark, without its author. */
export function markText(event: JournalEvent): string {
  const text = event.data?.text
  return typeof text === 'string' ? text : event.text
}
