// All NATS servers are killed just after a stream was created. After their restart, the stream no longer exists.
// chronik verify examples/findings/nats-lost-stream.ts -e nats@2.10.22
import {lab} from 'chronik/lab'

/** On a busy machine, a kill can come too late. */
const ATTEMPTS = 3

export default lab(
  {
    name: 'nats-lost-stream',
    proves: 'A stream that was created just before a crash keeps its messages.',
    withinMs: 600_000,
    skipsIdleTime: true,
  },
  ({cluster, topics, check, step}) =>
    step('all nodes killed after a creation', async () => {
      const within = {withinMs: cluster.failoverTimeoutMs}
      for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
        const topic = `new-${attempt}`
        await topics.create(topic, cluster.brokers[0])
        await topics.write(topic, {...within, records: 2, tracked: true})
        await cluster.kill({role: 'all'})
        await cluster.start({role: 'all'})
        const {result} = check.history('the new stream keeps its messages', await topics.readBack(topic, within))
        if (result !== 'pass') break
      }
    }),
)
