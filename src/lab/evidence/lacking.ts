import {existsSync, lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {hidesQuorum} from '../../base/contracts/attached.ts'
import type {Lacks} from '../../base/contracts/capabilities.ts'
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {formatBytes} from '../../base/units.ts'
import type {About} from '../../checks/evidence.ts'

/** Error code for an action that the cluster has no means for. Its step is unknown, and the next step runs. */
export const LACKS = 'CHRONIK_NO_COMMAND'

/** The most that is copied from a node of an attached cluster. */
const COPIED_BYTES_MAX = 2 * 1024 ** 3
const GIVE_FILES = "cluster attach --node-dir N=PATH, or --exec fetch='CMD'"
const GIVE_LOG = 'cluster attach --node-log N=PATH'

/**
 * What an attached cluster does not offer. `onlyUnknownFiles`: data directories were read, and none could be decoded.
 * Files or logs that were given for only some nodes, and missing `--exec` commands, make checks unknown instead.
 */
export function lacksOfAttached(attached: ClusterSnapshot['attached'], onlyUnknownFiles = false): Lacks {
  if (!attached) return {}
  const found: Lacks = {
    'per-node-state': "DescribeQuorum gives the leader's view, not each node's own term and commit index",
    damage: 'chronik does not change the files of an attached cluster',
  }
  if (attached.quorumDenied) found['raft-state'] = 'DescribeQuorum needs the Describe permission on the cluster'
  else if (hidesQuorum(attached))
    found['raft-state'] = attached.separateControllers
      ? 'the controllers are not among the brokers'
      : 'the brokers report no Raft quorum that chronik recognises'
  if (found['raft-state']) found.leader = found['raft-state']
  if (attached.files.length === 0) found['disk-reader'] = `no data directories were given (${GIVE_FILES})`
  // A broker that chronik recognises must have files that it can decode.
  else if (onlyUnknownFiles && attached.runs === undefined)
    found['disk-reader'] = "chronik cannot decode this broker's files"
  if (attached.logs.length === 0) found['recovered-state'] = `no node logs were given (${GIVE_LOG})`
  return found
}

/**
 * What would supply the evidence that is missing on an attached cluster; undefined for any other cluster.
 * `hasUnknownFiles`: a node's directory was read, and holds no log that chronik can decode.
 */
export function lackingOf(
  {attached, nodes}: Pick<ClusterSnapshot, 'attached' | 'nodes'>,
  hasUnknownFiles = false,
): About['lacking'] {
  if (!attached) return undefined
  const without = (have: readonly NodeId[]): string =>
    nodes.flatMap(n => (have.includes(n.id) ? [] : [`n${n.id}`])).join(' ')
  const commands = (['kill', 'start'] as const)
    .filter(verb => !attached.verbs.includes(verb))
    .map(verb => `cluster attach --exec ${verb}='CMD'`)
    .join(' and ')
  const files = without(attached.files)
  const logs = without(attached.logs)
  return {
    ...(hasUnknownFiles ? {disks: 'data directories in a format that chronik can decode'} : {}),
    ...(commands === '' ? {} : {faults: commands, starts: commands}),
    ...(files === '' ? {} : {disks: `files of ${files} (${GIVE_FILES})`}),
    ...(logs === '' ? {} : {told: `the log of ${logs} (${GIVE_LOG})`}),
  }
}

/** The error for an action that is impossible on an attached cluster. */
export function lacks(why: string): ChronikError {
  return new ChronikError(LACKS, EXIT.labState, why)
}

/** Why a node's files cannot be copied; undefined if they can. The directories of managed clusters are small. */
export function whyUnreadable({attached}: ClusterSnapshot, {dataDir, id}: NodeView): string | undefined {
  if (!attached) return undefined
  if (!existsSync(dataDir))
    return `it would need files of n${id} (cluster attach --node-dir ${id}=PATH, or --exec fetch='CMD')`
  if (holdsMoreThan(dataDir, COPIED_BYTES_MAX)) return `n${id} holds more than ${formatBytes(COPIED_BYTES_MAX)}`
  return undefined
}

/** Stops as soon as the limit is exceeded. Symbolic links are not followed. */
function holdsMoreThan(dir: string, bytes: number): boolean {
  let left = bytes
  for (const entry of readdirSync(dir, {withFileTypes: true, recursive: true})) {
    if (entry.isFile()) left -= lstatSync(join(entry.parentPath, entry.name), {throwIfNoEntry: false})?.size ?? 0
    if (left < 0) return true
  }
  return false
}
