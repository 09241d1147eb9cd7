// The leader's disk is full: it has to hand its partition over, and must still be able to vote. Then the disks of two
// of three replicas are full for a while: what could not be written must not count as written.
import {checkClients, lab, type NodeHandle, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}
/** Free space for two sectors: the next batches fit only in part, or not at all. */
const FREE_BYTES = 1_024
const WRITES_A_SECOND = 200

export default lab(
  {
    name: 'full-for-a-while',
    proves: 'A log on a full disk stays intact, and writes resume when space is available.',
    cluster: {nodesMin: 3},
  },
  async t => {
    const {cluster, load, check} = t
    /** Asserts that another node becomes the partition's leader, and returns that node. */
    const successorOf = async (old: NodeHandle, title: string): Promise<NodeHandle | undefined> => {
      const next = await cluster.seen(
        s => cluster.nodes.find(n => n !== old && s.of(n.id, load.group())?.role === 'leader'),
        WITHIN,
      )
      check.that(title, next !== undefined, {
        harm: 'timeout',
        expected: `a node other than n${old.id} leads within ${WITHIN.withinMs / 1_000} s`,
        seen: next ? `n${next.id} leads` : 'no new leader',
      })
      return next
    }

    await startWithBackground(t, {acks: 'all', partitions: 1, producers: 4, rate: WRITES_A_SECOND})
    // A node reserves space for its votes one second after its first start.
    await load.acknowledged(2 * WRITES_A_SECOND, {withinMs: 3 * WITHIN.withinMs, what: 'before any fault'})
    const first = await cluster.leader(load.group())
    await cluster.act({do: 'disk', who: {nodes: [first.id]}, trouble: {roomBytes: 0}})
    const second = await successorOf(first, 'a leader with a full disk transfers leadership')
    if (second) {
      // No leader can commit now, so the kill does not wait for one that serves.
      await cluster.act({do: 'kill', who: {nodes: [second.id]}, timeoutMs: 0})
      await successorOf(second, 'a replica with a full disk still votes')
      await second.start()
    }
    await cluster.heal()
    await load.acknowledged(20, {...WITHIN, what: 'after the leader had a full disk'})

    const leader = await cluster.leader(load.group())
    const others = (await cluster.replicas(load.group())).filter(n => n !== leader)
    await cluster.act({do: 'disk', who: {nodes: others.map(n => n.id)}, trouble: {roomBytes: FREE_BYTES}})
    await load.attempted(20, WITHIN)
    await cluster.heal()
    await load.acknowledged(20, {...WITHIN, what: 'after space was freed'})
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check(
      'fault-happened',
      'writes-resume',
      'records-valid',
      'log-without-holes',
      'hard-state-fits-log',
      'acknowledged-on-quorum',
    )
    await checkClients(t)
  },
)
