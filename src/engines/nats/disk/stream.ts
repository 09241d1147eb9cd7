// The directory of a stream: its configuration in `meta.inf`, and its messages in `msgs`.
import {basename} from 'node:path'
import type {DiskProblem, DiskRecord} from '../../api.ts'
import type {Message} from './blocks.ts'
import {describeMessage} from './commands.ts'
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

export function* recordsOf(scan: StoreScan): Generator<DiskRecord | DiskProblem> {
  const config = configOf(scan.dir)
  let lastSequence = 0
  for (const message of scan.messages()) {
    if ('problem' in message) {
      yield message
      continue
    }
    const {position, sequence, deleted, skipped, subject, headers, payload} = message
    if (sequence === 0) continue
    yield {
      ...position,
      offset: sequence - 1,
      sequence,
      value: payload.toString(),
      deleted,
      // A replica that catches up writes one placeholder for a whole range of removed messages (`SkipMsgs`).
      deletedFrom: skipped && lastSequence < sequence - 1 ? lastSequence : undefined,
      retention: deleted ? undefined : retentionOf(message, config),
      summary: `seq ${sequence} ${deleted ? 'deleted' : describeMessage(subject, payload)}`,
      content: Buffer.concat([Buffer.from(`${subject} ${headers.length} `), headers, payload]),
    }
    lastSequence = Math.max(lastSequence, sequence)
  }
}

/**
 * A removal by a limit writes no tombstone (`removeMsgViaLimits`), and compaction drops a removed message together with
 * its tombstone. So the blocks of healthy replicas can hold different messages.
 */
function retentionOf({subject, headers}: Message, config: StreamConfig): DiskRecord['retention'] {
  const {retention = 'limits', max_msgs_per_subject: limit = 0, allow_rollup_hdrs, allow_msg_ttl} = config
  const isRollup = allow_rollup_hdrs && /^Nats-Rollup: *sub\b/im.test(headers.toString('latin1'))
  return {
    key: limit > 0 || allow_rollup_hdrs ? subject : undefined,
    perKey: isRollup ? 1 : limit > 0 ? limit : undefined,
    expires: retention !== 'limits' || (allow_msg_ttl === true && headers.includes('Nats-TTL:')),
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
