// The settings with which `verify restart` starts Kafka.
import {DAY_MS, SESSION_MS} from './configs.ts'

type Settings = Record<string, string>

/** Nothing expires, moves or is compacted during a run, except the internal topics. */
const QUIET: Settings = {
  'log.cleaner.min.compaction.lag.ms': String(DAY_MS),
  'offsets.retention.check.interval.ms': String(DAY_MS),
  'auto.leader.rebalance.enable': 'false',
  'auto.create.topics.enable': 'false',
  'group.consumer.session.timeout.ms': String(SESSION_MS),
  'group.consumer.max.session.timeout.ms': String(SESSION_MS),
  'group.share.session.timeout.ms': String(SESSION_MS),
  'group.share.max.session.timeout.ms': String(SESSION_MS),
}

/** ACLs are stored, and deny nothing to chronik's client. */
const AUTHORIZER: Settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

export const SETTINGS: Settings[][] = [
  [QUIET],
  [{}, AUTHORIZER, AUTHORIZER, AUTHORIZER],
  [{}, {}, ...['gzip', 'snappy', 'lz4', 'zstd'].map(codec => ({'compression.type': codec}))],
  [{}, {'log.segment.bytes': String(2 ** 20)}, {'log.roll.ms': '50', 'log.cleaner.backoff.ms': '200'}],
  [{}, {'log.index.interval.bytes': '1'}, {'log.preallocate': 'true', 'log.segment.bytes': String(2 ** 20)}],
  [{}, {'metadata.log.max.record.bytes.between.snapshots': '4096'}],
  [{}, {'log.flush.interval.messages': '1'}],
]
