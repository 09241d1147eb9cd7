import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

export const w21: Plant = {
  id: 'W21',
  name: 'recovery-without-sync',
  change: 'recovery uses the data it read without fsyncing it first',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['acknowledged-on-quorum', 'leader-has-committed'],
  scenarios: ['kill-then-power'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: (file, _path, mode) => {
            let written = mode !== 'append'
            return {
              append: chunks => {
                written = true
                return file.append(chunks)
              },
              // Before its first write, a log only syncs what recovery has read.
              sync: async () => (written ? file.sync() : undefined),
            }
          },
        }),
    },
  },
}
