// The lines that the nodes of a story have printed meanwhile.
import type {StoryEvent} from '../../../base/contracts/raft-story.ts'
import type {NodeId} from '../../../base/ids.ts'
import {oneLine} from '../../../base/one-line.ts'
import {knownSecrets} from '../../../base/redaction/known-secrets.ts'
import {withoutLeadingTime} from '../../../cluster/output/own-time.ts'
import {OutputReader} from '../../../cluster/output/reader.ts'

const BYTES_READ = 4 << 20
const CHARACTERS_MAX = 160
/** A program prints a line just before or after the write that it is about. */
const MARGIN_MS = 20

/** The nearest to `decisiveMs` comes first. */
export function outputFor(
  events: readonly StoryEvent[],
  decisiveMs: number,
  logFiles: ReadonlyMap<NodeId, string>,
  timeOf: (wallMs: number) => number,
): StoryEvent[] {
  const times = events.map(({atMs}) => atMs)
  const [fromMs, toMs] = [Math.min(...times) - MARGIN_MS, Math.max(...times) + MARGIN_MS]
  const printed: StoryEvent[] = []
  for (const [node, file] of logFiles) {
    if (!events.some(event => event.node === node)) continue
    for (const {text, wallMs} of new OutputReader(file, {lastBytes: BYTES_READ}).lines()) {
      const atMs = wallMs === undefined ? -Infinity : timeOf(wallMs)
      if (atMs < fromMs || atMs > toMs || text.trim() === '') continue
      const shown = oneLine(knownSecrets.redactQuote(withoutLeadingTime(text))).slice(0, CHARACTERS_MAX)
      printed.push({atMs, node, source: 'output', text: `n${node} prints: ${shown}`})
    }
  }
  const distance = ({atMs}: StoryEvent): number => Math.abs(atMs - decisiveMs)
  return printed.sort((a, b) => distance(a) - distance(b))
}
