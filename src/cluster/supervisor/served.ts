import {hasPartitionGroups} from '../../base/contracts/capabilities.ts'
import {isObserver} from '../../base/contracts/first-members.ts'
import type {GroupName} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {majorityOf} from '../../base/majority.ts'
import {contractOf} from '../../engines/index.ts'
import {withoutDeleted} from './deleted-topics.ts'
import {showsLeader} from './leaders.ts'
import type {NodeHandle} from './processes/node-handle.ts'
import type {Cluster} from './verbs/verb.ts'

const ASKED_EVERY_MS = 100
/** A node's response grows with its partitions, so the poll interval grows with those that are awaited. */
const LATER_PER_PARTITION_MS = 2

type Waiting = Pick<Cluster, 'faults' | 'hasLostQuorum' | 'leader' | 'metadataGroup' | 'nodes' | 'spec' | 'until'>

/**
 * Waits until the metadata group has a serving leader or, where none is visible, until all nodes respond. False on a
 * timeout, or once that has become impossible.
 */
export async function getsLeader(cluster: Waiting, withinMs: number): Promise<boolean> {
  const speaksKafka = !contractOf(cluster.spec).lacks?.['kafka-protocol']
  const responds = (n: NodeHandle): boolean => n.state === 'up' && !(speaksKafka && n.live?.topicsUnknown)
  // A separate controller leads long before the brokers have registered.
  const hasBrokers = (): boolean => !cluster.spec.controllers || cluster.nodes.every(n => !n.running || responds(n))
  const isLed = (): boolean =>
    showsLeader(cluster.spec) ? isServed(cluster, cluster.metadataGroup) && hasBrokers() : cluster.nodes.every(responds)
  const isImpossible = (): boolean => {
    if (!showsLeader(cluster.spec)) return cluster.nodes.some(n => !n.running)
    const voters = cluster.nodes.filter(n => !isObserver(cluster.spec, n.config.node))
    const running = voters.filter(n => n.running)
    return running.length < majorityOf(voters.length) || running.every(n => n.stateError?.isMistake)
  }
  await cluster.until(() => isLed() || isImpossible() || undefined, withinMs)
  return isLed()
}

/**
 * Waits until every partition has a serving leader, so that clients can start. Returns those that still have none. Does
 * not wait while a node is down or a fault is active, because some may then never get one.
 */
export async function unserved(cluster: Waiting, withinMs: number): Promise<GroupName[]> {
  if (cluster.faults.all().length > 0 || cluster.nodes.some(n => n.state !== 'up')) return []
  return hasPartitionGroups(contractOf(cluster.spec))
    ? unservedByGroups(cluster, withinMs)
    : unservedByMetadata(cluster, withinMs)
}

/** For engines whose partitions are Raft groups that report every change. */
async function unservedByGroups(cluster: Waiting, withinMs: number): Promise<GroupName[]> {
  const timeout = timeoutClock.start(withinMs)
  const leader = (): NodeHandle | undefined => cluster.leader(cluster.metadataGroup)?.node
  let reading = await leader()?.ask()
  const topics = reading?.live?.topics ?? []
  let left = topics.flatMap(t => Array.from({length: t.partitions}, (_, p) => `${t.name}/${p}`))
  const isOutdated = (): boolean => {
    const then = reading?.live?.groups.find(g => g.group === cluster.metadataGroup)
    return (leader()?.group(cluster.metadataGroup)?.commit ?? 0) > (then?.applied ?? 0)
  }
  const isOver = (): true | undefined => {
    if (cluster.hasLostQuorum || areAllDead(cluster)) return true
    // A group that has been served once is not checked again, which keeps this linear.
    for (let last = left.at(-1); last !== undefined; last = left.at(-1)) {
      if (!isServed(cluster, last) && !isRefused(cluster.nodes, last)) return undefined
      left.pop()
    }
    return true
  }
  const waitMs = (): number => Math.min(timeout.leftMs, ASKED_EVERY_MS + LATER_PER_PARTITION_MS * left.length)
  while (!(await cluster.until(isOver, waitMs())) && !timeout.isOver) {
    if (!isOutdated()) continue
    reading = await leader()?.ask()
    left = withoutDeleted(left, reading ? [reading] : [], cluster.metadataGroup)
  }
  return left.filter(group => !isServed(cluster, group))
}

function isServed(cluster: Waiting, group: GroupName): boolean {
  return cluster.leader(group)?.node.group(group)?.serving === true
}

export function areAllDead({nodes}: Waiting): boolean {
  return !nodes.some(n => n.running)
}

/** So many replicas refuse their logs that the group has no quorum until a repair. */
function isRefused(nodes: readonly NodeHandle[], group: GroupName): boolean {
  const refusing = nodes.filter(n => n.live?.refused.some(r => r.group === group)).length
  const voters = nodes.map(n => n.group(group)?.voters.length ?? 0)
  return refusing > 0 && 2 * refusing >= Math.max(...voters)
}

async function unservedByMetadata(cluster: Waiting, withinMs: number): Promise<GroupName[]> {
  let left: GroupName[] = []
  const isOver = async (): Promise<true | undefined> => {
    if (cluster.hasLostQuorum || areAllDead(cluster)) return true
    const reading = await (showsLeader(cluster.spec) && !cluster.spec.controllers
      ? cluster.leader(cluster.metadataGroup)?.node
      : cluster.nodes[0]
    )?.ask()
    const without = (reading?.live?.partitions ?? []).filter(p => p.leader === 0)
    left = without.map(p => `${p.topic}/${p.partition}`)
    return left.length === 0 || undefined
  }
  await timeoutClock.until(isOver, {withinMs, everyMs: ASKED_EVERY_MS})
  return left
}
