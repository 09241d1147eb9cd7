// Which acknowledged records can be read back after nodes were killed, after one lost its power, and after all lost it
// at once: in a topic with the cluster's defaults, and in one that fsyncs every record.
import {type ClusterState, HISTORY_CHECKS, lab, type Ordered} from 'chronik/lab'

const RECORDS = 2_000
const SYNCED = {'flush.messages': '1'}

export default lab(
  {
    name: 'power-loss',
    steps: 5,
    withinMs: 600_000,
    proves: 'Acknowledged records survive the deaths and power losses for which the engine promises that.',
    // No link is touched, and on a busy machine Apache Kafka starts sooner without relays.
    cluster: {nodesMin: 3, disk: 'lossy', settings: {links: 'direct'}},
  },
  async ({cluster, load, topics, check, step, note, seed}) => {
    const within = {withinMs: 6 * cluster.patienceMs}
    // A topic for each step, so that each count belongs to one fault.
    const [killed, one, all, synced] = ['killed', 'one', 'all', 'synced'].map(n => `power-${seed.toString(36)}-${n}`)

    /** Writes, injects the fault, and starts what is dead. */
    const writeBefore = async (names: readonly string[], fault: () => Promise<Ordered>): Promise<void> => {
      for (const name of names)
        if ((await topics.write(name, {records: RECORDS, tracked: true, ...within})) === undefined)
          throw new Error(`${RECORDS} writes to ${name} were not acknowledged in time`)
      await fault()
      await cluster.start({role: 'all'})
    }
    const readBack = async (name: string): Promise<void> => {
      const history = await topics.readBack(name, within)
      check.history('acknowledged records are there', history)
      note(history.summary)
    }

    const [through] = cluster.nodes
    for (const name of [killed, one, all]) await topics.create(name, through)
    await topics.create(synced, through, {configs: SYNCED})
    const hasCrowd = load.whyNoCrowd === undefined
    if (hasCrowd) await load.start({acks: 'all', rate: 100, crowd: true})

    await step('all nodes killed', async () => {
      await writeBefore([killed], () => cluster.act({do: 'kill', who: {role: 'all'}}))
      await readBack(killed)
    })
    await step('power of one node cut', async () => {
      const leads = (s: ClusterState): number | undefined =>
        s.readings.flatMap(r => r.live?.partitions ?? []).find(p => p.topic === one && p.leader > 0)?.leader
      await writeBefore([one], async () =>
        cluster.kill({nodes: [await cluster.until(leads, within)]}, {losesAll: true}),
      )
      await readBack(one)
    })
    await step('power of all nodes cut', async () => {
      await writeBefore([synced, all], () => cluster.kill({role: 'all'}, {losesAll: true}))
      await readBack(all)
    })
    await step('the same, flush.messages=1', () => readBack(synced))
    if (!hasCrowd) return
    await step('what the crowd did meanwhile', async () => {
      await load.acknowledged(20, {...within, what: 'after the power loss'})
      const history = await load.stop()
      await check('writes-go-on', ...HISTORY_CHECKS, ...history.crowdChecks)
    })
  },
)
