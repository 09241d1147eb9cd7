// Each `chronik load` adds a file to the session, with the operations that it has completed.
import {appendFileSync, existsSync, renameSync} from 'node:fs'
import {join} from 'node:path'
import {monotonicMs} from '../../../disk/tracer/records.ts'
import type {CompletedOperation} from '../../../workloads/continuous/counted-load.ts'
import {sessionDirOf} from './files.ts'

/** The checks hold a whole history in memory, and a load may run for days. */
export const RECORDED_WRITES_MAX = 250_000

/** The file of a load, and what its name ends with once it lacks operations. */
export const LOAD_FILE = /^load-\w+\.jsonl/
export const INCOMPLETE = '.incomplete'
/** The topics that `topic delete` has deleted. */
export const DELETIONS_FILE = 'deleted-topics.jsonl'

export type RecordedOperation = CompletedOperation & {endedMs: number}

export interface RecordedDeletion {
  topic: string
  atMs: number
}

export class LoadRecord {
  readonly #file: string
  #writesLeft: number
  #isOpen: boolean

  /** `tag` begins with `load-`. Throws if the cluster has a session to which no file can be added. */
  constructor(clusterDir: string, tag: string, writesMax = RECORDED_WRITES_MAX) {
    this.#file = join(sessionDirOf(clusterDir), `${tag}.jsonl`)
    this.#writesLeft = writesMax
    this.#isOpen = existsSync(sessionDirOf(clusterDir))
    if (this.#isOpen) appendFileSync(this.#file, '', {mode: 0o600})
  }

  add(operation: CompletedOperation): void {
    if (!this.#isOpen) return
    if (operation.do === 'send') this.#writesLeft -= operation.values.length
    const line: RecordedOperation = {...operation, endedMs: monotonicMs()}
    try {
      if (this.#writesLeft < 0) this.#giveUp()
      else appendFileSync(this.#file, `${JSON.stringify(line)}\n`)
    } catch {
      this.#giveUp()
    }
  }

  /** A rename needs no free space. */
  #giveUp(): void {
    this.#isOpen = false
    try {
      renameSync(this.#file, `${this.#file}${INCOMPLETE}`)
    } catch {
      // The session has ended.
    }
  }
}

/** The records that were written to this topic so far are no longer expected. */
export function recordDeletion(clusterDir: string, topic: string): void {
  const dir = sessionDirOf(clusterDir)
  const line: RecordedDeletion = {topic, atMs: monotonicMs()}
  if (existsSync(dir)) appendFileSync(join(dir, DELETIONS_FILE), `${JSON.stringify(line)}\n`, {mode: 0o600})
}
