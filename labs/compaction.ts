// A topic is compacted continuously while its leaders are killed. A new consumer must then read the newest value of
// each key.
import {type ClusterState, DISK_CHECKS, HISTORY_CHECKS, lab} from 'chronik/lab'

const KEYS = 8
const KILLS = 3
/** The interval at which nodes look for logs to compact. */
const CLEANER_INTERVAL_MS = 100
/** With a longer interval, nothing is compacted during a run. */
const CLEANER_INTERVAL_MS_MAX = 1_000

export default lab(
  {
    name: 'compaction',
    needs: ['compaction'],
    withinMs: 600_000,
    cluster: {nodesMin: 3, settings: {'log.retention.check.interval.ms': CLEANER_INTERVAL_MS}},
    proves: 'The latest value of each key survives leader crashes during log compaction.',
  },
  async ({cluster, load, logs, check, step, note}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const every = cluster.snapshot().settings['log.retention.check.interval.ms']
    if (every > CLEANER_INTERVAL_MS_MAX) {
      const why = `the log cleaner runs only every ${every / 1_000} s; use cluster up --set log.retention.check.interval.ms=${CLEANER_INTERVAL_MS}`
      check.notApplicable('the latest value of each key survives', why)
      return
    }
    await load.start({rate: 150, idempotent: true, keys: KEYS, background: true})
    const table = load.table()
    const firstIndex = (s: ClusterState): number =>
      Math.max(0, ...cluster.nodes.map(n => s.of(n.id, table)?.firstIndex ?? 0))
    /** Waits until the log starts after this position: a Raft index if the nodes report one, otherwise an offset. */
    const cleaned = async (after: number): Promise<number | undefined> => {
      const first = cluster.has('internals')
        ? await cluster.seen(s => firstIndex(s) > after && firstIndex(s), within)
        : await logs.compacted(table, {...within, after})
      check.that('the log is compacted', first === undefined ? undefined : true, {
        expected: `the oldest entry of the compacted topic is after ${after}`,
        seen: first === undefined ? 'no compaction observed' : `it is at ${first}`,
      })
      return first
    }

    let first = 1
    await step('log compaction under load', async () => {
      first = (await cleaned(first)) ?? first
    })

    await step('leaders killed during compaction', async () => {
      const killed: string[] = []
      for (let n = 0; n < KILLS; n++) {
        const leader = await cluster.leader(table)
        await leader.kill()
        killed.push(`n${leader.id}`)
        await leader.disk()
        first = (await cleaned(first)) ?? first
        await leader.start()
        await cluster.seen(leader.caughtUp, within)
      }
      await check('fault-happened', 'snapshots-sound', 'hard-state-recovered', 'entries-recovered')
      note(killed.join(' '))
    })

    await step('all killed, all restarted', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', 'snapshots-sound', ...DISK_CHECKS)
      await cluster.start({role: 'all'})
      await load.acknowledged(20, {...within, what: 'after the full restart'})
      await check('writes-go-on')
    })

    await step('latest value of each key', async () => {
      const history = await load.stop()
      await check('newest-value-stays', ...HISTORY_CHECKS, ...history.backgroundChecks)
    })
  },
)
