import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in verdi#39 and ClickHouse#111339. */
export const s02: Plant = {
  id: 'S02',
  name: 'snapshot-written-in-place',
  change: 'a snapshot is written in place, and its directory is not fsynced',
  caughtBy: 'snapshots-valid',
  scenarios: ['snapshots'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          pathOf: path => path.replace(/\.snap\.tmp$/, '.snap'),
          rename: async () => {},
          syncDir: async dir => (dir.endsWith('/snapshots') ? undefined : disk.syncDir(dir)),
        }),
    },
  },
}
