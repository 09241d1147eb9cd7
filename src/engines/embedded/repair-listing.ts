import {randomBytes} from 'node:crypto'
import {copyFileSync, mkdirSync, renameSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {type GroupName, METADATA_GROUP} from '../../base/ids.ts'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {syncPath} from '../../base/io/node/sync-path.ts'
import type {EngineNode} from '../api.ts'
import type {ListingRepair, Relisted} from '../defined/definition.ts'
import {encodeGroupsLine, readGroupsLog} from '../wal/groups-log.ts'
import {logsOnDisk} from '../wal/node.ts'

const FILE = 'groups.log'

/**
 * Rewrites a damaged groups.log from its valid lines, the logs on the disk, and the groups in which other nodes list
 * this one as a voter. A group that is missing here may have voted, so it is listed, and will be refused and rebuilt.
 * Only the listing changes, and the damaged file is kept.
 * Damage at the end of the file looks like a torn line. If the lost line recorded the deletion of a topic, the file
 * lists groups that exist nowhere; they are removed.
 */
export async function repairListing(
  {number: node, dir: dataDir}: EngineNode,
  {askOthers, backupPrefix}: ListingRepair,
): Promise<Relisted | undefined> {
  const path = join(dataDir, FILE)
  const read = readGroupsLog(nodeFiles, path, {skipDamage: true})
  if (!read) return undefined
  const {damage, listed, removed} = read
  const onDisk = logsOnDisk(nodeFiles, dataDir)
  if (!damage && [...listed.keys()].every(group => onDisk.has(group))) return undefined
  const elsewhere = await askOthers()
  if ('why' in elsewhere) {
    if (!damage) return undefined
    const what = 'Rebuilding its groups.log requires all other nodes'
    const message = `n${node} cannot be repaired: ${elsewhere.why}. ${what}`
    throw new ChronikError('CHRONIK_NO_REPAIR', EXIT.labState, message, {next: 'chronik start'})
  }
  const {shared, topics} = elsewhere
  const exists = (group: GroupName): boolean =>
    group === METADATA_GROUP || onDisk.has(group) || shared.has(group) || topics.has(topicOf(group))
  const deleted = [...listed.keys()].filter(group => !exists(group))
  if (!damage && deleted.length === 0) return undefined
  const repaired = new Map([...listed].filter(([group]) => exists(group)))
  for (const [group, logId] of onDisk)
    if (!repaired.has(group) && (shared.has(group) || !removed.has(group))) repaired.set(group, logId)
  const lost = [...shared].filter(group => !repaired.has(group))
  for (const group of lost) repaired.set(group, randomBytes(8))
  const backup = `${backupPrefix}${FILE}@${damage?.at ?? 0}`
  keep(path, backup)
  const fresh = `${path}.tmp`
  writeFileSync(fresh, Buffer.concat([...repaired].map(([group, logId]) => encodeGroupsLine('+', logId, group))), {
    mode: 0o600,
  })
  syncPath(fresh)
  // An atomic rename: without this file, a node would consider itself new, and vote again.
  renameSync(fresh, path)
  syncPath(dataDir)
  return {damage, deleted, groups: repaired.size, lost: lost.length, backup}
}

const topicOf = (group: GroupName): string => group.slice(0, group.lastIndexOf('/'))

function keep(path: string, backup: string): void {
  mkdirSync(dirname(backup), {recursive: true, mode: 0o700})
  copyFileSync(path, backup)
  syncPath(backup)
  syncPath(dirname(backup))
}
