import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

export const w24: Plant = {
  id: 'W24',
  name: 'seal-before-head',
  change: "a segment is sealed before the next segment's header is fsynced",
  caughtBy: 'log-without-holes',
  caughtInSim: ['log-without-holes', 'acknowledged-on-quorum'],
  scenarios: ['rotation'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: (file, path, mode) => {
            // The head becomes durable with the first batch after it, and by then the seal is written.
            let writes = mode === 'create' && !path.endsWith('_0.log') ? 0 : 2
            return {
              append: chunks => {
                writes++
                return file.append(chunks)
              },
              sync: async () => (writes < 2 ? undefined : file.sync()),
            }
          },
        }),
    },
  },
}
