// What the crash search of a cluster leaves untested.
import type {Limit} from '../../../../base/contracts/limits.ts'
import {isInMemory} from '../../../../base/io/node/disk-folder.ts'
import type {About} from '../../../../checks/evidence.ts'
import {IO_URING_LIMIT, MEMORY_DISK_LIMIT} from '../../trace/limits.ts'
import type {TracedCluster} from './traced-cluster.ts'

const SAMPLED_KEYS_LIMIT: Limit = {
  id: 'sampled-keys',
  what: 'every key after every crash',
  why: 'After most crashes, only the newest keys, those that the crash had touched and a sample of the others were read. --no-shortcuts reads them all.',
}

/** The cluster must have just been traced. */
export function limitsOfCluster(cluster: TracedCluster, about: About): Limit[] {
  return [
    ...powerLossLimitOf(about),
    cluster.readsKeys && SAMPLED_KEYS_LIMIT,
    cluster.refusal !== undefined && IO_URING_LIMIT,
    isInMemory(cluster.nodes[0].dataDir) && MEMORY_DISK_LIMIT,
  ].filter(limit => limit !== false)
}

function powerLossLimitOf({promise, engine}: About): Limit[] {
  if (promise?.unsynced === undefined) return []
  const {setting} = promise.unsynced
  const why = engine?.rules.createsBeforeFsync
    ? `Without ${setting}, a node may lose any data in a power loss. One at a time lost power, as time allowed.`
    : `Without ${setting}, one node at a time lost power, and could lose the records that it had not fsynced.`
  return [{id: 'power-loss-of-all-nodes', what: 'a power loss of all nodes', why}]
}
