import {fromUtf8} from '../../base/bytes.ts'
import type {NodeConfig, NodeIdentity} from '../../base/contracts/node-config.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Disk} from '../../base/io/ports.ts'
import {isUnreadable, UNREADABLE} from '../wal/read-error.ts'
import {readFile} from '../wal/segment-reader.ts'
import type {WalDamage} from '../wal/types.ts'

const BYTES_MAX = 65_536

/** Which node the data directory belongs to. Rejects when that is not this node. */
export async function readIdentity(disk: Disk, config: NodeConfig): Promise<NodeIdentity> {
  const refuse = (message: string): ChronikError => new ChronikError('CHRONIK_NOT_OURS', EXIT.labState, message)
  let text: string
  try {
    text = fromUtf8(await readFile(disk, 'node.json', BYTES_MAX))
  } catch (error) {
    if (isUnreadable(error)) throw refusesToStart(config.node, {file: error.file, at: error.at, why: UNREADABLE})
    throw refuse(`${config.dataDir} has no readable node.json: ${(error as Error).message}`)
  }
  let identity: NodeIdentity
  try {
    identity = JSON.parse(text) as NodeIdentity
  } catch {
    throw refuse(`${config.dataDir}/node.json is not JSON`)
  }
  const same: Array<[string, unknown, unknown]> = [
    ['format version', identity.formatVersion, 1],
    ['cluster id', identity.clusterId, config.clusterId],
    ['node id', identity.node, config.node],
  ]
  for (const [what, found, wanted] of same)
    if (found !== wanted)
      throw refuse(`${config.dataDir} has ${what} ${String(found)}, this node is started with ${String(wanted)}`)
  return identity
}

/** The error for a corrupt file that the node cannot run without. */
export function refusesToStart(node: NodeId, {at, file, why}: WalDamage): ChronikError {
  return new ChronikError('CHRONIK_REFUSED', EXIT.environment, `n${node} refuses ${file}@${at}: ${why}`)
}
