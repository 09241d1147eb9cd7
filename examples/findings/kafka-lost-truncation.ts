// A former leader truncates its uncommitted records, catches up, and loses power. If the truncation was not durable,
// those records return, and the replica must truncate them again. Apache Kafka keeps them.
// chronik verify examples/findings/kafka-lost-truncation.ts -e kafka@4.4.0
import {HISTORY_CHECKS, lab} from 'chronik/lab'

export default lab(
  {
    name: 'kafka-lost-truncation',
    needs: ['broker-failover', 'links', 'partition-leaders', 'acks-all'],
    // The followers stay in the ISR, and the leader can reach the controller to hand over its partition.
    cluster: {nodes: 3, controllers: 1, disk: 'lossy', settings: {'replica.lag.time.max.ms': 30_000}},
    proves: 'Records that a replica has truncated do not return after a power loss.',
    skipsIdleTime: true,
  },
  async ({cluster, load, check, step}) => {
    const within = {withinMs: 3 * cluster.failoverTimeoutMs}
    await load.start({acks: 'all', partitions: 1, rate: 50})
    // Kafka does not fsync the directories of a new log. These records take the 40 s after which they are durable.
    await load.acknowledged(2_100, {withinMs: 60_000 + within.withinMs, what: 'before any fault'})
    const old = await cluster.leader(load.group())

    await step('leader stops while ahead', async () => {
      for (const follower of cluster.brokers.filter(node => node !== old))
        await cluster.link(old.id, follower.id, {latencyMs: 60_000})
      // A clean stop fsyncs the uncommitted records.
      await old.stop()
      await cluster.heal()
      await load.acknowledged(20, {...within, what: 'under the new leader'})
      await check('fault-happened')
    })

    await step('it truncates and loses power', async () => {
      await old.start()
      await cluster.until(old.caughtUp, within)
      // ext4 and XFS commit the truncation with the next fsync of another file.
      await cluster.act({do: 'kill', who: {nodes: [old.id]}, powerLoss: true, losesAll: true, fileSystem: 'posix'})
      await old.start()
      await cluster.until(old.caughtUp, within)
      await load.stop()
      await check('fault-happened', ...HISTORY_CHECKS)
    })
  },
)
