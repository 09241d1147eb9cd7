// The network between nodes is cut, in one direction or both, under a steady load. A majority must know the leader, and
// nothing may be lost.
import {
  type Call,
  type ClusterState,
  type CompletedAction,
  electedAfter,
  expectCaughtUp,
  HISTORY_CHECKS,
  lab,
  type NodeHandle,
  type Undoable,
} from 'chronik/lab'
import {briefRate} from './parts/brief.ts'

const LEADS_ON = 'this engine does not promise that a leader without a quorum steps down'
const STEPS_DOWN = 'the isolated leader steps down'
const NO_LEADER = 'no node leads without a quorum'

/** Where elections cannot be observed, a partition lasts this share of the time that one may take. */
const UNOBSERVED_CUT = 0.5
const MAJORITY_PUTS = 5
/** So many writes to a partition may have been acknowledged before a cut, and be counted after it. */
const IN_FLIGHT_MAX = 2

/** Does this node report that it no longer leads? It may have been so before it was cut off. */
function steppedDown(node: number) {
  return (s: ClusterState) => {
    const last = s.changes.findLast(c => c.group === s.snapshot.group && c.node === node)
    return last?.role === 'leader' ? undefined : last
  }
}

/** Do the other nodes report leaders other than this node for all partitions? */
function replacedInMetadata(node: number) {
  return (s: ClusterState) => {
    const partitions = s.readings.flatMap(r => (r.node === node ? [] : (r.live?.partitions ?? [])))
    return partitions.length > 0 && partitions.every(p => p.leader > 0 && p.leader !== node)
  }
}

export default lab(
  {
    name: 'network',
    needs: ['links', 'peers'],
    claims: ['replicas', 'recovery'],
    hasBriefForm: true,
    continueOnFailure: true,
    withinMs: 600_000,
    proves:
      'Network partitions lose no acknowledged write and cause no split brain, and the cluster recovers when they heal.',
  },
  async ({cluster, load, check, step, note, time, isBrief}) => {
    /**
     * After a cut, and after healing, how long it may take until a leader serves and writes are acknowledged on every
     * partition.
     */
    const within = {withinMs: cluster.failoverTimeoutMs}
    const unobserved = {withinMs: UNOBSERVED_CUT * cluster.failoverTimeoutMs}
    const hasRaftState = cluster.has('raft-state')
    const some = isBrief ? 20 : 60
    await load.start({
      acks: cluster.acks,
      rate: briefRate({cluster, isBrief}),
      background: true,
      workloads: cluster.isTemporary ? ['retries', 'queue'] : [],
    })
    await load.acknowledged(some, {withinMs: 10_000, what: 'before any fault'})

    const udpPorts = new Set<string>()
    const noteUdp = (): void => {
      const ports = (cluster.snapshot().faults ?? []).flatMap(({udp = []}) => udp).filter(port => !udpPorts.has(port))
      for (const port of ports) udpPorts.add(port)
      if (ports.length > 0) note(`partitions do not affect UDP on ${ports.join(', ')}`)
    }

    /** Heals the cut: the node that was cut off follows again, and writes continue everywhere. */
    const healed = async (cut: Undoable, nodes: readonly NodeHandle[]): Promise<void> => {
      noteUdp()
      const over = await cut.undo()
      await load.acknowledged(some, {...within, what: 'after healing'})
      await expectCaughtUp({cluster}, {nodes})
      note(`reachable after ${Math.round(over.doneAtMs - over.atMs)} ms`)
    }

    const checkStepsDown = async (old: NodeHandle, cut: CompletedAction): Promise<void> => {
      const change = await cluster.seen(steppedDown(old.id), within)
      check.that(STEPS_DOWN, change !== undefined, {
        harm: 'timeout',
        expected: `n${old.id} reports within ${within.withinMs} ms that it no longer leads`,
        seen: change
          ? `n${old.id} ${change.role} after ${Math.max(0, Math.round(change.atMs - cut.atMs))} ms`
          : 'it did not',
      })
    }

    /** A stale read or a split brain shows only once the majority has moved on. A timeout is no failure. */
    const majorityWrites = async (old: NodeHandle): Promise<void> => {
      const before = load.progress()
      const hasMovedOn = (writes: number, at: number): boolean => writes > before[at] + IN_FLIGHT_MAX
      // A client that waits for the isolated node needs its own timeout to move on.
      const isOver = (): boolean => load.progress()[isBrief ? 'some' : 'every'](hasMovedOn)
      await cluster.seen(isOver, unobserved)
      let puts = 0
      const when = ({node = old.id}: Call): boolean => node !== old.id && ++puts >= MAJORITY_PUTS
      await load.afterCall('kv.put', async () => {}, {...unobserved, when})
    }

    /**
     * Cuts off the leader in one of several ways: it must step down, and another node must lead, although the old
     * leader is alive.
     */
    const leaderCut = async (
      name: string,
      cutOff: (leader: NodeHandle) => Promise<Undoable>,
      writes = !cluster.servesStaleMetadata,
    ): Promise<void> => {
      const old = await cluster.leader()
      const cut = await cutOff(old)
      const elected = hasRaftState ? await cluster.seen(electedAfter(cut, [old.id]), within) : undefined
      if (!hasRaftState) {
        // Clients must write during the partition for a split brain to show in their history.
        if (!isBrief || cluster.has('partition-leaders')) await cluster.seen(replacedInMetadata(old.id), unobserved)
        if (!writes && !isBrief) await load.attempted(60, unobserved)
        note(`n${old.id} isolated`)
      } else if (cluster.checksQuorum) await checkStepsDown(old, cut)
      else check.notApplicable(STEPS_DOWN, LEADS_ON)
      if (writes) await load.acknowledged(some, {...within, what: `without n${old.id}`})
      else if (isBrief || !cluster.has('offsets')) await majorityWrites(old)
      await check('leader-elected')
      if (elected) note(`new leader after ${Math.round(elected.atMs - cut.atMs)} ms`)
      time(`${name}Ms`, elected && elected.atMs - cut.atMs)
      await healed(cut, [old])
      await check('fault-happened', 'one-leader-per-term', 'term-monotonic', 'writes-resume')
    }

    const isolateEveryNode = (): Promise<void> =>
      step('every node isolated', async () => {
        const cut = await cluster.partition(cluster.nodes.map(n => [n.id]))
        if (!hasRaftState) await cluster.seen(() => false, unobserved)
        else if (cluster.controllers.length === 1) {
          await cluster.seen(() => false, unobserved)
          check.notApplicable(NO_LEADER, 'a single controller is a quorum by itself')
        } else if (cluster.checksQuorum) {
          const led = await cluster.seen(s => s.readings.length === cluster.nodes.length && hasNoLeader(s), within)
          check.that(NO_LEADER, led !== undefined, {
            harm: 'timeout',
            expected: `within ${within.withinMs} ms no node serves as leader of the metadata`,
            seen: led ? 'no leader' : 'a node still leads',
          })
        } else {
          // So that the cut lasts as long as an election timeout.
          await cluster.seen(s => s.changes.some(c => c.role.endsWith('candidate') && c.atMs > cut.atMs), within)
          check.notApplicable(NO_LEADER, LEADS_ON)
        }
        await healed(cut, cluster.nodes)
        await cluster.topics()
        // A single controller keeps its quorum, so there is no change of Raft state to check.
        const raft =
          cluster.controllers.length === 1
            ? []
            : (['one-leader-per-term', 'term-monotonic', 'commit-monotonic'] as const)
        await check('fault-happened', ...raft, 'writes-resume', 'same-topics')
      })

    const finalRead = (): Promise<void> =>
      step({title: 'every acknowledged write', needsLeader: false, isFinalRead: true}, async () => {
        const history = await load.stop()
        await check(...HISTORY_CHECKS, ...history.backgroundChecks)
        check.workloads()
        note(history.summary)
      })

    await step(
      {title: 'leader isolated from peers', titleIfGuessed: 'a node isolated from peers', needs: ['failover']},
      () => leaderCut('isolated', leader => leader.isolate()),
    )

    if (isBrief) {
      if (!cluster.has('failover')) await isolateEveryNode()
      return finalRead()
    }

    // The others receive its heartbeats, so they hold no election until it steps down.
    await step(
      {title: 'leader cannot receive', titleIfGuessed: 'a node cannot receive', needs: ['failover']},
      async () => {
        const blockInbound = (leader: NodeHandle): Promise<Undoable> => leader.isolate({oneWay: 'in'})
        if (cluster.checksQuorum) await leaderCut('deaf', blockInbound)
        else if (!hasRaftState) await leaderCut('deaf', blockInbound, false)
        else check.notApplicable(STEPS_DOWN, LEADS_ON)
      },
    )

    await step({title: 'leader cannot send', titleIfGuessed: 'a node cannot send', needs: ['failover']}, () =>
      leaderCut('mute', leader => leader.isolate({oneWay: 'out'})),
    )

    // A client that was connected to it waits for responses until its own timeout, so writes are counted only after
    // healing.
    await step(
      {title: 'leader fully isolated', titleIfGuessed: 'a node fully isolated', needs: ['failover', 'client-links']},
      () => leaderCut('alone', leader => leader.isolate({clients: true}), false),
    )

    // Raft permits a returning voter to force an election, so that is reported and does not fail.
    await step({title: 'follower isolated, returns', needs: ['failover', 'per-node-state']}, async () => {
      const leader = await cluster.leader()
      const followers = cluster.controllers.filter(node => node !== leader)
      // The other steps miss the queues that a follower leads.
      const away = followers.find(node => load.leaders().includes(node.id)) ?? followers[0]
      const cut = await away.isolate()
      await cluster.seen(s => s.of(away.id)?.role.endsWith('candidate'), unobserved)
      const terms = await cluster.seen(s => [s.of(leader.id)?.term ?? Infinity, s.of(away.id)?.term ?? 0], within)
      await healed(cut, [away])
      if (terms && terms[1] > terms[0])
        note(`no pre-vote: n${away.id} returned with term ${terms[1]} and deposed the leader of term ${terms[0]}`)
      await check('fault-happened', 'one-leader-per-term', 'term-monotonic', 'writes-resume')
    })

    await isolateEveryNode()

    // The steps above isolate the metadata leader, which need not lead any partition.
    if (load.workloads().includes('retries'))
      await step(
        {id: 'retries', title: 'partition leader isolated', needs: ['broker-failover', 'partition-leaders']},
        async () => {
          let group = load.group()
          await load.afterCall(
            'retries.publish',
            async ({request}) => {
              group = `${(request as {topic: string}).topic}/0`
            },
            within,
          )
          const old = await cluster.leader(group)
          const cut = await old.isolate()
          note(`n${old.id} replaced by n${(await cluster.leader(group, [old])).id}`)
          await healed(cut, [old])
          await check('fault-happened', 'writes-resume')
        },
      )

    await finalRead()
  },
)

function hasNoLeader(s: ClusterState): boolean {
  return s.readings.every(r => r.live?.groups.find(g => g.group === s.snapshot.group)?.serving !== true)
}
