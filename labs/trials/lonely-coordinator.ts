// The coordinator of a consumer group is cut off from the other nodes, but not from clients. Offsets that it accepts
// alone are lost with its leadership.
import {type ClusterState, judgeClients, lab, startWithCrowd} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

/** The partition of the offsets topic with the commits of the load's group. */
function written(s: ClusterState): string | undefined {
  const groups = s.readings.flatMap(r => r.live?.groups ?? []).filter(g => g.group.startsWith('__consumer_offsets/'))
  return groups.find(g => g.role === 'leader' && g.commit > 3)?.group
}

export default lab(
  {
    name: 'lonely-coordinator',
    proves: 'Offsets that a group was told are committed are there under the next coordinator.',
    cluster: {nodesMin: 3, settings: {timing: 'calm'}},
  },
  async trial => {
    const {cluster, load, check, note} = trial
    await startWithCrowd(trial, {acks: 'all', groups: 1, rate: 200})
    await load.acknowledged(30, {...WITHIN, what: 'before any fault'})
    const offsets = await cluster.until(written, WITHIN)
    const old = await cluster.leader(offsets)
    const cut = await old.isolate()
    const next = await cluster.leader(offsets, [old])
    await load.acknowledged(20, {...WITHIN, what: 'under the new leader'})
    await cut.undo()
    await cluster.until(old.caughtUp, WITHIN)
    await judgeClients(trial)
    await check('fault-happened', 'writes-go-on', 'group-offsets-kept')
    note(`n${old.id} coordinated, then n${next.id}`)
  },
)
