import {lstatSync, readdirSync, readFileSync, rmdirSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeIdentity} from '../../../base/contracts/node-config.ts'
import {clientFileNames} from './client-files.ts'
import {isClusterFile, isClusterFolder, isLog, isNodeFolder} from './names.ts'
import {readSpecFile, specPath} from './spec.ts'
import {takeLockOf, takeOver} from './take-over.ts'

/**
 * Deletes a cluster's files, and its directory if that is then empty and not a symbolic link. Returns the names that
 * were kept. A data directory is deleted only if its `node.json` names this cluster, and no link is followed.
 */
export function removeCluster(dir: string, clusterId: string, o: {keepLogs?: boolean} = {}): string[] {
  const kept: string[] = []
  const ofClients = clientFileNames(readSpecFile(specPath(dir))?.security)
  for (const name of readdirSync(dir).sort()) {
    const path = join(dir, name)
    const stat = lstatSync(path)
    const ours = stat.isDirectory()
      ? isClusterFolder(name) || (isNodeFolder(name) && clusterOf(path) === clusterId)
      : !stat.isSymbolicLink() && (isClusterFile(name) || ofClients.includes(name)) && !(o.keepLogs && isLog(name))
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
