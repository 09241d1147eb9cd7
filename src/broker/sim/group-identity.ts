import {fromUtf8} from '../../base/bytes.ts'
import {type GroupAddress, type GroupName, METADATA_GROUP} from '../../base/ids.ts'
import type {Group} from '../server/group/group.ts'
import {PartitionReplica} from '../server/partition/partition.ts'
import type {SimDisk} from './disk.ts'

/**
 * A topic may be deleted and created again under the same name. Their groups differ, so the name alone does not
 * identify one; `NAME/PARTITION@ID` does, which nodes also use among themselves. There is only one metadata group. The
 * broker has its own code for this on purpose: when it mixes up two topics, the simulator must not.
 */
export type GroupIdentity = GroupAddress

const ID_DIGITS = 16

export function groupIdentity(group: GroupName, topicId: string | undefined): GroupIdentity {
  return topicId === undefined || group === METADATA_GROUP ? group : `${group}@${topicId.slice(0, ID_DIGITS)}`
}

const known = new WeakMap<Group, GroupIdentity>()

/** The group of this open replica. */
export function identityOf(group: Group): GroupIdentity {
  let is = known.get(group)
  if (is === undefined) {
    const {machine, name} = group
    is = groupIdentity(name, machine instanceof PartitionReplica ? machine.topicId : undefined)
    known.set(group, is)
  }
  return is
}

export function nameOf(group: GroupIdentity): GroupName {
  const at = group.indexOf('@')
  return at < 0 ? group : group.slice(0, at)
}

/** The first digits of its topic's id; empty when that is not known. */
export function idOf(group: GroupIdentity): string {
  const at = group.indexOf('@')
  return at < 0 ? '' : group.slice(at + 1)
}

/** A topic by its name and id, as histories name it when several topics had the name. */
export function topicKey(topic: string, id: string): string {
  return `${topic}@${id.slice(0, ID_DIGITS)}`
}

/** The id of the topic whose directory has this name on this disk, by its `topic.json`. */
export function topicIdOn(disk: SimDisk, topic: string): string | undefined {
  const file = disk.file(`wal/${topic}/topic.json`)
  return file && /"id":"([^"]+)"/.exec(fromUtf8(file.content()))?.[1]
}
