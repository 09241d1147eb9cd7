// NATS compacts message blocks when it syncs them (`syncBlocks` in filestore.go), so one option controls both. No
// option makes snapshots more frequent: `meta_compact` only suppresses them.
import {DEFAULT_SETTINGS, type EngineNode} from '../api.ts'

/** The one setting that is chronik's own. It replaces a duration in `sync_interval`. */
export const COMPACTION_INTERVAL = 'compaction_interval'
export const SYNC_INTERVAL = 'jetstream.sync_interval'
const ALWAYS = '"always"'

/** Replaces chronik's setting with options of NATS. Names and values are those of `settingsOf`. */
export function withCompaction(
  given: ReadonlyMap<string, string>,
  {'log.retention.check.interval.ms': ms}: EngineNode['settings'],
): Map<string, string> {
  const options = new Map([...given].filter(([name]) => name !== COMPACTION_INTERVAL))
  const sync = given.get(SYNC_INTERVAL)
  // `always` fixes the interval at 2 minutes (`parseJetStream` in opts.go). NATS 2.15 then also compacts a replicated
  // stream at each snapshot and after each catch-up (`FlushAllPending` in filestore.go), which the suites cause.
  if (sync === ALWAYS) return options
  const isFrequent = ms < DEFAULT_SETTINGS['log.retention.check.interval.ms'] && sync === undefined
  const interval = given.get(COMPACTION_INTERVAL) ?? (isFrequent ? `"${ms}ms"` : undefined)
  return interval === undefined ? options : options.set(SYNC_INTERVAL, interval)
}
