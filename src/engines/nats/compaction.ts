// NATS compacts message blocks when it syncs them (`syncBlocks` in filestore.go), so one option controls both. No
// option makes snapshots more frequent: `meta_compact` only suppresses them.
import {DEFAULT_SETTINGS, type EngineNode} from '../api.ts'

/** The one setting that is chronik's own. It replaces a duration in `sync_interval`, and accompanies `always`. */
export const COMPACTION_INTERVAL = 'compaction_interval'
const SYNC_INTERVAL = 'jetstream.sync_interval'
const ALWAYS = '"always"'
const SPELLINGS = 255

/** Replaces chronik's setting with options of NATS. Names and values are those of `settingsOf`. */
export function withCompaction(
  given: ReadonlyMap<string, string>,
  {'log.retention.check.interval.ms': ms}: EngineNode['settings'],
): Map<string, string> {
  const options = new Map([...given].filter(([name]) => name !== COMPACTION_INTERVAL))
  const sync = given.get(SYNC_INTERVAL)
  const isFrequent = ms < DEFAULT_SETTINGS['log.retention.check.interval.ms'] && (sync ?? ALWAYS) === ALWAYS
  const interval = given.get(COMPACTION_INTERVAL) ?? (isFrequent ? `"${ms}ms"` : undefined)
  if (interval === undefined) return options
  if (sync !== ALWAYS) return options.set(SYNC_INTERVAL, interval)
  // `always` sets a flag that nothing clears, and resets the interval to 2 minutes (`parseJetStream` in opts.go). Names
  // are case-insensitive and are applied in a random order, so the interval is short unless `always` comes last.
  for (let number = 1; number <= SPELLINGS; number++) options.set(`jetstream.${spelling(number)}`, interval)
  return options
}

/** Each bit of the number capitalises a letter. */
function spelling(number: number): string {
  return `sync_${[...'interval'].map((letter, at) => ((number >> at) & 1 ? letter.toUpperCase() : letter)).join('')}`
}
