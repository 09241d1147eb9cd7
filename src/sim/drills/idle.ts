import {type GroupName, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import {REPEAT_BEATS} from '../../broker/group/beat-plan.ts'
import {ALL_VOTE_MAX} from '../../contracts/first-members.ts'
import type {SimCluster} from '../cluster.ts'
import type {Machine} from '../machine.ts'
import {wasMovedAway} from '../settled.ts'
import {Meter} from './meter.ts'

/** For so long an idle cluster is measured, µs: each node tells all that it leads once in this time. */
const IDLE_FOR = 1_000_000
/** A heartbeat that was late by chance has woken groups. They sleep again after this time, µs. */
const STEADY_AFTER = 400_000
const BEATS = {min: 23, max: 26}
/** µs */
const BEAT_EVERY = 40_000

/**
 * While all its groups sleep, a cluster sends nothing but the heartbeats of its nodes: every one to those that vote in
 * a group together, and few to the others. Settles to what else it did.
 */
export async function wrongWhenIdle(cluster: SimCluster, isOver: () => boolean): Promise<string | undefined> {
  const {machines, network, world} = cluster
  network.isSteady = true
  await world.run(world.now + STEADY_AFTER + partedAfter(machines.length), isOver)
  const meter = new Meter(cluster)
  await world.run(world.now + IDLE_FOR, isOver)
  meter.stop()
  return isOver() ? undefined : wrongIn(meter, machines)
}

/**
 * In a large cluster two nodes stay near for a while after their last common group is gone: until each has looked at
 * its groups again, and has told the other in its turn. µs.
 */
function partedAfter(nodes: number): number {
  return nodes > ALL_VOTE_MAX ? (REPEAT_BEATS + Math.ceil(nodes / 2)) * BEAT_EVERY : 0
}

function wrongIn(meter: Meter, machines: readonly Machine[]): string | undefined {
  // Observers are told of their leader by its heartbeats. A replica that was away when a reassignment took it out of
  // its group never learns of that, and asks for votes now and then.
  const hasFormer = (group: GroupName): boolean => machines.some(({life}) => wasMovedAway(life, group))
  const other = meter.messages.find(({group}) => group !== METADATA_GROUP && !hasFormer(group))
  if (other) return `n${other.from} sends messages in ${other.group}, which sleeps`
  if (meter.emptyWrites > 0) return 'a socket is given an empty write'
  for (const {id: from, life, name} of machines) {
    const dialled = [...meter.dialled].find(link => link.startsWith(`${name}>`))
    if (dialled) return `a node dials ${dialled}`
    const voters = [...(life?.look?.groups() ?? [])].map(group => group.voters).filter(all => all.includes(from))
    const peers = life?.machine.config.peers.length ?? 0
    const isNear = (to: NodeId): boolean => peers < ALL_VOTE_MAX || voters.some(all => all.includes(to))
    for (const {id: to} of machines.filter(({id}) => id !== from)) {
      const beats = meter.beats.filter(beat => beat.from === from && beat.to === to)
      const isFar = !isNear(to) && !meter.beats.some(beat => beat.from === to && beat.to === from && beat.near)
      // Two of the far nodes get each heartbeat.
      const turns = Math.ceil(peers / 2)
      const [min, max] = isFar ? [Math.floor(BEATS.min / turns), Math.ceil(BEATS.max / turns)] : [BEATS.min, BEATS.max]
      if (beats.length < min || beats.length > max) return `n${from} sends n${to} ${beats.length} heartbeats a second`
      const lists = beats.filter(beat => beat.led).length
      if (!isFar && lists > 2) return `n${from} tells n${to} what it leads ${lists} times a second`
    }
  }
  return undefined
}
