// The network between nodes is cut, in one direction or both, under a steady load. A majority must know the leader, and
// nothing may be lost.
import {type ClusterState, HISTORY_CHECKS, lab, type NodeHandle, type Ordered, type Undoable} from 'chronik/lab'

const LEADS_ON = 'a leader of this engine does not step down for want of a quorum, and Raft does not demand it'

/** Has a node reported after this order that it leads? Nodes that were cut off do not count. */
function electedAfter(order: Ordered, cutOff: readonly number[]) {
  return (s: ClusterState) =>
    s.changes.find(
      c => c.group === s.snapshot.group && c.role === 'leader' && c.atMs > order.atMs && !cutOff.includes(c.node),
    )
}

/** Does this node report that it no longer leads? It may have been so before it was cut off. */
function steppedDown(node: number) {
  return (s: ClusterState) => {
    const last = s.changes.findLast(c => c.group === s.snapshot.group && c.node === node)
    return last?.role === 'leader' ? undefined : last
  }
}

export default lab(
  {
    name: 'network',
    steps: 6,
    goesOn: true,
    withinMs: 600_000,
    cluster: {nodesMin: 3},
    proves: 'Partitions lose no acknowledged write, leave one leader a term, and are over soon after they are healed.',
  },
  async ({cluster, load, check, step, note, time}) => {
    /**
     * After a cut, and after healing, how long it may take until a leader serves and writes are acknowledged on every
     * partition.
     */
    const within = {withinMs: cluster.patienceMs}
    await load.start({acks: cluster.acks, crowd: true})
    await load.acknowledged(60, {withinMs: 10_000, what: 'before any fault'})

    /** Heals the cut: the node that was cut off follows again, and writes continue everywhere. */
    const healed = async (cut: Undoable, nodes: readonly NodeHandle[]): Promise<void> => {
      const over = await cut.undo()
      await load.acknowledged(60, {...within, what: 'after healing'})
      for (const node of nodes) await cluster.until(node.caughtUp, within)
      note(`reached again after ${Math.round(over.doneAtMs - over.atMs)} ms`)
    }

    /**
     * Cuts off the leader in one of several ways: it must step down, and another node must lead, although the old
     * leader is alive.
     */
    const leaderCut = async (
      name: string,
      cutOff: (leader: NodeHandle) => Promise<Undoable>,
      writes = !cluster.cutOffNodesMislead,
    ): Promise<void> => {
      const old = await cluster.leader()
      const cut = await cutOff(old)
      const elected = await cluster.seen(electedAfter(cut, [old.id]), within)
      const gaveUp = cluster.checksQuorum ? await cluster.seen(steppedDown(old.id), within) : undefined
      if (writes) await load.acknowledged(60, {...within, what: `beside n${old.id}`})
      if (!cluster.checksQuorum) check.notApplicable('the one that is cut off leads no more', LEADS_ON)
      else
        check.that('the one that is cut off leads no more', gaveUp !== undefined, {
          expected: `n${old.id} tells, by itself, that it leads no more, within ${within.withinMs} ms`,
          seen: gaveUp
            ? `n${old.id} ${gaveUp.role} after ${Math.max(0, Math.round(gaveUp.atMs - cut.atMs))} ms`
            : 'it did not',
        })
      await check('leader-elected')
      if (elected) note(`another leads after ${Math.round(elected.atMs - cut.atMs)} ms`)
      time(`${name}Ms`, elected && elected.atMs - cut.atMs)
      await healed(cut, [old])
      await check('fault-happened', 'one-leader-a-term', 'term-never-falls', 'writes-go-on')
    }

    await step('leader cut off, clients reach it', () => leaderCut('isolated', leader => leader.isolate()))

    // The others get its heartbeats, so they elect nobody until it steps down.
    await step('leader hears nobody', async () => {
      if (cluster.checksQuorum) await leaderCut('deaf', leader => leader.isolate({oneWay: 'in'}))
      else check.notApplicable('a leader that hears nobody makes way', LEADS_ON)
    })

    await step('nobody hears the leader', () => leaderCut('mute', leader => leader.isolate({oneWay: 'out'})))

    // A client that was talking to it waits for answers that never come, for as long as it wants to. So writes are only
    // counted after healing.
    await step('clients cut off with it', async () => {
      const why = cluster.cannot['client-links']
      if (why) check.notApplicable('clients are cut off', why)
      else await leaderCut('alone', leader => leader.isolate({clients: true}), false)
    })

    await step('each alone: no leader, then one', async () => {
      const cut = await cluster.partition(cluster.nodes.map(n => [n.id]))
      if (cluster.checksQuorum) {
        const led = await cluster.seen(s => s.readings.length === cluster.nodes.length && nobodyLeads(s), within)
        check.that('nobody leads without a quorum', led !== undefined, {
          expected: `within ${within.withinMs} ms no node serves as leader of the metadata`,
          seen: led ? 'nobody leads' : 'somebody leads',
        })
      } else {
        // So that the cut lasts as long as an election timeout.
        await cluster.seen(s => s.changes.some(c => c.role === 'candidate' && c.atMs > cut.atMs), within)
        check.notApplicable('nobody leads without a quorum', LEADS_ON)
      }
      await healed(cut, cluster.nodes)
      await cluster.topics()
      await check(
        'fault-happened',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        'writes-go-on',
        'same-topics',
      )
    })

    await step({title: 'every acknowledged write', needsLeader: false}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.crowdChecks)
      note(history.summary)
    })
  },
)

function nobodyLeads(s: ClusterState): boolean {
  return s.readings.every(r => r.live?.groups.find(g => g.group === s.snapshot.group)?.serving !== true)
}
