import type {PartitionHost} from '../../src/broker/server/partition/partition.ts'

/** A node with room on its disk, whose clock stands still. */
export const IDLE_HOST: PartitionHost = {
  now: () => 0,
  diskFull: () => false,
  leadership: () => undefined,
  pause: () => Promise.resolve(),
  decompress: () => Promise.resolve(undefined),
  log: () => undefined,
}
