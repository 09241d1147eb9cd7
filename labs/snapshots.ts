// Logs are compacted continuously, with restarts from a snapshot, a follower that returns after its next entries were
// compacted, and crashes during both.
import {
  type ClusterState,
  DISK_CHECKS,
  expectCaughtUp,
  HISTORY_CHECKS,
  lab,
  type Need,
  type NodeHandle,
} from 'chronik/lab'

/** After how many entries the metadata group takes a snapshot. */
const INTERVAL = 8
/** The number of entries that can be written quickly. */
const ENTRIES_SOON = 100
/** A broker may delete only closed segments of its metadata log. */
const SEGMENT_MS = 5_000
/** How long that may take, in units of `failoverTimeoutMs`. Apache Kafka checks once a minute, and may need two checks. */
const TRUNCATION_TIMEOUTS = 7
/** So many purges precede a clean restart. */
const PURGES = 3
/** With these, the lab fills the metadata log, and sees it truncated. */
const TRUNCATION_NEEDS: readonly Need[] = ['disk-details', 'delete-topics']

export default lab(
  {
    name: 'snapshots',
    phase: 5,
    needs: ['raft-state', 'removal'],
    typicalMs: 12_000,
    withinMs: 600_000,
    cluster: {nodesMin: 3, settings: {'snapshot.interval.entries': INTERVAL, 'segment.ms': SEGMENT_MS}},
    claims: ['kill', 'replicas', 'recovery'],
    proves:
      'Taking a snapshot, restarting from one and sending one to a follower lose nothing, even if nodes crash meanwhile.',
  },
  async ({cluster, load, logs, topics, check, step, note, seed}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const untilTruncated = {withinMs: TRUNCATION_TIMEOUTS * cluster.failoverTimeoutMs}
    const metadata = cluster.snapshot().group
    const whyUnobserved = TRUNCATION_NEEDS.map(need => cluster.whyNot(need)).find(why => why !== undefined)
    if (whyUnobserved !== undefined && !cluster.isTemporary) {
      check.notApplicable('snapshots lose nothing', whyUnobserved)
      return
    }
    let made = 0
    /** Writes at least so many entries to the metadata group, by creating and deleting topics. */
    const churn = async (entries: number, nodes: readonly NodeHandle[]): Promise<void> => {
      const through = nodes.filter(node => cluster.brokers.includes(node))
      for (let n = 0; n < entries; n += 2) {
        const name = `verify-${seed.toString(36)}-${++made}`
        await topics.create(name, through[n % through.length], {partitions: 1})
        await topics.remove(name, through[(n + 1) % through.length])
      }
    }
    /** Brokers take snapshots when they stop. First, records are removed that any other node has to learn about. */
    const restartCleanly = async (nodes: readonly NodeHandle[]): Promise<void> => {
      for (let n = 0; n < PURGES; n++) if (!(await load.afterCall('removal.purge', async () => {}, within))) break
      await cluster.restart({nodes: nodes.map(node => node.id)})
      await load.acknowledged(20, {...within, what: 'after the clean restart'})
    }
    const causeSnapshots = (entries: number, nodes: readonly NodeHandle[]): Promise<void> =>
      whyUnobserved === undefined ? churn(entries, nodes) : restartCleanly(nodes)
    const metadataOf = ({readings}: ClusterState, node: number) =>
      readings.find(r => r.node === node)?.live?.groups.find(g => g.group === metadata)
    /** Do the logs of these nodes begin after `index`? A node that does not report that has its disk read. */
    const compacted = (nodes: readonly NodeHandle[], index: number) => (s: ClusterState) => {
      const firsts = nodes.map(n => metadataOf(s, n.id)?.firstIndex || (logs.extent(n.id, metadata)?.firstIndex ?? 0))
      return firsts.every(first => first > index + 1) && firsts
    }
    const isEverywhere = (s: ClusterState): boolean => {
      const told = cluster.nodes.map(n => metadataOf(s, n.id))
      return told.every(g => g && g.applied === g.commit && g.commit === told[0]?.commit)
    }
    /** Compared only when all have applied the same entries: how long that takes is not checked here. */
    const look = async (): Promise<void> => {
      await cluster.seen(isEverywhere, within)
      await cluster.topics()
    }
    const others = (node: NodeHandle): NodeHandle[] => cluster.nodes.filter(n => n.id !== node.id)

    const every = cluster.snapshot().settings['snapshot.interval.entries']
    const rare =
      whyUnobserved === undefined && every > ENTRIES_SOON
        ? `a snapshot is taken only every ${every} entries; use cluster up --set snapshot.interval.entries=${INTERVAL}`
        : undefined

    // Where truncation cannot be observed, these show whether snapshots keep removals and message ids.
    const workloads = whyUnobserved === undefined ? [] : (['removal', 'retries'] as const)
    await load.start({acks: 'all', background: true, workloads})
    await load.acknowledged(40, {...within, what: 'before any fault'})

    await step('snapshots taken under load', async () => {
      if (rare !== undefined) {
        check.notApplicable('every node truncates its metadata log after a snapshot', rare)
        return
      }
      await causeSnapshots(2 * INTERVAL, cluster.nodes)
      if (whyUnobserved === undefined) {
        const firsts = await cluster.seen(compacted(cluster.nodes, 0), untilTruncated)
        check.that('every node truncates its metadata log after a snapshot', firsts !== undefined, {
          harm: 'timeout',
          expected: 'a first index above 1 on every node',
          seen: firsts
            ? `first indexes ${firsts.join(', ')}`
            : `not on all nodes within ${untilTruncated.withinMs / 1_000} s`,
        })
      } else check.notApplicable('every node truncates its metadata log after a snapshot', whyUnobserved)
      await look()
      await check('same-state', 'same-topics')
      // A node that is polled may report no change until the first election.
      if (cluster.has('pushed-changes')) await check('commit-monotonic')
    })

    await step('all nodes restarted from snapshots', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS, 'snapshots-valid')
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await look()
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'leader-elected',
        'writes-resume',
        'same-state',
        'same-topics',
        'term-monotonic',
      )
    })

    await step('lagging follower installs a snapshot', async () => {
      if (rare !== undefined) {
        check.notApplicable('the follower installs a snapshot', rare)
        return
      }
      const away = await cluster.follower()
      await away.kill()
      const {groups} = await away.disk()
      const last = groups.find(g => g.group === metadata)?.lastIndex ?? 0
      const truncated = async (nodes: readonly NodeHandle[], limit: {withinMs: number}) =>
        whyUnobserved === undefined ? cluster.seen(compacted(nodes, last), limit) : undefined
      await causeSnapshots(3 * INTERVAL, others(away))
      const beyond = await truncated(others(away), untilTruncated)
      await away.start()
      await expectCaughtUp({cluster}, {nodes: [away]})
      const itself = await truncated([away], within)
      await load.acknowledged(40, {...within, what: 'after the restart'})
      if (whyUnobserved === undefined) {
        check.that('the follower installs a snapshot', beyond !== undefined && itself !== undefined, {
          harm: 'timeout',
          expected: `all logs start after index ${last}, where the follower’s log ended`,
          seen: `others ${beyond?.join(', ') ?? 'not truncated'}; follower ${itself?.join() ?? 'not truncated'}`,
        })
        note(`log ended at ${last}, now starts at ${itself?.join() ?? '?'}`)
      } else check.notApplicable('the follower installs a snapshot', whyUnobserved)
      await look()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'writes-resume',
        'same-state',
        'same-topics',
      )
    })

    await step('nodes killed while snapshots are taken', async () => {
      for (let round = 0; round < 3; round++) {
        const leads = round % 2 === 1 && cluster.has('failover')
        const victim = leads ? await cluster.leader() : await cluster.follower()
        const churning = causeSnapshots(2 * INTERVAL, others(victim))
        await cluster.act({do: 'kill', who: {nodes: [victim.id]}, timeoutMs: 0})
        await churning
        if (leads) await check('leader-elected')
        // It is killed again while it catches up.
        await victim.start()
        await cluster.act({do: 'kill', who: {nodes: [victim.id]}, timeoutMs: 0})
        await victim.disk()
        await check(
          'records-valid',
          'payloads-decode',
          'log-without-holes',
          'hard-state-fits-log',
          'one-vote-per-term',
          'snapshots-valid',
        )
        await victim.start()
        await expectCaughtUp({cluster}, {nodes: [victim]})
      }
      await load.acknowledged(40, {...within, what: 'after the last restart'})
      await look()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'writes-resume',
        'same-state',
        'same-topics',
        'one-leader-per-term',
        'term-monotonic',
        'commit-monotonic',
        'no-unexpected-exit',
      )
    })

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)
