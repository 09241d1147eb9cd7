// Nodes are killed and restarted under a steady load, and lose power if they promise to survive that. In the end, every
// acknowledged write must be there, and every transaction as a whole or not at all.

import {
  type CheckName,
  type Cluster,
  type ClusterState,
  type CompletedAction,
  type DiskReading,
  electedAfter,
  expectCaughtUp,
  HISTORY_CHECKS,
  type LabContext,
  lab,
} from 'chronik/lab'
import {briefRate} from './parts/brief.ts'
import {losePowerUnderLoad} from './parts/power-loss.ts'
import {killLeaderAndCandidate} from './parts/stalled-election.ts'

export default lab(
  {
    name: 'recovery',
    phase: 4,
    // For the dashboard, which runs this suite.
    steps: 10,
    hasBriefForm: true,
    continueOnFailure: true,
    // On a broken cluster, most waits time out.
    withinMs: 600_000,
    claims: ['kill', 'power-loss', 'replicas', 'recovery'],
    // Frequent snapshots, so that one happens during the run.
    cluster: {settings: {'snapshot.interval.entries': 20}, testsFsync: true},
    proves: 'Killed nodes recover from their disks, and no acknowledged record is lost.',
  },
  async context => {
    const {step, isBrief} = context
    const run = await startLoad(context)
    if (!isBrief) await step({title: 'follower killed, rejoins', needs: ['broker-failover']}, () => killFollower(run))
    await step({title: 'leader failover', titleIfGuessed: 'a node killed, writes go on', needs: ['failover']}, () =>
      killLeader(run),
    )
    if (!isBrief) {
      await step({title: 'repeated leader crashes', titleIfGuessed: 'repeated crashes'}, () => killEachNewLeader(run))
      await step('rolling restart', () => restartInTurn(run))
      await step({title: 'crash during an election', needs: ['failover', 'raft-state']}, () => killCandidate(run))
      const filePoint = snapshotFilePoint(run)
      await step(
        {title: 'crash during a snapshot', needs: filePoint ? ['failover'] : ['failover', 'crash-points']},
        () => crashInSnapshot(run, filePoint),
      )
    }
    await step({id: 'kill-all', title: 'all killed, all restarted', needsLeader: false}, () => killAll(run))
    if (!isBrief) await step({title: 'all killed during recovery', needs: ['acks-all']}, () => killAllInRecovery(run))
    await step({id: 'power-loss', title: 'power loss on all nodes', needs: ['power-loss']}, async () => {
      run.hasLeader = await losePowerUnderLoad(run)
    })
    await step({title: 'every acknowledged write', needsLeader: false, isFinalRead: true}, () => checkHistory(run))
  },
)

/** What the steps share. */
interface Run extends LabContext {
  within: {withinMs: number}
  /** Why the load has no consumer group, or no transactions; undefined if it has. */
  noGroups: string | undefined
  noTransactions: string | undefined
  /** False if no leader was elected after the last restart of all nodes. */
  hasLeader: boolean
  /** How long the slowest node took for that restart. */
  startMs: number
  /** The disk of the last leader that was killed. */
  leaderDisk?: DiskReading
}

const TERMS: CheckName[] = ['one-leader-per-term', 'term-monotonic', 'vote-kept', 'commit-monotonic']
const LOGS: CheckName[] = ['records-valid', 'log-without-holes', 'hard-state-fits-log']
const RECOVERED: CheckName[] = ['hard-state-recovered', 'entries-recovered']
/** For the final read, if a wait for a leader has just timed out. */
const LAST_TRY = {withinMs: 2_000}
const SNAPSHOT_POINT = 'snapshot.rename.before'
/** For a snapshot that the load causes. */
const SNAPSHOT_SOON = {withinMs: 5_000}

async function killFollower(run: Run): Promise<void> {
  const {check, cluster, load, note, time} = run
  const leader = await cluster.leader()
  // The other steps may miss the queues that a follower leads.
  const queueLeader = cluster.brokers.find(node => node !== leader && load.leaders().includes(node.id))
  const follower = queueLeader ?? (await cluster.follower())
  await follower.kill()
  await writes(run, 'without the follower')
  await follower.disk()
  const started = await follower.start()
  const backMs = await expectCaughtUp(run, {nodes: [follower]})
  await check('fault-happened', 'writes-resume', ...RECOVERED, 'rejoined-and-caught-up')
  if (backMs) note(`rejoin ${((backMs - started.atMs) / 1_000).toFixed(1)} s`)
  time('rejoinMs', backMs && backMs - started.atMs)
}

async function killLeader(run: Run): Promise<void> {
  const {check, cluster, load, note, time, within} = run
  const old = await cluster.leader()
  const killed = await old.kill()
  const elected = cluster.has('raft-state') ? await cluster.seen(electedAfter(killed, [old.id]), within) : undefined
  const mayServe = elected || !cluster.has('raft-state')
  if (mayServe) await writes(run, 'under the new leader')
  await old.disk()
  await old.start()
  if (mayServe) await expectCaughtUp(run, {nodes: [old]})
  await check('fault-happened', 'leader-elected', 'one-leader-per-term', ...RECOVERED)
  if (mayServe) await check('writes-resume', 'rejoined-and-caught-up')
  const blockedMs = load.unavailableMs(killed.atMs)
  if (elected) note(`election ${Math.round(elected.atMs - killed.atMs)} ms`)
  if (blockedMs !== undefined) note(`writes blocked ${Math.round(blockedMs)} ms`)
  time('electionMs', elected && elected.atMs - killed.atMs)
  time('writesStoodMs', blockedMs)
}

async function killEachNewLeader(run: Run): Promise<void> {
  const {check, cluster, load, note} = run
  // A separate controller leads no partition, so a partition's leader crashes in turn with it.
  const groups = cluster.snapshot().controllers ? [undefined, load.group()] : [undefined]
  const killed: number[] = []
  for (const group of [...groups, ...groups, ...groups]) {
    // Where no election is seen, only writes show that the restarted node serves again.
    if (killed.length > 0 && !(cluster.has('failover') && cluster.has('raft-state')))
      await writes(run, `after crash ${killed.length}`)
    const leader = await cluster.leader(group)
    await leader.kill()
    run.leaderDisk = await leader.disk()
    await leader.start()
    killed.push(leader.id)
  }
  await expectCaughtUp(run)
  await writes(run, 'after the last crash')
  await check('fault-happened', 'writes-resume', ...replicaChecks(cluster), ...LOGS, 'one-vote-per-term', ...RECOVERED)
  note(`n${killed.join(' n')}`)
}

async function restartInTurn(run: Run): Promise<void> {
  await run.cluster.act({do: 'restart', who: {role: 'all'}, rolling: true})
  await expectCaughtUp(run)
  await writes(run, 'after the rolling restart')
  await run.check('fault-happened', 'writes-resume', ...replicaChecks(run.cluster))
}

async function killCandidate(run: Run): Promise<void> {
  const {check, cluster, missed, note, within} = run
  const old = await cluster.leader()
  const candidate = await killLeaderAndCandidate(cluster, old)
  if (candidate) {
    await cluster.node(candidate.node).disk()
    await cluster.node(candidate.node).start()
  }
  const hit = candidate && `n${candidate.node} as ${candidate.role} of term ${candidate.term}`
  if (candidate?.role === 'leader') missed(`it hit ${hit}`)
  else if (hit) note(hit)
  check.that('a candidate or the winner was killed and restarted', candidate ? true : undefined, {
    expected: `a candidate or a new leader within ${within.withinMs / 1_000} s after the old leader was killed`,
    seen: hit ?? 'none',
  })
  await old.disk()
  await old.start()
  await expectCaughtUp(run)
  await writes(run, 'after the election')
  await check('fault-happened', 'leader-elected', 'writes-resume', ...replicaChecks(cluster))
  await check('one-vote-per-term', ...RECOVERED)
}

/**
 * For an engine without named crash points: the moment before a snapshot's file is fsynced or renamed. Undefined unless
 * its file operations are intercepted, and its disk shows that the load causes frequent snapshots.
 */
function snapshotFilePoint({cluster, leaderDisk}: Run): string | undefined {
  const {disk, group, settings} = cluster.snapshot()
  const log = leaderDisk?.groups.find(one => one.group === group)
  if (cluster.has('crash-points') || disk !== 'lossy' || !log?.snapshotFile) return undefined
  const interval = settings['snapshot.interval.entries']
  const isFrequent = log.snapshot.index >= 5 * interval && log.lastIndex - log.snapshot.index <= 3 * interval
  if (!isFrequent || log.snapshotFile === log.hardState?.file) return undefined
  // The numbers in its name, which may be hexadecimal, differ for each snapshot.
  const name = log.snapshotFile.slice(log.snapshotFile.lastIndexOf('/') + 1)
  return `before:fsync,rename:${name.replace(/[\da-f]*\d[\da-f]*/g, '*')}`
}

async function crashInSnapshot(run: Run, filePoint: string | undefined): Promise<void> {
  const {check, cluster, missed, note, seed, topics} = run
  const title = 'a node crashed while writing a snapshot'
  const every = cluster.snapshot().settings['snapshot.interval.entries']
  if (every > 100) {
    const why = `a snapshot is made every ${every} entries here; cluster up --set snapshot.interval.entries=20`
    return void check.notApplicable(title, why)
  }
  const point = filePoint ?? cluster.crashPoints.find(({name}) => name === SNAPSHOT_POINT)?.name
  if (!point) return void check.notApplicable(title, `the engine's \`crashPoints\` have no point ${SNAPSHOT_POINT}`)
  const within = filePoint ? SNAPSHOT_SOON : run.within
  const victim = await cluster.follower()
  const [other] = cluster.nodes.filter(node => node !== victim)
  let isOver = false
  const crashing = victim.crashAt(point, within).finally(() => {
    isOver = true
  })
  // Topic changes fill the metadata log, where the load does not.
  for (let n = 0; !isOver && !filePoint; n++) {
    await topics.create(`recovery-${seed.toString(36)}-${n}`, other, {partitions: 1})
    await topics.remove(`recovery-${seed.toString(36)}-${n}`, other)
  }
  const crash = await crashing
  if (!crash && filePoint) {
    // The point was inferred from one disk, so the engine need not reach it.
    const why = `n${victim.id} did not reach ${point} within ${within.withinMs / 1_000} s`
    missed(why)
    return void check.notApplicable(title, why)
  }
  check.that(title, crash ? true : undefined, {
    expected: `n${victim.id} crashes at ${point}`,
    seen: crash ? (crash.lines[0] ?? 'it did') : `not reached within ${within.withinMs / 1_000} s`,
  })
  if (!crash) return
  await victim.disk()
  await victim.start()
  await expectCaughtUp(run, {nodes: [victim]})
  await writes(run, 'after the snapshot')
  await check('fault-happened', ...LOGS, ...RECOVERED, 'writes-resume', 'rejoined-and-caught-up')
  note(`n${victim.id} at ${point}`)
}

async function killAll(run: Run): Promise<void> {
  const {check, cluster, note, time, within} = run
  await cluster.kill({role: 'all'})
  const disks = await cluster.disks()
  const started = await startAll(run)
  // Counted from the start: the nodes that were killed last may have elected a leader.
  const elected = cluster.has('raft-state') ? await cluster.seen(electedAfter(started), within) : undefined
  run.hasLeader = elected !== undefined || !cluster.has('raft-state')
  if (run.hasLeader) {
    await writes(run, 'after the full restart')
    await expectCaughtUp(run)
    await cluster.topics()
  }
  await check('fault-happened', ...RECOVERED, ...LOGS, 'payloads-decode', 'one-vote-per-term')
  const [onQuorum] = await check('acknowledged-on-quorum', 'leader-elected', ...TERMS, 'no-unexpected-exit')
  if (run.hasLeader) await check('writes-resume', 'same-topics')
  if (!cluster.has('disk-entries') || disks.some(d => d.groups.some(g => g.sums))) await check('logs-match')
  if (!run.isBrief && cluster.isTemporary && cluster.has('disk-reader') && !cluster.has('recovered-state'))
    await compareWithSecondCopy(run, disks)
  if (onQuorum.result === 'not applicable' && !onQuorum.lacks && !onQuorum.loss) note(onQuorum.because)
  if (elected) note(`leader after ${((elected.atMs - started.atMs) / 1_000).toFixed(1)} s`)
  time('restartMs', elected && elected.atMs - started.atMs)
}

async function killAllInRecovery(run: Run): Promise<void> {
  const {check, cluster, seed, topics, within} = run
  // The newest entry of the metadata log is the easiest to lose: no later entry says that it is committed.
  const topic = `newest-${seed.toString(36)}`
  await topics.create(topic, cluster.brokers[0])
  // The kill must come before any periodic flush. Without batches, each record delays it.
  const records = cluster.has('idempotence') ? 20 : 2
  const isWritten = (await topics.write(topic, {...within, records, tracked: true})) !== undefined
  const started = await killRepeatedly(run).catch(async (error: unknown) => {
    // The last step accounts for these records, too.
    await topics.readBack(topic, LAST_TRY)
    throw error
  })
  run.hasLeader = !cluster.has('raft-state') || (await cluster.seen(electedAfter(started), within)) !== undefined
  const history = await topics.readBack(topic, run.hasLeader ? within : LAST_TRY)
  const title = 'a topic created just before the kills keeps its records'
  if (isWritten) check.history(title, history)
  else check.that(title, undefined, {expected: `${records} records in ${topic}`, seen: 'they were not acknowledged'})
  if (run.hasLeader) await writes(run, 'after the repeated kills')
  await check('fault-happened', 'leader-elected', ...TERMS, 'no-unexpected-exit')
  if (run.hasLeader) await check('writes-resume')
}

async function checkHistory(run: Run): Promise<void> {
  const {check, cluster, load, noGroups, noTransactions, note} = run
  const committed = run.hasLeader && (await commitsTransaction(run))
  const history = await load.stop(run.hasLeader ? undefined : LAST_TRY)
  await check(...HISTORY_CHECKS)
  // A check whose capability is missing reports that itself.
  if (noGroups === undefined || !cluster.has('groups')) await check('group-offsets-kept')
  else check.notApplicable('committed group offsets never regress', noGroups)
  // One stuck client is no evidence against the brokers.
  if (noTransactions === undefined)
    check.that('transactions commit after the last restart', committed || undefined, {
      expected: 'a transaction is committed',
      seen: committed ? 'a transaction was committed' : 'no transaction was committed in time',
    })
  if (noTransactions === undefined || !cluster.has('transactions'))
    await check('no-uncommitted-read', 'transactions-atomic', 'no-transaction-hangs')
  else check.notApplicable('transactions are atomic', noTransactions)
  if (history.backgroundChecks.includes('topics-as-requested')) await check('topics-as-requested')
  check.workloads()
  note(history.summary)
}

// The load

async function startLoad(context: LabContext): Promise<Run> {
  const {cluster, load} = context
  const noGroups = cluster.whyNot('groups') ?? (await wouldCreate(cluster, '__consumer_offsets', 'consumer group'))
  const noTransactions =
    cluster.whyNot('transactions') ??
    (cluster.losesPower && cluster.syncsOnlyWith
      ? `without ${cluster.syncsOnlyWith} this engine may lose any part of a transaction in a power loss`
      : ((await wouldCreate(cluster, '__transaction_state', 'transaction')) ?? noGroups))
  const within = {withinMs: cluster.failoverTimeoutMs}
  const run = {...context, within, noGroups, noTransactions, hasLeader: true, startMs: 0}
  await load.start({
    acks: cluster.acks,
    rate: briefRate(context),
    groups: noGroups === undefined ? 1 : 0,
    transactions: noTransactions === undefined ? 1 : 0,
    // Most kills then find a transaction open.
    transactionOpenMs: 250,
    background: true,
    // Share groups would make this suite slower on Kafka, where it is bound by CPU.
    workloads: cluster.isTemporary && !cluster.has('kafka-protocol') ? ['queue'] : [],
  })
  // About thirty on each partition, so that a log that loses its end is noticed.
  load.burst(context.isBrief ? 10 : 30)
  await Promise.all([
    load.acknowledged(context.isBrief ? 30 : 90, {withinMs: 10_000, what: 'before any fault'}),
    commitsTransaction(run),
  ])
  return run
}

/** An internal topic cannot be deleted, so the load does not create one on the user's cluster. */
async function wouldCreate(cluster: Cluster, topic: string, user: string): Promise<string | undefined> {
  const exists = (s: ClusterState): boolean => s.readings.some(r => r.live?.partitions.some(p => p.topic === topic))
  if (cluster.isTemporary || (await cluster.seen(exists, {withinMs: 0}))) return undefined
  return `this cluster has had no ${user} yet: the test would leave ${topic} behind`
}

async function writes({load, within}: Run, what: string): Promise<void> {
  load.burst(5)
  await load.acknowledged(20, {...within, what})
}

/** A transaction needs three leaders, one after the other: of its state, its records and its offsets. */
async function commitsTransaction({load, noTransactions, within}: Run): Promise<boolean> {
  return noTransactions === undefined && (await load.committed(1, {withinMs: 3 * within.withinMs})) > 0
}

// Faults and checks that the steps use

function replicaChecks(cluster: Cluster): CheckName[] {
  const checks = [...TERMS]
  if (cluster.has('state-hash')) checks.push('same-state')
  // A poll does not see the election of a node that is alone.
  if (cluster.has('pushed-changes') || cluster.has('failover')) checks.push('leader-has-committed')
  // Where the others cannot elect a leader without it, a restarted node need not come back as a follower.
  if (cluster.has('failover')) checks.push('rejoined-and-caught-up')
  return checks
}

async function startAll(run: Run): Promise<CompletedAction> {
  const started = await run.cluster.start({role: 'all'})
  run.startMs = Math.max(...started.did.map(node => node.afterMs ?? 0))
  return started
}

/** Kills all nodes under load, again as soon as they are up if they start quickly, and again during their start. */
async function killRepeatedly(run: Run): Promise<CompletedAction> {
  const {cluster, note, seed} = run
  const {attached} = cluster.snapshot()
  await cluster.kill({role: 'all'})
  if (attached || run.startMs < 2_000) {
    await startAll(run)
    await cluster.kill({role: 'all'})
  }
  if (!attached) {
    // A program loads its code first, and reads its logs in the second half of its start.
    const afterStartMs = Math.round(run.startMs * (0.5 + (seed % 50) / 100))
    await cluster.act({do: 'kill', who: {role: 'all'}, afterStartMs})
    note(`last kill ${afterStartMs} ms into the start`)
  }
  return startAll(run)
}

/** Where nodes do not report what they recovered, a second copy of each disk shows a term or vote that was lost. */
async function compareWithSecondCopy(run: Run, first: readonly DiskReading[]): Promise<void> {
  const {check, cluster} = run
  const found = first.filter(disk => disk.groups.some(g => g.hardState))
  check.that('the disk reader finds a HardState', found.length === first.length || undefined, {
    expected: 'on every node',
    seen: `on ${found.length} of ${first.length} nodes`,
  })
  await cluster.kill({role: 'all'})
  await cluster.disks()
  await check('persisted-state-kept')
  await cluster.start({role: 'all'})
  await expectCaughtUp(run)
}
