import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

export const w20: Plant = {
  id: 'W20',
  name: 'sync-of-old-segment',
  change: 'after a rotation, the previous segment is fsynced instead of the active one',
  caughtBy: 'acknowledged-on-quorum',
  scenarios: ['rotation', 'many-segments'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: (file, path, mode) => {
            const rotated = mode === 'create' && !path.endsWith('_0.log')
            let syncs = 0
            // The first sync is that of the head, before the rotation is complete.
            return {sync: async () => (rotated && ++syncs > 1 ? undefined : file.sync())}
          },
        }),
    },
  },
}
