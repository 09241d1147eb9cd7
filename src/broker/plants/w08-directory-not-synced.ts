import {changedDisk} from './changed-disk.ts'
import type {Plant} from './plant.ts'

/** Seen in etcd#6368 and ClickHouse#116316. */
export const w08: Plant = {
  id: 'W08',
  name: 'directory-not-synced',
  change: 'the directory is not synced after a segment was created',
  caughtBy: 'log-without-holes',
  caughtInSim: ['log-without-holes', 'acknowledged-on-quorum'],
  scenarios: ['storage', 'restarts'],
  parts: {wal: {disk: disk => changedDisk(disk, {syncDir: async () => {}})}},
}
