import {fromUtf8} from '../../../base/bytes.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {isKafkaUuid} from './names.ts'

// Kafka's text files. Each reader accepts what Kafka's own parser does, and returns a string if the file is invalid.

/** `quorum-state` of a KRaft node (KIP-595): data_version 0, or 1 with directory ids (KIP-853). */
export interface QuorumState {
  dataVersion: number
  leaderId: number
  leaderEpoch: number
  /** -1: no vote in this epoch. */
  votedId: number
  votedDirectoryId?: string
  voters?: number[]
}

const TEXT_BYTES_MAX = 16 << 20

function textOf(files: ReadOnlyFiles, path: string): string {
  const bytes = new Uint8Array(Math.min(files.stat(path)?.size ?? 0, TEXT_BYTES_MAX))
  return fromUtf8(bytes.subarray(0, files.readAt(path, 0, bytes)))
}

/** Java's readers throw where other decoders substitute this. Only a properties file is not read as UTF-8. */
const REPLACEMENT = '\ufffd'
const NOT_UTF_8 = 'the file is not valid UTF-8'

const isNumber = (n: unknown): n is number => Number.isSafeInteger(n)

export function readQuorumState(files: ReadOnlyFiles, path: string): QuorumState | string {
  const text = textOf(files, path)
  if (text.includes(REPLACEMENT)) return NOT_UTF_8
  let found: unknown
  try {
    found = JSON.parse(text)
  } catch (error) {
    return `invalid JSON: ${(error as Error).message}`
  }
  if (typeof found !== 'object' || found === null) return 'not a JSON object'
  const q = found as Record<string, unknown>
  if (q.data_version !== 0 && q.data_version !== 1) return `unknown data_version ${JSON.stringify(q.data_version)}`
  if (!isNumber(q.leaderId) || !isNumber(q.leaderEpoch) || !isNumber(q.votedId))
    return 'leaderId, leaderEpoch or votedId is missing'
  const voters = Array.isArray(q.currentVoters)
    ? q.currentVoters.map(v => (v as {voterId?: unknown} | null)?.voterId).filter(isNumber)
    : undefined
  return {
    dataVersion: q.data_version,
    leaderId: q.leaderId,
    leaderEpoch: q.leaderEpoch,
    votedId: q.votedId,
    votedDirectoryId: typeof q.votedDirectoryId === 'string' ? q.votedDirectoryId : undefined,
    voters,
  }
}

/** Kafka requires every field of the version, also those that it does not use. The file must be valid JSON. */
export function missingQuorumField(files: ReadOnlyFiles, path: string): string | undefined {
  const state = JSON.parse(textOf(files, path))
  const required = state.data_version === 0 ? ['clusterId', 'appliedOffset', 'currentVoters'] : ['votedDirectoryId']
  const voters: unknown[] = Array.isArray(state.currentVoters) ? state.currentVoters : []
  return required.find(name => !(name in state)) ?? (voters.every(v => 'voterId' in Object(v)) ? undefined : 'voterId')
}

/** Kafka writes the line ending of its platform and reads any. */
function linesOf(files: ReadOnlyFiles, path: string): string[] {
  const lines = textOf(files, path).split(/\r\n|\r|\n/)
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines
}

const quoted = (line: string): string => `"${line.slice(0, 40)}${line.length > 40 ? '…' : ''}"`

/** A Java properties file. */
export function readMetaProperties(files: ReadOnlyFiles, path: string): Record<string, string> | string {
  const properties: Record<string, string> = Object.create(null)
  for (const line of linesOf(files, path)) {
    if (/^\s*([#!]|$)/.test(line)) continue
    const match = /^\s*([\w.-]+)(?:\s*[=:]|\s|$)\s*(.*)$/s.exec(line)
    // Java reads any other line as a property too, but not as one that Kafka uses.
    if (match) properties[match[1]] = match[2].replace(/\\(.)/g, '$1')
  }
  return Object.keys(properties).length > 0 ? properties : 'the file has no properties'
}

export function readPartitionMetadata(files: ReadOnlyFiles, path: string): {version: string; topicId: string} | string {
  const lines = linesOf(files, path)
  if (lines.some(line => line.includes(REPLACEMENT))) return NOT_UTF_8
  if (lines.length < 2) return lines.length === 0 ? 'the file is empty' : 'the topic ID is missing'
  const [version, topicId] = lines.slice(0, 2).map(line => /^[^:]*:\s+(\S+)$/.exec(line)?.[1] ?? '')
  if (!/^\d+$/.test(version)) return `malformed line ${quoted(lines[0])}`
  return isKafkaUuid(topicId) ? {version, topicId} : `malformed line ${quoted(lines[1])}`
}

/** A checkpoint has the version 0, a count, and one line per entry. Kafka creates it empty. */
function readCheckpoint<T>(files: ReadOnlyFiles, path: string, row: RegExp, parse: (m: string[]) => T): T[] | string {
  const [version = '0', count = '0', ...lines] = linesOf(files, path)
  if (version !== '0') return `unknown version ${quoted(version)}`
  if (!/^\d+$/.test(count)) return `malformed line ${quoted(count)}`
  const entries: T[] = []
  for (const line of lines) {
    if (line.includes(REPLACEMENT)) return NOT_UTF_8
    const match = row.exec(line)
    if (!match) return `malformed line ${quoted(line)}`
    entries.push(parse(match))
  }
  return Number(count) === entries.length ? entries : `expected ${Number(count)} entries, found ${entries.length}`
}

export interface EpochStart {
  epoch: number
  startOffset: number
}

export function readEpochCheckpoint(files: ReadOnlyFiles, path: string): EpochStart[] | string {
  return readCheckpoint(files, path, /^(\d+)\s+(\d+)\s*$/, m => ({epoch: Number(m[1]), startOffset: Number(m[2])}))
}

export function readOffsetCheckpoint(
  files: ReadOnlyFiles,
  path: string,
): Array<{topic: string; partition: number; offset: number}> | string {
  return readCheckpoint(files, path, /^(\S+)\s+(\d+)\s+(-?\d+)\s*$/, m => ({
    topic: m[1],
    partition: Number(m[2]),
    offset: Number(m[3]),
  }))
}
