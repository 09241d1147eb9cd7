// All records of a partition are deleted, and its replicas are killed. Apache Kafka then assigns their offsets again.
// The settings let the follower restart before the leader is fenced, and keep its checkpointed high watermark old.
// chronik verify examples/findings/kafka-reused-offsets.ts -e kafka@4.4.0 --set broker.session.timeout.ms=20000 --set replica.high.watermark.checkpoint.interval.ms=600000
import {setTimeout} from 'node:timers/promises'
import {lab} from 'chronik/lab'

const TOPIC = 'reused-offsets'
const RECORDS = 100
/** Longer than the interval of the heartbeats, so that the controller fences the leader before the follower. */
const BETWEEN_KILLS_MS = 2_000

export default lab(
  {
    name: 'kafka-reused-offsets',
    proves: 'The offsets of deleted records are not assigned again after a crash.',
    needs: ['delete-records', 'partition-leaders', 'acks-all'],
    cluster: {nodes: 2, controllers: 1},
    damages: true,
    skipsIdleTime: true,
  },
  async ({cluster, topics, check, step}) => {
    await step('all records deleted', async () => {
      await topics.create(TOPIC, cluster.brokers[0], {replicas: 2})
      const areDeleted = await topics.writeAndTrim(TOPIC, {records: RECORDS})
      check.that('the records are written and deleted', areDeleted || undefined)
    })

    await step('both replicas killed', async () => {
      const leader = await cluster.leader(`${TOPIC}/0`)
      const follower = await cluster.follower(`${TOPIC}/0`)
      await leader.kill()
      await setTimeout(BETWEEN_KILLS_MS)
      await follower.kill()
      await cluster.start({role: 'all'})

      const offset = await topics.write(TOPIC, {records: 1, withinMs: 60_000})
      check.that('the next record gets a new offset', offset === undefined ? undefined : offset >= RECORDS, {
        expected: `offset ${RECORDS} or above`,
        seen: offset === undefined ? 'no acknowledgement' : `offset ${offset}`,
      })
    })
  },
)
