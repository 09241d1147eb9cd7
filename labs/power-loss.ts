// Which acknowledged records can be read back after nodes were killed, after one lost its power, and after all lost it
// at once: in a topic with the cluster's defaults, and in one that fsyncs every record.
import {HISTORY_CHECKS, lab} from 'chronik/lab'
import {briefRate} from './parts/brief.ts'
import {startAgain} from './parts/power-loss.ts'

const RECORDS = 2_000
/** Without a log, each is written and read with a request of its own. */
const SET_RECORDS = 500
const BRIEF_DIVISOR = 20
const SURVIVE = 'acknowledged records survive'
const SYNCED = {'flush.messages': '1'}

export default lab(
  {
    name: 'power-loss',
    needs: ['acks-all', 'power-loss'],
    claims: ['power-loss'],
    hasBriefForm: true,
    withinMs: 600_000,
    proves: 'Acknowledged records survive crashes and power loss, as far as the engine promises.',
    // No link fault is injected, and on a busy machine Apache Kafka starts sooner without proxies.
    cluster: {disk: 'lossy', settings: {links: 'direct'}},
  },
  async ({cluster, cutPower, load, topics, check, step, note, seed, isBrief}) => {
    const within = {withinMs: 6 * cluster.failoverTimeoutMs}
    const records = (cluster.has('offsets') ? RECORDS : SET_RECORDS) / (isBrief ? BRIEF_DIVISOR : 1)
    // A topic for each step, so that each count belongs to one fault.
    const [killed, one, all, synced] = ['killed', 'one', 'all', 'synced'].map(n => `power-${seed.toString(36)}-${n}`)

    /** Writes, injects the fault, and starts the stopped nodes. */
    const writeBefore = async (names: readonly string[], fault: () => Promise<unknown>): Promise<void> => {
      for (const name of names)
        if ((await topics.write(name, {records, tracked: true, ...within})) === undefined)
          throw new Error(`${records} writes to ${name} were not acknowledged in time`)
      await fault()
      await cluster.start({role: 'all'})
    }
    const readBack = async (name: string): Promise<void> => {
      const history = await topics.readBack(name, within)
      check.history(SURVIVE, history)
      note(history.summary)
      // The next power loss may remove these records.
      await check.replicas()
    }

    const [through] = cluster.nodes
    for (const name of isBrief ? [all] : [killed, one, all]) await topics.create(name, through)
    // A broker that always fsyncs need not know Kafka's setting for it.
    const hasSynced =
      !isBrief &&
      cluster.has('kafka-protocol') &&
      ((await topics.create(synced, through, {configs: SYNCED})) || cluster.syncsOnlyWith !== undefined)
    // Only a load shows a write that is acknowledged while fsyncs are held.
    const {promisesFsync} = cluster
    const hasBackground = load.whyNoBackground === undefined || !cluster.has('offsets') || promisesFsync
    if (hasBackground) await load.start({acks: 'all', rate: briefRate({cluster, isBrief}) ?? 100, background: true})
    // The first writes may show that they cannot be tracked.
    if (hasBackground && isBrief) await load.acknowledged(20, {...within, what: 'before any fault'})

    if (!isBrief) {
      await step('all nodes killed', async () => {
        await writeBefore([killed], () => cluster.act({do: 'kill', who: {role: 'all'}}))
        await readBack(killed)
      })
      await step(
        {title: 'power loss on the leader', titleIfGuessed: 'power loss on one node', needs: ['peers']},
        async () => {
          await writeBefore([one], async () => {
            const leader = await cluster.leader(`${one}/0`)
            return cluster.kill({nodes: [leader.id]}, {losesAll: true})
          })
          await readBack(one)
        },
      )
    }
    await step({title: 'power loss on all nodes', needs: ['power-loss']}, async () => {
      await writeBefore(hasSynced ? [synced, all] : [all], async () =>
        promisesFsync ? startAgain({cluster, load}, await cutPower()) : cluster.kill({role: 'all'}, {losesAll: true}),
      )
      await readBack(all)
    })
    if (!cluster.has('power-loss')) return
    if (!isBrief)
      await step(
        {
          title: `the same, ${cluster.has('kafka-protocol') ? 'flush.messages=1' : 'with an fsync for each write'}`,
          needs: ['kafka-protocol'],
          isFinalRead: true,
        },
        async () => {
          if (hasSynced) await readBack(synced)
          else check.notApplicable(SURVIVE, 'the broker did not create a topic with flush.messages=1')
        },
      )
    if (!hasBackground) return
    await step({title: 'background workload', isFinalRead: true}, async () => {
      await load.acknowledged(20, {...within, what: 'after the power loss'})
      const history = await load.stop()
      await check('writes-resume', ...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
    })
  },
)
