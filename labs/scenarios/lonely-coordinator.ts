// The coordinator of a consumer group is cut off from the other nodes, but not from clients. Offsets that it accepts
// alone are lost with its leadership.
import {type ClusterState, checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

/** The partitions of the offsets topic on this node, once one of them holds commits. */
function offsetsOn(s: ClusterState, node: number): string[] | undefined {
  const groups = s.readings.find(r => r.node === node)?.live?.groups ?? []
  const found = groups.filter(g => g.group.startsWith('__consumer_offsets/'))
  return found.some(g => g.commit > 3) ? found.map(g => g.group) : undefined
}

export default lab(
  {
    name: 'lonely-coordinator',
    proves: 'Committed group offsets survive a coordinator failover.',
    cluster: {nodesMin: 3, settings: {timing: 'calm'}},
  },
  async t => {
    const {cluster, load, check, note} = t
    await startWithBackground(t, {acks: 'all', groups: 1, rate: 200})
    await load.acknowledged(30, {...WITHIN, what: 'before any fault'})
    const old = cluster.node(await load.coordinator())
    const offsets = await cluster.until(s => offsetsOn(s, old.id), WITHIN)
    const cut = await old.isolate()
    for (const partition of offsets) await cluster.leader(partition, [old])
    await load.acknowledged(20, {...WITHIN, what: 'under the new leader'})
    await cut.undo()
    await expectCaughtUp({cluster}, {nodes: [old]})
    await checkClients(t)
    await check('fault-happened', 'writes-resume')
    // With the background workload, the offsets of every group were checked above.
    if (load.whyNoBackground !== undefined) await check('group-offsets-kept')
    note(`n${old.id} was the coordinator when it was isolated`)
  },
)
