import {type GroupName, groupName, splitGroupName} from '../../base/ids.ts'
import type {BadCopies} from './bad-copies.ts'
import type {Clients} from './clients.ts'
import {groupIdentity, identityOf, nameOf, topicKey} from './group-identity.ts'
import type {Known} from './invariants/known.ts'
import type {Incarnation, Machine} from './machine.ts'
import type {SimMembers} from './members.ts'
import type {Schedule} from './schedule.ts'

export const OTHER_TOPICS = 'knows the topics'

export interface SettledHost {
  machines: readonly Machine[]
  bad: BadCopies
  known: Known
  members: SimMembers
  clients: Clients
  topics: Schedule['topics']
}

/**
 * Why the cluster has not settled. It has when every group has a serving leader, and all replicas have applied the same
 * entries.
 */
export function unsettled({machines, bad, known, members, clients, topics: wanted}: SettledHost): string | undefined {
  const applied = new Map<string, Set<number>>()
  const serving = new Set<string>()
  let image: string | undefined
  for (const machine of machines) {
    if (bad.isOut(machine)) {
      // Damage is noticed when it is read. Until then, the node may lead.
      for (const group of machine.incarnation?.view?.groups() ?? []) if (group.serving) serving.add(identityOf(group))
      continue
    }
    const {view, node} = machine.incarnation ?? {}
    if (!view || !node || machine.incarnation?.stopping) return `${machine.name} is not up`
    if (machine.incarnation?.stalledCalls) return `the disk of ${machine.name} still stalls`
    const open = new Set<string>()
    for (const group of view.groups()) {
      const is = identityOf(group)
      if (known.isDeleted(is)) return `${machine.name} has not put ${is} aside`
      open.add(is)
      if (group.serving) serving.add(is)
      if (bad.isDamaged(machine.id, group.name) || wasMovedAway(machine.incarnation, group.name)) continue
      const at = applied.get(is) ?? new Set()
      applied.set(is, at.add(group.applied))
    }
    const topics = [...view.image.topics.values()]
      .map(t => topicKey(t.name, t.id))
      .sort()
      .join(' ')
    image ??= topics
    if (image !== topics) return `${machine.name} ${OTHER_TOPICS} ${topics}, others ${image}`
    for (const {moving, name} of view.image.topics.values())
      if (moving) return `${name}/${moving[0][0]} is still being reassigned`
    for (const t of view.image.topics.values())
      for (const [p, replicas] of t.replicas.entries())
        if (
          replicas.includes(machine.id) &&
          !open.has(groupIdentity(groupName(t.name, p), t.id)) &&
          !bad.isDamaged(machine.id, `${t.name}/${p}`)
        )
          return `${machine.name} has not opened ${t.name}/${p}: ${JSON.stringify(view.refused)}`
  }
  if (!members.idle) return 'a membership change is in progress'
  if (applied.size === 0) return 'there is no group'
  // A request in flight could be acknowledged after the final read.
  if (clients.pendingRequests > 0) return 'a topic request is in flight'
  if (clients.groupMembers > 0) return 'a client still belongs to a consumer group'
  const underWay = clients.history.find(o => o.result === 'open')
  if (underWay) return `operation ${underWay.number} is still in flight`
  const put = clients.tables.written.find(p => p.result === 'open')
  if (put) return `a write of key ${put.key} to ${put.at} is still in flight`
  const names = new Set([...applied.keys()].map(nameOf))
  for (const {topic, partitions} of wanted)
    for (let p = 0; p < partitions; p++) if (!names.has(`${topic}/${p}`)) return `${topic}/${p} does not exist`
  for (const [group, at] of applied) {
    if (!serving.has(group)) return `no node serves ${group}`
    if (at.size > 1) return `${group} is applied up to ${[...at].join(' and ')}`
  }
  return undefined
}

/**
 * Does this process hold a replica that, by its metadata, a reassignment has removed? Such a replica gets no more
 * entries.
 */
export function wasMovedAway(incarnation: Incarnation | undefined, group: GroupName): boolean {
  if (!incarnation?.view?.group(group)) return false
  const {topic, partition} = splitGroupName(group)
  const {replicas = [], sizes = []} = incarnation.view.image.topics.get(topic) ?? {}
  return sizes.some(([p]) => p === partition) && !replicas[partition].includes(incarnation.machine.id)
}
