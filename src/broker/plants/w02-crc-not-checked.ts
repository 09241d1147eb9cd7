import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'
import {scanUnchecked} from './scan-unchecked.ts'

/** Seen in the broker that chronik was first written to test, and in neon#395. */
export const w02: Plant = {
  id: 'W02',
  name: 'crc-not-checked',
  change: 'record CRCs are not validated on read',
  caughtBy: 'records-valid',
  caughtInSim: ['records-valid', 'damage-refused'],
  scenarios: ['damaged-logs'],
  parts: {wal: {records: {...defaultBrokerParts.wal.records, scan: scanUnchecked}}},
}
