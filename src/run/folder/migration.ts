// Finds chronik's files in a folder that has no list of them: one of a killed run, or of 0.7.0 or an earlier release.
import {constants, gunzipSync} from 'node:zlib'
import {bytesOf, type Entry} from './entries.ts'
import {placeOf} from './layout.ts'

/** A page has its styles in front of its first text. */
const HEAD_BYTES = 128 << 10
/** How long after its last record a killed run may have written other files, and how long a copy may have taken. */
const SLACK_MS = 2_000

/**
 * The entries that a run has written. Each is at a place of the layout, and begins as the file at that place does.
 * The output and the data of a program can be anything, so they must not be newer than the run's newest record.
 */
export function recognised(entries: readonly Entry[]): Set<Entry> {
  const beginsAsOurs = (entry: Entry): boolean => placeOf(entry)?.begins?.test(headOf(entry)) ?? true
  const records = entries.filter(entry => placeOf(entry)?.isRecord && entry.stats.size > 0 && beginsAsOurs(entry))
  // On a full disk, any file of a run may have stayed empty.
  const isLeftEmpty = (entry: Entry): boolean => records.length > 0 && entry.stats.size === 0
  const fitting = entries.filter(entry => placeOf(entry) && (isLeftEmpty(entry) || beginsAsOurs(entry)))
  const lastMs = Math.max(...records.map(({stats}) => stats.mtimeMs))
  const untilMs = lastMs + (hasExactTimes(records, fitting) ? 0 : SLACK_MS)
  const holds = (folder: Entry, entry: Entry): boolean => entry.path.startsWith(`${folder.path}/`)
  return new Set(
    fitting.filter(entry => {
      const kind = placeOf(entry)?.kind
      if (kind === 'run') return true
      // A killed batch has nothing but the folders of its runs.
      if (kind === 'folder') return records.length > 0 || entries.some(other => holds(entry, other))
      // A run that is killed at its start has only empty files.
      const isBlank = records.length === 0 && kind === 'file' && entry.stats.size === 0
      // The time of a folder of data also shows that an older file was moved into it.
      return isBlank || entry.stats.mtimeMs <= untilMs
    }),
  )
}

/** True if the run has ended, so that its reports are its newest files, and no copy has reset the times since. */
function hasExactTimes(records: readonly Entry[], entries: readonly Entry[]): boolean {
  const [report, page] = ['report.json', 'report.html'].map(name => records.find(({path}) => path === name))
  const [, startedAt, tookMs] = (report && /"startedAt": "(.*)",\s*"tookMs": (\d+)/.exec(headOf(report))) ?? []
  const endMs = Date.parse(startedAt) + Number(tookMs)
  return page !== undefined && entries.some(({stats}) => stats.mtimeMs <= endMs)
}

function headOf(entry: Entry): string {
  if (!entry.path.endsWith('.gz')) return bytesOf(entry, 0, HEAD_BYTES).toString()
  try {
    return gunzipSync(bytesOf(entry, 0, 512), {finishFlush: constants.Z_SYNC_FLUSH}).toString()
  } catch {
    return ''
  }
}
