// The fields of Kafka's state that a restart may change.
import type {FieldDifference, FlatState, IgnoredField} from '../../api.ts'

const RESTARTS = ['stop', 'kill', 'power loss'] as const
const PARTITION = /^topics\/[^/]+\/partitions\/\d+/

type States = {before: FlatState; after: FlatState}

function inPartition(fields: string): RegExp {
  return new RegExp(`${PARTITION.source}/(${fields})$`)
}

/** Whether this is a result of a log start offset that has fallen. */
function isBelowFormerStart({path, before, after}: FieldDifference, states: States): boolean {
  const partition = PARTITION.exec(path)?.[0] ?? ''
  const [former, now] = [states.before, states.after].map(state => Number(state[`${partition}/start`]))
  if (!(now < former)) return false
  const [field, key] = path.slice(partition.length + 1).split('/')
  if (field === 'start') return true
  if (field === 'byTime') return after !== undefined && Number(after) >= 0 && Number(after) < former
  return before === undefined && Number.parseInt(key, 10) < former
}

/** Whether a group has vanished that had never had a member, and no longer had an offset. */
function wasEmptySimpleGroup({path, after}: FieldDifference, {before}: {before: FlatState}): boolean {
  const group = path.slice(0, path.indexOf('/classic/'))
  const isSimple = before[`${group}/classic/GroupState`] === 'Empty' && before[`${group}/classic/ProtocolType`] === ''
  return after === undefined && isSimple && !Object.keys(before).some(one => one.startsWith(`${group}/offsets/`))
}

/** Whether a producer has vanished whose batches had all been deleted, and have not reappeared. */
function hadNoBatch({path, after}: FieldDifference, states: States): boolean {
  const partition = PARTITION.exec(path)?.[0] ?? ''
  const id = path.slice(partition.length + 1).split('/')[1]
  const hasBatch = [states.before, states.after]
    .flatMap(state => Object.entries(state))
    .some(([one, batch]) => one.startsWith(`${partition}/batches/`) && `${batch}`.includes(`producer ${id},`))
  const remains = Object.keys(states.after).some(one => one.startsWith(`${partition}/producers/${id}/`))
  return after === undefined && !remains && Number(states.before[`${partition}/start`]) > 0 && !hasBatch
}

/**
 * A clean stop writes a snapshot at the log's end, which keeps such a producer unless the log also starts there.
 * Another replica may have begun to fetch after the batches were deleted, and then has never seen the producer.
 */
function hadNoBatchOrSnapshot(difference: FieldDifference, states: States): boolean {
  const partition = PARTITION.exec(difference.path)?.[0] ?? ''
  const {before, after} = states
  const isEmpty = before[`${partition}/start`] === before[`${partition}/end`]
  const hasOtherLeader = before[`${partition}/LeaderId`] !== after[`${partition}/LeaderId`]
  return (isEmpty || hasOtherLeader) && hadNoBatch(difference, states)
}

export const IGNORED: readonly IgnoredField[] = [
  {
    path: /^groups\/[^/]+\/classic\//,
    reason: 'A group that only commits offsets has no record of its own (OffsetMetadataManager.replay).',
    across: RESTARTS,
    when: wasEmptySimpleGroup,
  },
  {
    path: inPartition('producers/\\d+/\\w+'),
    reason: 'A start drops the producer snapshots up to the log start offset (ProducerStateManager.truncateAndReload).',
    across: ['stop'],
    when: hadNoBatchOrSnapshot,
  },
  {
    path: inPartition('producers/\\d+/\\w+'),
    reason:
      'After a crash, producers are rebuilt from the unflushed segments, and a snapshot above the log start offset if there is one (LogLoader.recoverSegment).',
    across: ['kill', 'power loss'],
    when: hadNoBatch,
  },
  {
    path: inPartition('LeaderEpoch'),
    reason: 'A broker that stops gives up its partitions, and each new leader gets a higher epoch (KIP-101, KIP-631).',
    across: RESTARTS,
    when: ({before, after}) => Number(after) > Number(before),
  },
  {
    path: inPartition('LeaderId'),
    reason: 'Any replica in the ISR can be elected (Design, "Replicated Logs").',
    across: RESTARTS,
    when: ({before, after}) => before !== undefined && Number(after) >= 0,
  },
  {
    path: inPartition('start|(batches|aborted|byTime)/[^/]+'),
    reason:
      'The log start offset is stored once in log.flush.start.offset.checkpoint.interval.ms, so a crash can undo DeleteRecords.',
    across: ['kill', 'power loss'],
    when: isBelowFormerStart,
  },
]
