// The directory of a stream: its configuration in `meta.inf`, and its messages in `msgs`.
import {basename} from 'node:path'
import {once} from '../../../base/once.ts'
import type {DiskList, DiskProblem, DiskRecord, FilePosition} from '../../api.ts'
import {partsFromEnd} from './blocks.ts'
import {describeMessage} from './commands.ts'
import type {Message} from './message.ts'
import {bytesOf, trustedConfig} from './side-files.ts'
import type {StoreScan} from './store-scan.ts'

export interface StreamConfig {
  name?: string
  num_replicas?: number
  max_msgs?: number
  max_bytes?: number
  max_age?: number
  first_seq?: number
  mirror?: object
  retention?: 'limits' | 'interest' | 'workqueue'
  max_msgs_per_subject?: number
  allow_rollup_hdrs?: boolean
  allow_msg_ttl?: boolean
}

export function recordListOf(scan: StoreScan): DiskList<DiskRecord | DiskProblem> {
  const {dir, isWanted} = scan
  return {
    [Symbol.iterator]: () => recordsOf(configOf(dir), scan.messages(), () => 0),
    *fromEnd() {
      const config = configOf(dir)
      for (const {start, messages} of partsFromEnd(dir, isWanted))
        yield recordsOf(
          config,
          messages(),
          once(() => sequenceBefore(scan, start)),
        )
    },
  }
}

/** `earlierSequence` gives the highest sequence before these messages. */
function* recordsOf(
  config: StreamConfig,
  messages: Iterable<Message | DiskProblem>,
  earlierSequence: () => number,
): Generator<DiskRecord | DiskProblem> {
  let lastSequence = 0
  for (const message of messages) {
    if ('problem' in message) {
      yield message
      continue
    }
    const {sequence, skipped} = message
    if (sequence === 0) continue
    if (skipped && lastSequence < sequence - 1) lastSequence = Math.max(lastSequence, earlierSequence())
    // A replica that catches up writes one placeholder for a whole range of removed messages (`SkipMsgs`).
    yield new StreamRecord(message, config, skipped && lastSequence < sequence - 1 ? lastSequence : undefined)
    lastSequence = Math.max(lastSequence, sequence)
  }
}

/** Sequences ascend, except those of tombstones. So the search ends in the first part that has another record. */
function sequenceBefore({dir, isWanted}: StoreScan, start: FilePosition): number {
  let highest = 0
  for (const part of partsFromEnd(dir, isWanted, start)) {
    let isFound = false
    for (const message of part.messages()) {
      if ('problem' in message) continue
      highest = Math.max(highest, message.sequence)
      isFound ||= !message.isTombstone && message.sequence > 0
    }
    if (isFound) break
  }
  return highest
}

/** Its contents are decoded on request, because `wal verify` needs none of them. */
class StreamRecord implements DiskRecord {
  readonly file: string
  readonly at: number | undefined
  readonly bytes: number | undefined
  readonly offset: number
  readonly sequence: number
  readonly deleted: boolean
  readonly deletedFrom: number | undefined
  readonly #message: Message
  readonly #config: StreamConfig

  constructor(message: Message, config: StreamConfig, deletedFrom: number | undefined) {
    this.file = message.position.file
    this.at = message.wasCompressed ? undefined : message.position.at
    this.bytes = message.wasCompressed ? undefined : message.position.bytes
    this.offset = message.sequence - 1
    this.sequence = message.sequence
    this.deleted = message.deleted
    this.deletedFrom = deletedFrom
    this.#message = message
    this.#config = config
  }

  get value(): string {
    return this.#message.payload.toString()
  }

  get retention(): DiskRecord['retention'] {
    return this.deleted ? undefined : retentionOf(this.#message, this.#config)
  }

  get summary(): string {
    const message = this.#message
    return `seq ${this.sequence} ${this.deleted ? 'deleted' : describeMessage(message.subject, message.payload)}`
  }

  get content(): Buffer {
    const {subject, headers, payload} = this.#message
    return Buffer.concat([Buffer.from(`${subject} ${headers.length} `), headers, payload])
  }
}

/**
 * A removal by a limit writes no tombstone (`removeMsgViaLimits`), and compaction drops a removed message together with
 * its tombstone. So the blocks of healthy replicas can hold different messages.
 */
function retentionOf(message: Message, config: StreamConfig): DiskRecord['retention'] {
  const {retention = 'limits', max_msgs_per_subject: limit = 0, allow_rollup_hdrs, allow_msg_ttl} = config
  const isRollup = allow_rollup_hdrs && /^Nats-Rollup: *sub\b/im.test(message.headers.toString('latin1'))
  return {
    key: limit > 0 || allow_rollup_hdrs ? message.subject : undefined,
    perKey: isRollup ? 1 : limit > 0 ? limit : undefined,
    expires: retention !== 'limits' || (allow_msg_ttl === true && message.headers.includes('Nats-TTL:')),
  }
}

/** A stream whose configuration is missing or invalid is taken to have no limits. */
export function configOf(stream: string): StreamConfig {
  const bytes = bytesOf(stream, 'meta.inf')
  try {
    return {...JSON.parse(bytes?.toString() ?? '{}')}
  } catch {
    return {}
  }
}

/** Whether the stream deletes a message as soon as no consumer needs it. True also if its configuration is damaged. */
export function mayNeedInterest(stream: string): boolean {
  const config = trustedConfig<StreamConfig>(stream, basename(stream))
  return config === undefined || config.retention === 'interest'
}
