import {viewOf} from '../../base/bytes.ts'
import {crc32c} from '../../base/crc32c.ts'
import {batchCrcOk} from '../../protocol/kafka/record-batch.ts'
import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

/** The position of a batch's CRC-32C, and the start of the bytes that it covers. */
const CRC_AT = 17
const COVERED_FROM = 21

/** Corruption from the network gets a valid checksum. The kind of bug that CORDS describes (FAST 2017). */
export const k14: Plant = {
  id: 'K14',
  name: 'checksum-made-anew',
  change: "the broker recomputes a batch's CRC-32C instead of validating it",
  caughtBy: 'one-record-per-offset',
  caughtInSim: ['one-record-per-offset', 'records-valid'],
  scenarios: ['damaged-on-the-way'],
  parts: {
    partition: {
      refusal: batch => {
        const found = defaultBrokerParts.partition.refusal(batch)
        if (!found || batchCrcOk(batch)) return found
        viewOf(batch).setUint32(CRC_AT, crc32c(batch, COVERED_FROM, batch.length))
        return defaultBrokerParts.partition.refusal(batch)
      },
    },
  },
}
