// The files that make a node rebuild a log from the other replicas.
import {mkdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {REBUILD_FILE} from '../../base/contracts/rebuild.ts'
import {METADATA_GROUP, splitGroupName} from '../../base/ids.ts'
import {syncPath} from '../../base/io/node/sync-path.ts'
import type {EngineNode, Rebuild} from '../api.ts'

export function prepareRebuild({dir}: EngineNode, replicas: readonly Rebuild[]): void {
  for (const rebuild of replicas) {
    const {topic, partition} = splitGroupName(rebuild.group)
    const folder = join(dir, 'wal', rebuild.group === METADATA_GROUP ? '__meta' : '', topic, String(partition))
    writeRebuild(dir, folder, rebuild)
  }
}

/** Writes the rebuild file of the log in `folder`, below `dataDir`. Durable on return. */
export function writeRebuild(dataDir: string, folder: string, rebuild: Rebuild): void {
  mkdirSync(folder, {recursive: true, mode: 0o700})
  const file = join(folder, REBUILD_FILE)
  writeFileSync(file, `${JSON.stringify({formatVersion: 1, ...rebuild})}\n`, {mode: 0o600})
  for (let path = file; path.length >= dataDir.length; path = dirname(path)) syncPath(path)
}
