// The directory of a stream: its configuration in `meta.inf`, and its messages in `msgs`.
import {join} from 'node:path'
import {contentOf, filesIn} from '../../../io/node/live-files.ts'
import type {DiskProblem, DiskRecord} from '../../api.ts'
import {type FileFilter, type Message, messagesOf} from './blocks.ts'
import {describeMessage} from './commands.ts'

interface StreamConfig {
  retention?: 'limits' | 'interest' | 'workqueue'
  max_msgs_per_subject?: number
  allow_rollup_hdrs?: boolean
  allow_msg_ttl?: boolean
}

export function* recordsOf(stream: string, isWanted: FileFilter): Generator<DiskRecord | DiskProblem> {
  const config = configOf(stream)
  let lastSequence = 0
  for (const message of messagesOf(stream, isWanted)) {
    if ('problem' in message) {
      yield message
      continue
    }
    const {position, sequence, deleted, skipped, subject, headers, payload} = message
    if (sequence === 0) continue
    yield {
      ...position,
      offset: sequence - 1,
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
function configOf(stream: string): StreamConfig {
  const bytes = filesIn(stream).includes('meta.inf') ? contentOf(join(stream, 'meta.inf')) : undefined
  try {
    return {...JSON.parse(bytes?.toString() ?? '{}')}
  } catch {
    return {}
  }
}
