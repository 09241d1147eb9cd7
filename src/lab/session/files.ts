// Reads the files of a session, which may be growing.
import {existsSync, readdirSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {isLoadStats, type JournalEvent} from '../../base/contracts/journal.ts'
import {JournalFile} from '../../cluster/supervisor/journal-file.ts'
import type {ClusterPlace} from '../../cluster/supervisor/registry.ts'
import {
  completenessFileOf,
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
import {
  type Acknowledgement,
  PRODUCE_FILE,
  PRODUCED_WRITES_MAX,
  type SentBatch,
} from '../../cluster/supervisor/session/produce-record.ts'
import {linesIn, piecesOf} from '../evidence/text-files.ts'
import type {Produced, ProducedWrite} from './produced.ts'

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
  const deletedAtMs = deletionsIn(dir)
  const operations = files
    .flatMap(name => [...jsonLinesOf<RecordedOperation>(join(dir, name))])
    .filter(operation => beganMsOf(operation) > (deletedAtMs.get(operation.topic) ?? -Infinity))
    .sort((a, b) => beganMsOf(a) - beganMsOf(b))
  return {operations, isIncomplete: files.some(name => name.endsWith(INCOMPLETE))}
}

/** Leaves out what was sent to a topic before the user deleted it. */
export function producedOf(clusterDir: string, writesMax = PRODUCED_WRITES_MAX): Produced {
  const dir = sessionDirOf(clusterDir)
  const deletedAtMs = deletionsIn(dir)
  const writes: ProducedWrite[] = []
  for (const process of produceCommandsIn(dir)) {
    if (writes.length > writesMax) break
    for (const write of writesIn(join(dir, `${process}.jsonl`), process))
      if (write.beganMs > (deletedAtMs.get(write.topic) ?? -Infinity)) writes.push(write)
  }
  writes.sort((a, b) => a.beganMs - b.beganMs)
  const isIncomplete = writes.length > writesMax || !isAllProducedRecorded(clusterDir)
  return {writes: writes.slice(0, writesMax), isIncomplete}
}

/** May the disks hold lines that the user has given to `produce` in this session? */
export function hasProduced(clusterDir: string): boolean {
  return !isAllProducedRecorded(clusterDir) || produceCommandsIn(sessionDirOf(clusterDir)).length > 0
}

function isAllProducedRecorded(clusterDir: string): boolean {
  return (statSync(completenessFileOf(clusterDir), {throwIfNoEntry: false})?.size ?? 0) > 0
}

function produceCommandsIn(dir: string): string[] {
  return readdirSync(dir).flatMap(name => PRODUCE_FILE.exec(name)?.[1] ?? [])
}

function writesIn(file: string, process: string): ProducedWrite[] {
  const lines = [...jsonLinesOf<SentBatch | Acknowledgement>(file)]
  const responses = new Map(lines.flatMap(line => ('offset' in line ? [[line.first, line] as const] : [])))
  return lines.flatMap(line => {
    if ('offset' in line) return []
    const {first, digests, topic, topicId, partition, acks, keyDigest, beganMs} = line
    const response = responses.get(first)
    return digests.map((digest, n) => {
      const name = `${process}.${first + n + 1}`
      const acknowledged = response && {offset: response.offset + n, endedMs: response.endedMs}
      return {process, name, topic, topicId, partition, acks, keyDigest, digest, beganMs, acknowledged}
    })
  })
}

/** When each topic was last deleted. */
function deletionsIn(dir: string): Map<string, number> {
  const file = join(dir, DELETIONS_FILE)
  const deletions = existsSync(file) ? [...jsonLinesOf<RecordedDeletion>(file)] : []
  return new Map(deletions.map(({topic, atMs}) => [topic, atMs]))
}

export function beganMsOf({endedMs, tookMs}: RecordedOperation): number {
  return endedMs - tookMs
}

/** A last line that is still being written is left out. */
function* jsonLinesOf<Line>(path: string): Generator<Line> {
  for (const text of linesIn(piecesOf(path), path)) yield JSON.parse(text)
}
