import {existsSync, renameSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {splitGroupName} from '../../base/ids.ts'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {syncPath} from '../../base/io/node/sync-path.ts'
import type {Repair} from '../api.ts'
import {groupPlaces, readWalNode} from '../wal/node.ts'
import {snapshotPaths} from '../wal/snapshot.ts'
import {writeRebuild} from './rebuild.ts'

const TOPIC_FILE = 'topic.json'

export const repair: Repair = {
  findDamage: ({dir}) =>
    readWalNode(nodeFiles, dir).flatMap(({group, damage}) => damage.map(({file, at, why}) => ({group, file, at, why}))),

  bytesOf: ({dir}, group) =>
    groupPlaces(nodeFiles, dir)
      .filter(place => place.group === group)
      .flatMap(({segments, snapshotDir}) => [
        ...segments.map(({path}) => path),
        ...snapshotPaths(nodeFiles, snapshotDir),
      ])
      .reduce((sum, path) => sum + (nodeFiles.stat(path)?.size ?? 0), 0),

  /** Leaves a directory with only the rebuild file. Durable on return. */
  reset({dir}, rebuild, {backupDir, damagedFiles}) {
    const place = groupPlaces(nodeFiles, dir).find(({group}) => group === rebuild.group)
    const topicFile = `wal/${place ? basename(dirname(place.dir)) : splitGroupName(rebuild.group).topic}/${TOPIC_FILE}`
    // Without this file, and with only logs that are being rebuilt, the node writes it again. It goes first, because a
    // repetition would not check it for a log that has its rebuild file.
    if (damagedFiles.includes(topicFile) && existsSync(join(dir, topicFile))) {
      renameSync(join(dir, topicFile), join(backupDir, TOPIC_FILE))
      syncPath(dirname(join(dir, topicFile)))
    }
    const from = place?.dir ?? join(dir, 'wal', rebuild.group)
    if (existsSync(from)) renameSync(from, join(backupDir, 'log'))
    if (place && existsSync(place.snapshotDir)) renameSync(place.snapshotDir, join(backupDir, 'snapshots'))
    writeRebuild(dir, from, rebuild)
  },
}
