import {type GroupName, METADATA_GROUP} from '../../../base/ids.ts'
import type {SimCluster} from '../cluster.ts'
import type {Machine} from '../machine.ts'
import {wasMovedAway} from '../settled.ts'
import {Meter} from './meter.ts'

/** How long an idle cluster is measured, µs. */
const IDLE_FOR = 1_000_000
/** A randomly delayed heartbeat may have woken groups. They sleep again after this time, µs. */
const STEADY_AFTER = 400_000
/** Per link and second; about twice the usual rate. */
const HEARTBEATS_MAX = 50

/** An idle cluster should cost almost no CPU time. Returns what it does besides sending heartbeats between nodes. */
export async function idleWaste(cluster: SimCluster, isOver: () => boolean): Promise<string | undefined> {
  const {machines, network, loop} = cluster
  network.isSteady = true
  await loop.run(loop.now + STEADY_AFTER, isOver)
  const meter = new Meter(cluster)
  await loop.run(loop.now + IDLE_FOR, isOver)
  meter.stop()
  return isOver() ? undefined : wasteIn(meter, machines)
}

function wasteIn(meter: Meter, machines: readonly Machine[]): string | undefined {
  // Observers learn of their leader from its heartbeats. A replica that was down when a reassignment removed it never
  // learns of that, and requests votes occasionally.
  const hasFormer = (group: GroupName): boolean => machines.some(({incarnation}) => wasMovedAway(incarnation, group))
  const other = meter.messages.find(({group}) => group !== METADATA_GROUP && !hasFormer(group))
  if (other) return `n${other.from} sends messages in ${other.group}, which sleeps`
  for (const {id: from, name} of machines) {
    const dialled = [...meter.dialled].find(link => link.startsWith(`${name}>`))
    if (dialled) return `a node dials ${dialled}`
    for (const {id: to} of machines) {
      const beats = meter.beats.filter(beat => beat.from === from && beat.to === to).length
      if (beats > HEARTBEATS_MAX) return `n${from} sends n${to} ${beats} heartbeats a second`
    }
  }
  return undefined
}
