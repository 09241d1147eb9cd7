// Logs are compacted continuously, with restarts from a snapshot, a follower that returns after its next entries were
// compacted, and crashes during both.
import {type ClusterState, DISK_CHECKS, HISTORY_CHECKS, lab, type NodeHandle} from 'chronik/lab'

/** After how many entries the metadata group takes a snapshot. */
const INTERVAL = 8
/** The number of entries that can be written quickly. */
const ENTRIES_SOON = 100
/** A broker may delete only closed segments of its metadata log. */
const SEGMENT_MS = 5_000
/** How long that may take, in units of `failoverTimeoutMs`. Apache Kafka checks once a minute, and may need two checks. */
const TRUNCATION_TIMEOUTS = 7

export default lab(
  {
    name: 'snapshots',
    phase: 5,
    needs: ['raft-state', 'disk-entries', 'acks-all', 'delete-topics'],
    typicalMs: 12_000,
    withinMs: 600_000,
    cluster: {nodesMin: 3, settings: {'snapshot.interval.entries': INTERVAL, 'segment.ms': SEGMENT_MS}},
    proves:
      'Taking a snapshot, restarting from one and sending one to a follower lose nothing, even if nodes crash meanwhile.',
  },
  async ({cluster, load, logs, topics, check, step, note, seed}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const untilTruncated = {withinMs: TRUNCATION_TIMEOUTS * cluster.failoverTimeoutMs}
    const metadata = cluster.snapshot().group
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
      every > ENTRIES_SOON
        ? `a snapshot is taken only every ${every} entries; use cluster up --set snapshot.interval.entries=${INTERVAL}`
        : undefined

    await load.start({acks: 'all', background: true})
    await load.acknowledged(40, {...within, what: 'before any fault'})

    await step('snapshots taken under load', async () => {
      if (rare !== undefined) {
        check.notApplicable('every node truncates its metadata log after a snapshot', rare)
        return
      }
      await churn(2 * INTERVAL, cluster.nodes)
      const firsts = await cluster.seen(compacted(cluster.nodes, 0), untilTruncated)
      check.that('every node truncates its metadata log after a snapshot', firsts !== undefined, {
        expected: 'a first index above 1 on every node',
        seen: firsts
          ? `first indexes ${firsts.join(', ')}`
          : `not on all nodes within ${untilTruncated.withinMs / 1_000} s`,
      })
      await look()
      await check('same-state', 'same-topics')
      // Other brokers may report no change until the first election.
      if (cluster.has('internals')) await check('commit-never-falls')
    })

    await step('all nodes restarted from snapshots', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS, 'snapshots-sound')
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await look()
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'leader-elected',
        'writes-go-on',
        'same-state',
        'same-topics',
        'term-never-falls',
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
      await churn(3 * INTERVAL, others(away))
      const beyond = await cluster.seen(compacted(others(away), last), untilTruncated)
      await away.start()
      await cluster.seen(away.caughtUp, within)
      const itself = await cluster.seen(compacted([away], last), within)
      await load.acknowledged(40, {...within, what: 'after the restart'})
      check.that('the follower installs a snapshot', beyond !== undefined && itself !== undefined, {
        expected: `all logs start after index ${last}, where the follower’s log ended`,
        seen: `others ${beyond?.join(', ') ?? 'not truncated'}; follower ${itself?.join() ?? 'not truncated'}`,
      })
      await look()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'writes-go-on',
        'same-state',
        'same-topics',
      )
      note(`log ended at ${last}, now starts at ${itself?.join() ?? '?'}`)
    })

    await step('nodes killed while snapshots are taken', async () => {
      for (let round = 0; round < 3; round++) {
        const leads = round % 2 === 1 && cluster.has('failover')
        const victim = leads ? await cluster.leader() : await cluster.follower()
        const churning = churn(2 * INTERVAL, others(victim))
        await cluster.act({do: 'kill', who: {nodes: [victim.id]}, patienceMs: 0})
        await churning
        if (leads) await check('leader-elected')
        // It is killed again while it catches up.
        await victim.start()
        await cluster.act({do: 'kill', who: {nodes: [victim.id]}, patienceMs: 0})
        await victim.disk()
        await check(
          'records-sound',
          'payloads-decode',
          'log-without-holes',
          'hard-state-fits-log',
          'one-vote-a-term',
          'snapshots-sound',
        )
        await victim.start()
        await cluster.seen(victim.caughtUp, within)
      }
      await load.acknowledged(40, {...within, what: 'after the last restart'})
      await look()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'writes-go-on',
        'same-state',
        'same-topics',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        'nobody-died-alone',
      )
    })

    await step('every acknowledged write', async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      note(history.summary)
    })
  },
)
