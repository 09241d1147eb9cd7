import {fromUtf8} from '../../base/bytes.ts'
import {METADATA_TOPIC} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import type {GroupPlace} from './group.ts'

const BYTES_MAX = 4_096
/** Marks a group whose log is being rebuilt, so that its old log does not count. */
const REBUILD_FILE = 'rebuild.json'

/**
 * Why the `topic.json` of a group in a node's directory is invalid. It is synced before the group is created, so a
 * missing one was lost. Without it, the log may belong to an earlier topic with this name.
 */
export function topicFileDamage(files: ReadOnlyFiles, place: GroupPlace): {path: string; why: string} | undefined {
  const {listing, topic} = place
  if (topic === METADATA_TOPIC || typeof listing === 'string' || isToBeRebuilt(files, place)) return undefined
  const path = pathOf(place)
  if (files.stat(path)?.kind !== 'file') return {path, why: 'it is missing, but groups.log lists a log of this topic'}
  return topicIdOf(files, place) === undefined ? {path, why: 'it has no valid topic ID'} : undefined
}

/** Is this group's log being rebuilt from the other replicas? */
export function isToBeRebuilt(files: ReadOnlyFiles, {dir}: GroupPlace): boolean {
  return files.list(dir).includes(REBUILD_FILE)
}

/** The id of a group's topic, from its `topic.json`. */
export function topicIdOf(files: ReadOnlyFiles, place: Pick<GroupPlace, 'dir' | 'topic'>): string | undefined {
  const path = pathOf(place)
  const stat = files.stat(path)
  if (stat?.kind !== 'file') return undefined
  const bytes = new Uint8Array(Math.min(BYTES_MAX, stat.size))
  try {
    const content = JSON.parse(fromUtf8(bytes.subarray(0, files.readAt(path, 0, bytes)))) as {
      topic?: unknown
      id?: unknown
    }
    if (content.topic === place.topic && typeof content.id === 'string') return content.id
  } catch {
    // It is not JSON, or cannot be read.
  }
  return undefined
}

function pathOf({dir}: Pick<GroupPlace, 'dir'>): string {
  return `${dir.slice(0, dir.lastIndexOf('/'))}/topic.json`
}
