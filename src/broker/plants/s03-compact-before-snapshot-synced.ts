import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in KAFKA-14240. */
export const s03: Plant = {
  id: 'S03',
  name: 'compact-before-snapshot-synced',
  change: 'the log is compacted before the snapshot is synced',
  caughtBy: 'snapshots-valid',
  scenarios: ['snapshots'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: (file, path) => ({sync: async () => (path.endsWith('.snap.tmp') ? undefined : file.sync())}),
        }),
    },
  },
}
