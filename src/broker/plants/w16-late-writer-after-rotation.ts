import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in arc#594. */
export const w16: Plant = {
  id: 'W16',
  name: 'late-writer-after-rotation',
  change: 'the first batch after a rotation is written to an unlinked file',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['acknowledged-on-quorum', 'no-lost-write'],
  scenarios: ['rotation', 'many-segments'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: (file, path, mode) => {
            let writes = mode === 'create' && !path.endsWith('_0.log') ? 0 : 2
            // The first write is the head.
            return {append: async chunks => (++writes === 2 ? undefined : file.append(chunks))}
          },
        }),
    },
  },
}
