import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in cqlite#1390 and tsdb#451. */
export const w04: Plant = {
  id: 'W04',
  name: 'torn-tail-not-cut',
  change: 'a torn tail is not truncated before new records are appended',
  caughtBy: 'records-valid',
  caughtInSim: ['records-valid', 'acknowledged-on-quorum'],
  scenarios: ['storage'],
  parts: {
    wal: {disk: disk => changedDisk(disk, {file: () => ({truncate: async () => {}})})},
  },
}
