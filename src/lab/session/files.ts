// Reads the files of a session, which may be growing.
import {existsSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {isLoadStats, type JournalEvent} from '../../base/contracts/journal.ts'
import {JournalFile} from '../../cluster/supervisor/journal-file.ts'
import type {ClusterPlace} from '../../cluster/supervisor/registry.ts'
import {
  type Observation,
  observationsFileOf,
  requireSession,
  type SessionStart,
  sessionDirOf,
} from '../../cluster/supervisor/session/files.ts'
import {
  DELETIONS_FILE,
  INCOMPLETE,
  LOAD_FILE,
  type RecordedDeletion,
  type RecordedOperation,
} from '../../cluster/supervisor/session/load-record.ts'
import {linesIn, piecesOf} from '../evidence/text-files.ts'

export interface RecordedLoads {
  /** In the order of their invocation. */
  operations: RecordedOperation[]
  /** A load has stopped recording. */
  isIncomplete: boolean
}

export function sessionStartOf(place: ClusterPlace): SessionStart {
  requireSession(place)
  const [start] = jsonLinesOf<SessionStart>(observationsFileOf(place.dir))
  return start
}

export function observationsOf(place: ClusterPlace): Observation[] {
  requireSession(place)
  return [...jsonLinesOf<Observation>(observationsFileOf(place.dir))].slice(1)
}

export function eventsOf({dir}: ClusterPlace, {firstEvent}: SessionStart): JournalEvent[] {
  const events: JournalEvent[] = []
  for (const event of new JournalFile(dir).events())
    if (event.number >= firstEvent && !isLoadStats(event)) events.push(event)
  return events
}

/** Leaves out what a load did with a topic before the user deleted it. */
export function recordedLoadsOf(clusterDir: string): RecordedLoads {
  const dir = sessionDirOf(clusterDir)
  const files = readdirSync(dir).filter(name => LOAD_FILE.test(name))
  const deletionsFile = join(dir, DELETIONS_FILE)
  const deletions = existsSync(deletionsFile) ? [...jsonLinesOf<RecordedDeletion>(deletionsFile)] : []
  const deletedAtMs = new Map(deletions.map(({topic, atMs}) => [topic, atMs]))
  const operations = files
    .flatMap(name => [...jsonLinesOf<RecordedOperation>(join(dir, name))])
    .filter(operation => beganMsOf(operation) > (deletedAtMs.get(operation.topic) ?? -Infinity))
    .sort((a, b) => beganMsOf(a) - beganMsOf(b))
  return {operations, isIncomplete: files.some(name => name.endsWith(INCOMPLETE))}
}

export function beganMsOf({endedMs, tookMs}: RecordedOperation): number {
  return endedMs - tookMs
}

/** A last line that is still being written is left out. */
function* jsonLinesOf<Line>(path: string): Generator<Line> {
  for (const text of linesIn(piecesOf(path), path)) yield JSON.parse(text)
}
