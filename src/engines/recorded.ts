// The engines of runs that were recorded elsewhere, and readers for their saved output.
import type {LoggedState} from '../base/contracts/node-state.ts'
import {chronikServer, embedded, kafka} from './built-in.ts'
import {RecoveryReader} from './chronik-server/log-reader.ts'
import type {Engine} from './engine.ts'
import {KafkaLogReader} from './kafka/log-reader.ts'
import {logLines} from './log-lines.ts'

/**
 * As in a live run, logs that continue for this long after a restart must show a leader. Kafka uses the longer limit in
 * its rules.
 */
const LEADER_WITHIN_MS = 5_000

export interface RecordedEngine {
  engine: Engine
  leaderWithinMs: number
  /** The last recovery in a log; undefined if there is none. `file` is the log's name in reports. */
  readLog(log: Uint8Array, file: string): LoggedState | undefined
}

/** `hasRecordKinds`: WAL records state their kind, which chronik-server's do not. */
export function engineOfFiles(files: {hasKafkaLayout: boolean; hasRecordKinds: boolean}): RecordedEngine {
  if (files.hasKafkaLayout)
    return {engine: kafka, readLog: readKafkaLog, leaderWithinMs: kafka.contract.rules.leaderWithinMs}
  return {
    engine: files.hasRecordKinds ? embedded : chronikServer,
    readLog: readRecovery,
    leaderWithinMs: LEADER_WITHIN_MS,
  }
}

export function readRecovery(log: Uint8Array, file: string): LoggedState | undefined {
  return read(new RecoveryReader(file), log)
}

function readKafkaLog(log: Uint8Array, file: string): LoggedState | undefined {
  const recovery = read(new KafkaLogReader(file), log)
  return recovery?.hardState || recovery?.entries ? recovery : undefined
}

function read(reader: RecoveryReader | KafkaLogReader, log: Uint8Array): LoggedState | undefined {
  for (const line of logLines(log)) reader.take(line)
  const recovery = reader.result()
  return recovery && {...recovery, bytes: log.byteLength}
}
