// Each `chronik produce` adds a file to the session. The user's lines may be secrets, so it has only their digests.
import {isUtf8} from 'node:buffer'
import {hash, randomBytes} from 'node:crypto'
import {appendFileSync, existsSync, rmSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import {fromUtf8} from '../../../base/bytes.ts'
import type {Offset} from '../../../base/ids.ts'
import {monotonicMs} from '../../../disk/tracer/records.ts'
import type {Producer, Sent} from '../../../protocol/client/producer.ts'
import {completenessFileOf, sessionDirOf} from './files.ts'

/** For all commands of a session together. The checks hold them in memory, and each digest takes a microsecond. */
export const PRODUCED_WRITES_MAX = 100_000
export const PRODUCE_FILE = /^(produce-\w+)\.jsonl$/
export const UNRECORDABLE = "The cluster's folder is read-only, so the lines cannot be recorded for `verify session`"
/** 66 bits. */
const DIGEST_CHARS = 11
const BOM_FIRST_BYTE = 0xef

/** What all batches of a command have in common. */
export interface Destination {
  topic: string
  /** Only Kafka's protocol has one. */
  topicId?: string
  acks: -1 | 0 | 1
  key?: string
}

/** It is written before the batch is sent, so that every record in a log is known, whatever becomes of the command. */
export interface SentBatch extends Omit<Destination, 'key'> {
  /** The number of records that the command has sent before. */
  first: number
  partition: number
  keyDigest?: string
  digests: string[]
  beganMs: number
}

export interface Acknowledgement extends Pick<SentBatch, 'first'> {
  offset: Offset
  endedMs: number
}

/**
 * The readers of logs return text, so this is the digest of the decoded value. It omits a byte order mark, which some
 * clients drop.
 */
export function digestOf(value: string | Uint8Array): string {
  const isSameAsText = typeof value !== 'string' && value[0] !== BOM_FIRST_BYTE && isUtf8(value)
  const content = isSameAsText ? value : (typeof value === 'string' ? value : fromUtf8(value)).replace(/^\uFEFF+/, '')
  return hash('sha256', content, 'base64').slice(0, DIGEST_CHARS)
}

/** Records what a producer sends. A failure to do so marks the session as incomplete, or else refuses the write. */
export class ProduceRecord {
  /** Records are missing, and even that could not be recorded. `verify session` would pass without them. */
  #hasUnmarkedGap = false
  readonly #clusterDir: string
  readonly #file: string
  readonly #common: Omit<SentBatch, 'first' | 'partition' | 'digests' | 'beganMs'>
  readonly #writesMax: number
  #sent = 0
  #isOpen = true

  constructor(clusterDir: string, {key, ...destination}: Destination, writesMax = PRODUCED_WRITES_MAX) {
    this.#clusterDir = clusterDir
    this.#file = join(sessionDirOf(clusterDir), `produce-${randomBytes(4).toString('hex')}.jsonl`)
    this.#common = {...destination, keyDigest: key === undefined ? undefined : digestOf(key)}
    this.#writesMax = writesMax
  }

  recording(producer: Pick<Producer, 'sendAll'>): Pick<Producer, 'sendAll'> {
    return {
      sendAll: async (topic, partition, records): Promise<Sent> => {
        const first = this.#sent
        this.#sent += records.length
        if (this.#sent > this.#writesMax) this.#markIncomplete()
        else
          this.#append(() => {
            const digests = records.map(({value}) => digestOf(value ?? ''))
            return {...this.#common, first, partition, digests, beganMs: monotonicMs()}
          })
        if (this.#hasUnmarkedGap) return {result: 'fail', error: UNRECORDABLE}
        const sent = await producer.sendAll(topic, partition, records)
        if (sent.result === 'ok' && first + records.length <= this.#writesMax)
          this.#append(() => ({first, offset: sent.offset, endedMs: monotonicMs()}))
        return sent
      },
    }
  }

  /** A failed append may have left a part of its line, so nothing follows it. */
  #append(line: () => SentBatch | Acknowledgement): void {
    try {
      if (this.#isOpen) appendFileSync(this.#file, `${JSON.stringify(line())}\n`, {mode: 0o600})
    } catch {
      this.#isOpen = false
    }
    if (!this.#isOpen) this.#markIncomplete()
  }

  /**
   * It is repeated for each batch, because a new session may have begun. Neither way needs free space, and the second
   * works in a read-only folder.
   */
  #markIncomplete(): void {
    const file = completenessFileOf(this.#clusterDir)
    if (!existsSync(file)) return
    try {
      rmSync(file)
    } catch {
      try {
        truncateSync(file)
      } catch {
        this.#hasUnmarkedGap = true
      }
    }
  }
}
