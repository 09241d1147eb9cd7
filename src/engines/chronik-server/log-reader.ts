import {METADATA_GROUP} from '../../base/ids.ts'
import type {LoggedRecovery, LogLine, OutputLine} from '../api.ts'

const BEGAN = /Starting Raft WAL recovery from "/
const EMPTY = /No (Raft WAL directory|WAL files) found - starting with empty state/
const NO_HARD_STATE = /No HardState recovered - starting with default/
const ENTRIES = /Recovered (\d{1,15}) Raft entries \(index (\d{1,15})-(\d{1,15})\)/
const HARD_STATE = /Recovered HardState: term=(\d{1,15}), vote=(\d{1,15}), commit=(\d{1,15})/
const LEADER = /became leader at term (\d{1,15})/

/** Extracts the last recovery, and the leaderships after it, from the lines of a log. */
export class RecoveryReader {
  readonly #file: string
  #reported: LoggedRecovery | undefined
  #ended: LogLine | undefined
  #recoveries = 0

  /** `file`: the log's name in reports. */
  constructor(file: string) {
    this.#file = file
  }

  take({text, ...line}: OutputLine): void {
    if (line.wallMs !== undefined) this.#ended = line
    if (BEGAN.test(text)) {
      this.#recoveries++
      this.#reported = {
        file: this.#file,
        bytes: 0,
        began: line,
        recoveries: this.#recoveries,
        group: METADATA_GROUP,
        leaderships: [],
      }
    }
    const logged = this.#reported
    if (!logged) return
    logged.bytes = line.at + line.bytes + 1
    const hardState = HARD_STATE.exec(text)?.slice(1).map(Number)
    const entries = ENTRIES.exec(text)?.slice(1).map(Number)
    const leader = LEADER.exec(text)
    if (hardState) logged.hardState = {...line, term: hardState[0], vote: hardState[1], commit: hardState[2]}
    else if (entries) logged.entries = {...line, entries: entries[0], firstIndex: entries[1], lastIndex: entries[2]}
    else if (leader) logged.leaderships.push({...line, term: Number(leader[1])})
    else if (NO_HARD_STATE.test(text)) logged.hardState = {...line, term: 0, vote: 0, commit: 0}
    else if (EMPTY.test(text)) {
      logged.hardState = {...line, term: 0, vote: 0, commit: 0}
      logged.entries = {...line, entries: 0, firstIndex: 1, lastIndex: 0}
    }
  }

  /** Undefined when no recovery has begun. */
  result(): LoggedRecovery | undefined {
    return this.#reported && {...this.#reported, ended: this.#ended}
  }
}
