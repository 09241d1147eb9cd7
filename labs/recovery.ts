// Nodes are killed and restarted under a steady load: one, the leader, one leader after the other, nodes in the middle
// of an election or a snapshot, and all of them, also while they recover. In the end, every acknowledged write must be
// there, and every transaction as a whole or not at all.
import {
  type CheckName,
  type Cluster,
  type ClusterState,
  type CompletedAction,
  type DiskReading,
  HISTORY_CHECKS,
  lab,
  type NodeHandle,
} from 'chronik/lab'

/** Has a node reported one of these roles after this order? Nodes that it killed do not count. */
function saysAfter(order: CompletedAction, killed: readonly number[], roles: readonly string[]) {
  return (s: ClusterState) =>
    s.changes.find(
      c => c.group === s.snapshot.group && roles.includes(c.role) && c.atMs > order.atMs && !killed.includes(c.node),
    )
}

const electedAfter = (order: CompletedAction, killed: readonly number[]) => saysAfter(order, killed, ['leader'])

/** A check that has evidence only under a condition. */
const onlyIf = (holds: unknown, name: CheckName): CheckName[] => (holds ? [name] : [])

/** The nodes, sorted by how many partitions they lead, most first. */
function byLed(s: ClusterState): number[] {
  const led = new Map(s.snapshot.nodes.map(n => [n.id, 0]))
  for (const r of s.readings)
    for (const g of r.live?.groups ?? []) if (g.role === 'leader') led.set(r.node, (led.get(r.node) ?? 0) + 1)
  return [...led].sort((a, b) => b[1] - a[1]).map(([node]) => node)
}

/** Here a node dies when its snapshot is complete but has no name yet. */
const IN_A_SNAPSHOT = 'snapshot.rename.before'

/** May the load use this topic of the brokers' own? Once it is made, nobody can delete it. */
async function mayUse(cluster: Cluster, topic: string): Promise<boolean> {
  const known = (s: ClusterState): boolean => s.readings.some(r => r.live?.partitions.some(p => p.topic === topic))
  return cluster.isScratch || Boolean(await cluster.seen(known, {withinMs: 0}))
}

/** Why the load has no consumer group; undefined when it has one. */
async function whyNoGroups(cluster: Cluster): Promise<string | undefined> {
  if (!cluster.has('groups')) return cluster.whyNot('groups')
  if (await mayUse(cluster, '__consumer_offsets')) return undefined
  return 'this cluster has had no consumer group yet: the test would leave __consumer_offsets behind'
}

/** Why the load has no transactional producer; undefined when it has one. It commits the offsets of a group, too. */
async function whyNoTransactions(cluster: Cluster): Promise<string | undefined> {
  if (!cluster.has('transactions')) return cluster.whyNot('transactions')
  if (cluster.losesPower && cluster.syncsOnlyWith)
    return `without ${cluster.syncsOnlyWith} this engine may lose any part of a transaction in a power loss`
  if (await mayUse(cluster, '__transaction_state')) return whyNoGroups(cluster)
  return 'this cluster has had no transaction yet: the test would leave __transaction_state behind'
}

/** So that most kills find a transaction open, and transactions cost little. */
const TRANSACTION_OPEN_MS = 250

/** How many entries the metadata log gets while a death is waited for, on any machine. */
const ENTRIES_SOON = 100

/** Why no node can be made to die while it writes a snapshot; undefined when it can. */
function noSnapshots(cluster: Cluster): string | undefined {
  const every = cluster.snapshot().settings['snapshot.interval.entries']
  if (every <= ENTRIES_SOON) return undefined
  return `a snapshot is made every ${every} entries here; cluster up --set snapshot.interval.entries=20`
}

const BOUNCES = 3

/** About thirty on each partition, so that a log that lost its end is noticed. */
const ENOUGH = 90

/** Disks that are so slow that there are always unsynced writes when the power fails. */
const SLOW_MS = 150

/** A cluster that takes longer than this to start is killed one time less. */
const QUICK_START_MS = 2_000

/** How long the records are asked for when a leader has been waited for in vain just before. */
const LAST_TRY_MS = 2_000

export default lab(
  {
    name: 'recovery',
    phase: 4,
    // For the dashboard, which runs this suite.
    steps: 9,
    continueOnFailure: true,
    // A broken cluster lets most waits run out.
    withinMs: 600_000,
    // Frequent snapshots, so that one happens during the run.
    cluster: {settings: {'snapshot.interval.entries': 20}},
    proves: 'Killed nodes recover from their disks, and no acknowledged record is lost.',
  },
  async ({cluster, load, topics, check, step, note, seed, time}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    const noGroups = await whyNoGroups(cluster)
    const noTransactions = await whyNoTransactions(cluster)
    /** A transaction needs three leaders, one after the other: of its state, its records and its offsets. */
    const committedOne = async (): Promise<boolean> =>
      noTransactions === undefined && (await load.committed(1, {withinMs: 3 * cluster.failoverTimeoutMs})) > 0
    // Only the embedded broker reports at once how far its log reaches, and what its state is.
    const inside: CheckName[] = cluster.has('internals') ? ['same-state', 'leader-has-committed'] : []
    const hasFailover = cluster.has('failover')
    // Where the others cannot elect a leader without it, a restarted node need not come back as a follower.
    const rejoined = onlyIf(hasFailover, 'rejoined-and-caught-up')
    /** Whichever node leads by then. */
    const allBack = async (): Promise<void> => {
      const back = await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      const state = cluster.has('replica-state') ? 'caught up' : 'ready'
      check.that(`all nodes are ${state}`, back.every(Boolean), {
        expected: `every node is ${state} within ${cluster.failoverTimeoutMs / 1_000} s`,
        seen: `${state}: ${cluster.nodes.flatMap((n, i) => (back[i] ? [`n${n.id}`] : [])).join(' ') || 'none'}`,
      })
    }
    /** Does not wait for a change of role that cannot be observed. */
    const seenInQuorum: Cluster['seen'] = async (fact, o) =>
      cluster.has('raft-state') ? cluster.seen(fact, o) : undefined
    await load.start({
      acks: cluster.acks,
      groups: noGroups === undefined ? 1 : 0,
      transactions: noTransactions === undefined ? 1 : 0,
      transactionOpenMs: TRANSACTION_OPEN_MS,
      background: true,
    })
    await Promise.all([load.acknowledged(ENOUGH, {withinMs: 10_000, what: 'before any fault'}), committedOne()])

    await step({title: 'follower killed, rejoins', needs: ['broker-failover']}, async () => {
      const follower = await cluster.follower()
      await follower.kill()
      await load.acknowledged(20, {...within, what: 'without the follower'})
      await follower.disk()
      const started = await follower.start()
      const back = await cluster.seen(follower.caughtUp, within)
      await check(
        'fault-happened',
        'writes-go-on',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
      )
      if (back) note(`rejoin ${((back.atMs - started.atMs) / 1_000).toFixed(1)} s`)
      time('rejoinMs', back && back.atMs - started.atMs)
    })

    await step({title: 'leader failover', needs: ['failover']}, async () => {
      const old: NodeHandle = await cluster.leader()
      const killed = await old.kill()
      const elected = await seenInQuorum(electedAfter(killed, [old.id]), {
        // The order has waited for the election already.
        withinMs: Math.max(1_000, cluster.failoverTimeoutMs - (killed.doneAtMs - killed.atMs)),
      })
      const mayServe = elected || !cluster.has('raft-state')
      if (mayServe) await load.acknowledged(20, {...within, what: 'under the new leader'})
      await old.disk()
      await old.start()
      // Without a leader there is nobody to catch up with.
      if (mayServe) await cluster.seen(old.caughtUp, within)
      await check(
        'fault-happened',
        'leader-elected',
        'one-leader-a-term',
        ...onlyIf(mayServe, 'writes-go-on'),
        'hard-state-recovered',
        'entries-recovered',
        ...onlyIf(mayServe, 'rejoined-and-caught-up'),
      )
      const stood = load.stoodMs(killed.atMs)
      if (elected) note(`election ${Math.round(elected.atMs - killed.atMs)} ms`)
      if (stood !== undefined) note(`writes blocked ${Math.round(stood)} ms`)
      time('electionMs', elected && elected.atMs - killed.atMs)
      time('writesStoodMs', stood)
    })

    await step('repeated leader crashes', async () => {
      const bounced: number[] = []
      // A separate controller leads no partition, so a partition's leader crashes in turn with it.
      const groups = cluster.snapshot().controllers ? [undefined, load.group()] : [undefined]
      const bounces = BOUNCES * groups.length
      for (let n = 0; n < bounces; n++) {
        const old = await cluster.leader(groups[n % groups.length])
        await old.kill()
        await old.disk()
        // Does not wait until it has caught up: the next leader dies as soon as there is one.
        await old.start()
        bounced.push(old.id)
        // Otherwise nothing shows that the next crash hits a node that has served writes again.
        if (n < bounces - 1 && !(hasFailover && cluster.has('raft-state')))
          await load.acknowledged(20, {...within, what: `after crash ${n + 1}`})
      }
      await allBack()
      await load.acknowledged(20, {...within, what: 'after the last crash'})
      await check(
        'fault-happened',
        'writes-go-on',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        ...inside,
        'records-sound',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-a-term',
        'hard-state-recovered',
        'entries-recovered',
        ...rejoined,
      )
      note(`n${bounced.join(' n')}`)
    })

    await step('rolling restart', async () => {
      await cluster.act({do: 'restart', who: {role: 'all'}, rolling: true})
      await allBack()
      await load.acknowledged(20, {...within, what: 'after the rolling restart'})
      await check(
        'fault-happened',
        'writes-go-on',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        ...inside,
        ...rejoined,
      )
    })

    await step({title: 'crash during an election', needs: ['failover', 'raft-state']}, async () => {
      const old = await cluster.leader()
      const killed = await cluster.act({do: 'kill', who: {nodes: [old.id]}, patienceMs: 0})
      const stands = await cluster.seen(saysAfter(killed, [old.id], ['candidate', 'leader']), within)
      if (stands) {
        await cluster.act({do: 'kill', who: {nodes: [stands.node]}, patienceMs: 0})
        await cluster.node(stands.node).disk()
        await cluster.start({nodes: [stands.node]})
      }
      check.that('a candidate was killed and restarted', stands ? true : undefined, {
        expected: `a candidate or a new leader within ${cluster.failoverTimeoutMs / 1_000} s after the old leader was killed`,
        seen: stands ? `n${stands.node} as ${stands.role} in term ${stands.term}` : 'none',
      })
      await old.disk()
      await old.start()
      await allBack()
      await load.acknowledged(20, {...within, what: 'after the election'})
      await check(
        'fault-happened',
        'leader-elected',
        'writes-go-on',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        ...inside,
        'one-vote-a-term',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
      )
      if (stands) note(`n${stands.node} as ${stands.role} of term ${stands.term}`)
    })

    await step({title: 'crash during a snapshot', needs: ['failover', 'crash-points']}, async () => {
      const why = noSnapshots(cluster)
      if (why !== undefined) {
        check.notApplicable('a node crashed while writing a snapshot', why)
        return
      }
      const victim = await cluster.follower()
      let over = false
      const dying = victim.dieAt(IN_A_SNAPSHOT, within).finally(() => {
        over = true
      })
      // Entries of the metadata group, through a node that is not killed.
      const [through] = cluster.nodes.filter(n => n.id !== victim.id)
      for (let made = 0; !over; made++) {
        const name = `recovery-${seed.toString(36)}-${made}`
        await topics.create(name, through, {partitions: 1})
        await topics.remove(name, through)
      }
      const death = await dying
      check.that('a node crashed while writing a snapshot', death ? true : undefined, {
        expected: `n${victim.id} crashes at ${IN_A_SNAPSHOT}`,
        seen: death ? (death.lines[0] ?? 'it did') : `not reached within ${cluster.failoverTimeoutMs / 1_000} s`,
      })
      if (!death) return
      await victim.disk()
      await victim.start()
      await cluster.seen(victim.caughtUp, within)
      await load.acknowledged(20, {...within, what: 'after the snapshot'})
      await check(
        'fault-happened',
        'records-sound',
        'log-without-holes',
        'hard-state-fits-log',
        'hard-state-recovered',
        'entries-recovered',
        'writes-go-on',
        'rejoined-and-caught-up',
      )
      note(`n${victim.id} at ${IN_A_SNAPSHOT}`)
    })

    /**
     * Finds followers that claim to have what they have not synced: their disks are slow, the disk of their leader is
     * `fast`, and the power fails.
     */
    const powerLost = async (fast: number): Promise<void> => {
      await cluster.slowDisks({nodes: cluster.nodes.map(n => n.id).filter(id => id !== fast)}, SLOW_MS)
      await load.acknowledged(20, {withinMs: 10_000, what: 'with slow disks'})
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-sound',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-a-term',
        'acknowledged-on-quorum',
      )
      const started = await cluster.start({role: 'all'})
      await cluster.seen(electedAfter(started, []), within)
      await load.acknowledged(20, {withinMs: 10_000, what: 'after the power loss'})
      await allBack()
    }

    /** Where nodes do not report what they recovered, a second copy of each disk shows a term or vote that was lost. */
    const compareWithSecondCopy = async (first: readonly DiskReading[]): Promise<void> => {
      const found = first.filter(disk => disk.groups.some(g => g.hardState))
      check.that('the disk reader finds a HardState', found.length === first.length || undefined, {
        expected: 'on every node',
        seen: `on ${found.length} of ${first.length} nodes`,
      })
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('nothing-taken-back')
      await cluster.start({role: 'all'})
      await allBack()
    }

    let hasNoLeader = false
    let startMs = 0
    const startAll = async (): Promise<CompletedAction> => {
      const started = await cluster.start({role: 'all'})
      startMs = Math.max(...started.did.map(node => node.afterMs ?? 0))
      return started
    }
    await step({id: 'kill-all', title: 'all killed, all restarted', needsLeader: false}, async () => {
      if (cluster.losesPower && cluster.has('disk') && cluster.has('peers'))
        await powerLost((await cluster.until(byLed, within))[0])
      await cluster.kill({role: 'all'})
      const disks = await cluster.disks()
      const started = await startAll()
      // Counted from the start: while the nodes were killed one after the other, the last ones may have elected a
      // leader that died, too.
      const elected = await seenInQuorum(electedAfter(started, []), within)
      const mayServe = elected || !cluster.has('raft-state')
      hasNoLeader = !mayServe
      if (mayServe) {
        await load.acknowledged(20, {...within, what: 'after the full restart'})
        await allBack()
        await cluster.topics()
      }
      const verdicts = await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'records-sound',
        'payloads-decode',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-a-term',
        'acknowledged-on-quorum',
        'leader-elected',
        ...onlyIf(mayServe, 'writes-go-on'),
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        ...onlyIf(mayServe, 'same-topics'),
        'nobody-died-alone',
        ...onlyIf(!cluster.has('disk-entries') || disks.some(d => d.groups.some(g => g.sums)), 'logs-match'),
      )
      if (cluster.isScratch && cluster.has('disk-reader') && !cluster.has('recovered-state'))
        await compareWithSecondCopy(disks)
      const allowed = verdicts.find(v => v.check === 'D7' && v.result === 'not applicable' && !v.lacks)
      if (allowed && !allowed.loss) note(allowed.because)
      if (elected) note(`leader after ${((elected.atMs - started.atMs) / 1_000).toFixed(1)} s`)
      time('restartMs', elected && elected.atMs - started.atMs)
    })

    /** Kills all nodes under load, again as soon as they are up, and again in the middle of their start. */
    const killRepeatedly = async (): Promise<CompletedAction> => {
      const {attached} = cluster.snapshot()
      await cluster.kill({role: 'all'})
      if (attached || startMs < QUICK_START_MS) {
        await startAll()
        await cluster.kill({role: 'all'})
      }
      if (!attached) {
        // A program loads its code first, and reads its logs in the second half of its start.
        const afterStartMs = Math.round(startMs * (0.5 + (seed % 50) / 100))
        await cluster.act({do: 'kill', who: {role: 'all'}, afterStartMs})
        note(`last kill ${afterStartMs} ms into the start`)
      }
      return startAll()
    }

    await step({title: 'all killed during recovery', needs: ['acks-all']}, async () => {
      // The newest entry of the metadata log is the easiest to lose: no later entry says that it is committed.
      const topic = `newest-${seed.toString(36)}`
      await topics.create(topic, cluster.brokers[0])
      const isWritten = (await topics.write(topic, {...within, records: 20, tracked: true})) !== undefined
      const started = await killRepeatedly().catch(async (error: unknown) => {
        // The last step accounts for these records, too.
        await topics.readBack(topic, {withinMs: LAST_TRY_MS})
        throw error
      })
      hasNoLeader = cluster.has('raft-state') && !(await cluster.seen(electedAfter(started, []), within))
      const history = await topics.readBack(topic, hasNoLeader ? {withinMs: LAST_TRY_MS} : within)
      const title = 'a topic created just before the kills keeps its records'
      if (isWritten) check.history(title, history)
      else check.that(title, undefined, {expected: `20 records in ${topic}`, seen: 'they were not acknowledged'})
      if (!hasNoLeader) await load.acknowledged(20, {...within, what: 'after the repeated kills'})
      await check(
        'fault-happened',
        'leader-elected',
        ...onlyIf(!hasNoLeader, 'writes-go-on'),
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        'nobody-died-alone',
      )
    })

    await step({title: 'every acknowledged write', needsLeader: false}, async () => {
      const committed = !hasNoLeader && (await committedOne())
      const history = await load.stop(hasNoLeader ? {withinMs: LAST_TRY_MS} : undefined)
      await check(...HISTORY_CHECKS)
      // A check whose capability is missing reports that itself.
      if (noGroups === undefined || !cluster.has('groups')) await check('group-offsets-kept')
      else check.notApplicable('committed group offsets never regress', noGroups)
      if (noTransactions === undefined) {
        // One stuck client is no evidence against the brokers.
        check.that('transactions commit after the last restart', committed || undefined, {
          expected: 'one more is committed',
          seen: committed ? 'it was' : 'none in time',
        })
      }
      if (noTransactions === undefined || !cluster.has('transactions'))
        await check('nothing-open-is-read', 'transactions-whole', 'no-transaction-hangs')
      else check.notApplicable('transactions are atomic', noTransactions)
      if (history.backgroundChecks.includes('topics-as-ordered')) await check('topics-as-ordered')
      note(history.summary)
    })
  },
)
