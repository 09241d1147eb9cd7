// The leader of a NATS stream is isolated while messages with a `Nats-Msg-Id` are retried. A retry is acknowledged as a
// duplicate of a message that was never stored.
// chronik verify examples/findings/nats-lost-retry.ts -e nats@2.10.29
import {lab} from 'chronik/lab'

/** An isolation shows the bug only if the old leader has a message that it cannot replicate. */
const ISOLATIONS = 3

export default lab(
  {
    name: 'nats-lost-retry',
    proves: 'A message that is sent again with its id is stored once.',
    needs: ['retries', 'links'],
    skipsIdleTime: true,
  },
  async ({cluster, load, check, step}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    await load.start({partitions: 1, rate: 10, workloads: ['retries']})
    let group = load.group()
    await load.afterCall(
      'retries.publish',
      async ({request}) => {
        group = `${(request as {topic: string}).topic}/0`
      },
      within,
    )
    await step('leaders isolated', async () => {
      for (let n = 0; n < ISOLATIONS; n++) {
        const leader = await cluster.leader(group)
        const cut = await leader.isolate()
        await cluster.leader(group, [leader])
        await cut.undo()
        await cluster.until(leader.caughtUp, within)
      }
      await load.stop()
      check.workloads()
    })
  },
)
