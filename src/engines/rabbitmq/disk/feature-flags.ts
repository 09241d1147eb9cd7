// `NODE-feature_flags`, beside the node's directory: one list of the enabled flags (rabbit_ff_registry_factory.erl).
import {contentOf} from '../../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem} from '../../api.ts'
import {LOSES_FLAGS, NEEDS_FLAGS} from './next-start.ts'
import {parseTerms} from './term-text.ts'

export const FLAGS_SUFFIX = '-feature_flags'

/** No release from 4.0 on starts without these. */
const REQUIRED = [
  'classic_mirrored_queue_version',
  'classic_queue_type_delivery_support',
  'direct_exchange_routing_v2',
  'feature_flags_v2',
  'implicit_default_bindings',
  'listener_records_in_ets',
  'maintenance_mode_status',
  'message_containers',
  'quorum_queue',
  'restart_streams',
  'stream_filtering',
  'stream_queue',
  'stream_sac_coordinator_unblock_group',
  'stream_single_active_consumer',
  'stream_update_config_command',
  'tracking_records_in_ets',
  'user_limits',
  'virtual_host_metadata',
]

interface Context {
  /** The node has its metadata there, and none in Mnesia. Without the flag, RabbitMQ discards that metadata. */
  usesKhepri?: boolean
  /** The file is in the directory that was named, so it was not just left out of a copy. */
  isExpected?: boolean
}

export function* featureFlags(file: string, {usesKhepri, isExpected}: Context = {}): Generator<DiskFile | DiskProblem> {
  const bytes = contentOf(file)
  if (!bytes && usesKhepri && isExpected)
    return yield {file, problem: 'corrupt', why: 'the file is missing', nextStart: LOSES_FLAGS}
  if (!bytes) return yield {file, summary: 'feature flags, not among these files', checked: false, holdsData: false}
  const place = {file, bytes: bytes.length}
  yield {...place, summary: 'feature flags', checked: true}
  const flags = flagsIn(bytes)
  if (typeof flags === 'string') return yield {...place, problem: 'corrupt', why: flags, nextStart: NEEDS_FLAGS}
  const missing = flags.some(flag => flag.startsWith('rabbitmq_4.')) && REQUIRED.find(flag => !flags.includes(flag))
  if (missing) yield {...place, problem: 'corrupt', why: `${missing} is missing`, nextStart: NEEDS_FLAGS}
  else if (usesKhepri && !flags.includes('khepri_db'))
    yield {...place, problem: 'corrupt', why: 'khepri_db is missing', nextStart: LOSES_FLAGS}
}

function flagsIn(bytes: Buffer): string[] | string {
  const terms = parseTerms(bytes)
  if (typeof terms === 'string') return terms
  if (terms.length === 1 && Array.isArray(terms[0])) return terms[0].map(String)
  return terms.length === 0 ? 'the file is empty' : 'the file is not one list'
}
