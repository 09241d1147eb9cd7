// Logs of a topic are cleaned by key all the time, while their leaders are killed. In the end a new consumer has to read
// the newest value of each key.
import {type ClusterState, DISK_CHECKS, HISTORY_CHECKS, lab} from 'chronik/lab'

const KEYS = 8
const KILLS = 3
/** How often nodes look for logs that can be cleaned, ms. */
const LOOKS_MS = 100
/** Rarer than that nothing is cleaned during a run. */
const SOON_MS = 1_000

export default lab(
  {
    name: 'compaction',
    steps: 4,
    cluster: {nodesMin: 3, settings: {'log.retention.check.interval.ms': LOOKS_MS}},
    proves: 'The newest value of each key stays, though leaders die while logs are cleaned.',
  },
  async ({cluster, load, check, step, note}) => {
    const within = {withinMs: 2 * cluster.patienceMs}
    const every = cluster.snapshot().settings['log.retention.check.interval.ms']
    if (every > SOON_MS) {
      const why = `logs are cleaned every ${every / 1_000} s here; cluster up --set log.retention.check.interval.ms=${LOOKS_MS}`
      check.notApplicable('the newest value of each key stays', why)
      return
    }
    await load.start({rate: 150, idempotent: true, keys: KEYS, crowd: true})
    const table = load.table()
    const firstOf = (s: ClusterState): number =>
      Math.max(0, ...cluster.nodes.map(n => s.of(n.id, table)?.firstIndex ?? 0))
    /** Does a log begin later than that? */
    const cleaned = async (after: number): Promise<number | undefined> => {
      const first = await cluster.seen(s => firstOf(s) > after && firstOf(s), within)
      check.that('logs are cleaned', first === undefined ? undefined : true, {
        expected: `a log of the compacted topic begins after entry ${after}`,
        seen: first === undefined ? 'none does' : `at entry ${first}`,
      })
      return first
    }

    let first = 1
    await step('logs are cleaned under load', async () => {
      first = (await cleaned(first)) ?? first
    })

    await step('leaders killed while logs are cleaned', async () => {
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

    await step('the newest values', async () => {
      const history = await load.stop()
      await check('newest-value-stays', ...HISTORY_CHECKS, ...history.crowdChecks)
    })
  },
)
