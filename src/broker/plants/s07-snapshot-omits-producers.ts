import {fromUtf8, utf8} from '../../base/bytes.ts'
import {decodePartitionState, encodePartitionState} from '../../protocol/wal/partition-state.ts'
import type {Plant} from './plant.ts'

/** Seen in redpanda#2284. */
export const s07: Plant = {
  id: 'S07',
  name: 'snapshot-omits-producers',
  change: 'snapshots omit allocated producer ids and producer state',
  caughtBy: 'same-state',
  scenarios: ['snapshots'],
  parts: {group: {snapshotOf: withoutProducers}},
}

/** The state of the metadata group is JSON, that of a partition is not. */
function withoutProducers(state: Uint8Array): Uint8Array {
  if (state[0] === 0x7b) return utf8(JSON.stringify({...JSON.parse(fromUtf8(state)), nextProducerId: 1_000}))
  return encodePartitionState({...decodePartitionState(state), producers: []})
}
