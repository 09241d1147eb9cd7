import {viewOf} from '../../base/bytes.ts'
import {encodeBatch, iterateRecords, readBatchHeader} from './record-batch.ts'

const ABORT = 0
const COMMIT = 1

/** How a transaction of a producer ended. */
export interface TransactionMarker {
  producerId: number
  producerEpoch: number
  committed: boolean
  /** Increases with each new coordinator, which fences the previous one. */
  coordinatorEpoch: number
}

/**
 * A control batch with one record (KIP-98), big-endian. Key: version 0 (int16), type (int16; 0 abort, 1 commit); value:
 * version 0 (int16), coordinator epoch (int32).
 */
export function encodeMarker(marker: TransactionMarker, timestamp: number): Uint8Array {
  const key = new Uint8Array(4)
  viewOf(key).setInt16(2, marker.committed ? COMMIT : ABORT)
  const value = new Uint8Array(6)
  viewOf(value).setInt32(2, marker.coordinatorEpoch)
  const {producerEpoch, producerId} = marker
  return encodeBatch({
    records: [{key, value, timestamp}],
    producerId,
    producerEpoch,
    transactional: true,
    control: true,
  })
}

/** Undefined if the batch is not a transaction marker. */
export function readMarker(batch: Uint8Array): TransactionMarker | undefined {
  const {control, producerEpoch, producerId} = readBatchHeader(batch)
  if (!control) return undefined
  for (const {key, value} of iterateRecords(batch)) {
    const type = key && key.length >= 4 ? viewOf(key).getInt16(2) : -1
    if (type !== ABORT && type !== COMMIT) return undefined
    const coordinatorEpoch = value && value.length >= 6 ? viewOf(value).getInt32(2) : 0
    return {producerId, producerEpoch, committed: type === COMMIT, coordinatorEpoch}
  }
  return undefined
}
