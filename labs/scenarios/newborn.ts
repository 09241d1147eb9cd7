// All nodes are killed when a topic is newer than their last metadata snapshot. What was written to it must survive the
// restart.
import {checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}
const INTERVAL = 16

export default lab(
  {
    name: 'newborn',
    proves: 'A starting node keeps the log of a topic that is not yet in its metadata.',
    cluster: {nodesMin: 3, settings: {'snapshot.interval.entries': INTERVAL}},
  },
  async t => {
    const {cluster, load, topics, check, note, seed} = t
    // Creates and deletes topics until every node has taken a snapshot, so that the next one is far away.
    let firsts: number[] | undefined
    for (let n = 0; n < 4 * INTERVAL && !firsts; n++) {
      const name = `scenario-${seed.toString(36)}-${n}`
      await topics.create(name, cluster.nodes[n % cluster.nodes.length], {partitions: 1})
      await topics.remove(name, cluster.nodes[(n + 1) % cluster.nodes.length])
      firsts = await cluster.seen(
        s => {
          const all = cluster.nodes.map(node => s.of(node.id)?.firstIndex ?? 0)
          return all.every(first => first > 1) && all
        },
        {withinMs: 0},
      )
    }
    await startWithBackground(t, {acks: 'all', partitions: 1, rate: 300})
    await load.acknowledged(10, {...WITHIN, what: 'before any fault'})
    const now = await cluster.until(s => cluster.nodes.map(n => s.of(n.id)?.firstIndex ?? 0), WITHIN)
    await cluster.kill({role: 'all'})
    await cluster.start({role: 'all'})
    await expectCaughtUp({cluster})
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check('fault-happened', 'acknowledged-on-quorum')
    note(`first indexes ${firsts?.join(' ') ?? '?'} before the topic was created, ${now.join(' ')} after`)
    await checkClients(t)
  },
)
