// Records are compacted, purged and expired continuously while nodes are killed. A new consumer must then read the
// newest value of each key, and no record that was removed.
import {type Call, type ClusterState, DISK_CHECKS, expectCaughtUp, HISTORY_CHECKS, lab} from 'chronik/lab'

const KEYS = 8
const KILLS = 3
/** The interval at which nodes look for logs to compact. */
const CLEANER_INTERVAL_MS = 100
/** With a longer interval, nothing is compacted during a run. */
const CLEANER_INTERVAL_MS_MAX = 1_000
/** The methods of the removal workload that remove records. */
const REMOVALS = ['purge', 'purgeKey', 'keepLast', 'deleteRecord', 'rollup']

export default lab(
  {
    name: 'compaction',
    needs: ['acks-all', 'record-removal'],
    withinMs: 600_000,
    cluster: {nodesMin: 3, settings: {'log.retention.check.interval.ms': CLEANER_INTERVAL_MS}},
    claims: ['kill'],
    proves:
      'The latest value of each key survives leader crashes during log compaction, and removed records stay removed.',
  },
  async ({cluster, load, logs, check, step, note, now}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const compacts = cluster.has('compaction')
    const removes = cluster.isTemporary && cluster.has('removal')
    const every = cluster.snapshot().settings['log.retention.check.interval.ms']
    const rare = `the log cleaner runs only every ${every / 1_000} s; use cluster up --set log.retention.check.interval.ms=${CLEANER_INTERVAL_MS}`
    const why = cluster.whyNot('compaction') ?? (every > CLEANER_INTERVAL_MS_MAX ? rare : undefined)
    if (why !== undefined && (compacts || !removes)) {
      check.notApplicable('the latest value of each key survives', why)
      return
    }
    await load.start({rate: 150, idempotent: true, keys: KEYS, background: true, workloads: removes ? ['removal'] : []})
    const firstIndex = (s: ClusterState): number =>
      Math.max(0, ...cluster.nodes.map(n => s.of(n.id, load.compactedGroup())?.firstIndex ?? 0))
    /** Waits until the log starts after this position: a Raft index if the nodes report one, otherwise an offset. */
    const cleaned = async (after: number): Promise<number | undefined> => {
      const first = cluster.has('partition-raft')
        ? await cluster.seen(s => firstIndex(s) > after && firstIndex(s), within)
        : await logs.compacted(load.compactedGroup(), {...within, after})
      check.that('the log is compacted', first === undefined ? undefined : true, {
        expected: `the oldest entry of the compacted topic is after ${after}`,
        seen: first === undefined ? 'no compaction observed' : `it is at ${first}`,
      })
      return first
    }

    /** Injects a fault right after the next acknowledged removal. Returns false if there was none in time. */
    const afterRemoval = async (inject: (removal: Call) => Promise<unknown>): Promise<boolean> => {
      let isInjected = false
      const onCall = async (call: Call): Promise<void> => {
        isInjected = REMOVALS.includes(call.f)
        if (isInjected) await inject(call)
      }
      for (const untilMs = now() + within.withinMs; removes && !isInjected && now() < untilMs; )
        if (!(await load.afterCall('removal', onCall, within))) break
      return isInjected
    }
    const killAllAndRestart = async (): Promise<void> => {
      const kill = () => cluster.kill({role: 'all'})
      if (!(await afterRemoval(kill))) await kill()
      await cluster.disks()
      await check('fault-happened', 'snapshots-valid', ...DISK_CHECKS)
      await cluster.start({role: 'all'})
      await load.acknowledged(20, {...within, what: 'after the full restart'})
      await check('writes-resume')
    }

    let first = 1
    await step({title: 'log compaction under load', needs: ['compaction']}, async () => {
      first = (await cleaned(first)) ?? first
    })

    await step({title: 'leaders killed during compaction', needs: ['compaction']}, async () => {
      const killed: string[] = []
      for (let n = 0; n < KILLS; n++) {
        const leader = await cluster.leader(load.compactedGroup())
        await leader.kill()
        killed.push(`n${leader.id}`)
        await leader.disk()
        first = (await cleaned(first)) ?? first
        await leader.start()
        await expectCaughtUp({cluster}, {nodes: [leader]})
      }
      await check('fault-happened', 'snapshots-valid', 'hard-state-recovered', 'entries-recovered')
      note(killed.join(' '))
    })

    await step('all killed, all restarted', killAllAndRestart)

    // With a compacted topic, leaders have already been killed while records were removed.
    if (!compacts) {
      await step({id: 'leaders-after-removals', title: 'leaders killed right after removals'}, async () => {
        for (let n = 0; n < KILLS; n++) {
          const wasKilled = await afterRemoval(async ({f, request}) => {
            const leader = await cluster.leader(`${(request as {topic: string}).topic}/0`)
            await leader.kill()
            note(`n${leader.id} after ${f}`)
          })
          check.that('records are removed', wasKilled || undefined, {expected: 'an acknowledged removal'})
          await load.acknowledged(20, {...within, what: 'without the leader'})
          await cluster.start({role: 'all'})
          await expectCaughtUp({cluster})
        }
        await check('fault-happened', 'writes-resume')
      })

      // After a clean stop, a broker may discard the log entries from which it would repeat a removal.
      await step({id: 'stopped-then-killed', title: 'all restarted cleanly, then killed'}, async () => {
        await cluster.restart({role: 'all'})
        await load.acknowledged(20, {...within, what: 'after the clean restart'})
        await killAllAndRestart()
      })
    }

    await step({title: 'latest value of each key', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check('newest-value-stays', ...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
    })
  },
)
