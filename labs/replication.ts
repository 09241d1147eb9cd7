// What an acknowledgement promises: acks=all, 1 and 0 side by side, a leader without followers, a follower that was
// down, nodes that are killed right after an acknowledgement, and faults while nodes and replicas change.
import {type Action, type Call, type ClusterState, expectCaughtUp, HISTORY_CHECKS, lab, type Need} from 'chronik/lab'

/** As a share of the failover timeout: long enough to observe each phase of a copy, and too short for an election. */
const LATENCY = 0.01
/** The workload draws its changes at random, so a particular one may be long in coming. */
const CHANGE_MS = 60_000

export default lab(
  {
    name: 'replication',
    phase: 3,
    needs: ['acks-all'],
    typicalMs: 15_000,
    withinMs: 1_200_000,
    cluster: {nodesMin: 3},
    claims: ['kill', 'replicas', 'recovery'],
    proves:
      'Acknowledged writes reach a quorum, or the leader if the client asks for no more; a minority acknowledges nothing; followers converge on the leader’s log.',
  },
  async ({cluster, load, check, step, note}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    /** In wall time, as the broker's timers are. */
    const wait = (ms: number) => {
      const untilMs = Date.now() + ms
      return cluster.seen(() => Date.now() >= untilMs, {withinMs: 2 * ms})
    }
    // A separate controller holds no records.
    const isCombined = !cluster.snapshot().controllers
    const leaderOfRecords = () => cluster.leader(isCombined ? undefined : load.group())
    const hasAcks = cluster.has('kafka-protocol')
    const absence = () => wait(cluster.sessionTimeoutMs)
    /** Calls `run` as soon as the broker reports that a topic has changed to this many complete replicas. */
    const whenComplete = (replicas: number, run: (group: string) => Promise<unknown>): Promise<boolean> => {
      const groupOf = (call: Call): string => `${(call.request as {topic: string}).topic}/0`
      const others = new Set<string>()
      const when = (call: Call): boolean => {
        if (completeReplicas(call) === replicas) return others.has(groupOf(call))
        others.add(groupOf(call))
        return false
      }
      const withinMs = Math.max(CHANGE_MS, 2 * cluster.failoverTimeoutMs)
      return load.afterCall('membership.describe', call => run(groupOf(call)), {withinMs, when})
    }
    const kill = (id: number) => cluster.act({do: 'kill', who: {nodes: [id]}, timeoutMs: 0})
    /** Checks the membership workload after the faults, because a later change might repair what they broke. */
    const membershipStep = (title: string, needs: Need[], faults: () => Promise<unknown>): Promise<void> =>
      step({title, needs: ['membership', 'broker-failover', ...needs]}, async () => {
        if (!cluster.isTemporary) {
          check.notApplicable('changes of replicas lose nothing', 'replicas are changed only on a scratch cluster')
          return
        }
        await load.addWorkloads(['membership'])
        await faults()
        await cluster.heal()
        await cluster.start()
        await expectCaughtUp({cluster})
        await load.readWorkloads()
        check.workloads()
        await check('fault-happened', 'one-leader-per-term', 'term-monotonic', 'commit-monotonic')
      })
    /** Undefined: it did not complete in time. The checks then show whether anything was lost. */
    const changeNodes = async (action: Action): Promise<number | undefined> => {
      const done = await cluster.act(action).catch((error: Error & {code?: string}) => {
        if (error.code !== 'CHRONIK_TIMEOUT') throw error
        check.that('the membership change completes', undefined, {expected: action.do, seen: error.message})
      })
      return done?.did[0].node
    }
    /** Kills and restarts the node that `receiver` finds while the change is in progress. */
    const changeWithCrash = async (action: Action, receiver: (state: ClusterState) => number | undefined) => {
      let isOver = false
      const crash = async (): Promise<void> => {
        const withinMs = CHANGE_MS + 2 * cluster.failoverTimeoutMs
        const id = await cluster.seen(s => receiver(s) ?? isOver, {withinMs})
        if (isOver) note('no copy was seen in progress')
        if (typeof id !== 'number') return
        await kill(id)
        await cluster.node(id).start()
      }
      const change = changeNodes(action).finally(() => {
        isOver = true
      })
      const [node] = await Promise.all([change, crash()])
      if (node !== undefined) await expectCaughtUp({cluster}, {nodes: [cluster.node(node)]})
      return node
    }
    const nodesStep = (title: string, changes: () => Promise<unknown>): Promise<void> =>
      step({title, needs: ['members', 'broker-failover']}, async () => {
        if (!cluster.isTemporary) {
          check.notApplicable('changes of nodes lose nothing', 'nodes are changed only on a scratch cluster')
          return
        }
        await changes()
        await expectCaughtUp({cluster})
        await load.acknowledged(40, {...within, what: 'with the changed nodes'})
        await cluster.topics()
        await check(
          'fault-happened',
          'writes-resume',
          'rejoined-and-caught-up',
          'same-topics',
          'one-leader-per-term',
          'term-monotonic',
          'commit-monotonic',
          'no-unexpected-exit',
        )
      })
    await load.start({acks: hasAcks ? 'mixed' : 'all', background: true})

    await step(`${hasAcks ? 'acks=all, 1 and 0' : 'writes'}, then all nodes killed`, async () => {
      await load.acknowledged(90, {withinMs: 2 * cluster.failoverTimeoutMs, what: 'before any fault'})
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-valid',
        'log-without-holes',
        'acknowledged-on-quorum',
        'acknowledged-by-leader-on-disk',
        'logs-match',
      )
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await check(
        'writes-resume',
        'hard-state-recovered',
        'entries-recovered',
        'one-leader-per-term',
        'commit-monotonic',
      )
    })

    await step(
      {
        title: 'a leader without followers acknowledges nothing',
        titleIfGuessed: 'a node without its peers acknowledges nothing',
      },
      async () => {
        const leader = await leaderOfRecords()
        const others = cluster.brokers.filter(n => n.id !== leader.id).map(n => n.id)
        await cluster.act({do: 'kill', who: {nodes: others}, timeoutMs: 0})
        const tried = await load.attempted(12, within)
        await cluster.start({nodes: others})
        await expectCaughtUp({cluster}, {nodes: others.map(id => cluster.node(id))})
        await load.acknowledged(40, {...within, what: 'with all nodes again'})
        await check(
          'fault-happened',
          'nothing-without-quorum',
          'writes-resume',
          'one-leader-per-term',
          'commit-monotonic',
        )
        note(`${tried} writes attempted`)
      },
    )

    await step(
      {title: 'follower catches up, then leader killed', titleIfGuessed: 'a node catches up, then another is killed'},
      async () => {
        const away = await cluster.follower()
        await away.kill()
        await load.acknowledged(60, {...within, what: 'without the follower'})
        await away.disk()
        await away.start()
        await expectCaughtUp({cluster}, {nodes: [away]})
        const old = await leaderOfRecords()
        await old.kill()
        await load.acknowledged(40, {...within, what: 'under the new leader'})
        await old.disk()
        await old.start()
        await expectCaughtUp({cluster}, {nodes: [old]})
        await check(
          'fault-happened',
          ...(isCombined ? (['leader-elected'] as const) : []),
          'writes-resume',
          'rejoined-and-caught-up',
          'hard-state-recovered',
          'entries-recovered',
          'one-leader-per-term',
          'commit-monotonic',
        )
      },
    )

    await step('nodes killed right after they acknowledge', async () => {
      if (load.whyNoBackground !== undefined) {
        check.notApplicable('acknowledged operations survive a crash', load.whyNoBackground)
        return
      }
      let isForgotten = false
      for (const type of load.operationTypes) {
        if (isForgotten) break
        const dies = async (id: number): Promise<void> => {
          const node = cluster.node(id)
          await node.kill()
          await node.disk()
          await node.start()
          await expectCaughtUp({cluster}, {nodes: [node]})
          await cluster.topics()
          // Check now, because the client's next request for that topic would hide a lost one.
          const [{result}] = await check('topics-as-requested')
          isForgotten = result === 'fail'
        }
        const died = await load.after(type, dies, {withinMs: 2 * cluster.failoverTimeoutMs})
        check.that(`node killed after it acknowledged: ${type}`, died || undefined)
      }
      await check('fault-happened', 'hard-state-recovered', 'entries-recovered', 'one-leader-per-term', 'same-state')
    })

    // With `reconfiguration`, the metadata suite changes the nodes.
    if (!cluster.has('reconfiguration')) {
      await nodesStep('node added and killed while it catches up, another removed', async () => {
        const old = cluster.nodes.map(n => n.id)
        const isReceiving = (s: ClusterState) =>
          s.readings.find(r => !old.includes(r.node) && (holds(r, load.group()) || !cluster.has('partition-leaders')))
            ?.node
        const added = await changeWithCrash({do: 'add', rebalance: true}, isReceiving)
        if (added === undefined) return
        await load.acknowledged(40, {...within, what: 'with the added node'})
        // A static quorum gains no voter, and cannot lose one.
        const isStatic = isCombined && !cluster.controllers.some(n => n.id === added)
        const leaving = isStatic ? added : (await leaderOfRecords()).id
        if (await changeNodes({do: 'remove', node: leaving})) note(`n${added} added, n${leaving} removed`)
      })

      await nodesStep('leader replaced, and killed while it catches up', async () => {
        const old = await leaderOfRecords()
        const {incarnation} = await old.state()
        const isBack = (s: ClusterState) =>
          s.readings.find(r => r.node === old.id && r.incarnation !== incarnation)?.node
        if (await changeWithCrash({do: 'replace', node: old.id}, isBack)) note(`n${old.id} replaced`)
      })
    }

    await membershipStep(
      'the only complete replica is killed while it is copied',
      ['links', 'partition-leaders'],
      async () => {
        let slowed: {group: string; source: number} | undefined
        await whenComplete(1, async group => {
          const {id: source} = await cluster.leader(group)
          const shape = {latencyMs: LATENCY * cluster.failoverTimeoutMs}
          for (const {id} of cluster.brokers.filter(n => n.id !== source))
            await Promise.all([cluster.link(source, id, shape), cluster.link(id, source, shape)])
          slowed = {group, source}
        })
        check.that('a topic has a single replica', slowed && true)
        if (!slowed) return
        const {group, source} = slowed
        if (!(await cluster.seen(s => isCopying(s, group, source), within))) note('no copy was seen in progress')
        await kill(source)
        await absence()
      },
    )

    await membershipStep(
      'leader killed when a change completes, more changes without it',
      ['partition-leaders'],
      async () => {
        const killed = await whenComplete(3, async group => kill((await cluster.leader(group)).id))
        check.that('a topic grows to three replicas', killed || undefined)
        await absence()
      },
    )

    await step({title: 'every acknowledged write, logs compared', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      await expectCaughtUp({cluster})
      // The hash covers Raft groups only. `logs-match` compares other partitions below.
      if (cluster.has('partition-raft') && cluster.has('disk-records')) {
        const hashes = new Set<string>()
        for (const n of cluster.nodes) hashes.add(await n.logHash())
        check.that('the same committed log on every node', hashes.size === 1, {
          harm: 'divergence',
          expected: 'the same hash on every node',
          seen: hashes.size === 1 ? 'one' : `${hashes.size} different hashes`,
        })
      }
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-valid',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-per-term',
        'acknowledged-on-quorum',
        'logs-match',
        'no-unexpected-exit',
      )
      note(history.summary)
    })
  },
)

/** The number of replicas in a result of `membership.describe`, if all are in sync and no change is in progress. */
function completeReplicas({value}: Call): number | undefined {
  const state = value as {replicas: number[]; inSync: number[]; isChanging: boolean} | null
  return state && !state.isChanging && state.inSync.length === state.replicas.length ? state.replicas.length : undefined
}

/** Is the node a replica of any partition of this group's topic? */
function holds({live, node}: ClusterState['readings'][number], group: string): boolean {
  return live?.partitions.some(p => group.startsWith(`${p.topic}/`) && p.replicas.includes(node)) ?? false
}

/** Has another node become a replica of the partition, without having all its records yet? */
function isCopying(state: ClusterState, group: string, source: number): boolean {
  const reportOf = (id: number) =>
    state.readings.find(r => r.node === id)?.live?.partitions.find(p => `${p.topic}/${p.partition}` === group)
  return state.readings.some(({node}) => {
    const own = reportOf(node)
    // A member of a Raft group begins to copy once it has learned of a commit.
    const raft = state.of(node, group)
    const knowsNoCommit = raft?.commit === 0 && !raft.unreported?.includes('commit')
    if (node === source || !own?.replicas.includes(node) || knowsNoCommit) return false
    return !own.isr.includes(node) || (own.highWatermark === 0 && (reportOf(source)?.highWatermark ?? 0) > 0)
  })
}
