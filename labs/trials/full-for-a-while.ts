// The disks of two of three replicas are full for a while. What could not be written must not count as written.
import {judgeClients, lab, startWithCrowd} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}
/** Room for two sectors: the next batches only fit in part, or not at all. */
const ROOM_BYTES = 1_024

export default lab(
  {name: 'full-for-a-while', proves: 'A log on a full disk waits for room, and goes on whole.', cluster: {nodesMin: 3}},
  async trial => {
    const {cluster, load, check} = trial
    await startWithCrowd(trial, {acks: 'all', partitions: 1, producers: 4, rate: 200})
    await load.acknowledged(20, {...WITHIN, what: 'before any fault'})
    const leader = await cluster.leader(load.group())
    const others = (await cluster.replicas(load.group())).filter(n => n !== leader)
    await cluster.act({do: 'disk', who: {nodes: others.map(n => n.id)}, trouble: {roomBytes: ROOM_BYTES}})
    await load.tried(20, WITHIN)
    await cluster.heal()
    await load.acknowledged(20, {...WITHIN, what: 'with room again'})
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check(
      'fault-happened',
      'writes-go-on',
      'records-sound',
      'log-without-holes',
      'hard-state-fits-log',
      'acknowledged-on-quorum',
    )
    await judgeClients(trial)
  },
)
