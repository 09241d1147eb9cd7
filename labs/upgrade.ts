// A rolling upgrade under load, with a crash while the cluster runs both releases.
import {HISTORY_CHECKS, lab, type NodeHandle, TRANSACTION_CHECKS} from 'chronik/lab'

const WRITES = 40
const COMMITS = 5

export default lab(
  {
    name: 'upgrade',
    withinMs: 900_000,
    proves: 'A rolling upgrade, with a crash halfway, loses no record, committed offset or transaction.',
  },
  async ({cluster, load, logs, check, step, note}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const hasTransactions = cluster.has('transactions')

    const clientsContinue = async (what: string): Promise<void> => {
      await Promise.all(cluster.nodes.map(node => cluster.until(node.caughtUp, within)))
      await load.acknowledged(WRITES, {...within, what})
      await check('writes-go-on', 'nobody-died-alone')
      if (!hasTransactions) return
      const committed = await load.committed(COMMITS, within)
      check.that(`transactions are committed ${what}`, committed >= COMMITS, {
        expected: `${COMMITS}`,
        seen: `${committed}`,
      })
    }

    const upgrade = (node: NodeHandle, at: number): Promise<void> =>
      step(`n${node.id} upgraded`, async () => {
        await node.stop()
        await cluster.act({do: 'start', who: {nodes: [node.id]}, patienceMs: 0, upgrade: true})
        await cluster.until(node.caughtUp, within)
        // A restarted broker leads nothing, so the new release would serve no client until the end.
        if (cluster.brokers.includes(node)) await logs.transferLeadership(load.group(at % 3), node.id, within)
        await clientsContinue(`after the upgrade of n${node.id}`)
      })

    await load.start({
      acks: cluster.acks,
      rate: 150,
      partitions: 3,
      idempotent: true,
      groups: 1,
      transactions: 2,
      background: true,
    })
    await load.acknowledged(WRITES, {...within, what: 'before the upgrade'})
    if (hasTransactions && (await load.committed(COMMITS, within)) < COMMITS)
      throw new Error('the old release committed no transactions')

    const order = [...new Set([...cluster.controllers, ...cluster.brokers])]
    const halfway = order.length - Math.floor(cluster.brokers.length / 2)
    for (const [at, node] of order.entries()) {
      await upgrade(node, at)
      if (at + 1 !== halfway) continue
      await step('nodes killed halfway', async () => {
        // One of each release.
        for (const victim of order.slice(at, at + 2)) {
          await victim.kill()
          await victim.start()
          await clientsContinue(`after the crash of n${victim.id}`)
          note(`n${victim.id} (${victim === node ? 'new' : 'old'} release)`)
        }
        await check('fault-happened')
      })
    }

    await step({title: 'feature levels finalized', needs: ['kafka-protocol']}, async () => {
      const title = 'the controller accepts the new feature levels'
      const features = await logs.upgradeFeatures(within)
      if (features?.length === 0) return void check.notApplicable(title, 'the new release has no higher feature level')
      const seen = features?.map(({name, from, to, error}) => `${name} ${from} to ${to}${error ? ` (${error})` : ''}`)
      check.that(
        title,
        features?.every(({error}) => !error),
        {expected: 'no error', seen: seen?.join(', ') ?? 'no response'},
      )
      if (seen) note(seen.join(', '))
      await clientsContinue('at the new feature levels')
    })

    await step('every acknowledged write', async () => {
      const history = await load.stop()
      await check(
        ...new Set([
          ...HISTORY_CHECKS,
          ...history.backgroundChecks,
          'group-offsets-kept' as const,
          ...(hasTransactions ? TRANSACTION_CHECKS : []),
        ]),
      )
      await check('one-leader-a-term', 'term-never-falls')
      note(history.summary)
    })
  },
)
