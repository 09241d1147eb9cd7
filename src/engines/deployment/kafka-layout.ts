import {ALL_VOTE_MAX} from '../../base/contracts/first-members.ts'
import type {ProcessRole} from '../../base/contracts/layout.ts'
import type {Layout, NodeGroup, TestPlan} from './reader.ts'

const USUAL_SIZE = 3

/** A node without `process.roles` is a broker. */
export function hasRole({settings}: NodeGroup, role: ProcessRole): boolean {
  const roles: string[] = settings['process.roles']?.match(/broker|controller/g) ?? ['broker']
  return roles.includes(role)
}

export function usesZooKeeper(groups: NodeGroup[]): boolean {
  return groups.some(({settings}) => settings['zookeeper.connect'] && !settings['process.roles'])
}

/** The layout closest to the file's that chronik can run. `replicas` is the largest replication factor. */
export function kafkaLayout(groups: NodeGroup[], replicas: number, flags: Layout): Pick<TestPlan, 'layout' | 'notes'> {
  const {brokers, voters, combined} = groups[0].count === undefined ? inferred(groups[0], replicas) : counted(groups)
  const isCombined = combined > 0 && combined === brokers && combined === voters
  const separate = isCombined ? 0 : voters || (usesZooKeeper(groups) ? 1 : undefined)
  const isTooLarge = (flags.nodes ?? brokers ?? USUAL_SIZE) + (flags.controllers ?? separate ?? 1) > ALL_VOTE_MAX
  const controllers = flags.controllers ?? (separate && isTooLarge ? Math.min(separate, USUAL_SIZE) : separate)
  const nodes = flags.nodes ?? (brokers && Math.min(brokers, ALL_VOTE_MAX - (controllers ?? 1)))
  const notes: string[] = []
  if (isTooLarge) notes.push(`The cluster is reduced to at most ${ALL_VOTE_MAX} nodes.`)
  if (combined > 0 && !isCombined && flags.controllers === undefined)
    notes.push('Only some of the nodes are both broker and controller. The test has separate controllers instead.')
  return {layout: {nodes, controllers}, notes}
}

interface Counts {
  brokers?: number
  voters: number
  combined: number
}

function counted(groups: NodeGroup[]): Counts {
  const having = (...roles: ProcessRole[]): number =>
    groups.filter(group => roles.every(role => hasRole(group, role))).reduce((sum, {count = 1}) => sum + count, 0)
  const counts = {brokers: having('broker'), voters: having('controller'), combined: having('broker', 'controller')}
  const voters = votersOf(groups[0])
  if (voters <= counts.voters) return counts
  // The other voters run on other hosts.
  if (counts.combined === 0) return {...counts, voters}
  return {brokers: counts.brokers - counts.combined + voters, voters, combined: voters}
}

/** The file of one node names the voters, but not the other brokers. */
function inferred(node: NodeGroup, replicas: number): Counts {
  const voters = votersOf(node)
  if (voters > 0 && hasRole(node, 'controller')) return {brokers: Math.max(voters, replicas), voters, combined: voters}
  return {brokers: replicas > USUAL_SIZE ? replicas : undefined, voters, combined: 0}
}

/** 0 if unknown. */
function votersOf({settings}: NodeGroup): number {
  const list = settings['controller.quorum.voters'] || settings['controller.quorum.bootstrap.servers'] || ''
  return list.split(',').filter(address => /@|:\d/.test(address)).length
}
