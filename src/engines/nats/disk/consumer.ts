// The directory of a consumer: its configuration in `meta.inf`, and its state in `o.dat`.

import {basename, dirname, join} from 'node:path'
import {bytesOf, configProblem, type FileItem, isEncrypted, natsWill, trustedConfig} from './side-files.ts'
import {varints} from './varints.ts'

const STATE_FILE = 'o.dat'
const MAGIC = 22
/** The state of a consumer that has delivered nothing. It begins at the first message, whatever its policy is. */
export const INITIAL_STATE = Uint8Array.of(MAGIC, 2, 0, 0, 0, 0, 0, 0)

interface ConsumerConfig {
  deliver_policy?: string
  opt_start_seq?: number
}

interface Position {
  deliveries: number
  /** The last sequence of the stream that the consumer has delivered or skipped. */
  sequence: number
}

/** The name that the checksum of its configuration is derived from: `STREAM/CONSUMER`. */
export function checksumKeyOf(consumer: string): string {
  return `${basename(dirname(dirname(consumer)))}/${basename(consumer)}`
}

export function consumerConfigProblem(consumer: string): ReturnType<typeof configProblem> {
  return configProblem(consumer, checksumKeyOf(consumer))
}

/**
 * Without a state, a consumer starts by its policy (`selectStartingSeqNo`). `new`, `last` and `last_per_subject` then
 * choose a later message than they did at first, and so may a policy that cannot be read.
 */
export function hasFixedStart(consumer: string): boolean {
  const policy = trustedConfig<ConsumerConfig>(consumer, checksumKeyOf(consumer))?.deliver_policy
  return policy === 'all' || policy === 'by_start_sequence' || policy === 'by_start_time'
}

/** Undefined unless the state shows that the stream has reached this position. */
export function positionOf(consumer: string): Position | undefined {
  const bytes = isEncrypted(consumer) ? undefined : bytesOf(consumer, STATE_FILE)
  const position = bytes && decodeState(bytes)
  if (!position || position.deliveries > 0) return position
  // A consumer may be told to start at a sequence that does not exist yet.
  const config = trustedConfig<ConsumerConfig>(consumer, checksumKeyOf(consumer))
  return config && !config.opt_start_seq ? position : undefined
}

/** `mayDelete`: the stream deletes a message as soon as no consumer needs it. */
export function stateFile(consumer: string, mayDelete: boolean): FileItem {
  const bytes = bytesOf(consumer, STATE_FILE)
  const place = {file: join(consumer, STATE_FILE), bytes: bytes?.length}
  const deletion = mayDelete ? ', and may delete the messages that only it needs' : ''
  if (!bytes?.length) {
    const why = `it is ${bytes ? 'empty' : 'missing'}, which is normal only for a new consumer`
    if (bytes || hasFixedStart(consumer))
      return {...place, problem: 'warning', why, nextStart: natsWill('none', 'deliver acknowledged messages again')}
    const nextStart = natsWill('none', `skip this consumer's backlog${deletion}`)
    return {...place, problem: 'warning', loss: 'possible', why, nextStart}
  }
  if (isEncrypted(consumer) || decodeState(bytes))
    return {...place, summary: "a consumer's position, without a checksum", checked: false}
  const nextStart = natsWill('none', `start without this consumer${deletion}`)
  return {...place, problem: 'corrupt', why: 'it is not the state of a consumer', nextStart}
}

/** `o.dat` has a magic, a version and varints: two acknowledgement floors, two positions, and two lists. */
function decodeState(bytes: Buffer): Position | undefined {
  const [magic, version] = bytes
  if (magic !== MAGIC || (version !== 1 && version !== 2)) return undefined
  const numbers = varints(bytes.subarray(2))
  const [, acknowledged, deliveries, delivered, pending] = numbers
  const redeliveredAt = pending > 0 ? 6 + pending * (version + 1) : 5
  if (numbers.length !== redeliveredAt + 1 + 2 * numbers[redeliveredAt]) return undefined
  // Version 1 stores the position relative to the floor.
  return {deliveries, sequence: version === 1 && acknowledged > 1 ? delivered + acknowledged - 1 : delivered}
}
