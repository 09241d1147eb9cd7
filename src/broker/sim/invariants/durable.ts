import {METADATA_GROUP} from '../../../base/ids.ts'
import type {Group} from '../../server/group/group.ts'
import type {SimDisk} from '../disk.ts'

/**
 * A process may find files that its predecessor wrote but did not sync. A node that opens a group votes and
 * acknowledges based on what it has read, so all of that must be durable by then: the segments, groups.log, topic.json,
 * and their directory entries. Returns what is not.
 */
export function notDurable(disk: SimDisk, {log, name}: Group): string | undefined {
  // After a failed sync, no later one makes those bytes durable.
  if (disk.hasFailedSync) return undefined
  const segments = log.report.files.map(({file}) => file)
  const ofTopic = name === METADATA_GROUP ? [] : [`${segments[0].split('/').slice(0, -2).join('/')}/topic.json`]
  for (const path of [...segments, ...ofTopic]) if (disk.file(path)?.unsynced) return `the content of ${path}`
  // Lines of other groups may be in flight; the metadata group is the first to be opened.
  if (name === METADATA_GROUP && disk.file('groups.log')?.unsynced) return 'the content of groups.log'
  for (const path of [...segments, ...ofTopic, 'groups.log']) {
    const lacks = nameNotSynced(disk, path)
    if (lacks) return lacks
  }
  return undefined
}

/** What a power loss could remove of this file: its content, or a directory entry on its path. */
export function notSynced(disk: SimDisk, path: string): string | undefined {
  const file = disk.file(path)
  return !file || file.unsynced ? `the content of ${path}` : nameNotSynced(disk, path)
}

function nameNotSynced(disk: SimDisk, path: string): string | undefined {
  const parts = path.split('/')
  for (const [depth, part] of parts.entries()) {
    const folder = disk.folder(parts.slice(0, depth).join('/') || '.')
    const entry = folder?.names.get(part)
    if (entry && folder?.durable.get(part) !== entry) return `the name ${parts.slice(0, depth + 1).join('/')}`
  }
  return undefined
}

export function folderOfLog({log}: Group): string {
  const [{file = ''} = {}] = log.report.files
  return file.slice(0, file.lastIndexOf('/'))
}
