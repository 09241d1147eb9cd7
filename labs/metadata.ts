// Topics are created and deleted through every node: with nodes down, during an election, and before all nodes restart.
// Every node has to end with the same topics. The administration workload changes settings and consumers, too.
import {
  type Action,
  type ClusterState,
  type CompletedAction,
  expectCaughtUp,
  HISTORY_CHECKS,
  lab,
  type NodeHandle,
  type PushedChange,
  type WorkloadName,
} from 'chronik/lab'

/** How many records a topic gets before it is deleted. */
const RECORDS = 20
/** The delay of one node's links: long enough to query it meanwhile, but too short for it to miss its leader. */
const LATE_MS = 60
const LATE_TRIES = 4
/** An absence of this share of the failover timeout is shorter than a broker's election and session timeouts. */
const SHORT_ABSENCE = 0.05
const RAFT_CHECKS = ['fault-happened', 'one-leader-per-term', 'term-monotonic', 'commit-monotonic'] as const

export default lab(
  {
    name: 'metadata',
    phase: 6,
    needs: ['acks-all', 'topic-deletion'],
    typicalMs: 15_000,
    withinMs: 1_200_000,
    cluster: {nodesMin: 3, settings: {'snapshot.interval.entries': 400}},
    claims: ['kill'],
    proves: 'All nodes agree on the topics after crashes, elections and restarts, and membership changes lose nothing.',
  },
  async ({cluster, load, logs, topics, check, step, note, now, seed}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    /** In wall time, as the broker's timers are. */
    const wait = (ms: number) => {
      const untilMs = Date.now() + ms
      return cluster.seen(() => Date.now() >= untilMs, {withinMs: 2 * ms})
    }
    const slowly = {withinMs: 2 * cluster.failoverTimeoutMs}
    /** Without `reconfiguration`, the members of partitions change instead of the nodes, which `replication` changes. */
    const movesReplicas = !cluster.has('reconfiguration') && cluster.has('membership')
    let made = 0
    const fresh = (): string => `verify-${seed.toString(36)}-${++made}`
    const living = new Set<string>()

    const create = async (through: NodeHandle, partitions = 1): Promise<string> => {
      const name = fresh()
      if (await topics.create(name, through, {partitions})) living.add(name)
      return name
    }
    const remove = async (name: string, through: NodeHandle): Promise<void> => {
      if (await topics.remove(name, through)) living.delete(name)
    }
    /** Undefined: the brokers rejected it, which a healthy cluster has no reason to do. */
    const change = async (action: Action): Promise<CompletedAction | undefined> => {
      try {
        return await cluster.act(action)
      } catch (error) {
        const {code, message, reason} = error as Error & {code?: string; reason?: string}
        if (code !== 'CHRONIK_MEMBERS' || reason !== 'refused') throw error
        check.that('the membership change is accepted', false, {expected: `${action.do} succeeds`, seen: message})
        return undefined
      }
    }
    /** Where a recreated partition ends: on each replica if they report it, otherwise with `stale` as its leader. */
    const endsOf = async (name: string, stale: NodeHandle): Promise<number[] | undefined> => {
      if (cluster.has('partition-raft')) {
        const ends = ({readings}: ClusterState) =>
          readings.flatMap(r => r.live?.partitions.filter(p => p.topic === name && p.leader > 0) ?? [])
        const served = await cluster.seen(s => ends(s).length === ends(s)[0]?.replicas.length && ends(s), within)
        return served?.map(p => p.highWatermark ?? -1)
      }
      if (await logs.transferLeadership(`${name}/0`, stale.id, within)) note(`n${stale.id} leads the new topic`)
      const end = await topics.write(name, {...within, records: 1})
      return end === undefined ? undefined : [end]
    }
    const checkEmpty = async (
      name: string,
      stale: NodeHandle,
      o: {filled: boolean; isAnew: boolean},
    ): Promise<void> => {
      const ends = await endsOf(name, stale)
      check.that(
        'the new topic has no records of the deleted one',
        // A topic that never had records cannot leave any behind.
        ends?.every(end => end === 0) ? o.filled || undefined : o.isAnew ? false : undefined,
        {
          expected: `${name}/0 has a leader and is empty, although the deleted topic had records`,
          seen: [
            ends ? `high watermarks ${ends.join(' ')}` : 'not served by all replicas',
            ...(o.filled ? [] : ['the deleted topic was not written in time']),
            ...(o.isAnew ? [] : ['the creation was not acknowledged']),
          ].join('; '),
        },
      )
    }
    const acknowledgement = (method: string, run = async (): Promise<unknown> => undefined): Promise<boolean> =>
      load.afterCall(`administration.${method}`, run, slowly)
    const changes = async (...methods: string[]): Promise<void> => {
      const made = await Promise.all(methods.map(method => acknowledgement(method)))
      check.that(`changes are acknowledged: ${methods.join(', ')}`, made.every(Boolean) || undefined)
    }
    const allCaughtUp = () => expectCaughtUp({cluster})
    /** Checks the workloads after the faults, because a later restart might repair what they broke. */
    const workloadStep = (title: string, workload: WorkloadName, faults: () => Promise<unknown>): Promise<void> =>
      step({title, needs: [workload, 'failover']}, async () => {
        if (!cluster.isTemporary) {
          check.notApplicable('changes reach every node', 'this suite runs a workload only on a scratch cluster')
          return
        }
        await faults()
        await allCaughtUp()
        await load.readWorkloads()
        check.workloads()
        await check(...RAFT_CHECKS)
      })
    const workloads: WorkloadName[] = movesReplicas ? ['administration', 'membership'] : ['administration']
    // The step that checks the load does not apply to an existing cluster.
    if (cluster.isTemporary) await load.start({acks: cluster.acks, rate: 150, background: true, workloads})

    await step({title: 'topics created and deleted through each node', needs: ['delete-topics']}, async () => {
      const names: string[] = []
      for (const node of cluster.brokers) for (const partitions of [1, 3]) names.push(await create(node, partitions))
      for (const [i, node] of cluster.brokers.entries())
        await remove(names[2 * ((i + 1) % cluster.brokers.length)], node)
      await cluster.topics()
      await check('same-topics', 'topics-as-requested', 'same-state')
      note(`${living.size} topics`)
    })

    await step({title: 'topics changed while a node is down', needs: ['delete-topics']}, async () => {
      const [kept = await create(cluster.brokers[0])] = living
      const away = await cluster.follower()
      await away.kill()
      const others = cluster.brokers.filter(n => n.id !== away.id)
      for (const node of others) await create(node, 2)
      await remove(kept, others[0])
      await away.disk()
      await away.start()
      await expectCaughtUp({cluster}, {nodes: [away]})
      await cluster.topics()
      await check(
        'fault-happened',
        'same-topics',
        'topics-as-requested',
        'rejoined-and-caught-up',
        'hard-state-recovered',
        'entries-recovered',
        'same-state',
      )
    })

    await step({title: 'topic recreated while a node is isolated', needs: ['delete-topics', 'links']}, async () => {
      const [through, ...more] = cluster.brokers
      const name = await create(through)
      const group = `${name}/0`
      // The node that is cut off then has the log of the deleted topic, with later terms than the new topic has.
      for (let n = 0; n < 2; n++) {
        const old = await cluster.leader(group)
        await old.kill()
        await cluster.leader(group, [old])
        await old.disk()
        await old.start()
        await expectCaughtUp({cluster}, {nodes: [old]})
      }
      const filled = cluster.has('delete-records')
        ? await topics.writeAndTrim(name, {records: RECORDS})
        : (await topics.write(name, {...within, records: RECORDS})) !== undefined
      const leader = await cluster.leader()
      const [away] = (await cluster.replicas(group)).filter(n => n !== leader)
      const others = [through, ...more].filter(n => n !== away)
      const cut = await away.isolate()
      await remove(name, others[0])
      // Only a successful creation shows that the old topic is gone: on a busy machine its deletion may have timed out.
      const isAnew = await topics.create(name, others[1])
      if (isAnew) living.add(name)
      await cut.undo()
      await expectCaughtUp({cluster}, {nodes: [away]})
      await cluster.topics()
      await checkEmpty(name, away, {filled, isAnew})
      await check(
        'fault-happened',
        'same-topics',
        'topics-as-requested',
        'one-leader-per-term',
        'term-monotonic',
        'commit-monotonic',
        'same-state',
        'hard-state-recovered',
        'entries-recovered',
      )
    })

    await step({title: 'topics listed by a lagging node', needs: ['delete-topics', 'links']}, async () => {
      const leader = await cluster.leader()
      const late = await cluster.follower()
      const others = cluster.nodes.filter(n => n.id !== late.id)
      const through = cluster.brokers.includes(leader) ? leader : others[0]
      const slow = await Promise.all(others.map(n => cluster.link(n.id, late.id, {latencyMs: LATE_MS})))
      await expectCaughtUp({cluster}, {nodes: [late]})
      const responses: Array<{name: string; fresh: boolean}> = []
      for (let n = 0; n < LATE_TRIES; n++) {
        const fromMs = now()
        const name = await create(through)
        const born = living.has(name) ? await topics.listedBy(late, name) : undefined
        await remove(name, through)
        const gone = living.has(name) ? undefined : await topics.listedBy(late, name)
        // A node without a leader may respond with stale metadata.
        const led = await cluster.seen(
          s =>
            s.of(late.id)?.leader === leader.id &&
            !s.changes.some(c => c.group === s.snapshot.group && strayed(c, late, leader, fromMs)),
          {withinMs: 500},
        )
        if (led && born !== undefined && gone !== undefined) responses.push({name, fresh: born && !gone})
      }
      for (const link of slow) await link.undo()
      const stale = responses.filter(a => !a.fresh).map(a => a.name)
      // Otherwise a broker promises only that the node catches up, which is checked below.
      if (!cluster.differsFromKafka.includes('linearizable-metadata'))
        note(`${stale.length} of ${responses.length} listings stale at first (permitted)`)
      else
        check.that(
          'a lagging node lists every acknowledged change',
          responses.length > 0 ? stale.length === 0 : undefined,
          {
            expected: `n${late.id} reflects each creation and deletion as soon as n${leader.id} has acknowledged it`,
            seen:
              responses.length === 0
                ? `no response while it followed n${leader.id}`
                : `${responses.length} of ${LATE_TRIES} attempts usable, ${stale.length} stale${stale.map(name => ` ${name}`).join('')}`,
          },
        )
      await cluster.topics()
      await check('same-topics', 'topics-as-requested', 'same-state')
    })

    await step({title: 'topics created during an election', needs: ['delete-topics', 'failover']}, async () => {
      const old = await cluster.leader()
      const others = cluster.brokers.filter(n => n.id !== old.id)
      // It is killed as soon as it has acknowledged a topic, which the others must then know.
      await create(cluster.brokers.includes(old) ? old : others[0])
      const creations = others.map(node => create(node))
      await cluster.act({do: 'kill', who: {nodes: [old.id]}, timeoutMs: 0})
      await Promise.all(creations)
      await Promise.all(others.map(node => create(node)))
      await old.disk()
      await old.start()
      await expectCaughtUp({cluster}, {nodes: [old]})
      await cluster.topics()
      await check(
        'fault-happened',
        'leader-elected',
        'same-topics',
        'topics-as-requested',
        'one-leader-per-term',
        'term-monotonic',
        'commit-monotonic',
        'same-state',
        'hard-state-recovered',
        'entries-recovered',
      )
    })

    await step({title: 'all killed, all restarted', needs: ['delete-topics']}, async () => {
      const [gone] = living
      await create(cluster.brokers[0], 3)
      await remove(gone, cluster.brokers[1 % cluster.brokers.length])
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-valid',
        'payloads-decode',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-per-term',
        'logs-match',
      )
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await cluster.topics()
      await check(
        'same-topics',
        'topics-as-requested',
        'leader-elected',
        'same-state',
        'hard-state-recovered',
        'entries-recovered',
        'term-monotonic',
        'no-unexpected-exit',
      )
      note(`${living.size} topics`)
    })

    const changeNodes = async (): Promise<void> => {
      if (!cluster.isTemporary) {
        check.notApplicable('membership changes under load', 'only a scratch cluster has its membership changed')
        return
      }
      const acknowledged = (what: string) => load.acknowledged(40, {withinMs: 2 * cluster.failoverTimeoutMs, what})
      await acknowledged('before any change')
      const added = await change({do: 'add'})
      if (!added) return
      await acknowledged('with the added node')
      const old = await cluster.leader()
      if (!(await change({do: 'remove', node: old.id}))) return
      await acknowledged('without the old leader')
      const disk = await cluster.follower()
      if (!(await change({do: 'replace', node: disk.id}))) return
      await acknowledged('with the replaced node')
      await expectCaughtUp({cluster})
      // The membership must be on their disks, too.
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await acknowledged('after a restart of the new members')
      await cluster.topics()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'one-vote-per-term',
        'same-members',
        'same-state',
        'writes-resume',
      )
      note(`n${added.did[0].node} added, n${old.id} removed, n${disk.id} replaced`)
    }
    const changeReplicas = async (): Promise<void> => {
      const leader = await cluster.leader()
      const kill = () => cluster.act({do: 'kill', who: {nodes: [leader.id]}, timeoutMs: 0})
      check.that(
        'leader killed after a reassignment',
        (await load.afterCall('membership.assign', kill, slowly)) || undefined,
      )
      await cluster.leader(undefined, [leader])
      await cluster.start()
    }
    if (movesReplicas)
      await workloadStep('replicas added, moved and removed, leader killed', 'membership', changeReplicas)
    else await step({title: 'node added, leader removed, node replaced', needs: ['reconfiguration']}, changeNodes)

    await workloadStep('changes during a short and a long absence', 'administration', async () => {
      const away = await cluster.follower()
      await acknowledgement('delete', () => away.pause())
      await wait(SHORT_ABSENCE * cluster.failoverTimeoutMs)
      await cluster.heal()
      await expectCaughtUp({cluster}, {nodes: [away]})
      await acknowledgement('append')
      await away.kill()
      const absenceMs = cluster.sessionTimeoutMs
      await Promise.all([changes('configure', 'putConsumer', 'delete'), wait(absenceMs)])
      await away.start()
    })

    await workloadStep('metadata snapshots, then all nodes killed', 'administration', async () => {
      // Other brokers take a snapshot when a node stops, starts or becomes the leader. The second builds on the first.
      const isForced = cluster.has('kafka-protocol') && cluster.has('disk-details')
      if (!isForced) await cluster.restart({role: 'all'})
      await changes('configure', 'putConsumer')
      const leader = await cluster.leader()
      if (isForced)
        check.that('the leader takes a snapshot', (await logs.forceSnapshot(leader.id, within)) || undefined)
      else {
        await leader.kill()
        await cluster.leader(undefined, [leader])
      }
      await changes('configure')
      await cluster.kill({role: 'all'})
      await cluster.start({role: 'all'})
    })

    await workloadStep('leader killed right after a change', 'administration', async () => {
      for (const method of ['configure', 'putConsumer', 'delete']) {
        const leader = await cluster.leader()
        const killed = await acknowledgement(method, () =>
          cluster.act({do: 'kill', who: {nodes: [leader.id]}, timeoutMs: 0}),
        )
        check.that(`leader killed after: ${method}`, killed || undefined)
        await cluster.start()
        await allCaughtUp()
      }
    })

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      if (!cluster.isTemporary) {
        check.notApplicable('no acknowledged write is lost', 'this suite runs a workload only on a scratch cluster')
        return
      }
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)

/** After that moment, did this node follow another node than `leader`, or none? */
function strayed(change: PushedChange, node: NodeHandle, leader: NodeHandle, sinceMs: number): boolean {
  return change.node === node.id && change.atMs >= sinceMs && change.leader !== leader.id
}
