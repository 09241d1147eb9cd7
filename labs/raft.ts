// Elections of every kind under a steady load: leaders are killed, paused, and killed at the moment of their election.
// All disks are then compared, rapid faults change the leader many times while the logs differ, and the power fails.
import {
  type ClusterState,
  DISK_CHECKS,
  expectCaughtUp,
  HISTORY_CHECKS,
  type LabContext,
  type LoadSpec,
  lab,
  type RapidResult,
} from 'chronik/lab'
import {losePowerUnderLoad} from './parts/power-loss.ts'

/** Without `--leader-changes`. A program with short timeouts gets dozens of leader changes in that time. */
const RAPID_FAULTS = {leaderChanges: 5, atLeastMs: 8_000}
/** Rapid faults add requests of their own, so this load only has to show that the cluster recovers. */
const LIGHT_LOAD: LoadSpec = {acks: 'all', partitions: 1, rate: 20, workloads: ['kv']}

/** Has a node reported after this moment that it is a candidate or leads? */
function campaigns(sinceMs: number, not: number) {
  return (s: ClusterState) =>
    s.changes.find(
      c =>
        c.group === s.snapshot.group &&
        c.node !== not &&
        c.atMs > sinceMs &&
        (c.role === 'candidate' || c.role === 'leader'),
    )
}

/** The leader of the highest term, if that is another node. It may have been elected before this one was paused. */
function leadsInsteadOf(node: number) {
  return (s: ClusterState) => {
    const leaders = s.changes.filter(c => c.group === s.snapshot.group && c.role === 'leader')
    const newest = leaders.reduce((a, b) => (b.term > a.term ? b : a), leaders[0])
    return newest?.node === node ? undefined : newest
  }
}

/** One election at a time, each followed by a recovery. */
async function singleElections({cluster, load, check, step, note}: LabContext): Promise<void> {
  const within = {withinMs: cluster.failoverTimeoutMs}

  await step({title: 'three leaders killed in turn', needs: ['raft-state']}, async () => {
    const terms: number[] = []
    for (let n = 0; n < 3; n++) {
      const old = await cluster.leader()
      await old.kill()
      await load.acknowledged(20, {...within, what: `under leader ${n + 2}`})
      await old.disk()
      await old.start()
      await expectCaughtUp({cluster}, {nodes: [old]})
      terms.push(cluster.snapshot().leaderTerm)
    }
    await check(
      'fault-happened',
      'leader-elected',
      'writes-resume',
      'rejoined-and-caught-up',
      'one-leader-per-term',
      'term-monotonic',
      'vote-kept',
      'commit-monotonic',
      'same-state',
      'leader-has-committed',
      'one-vote-per-term',
      'hard-state-recovered',
      'entries-recovered',
    )
    note(`terms ${terms.join(' ')}`)
  })

  await step({title: 'leader paused, replaced, resumed', needs: ['raft-state']}, async () => {
    const old = await cluster.leader()
    await old.pause()
    const deposed = await cluster.seen(leadsInsteadOf(old.id), within)
    await old.resume()
    await expectCaughtUp({cluster}, {nodes: [old]})
    await load.acknowledged(40, {...within, what: 'after it resumed'})
    check.that('a new leader is elected during the pause', deposed !== undefined, {
      harm: 'timeout',
      expected: `a leader in a higher term within ${cluster.failoverTimeoutMs / 1_000} s`,
      seen: deposed ? `n${deposed.node} leads term ${deposed.term}` : 'none',
    })
    await check(
      'fault-happened',
      'writes-resume',
      'one-leader-per-term',
      'term-monotonic',
      'vote-kept',
      'commit-monotonic',
      'same-state',
      'leader-has-committed',
    )
  })

  await step({title: 'leader killed, then the first candidate', needs: ['raft-state']}, async () => {
    const first = await cluster.leader()
    const killed = await cluster.act({do: 'kill', who: {nodes: [first.id]}, timeoutMs: 0})
    const second = await cluster.seen(campaigns(killed.atMs, first.id), within)
    if (second) await cluster.act({do: 'kill', who: {nodes: [second.node]}, timeoutMs: 0})
    const dead = [first.id, ...(second ? [second.node] : [])]
    for (const id of dead) await cluster.node(id).disk()
    await cluster.start({nodes: dead})
    await expectCaughtUp({cluster})
    await load.acknowledged(40, {...within, what: 'after both restarted'})
    await check(
      'fault-happened',
      'leader-elected',
      'writes-resume',
      'one-leader-per-term',
      'term-monotonic',
      'vote-kept',
      'commit-monotonic',
      'leader-has-committed',
      'one-vote-per-term',
      'hard-state-recovered',
      'entries-recovered',
    )
    note(`n${first.id} killed${second ? `, then n${second.node} as ${second.role} in term ${second.term}` : ''}`)
  })

  await step({title: 'all nodes killed, logs compared', needs: ['raft-state']}, async () => {
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check('fault-happened', ...DISK_CHECKS)
    await cluster.start({role: 'all'})
    await expectCaughtUp({cluster})
    await load.acknowledged(40, {...within, what: 'after the full restart'})
    await check(
      'hard-state-recovered',
      'entries-recovered',
      'leader-elected',
      'writes-resume',
      'one-leader-per-term',
      'term-monotonic',
      'vote-kept',
      'commit-monotonic',
      'same-state',
      'leader-has-committed',
      'no-unexpected-exit',
    )
  })
}

export default lab(
  {
    name: 'raft',
    phase: 2,
    needs: ['acks-all', 'failover'],
    typicalMs: 20_000,
    withinMs: 600_000,
    claims: ['power-loss', 'raft-rules', 'replicas', 'recovery'],
    cluster: {nodesMin: 3, tracesLogs: true, testsFsync: true},
    proves:
      'Each term has at most one leader, logs match, elections lose no committed entry, and terms and votes are durable.',
  },
  async context => {
    const {cluster, load, check, step, note, leaderChanges, rapidFaults} = context
    const isOnlyRapid = leaderChanges !== undefined
    // Without them, nothing would be tested but the load.
    if (!cluster.has('links') && (isOnlyRapid || !cluster.has('raft-state')))
      return step({title: 'rapid faults', needs: ['links']}, async () => undefined)
    await load.start(isOnlyRapid ? LIGHT_LOAD : {acks: 'all', background: true})
    await load.acknowledged(isOnlyRapid ? 3 : 60, {withinMs: 2 * cluster.failoverTimeoutMs, what: 'before any fault'})

    if (!isOnlyRapid) await singleElections(context)

    let rapid: Pick<RapidResult, 'acceptsWrites' | 'isHealthy'> = {acceptsWrites: true, isHealthy: true}
    await step({id: 'rapid-faults', title: 'rapid faults', needs: ['links']}, async () => {
      rapid = await rapidFaults({...(isOnlyRapid ? {leaderChanges} : RAPID_FAULTS), patterns: 'all'})
    })
    if (!rapid.acceptsWrites) return
    // After a failure, a power loss would only show its consequences.
    if (rapid.isHealthy)
      await step({id: 'power-loss', title: 'power loss on all nodes', needs: ['power-loss']}, () =>
        losePowerUnderLoad(context),
      )

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)
