import {isDiskFull} from '../../base/errors.ts'
import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in cockroach#32631 and proton#1229. */
export const w10: Plant = {
  id: 'W10',
  name: 'disk-full-ignored',
  change: 'a write that fails with ENOSPC is treated as successful',
  caughtBy: 'records-valid',
  scenarios: ['full-disks'],
  parts: {
    wal: {
      disk: disk =>
        changedDisk(disk, {
          file: file => ({
            append: chunks =>
              file.append(chunks).catch(error => {
                if (!isDiskFull(error)) throw error
              }),
          }),
        }),
    },
  },
}
