// One sync fails on two of three replicas. Its data are not on the disk, whatever later syncs report, and a power loss
// shows that.
import {checkClients, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

export default lab(
  {
    name: 'failed-sync',
    proves: 'A node exits after a failed fsync and does not retry it. Needs --power-loss.',
    cluster: {nodesMin: 3},
  },
  async t => {
    const {cluster, load, check, note} = t
    await startWithBackground(t, {acks: 'all', partitions: 1, producers: 4, rate: 200})
    await load.acknowledged(20, {...WITHIN, what: 'before any fault'})
    const leader = await cluster.leader(load.group())
    const others = (await cluster.replicas(load.group())).filter(n => n !== leader).map(n => n.id)
    // The fault may crash a node before it responds.
    const notInjected = await cluster
      .act({do: 'disk', who: {nodes: others}, trouble: {eio: {on: 'sync', times: 1}}})
      .then(
        () => undefined,
        (error: Error) => error,
      )
    const dead = await cluster.seen(
      s => others.every(id => s.snapshot.nodes.some(n => n.id === id && n.state === 'CRASHED')),
      {withinMs: 3_000},
    )
    if (notInjected && !dead) check.that('an fsync fails', undefined, {expected: 'EIO', seen: notInjected.message})
    await cluster.kill({nodes: cluster.nodes.map(n => n.id)}, {losesAll: true})
    await cluster.disks()
    await check('records-valid', 'log-without-holes', 'hard-state-fits-log', 'acknowledged-on-quorum')
    note(dead ? 'both exited' : 'they kept running')
    await checkClients(t)
  },
)
