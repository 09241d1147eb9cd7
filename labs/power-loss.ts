// Which acknowledged records are there when nodes were killed, when one lost its power, and when all lost it at once: in
// a topic as the cluster makes it, and in one that syncs every record.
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
    const plain = `power-${seed.toString(36)}`
    const synced = `${plain}-synced`
    /** How many records each topic has to hold. */
    const written = new Map([plain, synced].map(name => [name, 0]))

    const write = async (name: string, records: number): Promise<number> => {
      const before = await topics.write(name, {records, ...within})
      if (before === undefined) throw new Error(`${records} writes to ${name} were not acknowledged in time`)
      written.set(name, before + records)
      return before
    }
    /** Writes, does that to the cluster, and starts what is dead. */
    const survives = async (names: readonly string[], harm: () => Promise<Ordered>): Promise<void> => {
      for (const name of names) await write(name, RECORDS)
      await harm()
      await cluster.start({role: 'all'})
    }
    /** The next record stands behind all that are left. */
    const judge = async (name: string, allowedWithout?: string): Promise<void> => {
      const wanted = written.get(name) ?? 0
      const lost = wanted - (await write(name, 1))
      const seen = `${Math.min(lost, RECORDS).toLocaleString('en')} of ${RECORDS.toLocaleString('en')} acknowledged records lost`
      note(seen)
      if (lost > 0 && allowedWithout !== undefined)
        check.notApplicable(
          'acknowledged records are there',
          `${seen}: allowed, this engine acknowledges what lies in page caches; ${allowedWithout} syncs it first`,
        )
      else check.that('acknowledged records are there', lost === 0, {expected: 'none is lost', seen})
    }

    const [through] = cluster.nodes
    await topics.create(plain, through)
    await topics.create(synced, through, {configs: SYNCED})
    const hasCrowd = load.whyNoCrowd === undefined
    if (hasCrowd) await load.start({acks: 'all', rate: 100, crowd: true})

    await step('all nodes killed', async () => {
      await survives([plain], () => cluster.act({do: 'kill', who: {role: 'all'}}))
      await judge(plain)
    })
    await step('power of one node cut', async () => {
      const leads = (s: ClusterState): number | undefined =>
        s.readings.flatMap(r => r.live?.partitions ?? []).find(p => p.topic === plain && p.leader > 0)?.leader
      const leader = await cluster.until(leads, within)
      await survives([plain], () => cluster.kill({nodes: [leader]}, {losesAll: true}))
      await judge(plain)
    })
    await step('power of all nodes cut', async () => {
      await survives([synced, plain], () => cluster.kill({role: 'all'}, {losesAll: true}))
      await judge(plain, cluster.syncsOnlyWith)
    })
    await step('the same, flush.messages=1', () => judge(synced))
    if (!hasCrowd) return
    await step('what the crowd did meanwhile', async () => {
      await load.acknowledged(20, {...within, what: 'after the power loss'})
      const history = await load.stop()
      await check('writes-go-on', ...HISTORY_CHECKS, ...history.crowdChecks)
    })
  },
)
