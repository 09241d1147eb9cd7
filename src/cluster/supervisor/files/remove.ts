import {lstatSync, readdirSync, readFileSync, rmdirSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeIdentity} from '../../../base/contracts/node-config.ts'
import {FETCHED} from '../attached/attached.ts'
import {ASIDE} from '../faults/damage-file.ts'
import {SESSION_DIR} from '../session/files.ts'
import {takeLockOf, takeOver} from './take-over.ts'

/** The files that chronik creates in a cluster's directory. All others are kept. */
const FILES =
  /^((cluster|processes|faults)\.json|(events|actions)\.jsonl|supervisor\.(json|log|sock)|node[1-9]\d*\.(log|conf)|n[1-9]\d*\.sock|ca\.pem|(admin|client)\.properties|lock|reserve|routes|(verify|client)-topics)([.-]\w+)*$/
const LOGS = /\.(log|jsonl)(\.1|\.times)?$/
const NODE = /^node[1-9]\d*$/
const BESIDE_NODE = /^node[1-9]\d*\.(unsynced|conf\.d)$/

/**
 * Deletes a cluster's files, and its directory if that is then empty and not a symbolic link. Returns the names that
 * were kept. A data directory is deleted only if its `node.json` names this cluster, and no link is followed.
 */
export function removeCluster(dir: string, clusterId: string, o: {keepLogs?: boolean} = {}): string[] {
  const kept: string[] = []
  for (const name of readdirSync(dir).sort()) {
    const path = join(dir, name)
    const stat = lstatSync(path)
    const ours = stat.isDirectory()
      ? name === ASIDE ||
        name === FETCHED ||
        name === SESSION_DIR ||
        BESIDE_NODE.test(name) ||
        (NODE.test(name) && clusterOf(path) === clusterId)
      : !stat.isSymbolicLink() && FILES.test(name) && !(o.keepLogs && LOGS.test(name))
    if (ours) rmSync(path, {recursive: true, force: true})
    else kept.push(name)
  }
  if (kept.length === 0 && !lstatSync(dir).isSymbolicLink()) rmdirSync(dir)
  return kept
}

/** `removeCluster` under the lock, which excludes a concurrent start. */
export async function removeAsOwner(dir: string, clusterId: string): Promise<string[]> {
  takeLockOf(dir)
  await takeOver(dir)
  return removeCluster(dir, clusterId)
}

/** The id of the cluster that a data directory belongs to. */
export function clusterOf(dataDir: string): string | undefined {
  try {
    const file = join(dataDir, 'node.json')
    if (!lstatSync(file).isFile()) return undefined
    return (JSON.parse(readFileSync(file, 'utf8')) as NodeIdentity).clusterId
  } catch {
    return undefined
  }
}
