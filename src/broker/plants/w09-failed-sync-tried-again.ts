import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in cockroach#37102 and WiredTiger WT-4045. */
export const w09: Plant = {
  id: 'W09',
  name: 'failed-sync-tried-again',
  change: 'a failed fsync is retried, and the retry is trusted',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['exits-on-failed-sync', 'acknowledged-on-quorum'],
  scenarios: ['disk-errors'],
  parts: {
    wal: {
      disk: disk => changedDisk(disk, {file: file => ({sync: () => file.sync().catch(() => file.sync())})}),
    },
  },
}
