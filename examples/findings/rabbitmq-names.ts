// All RabbitMQ nodes are killed just after a quorum queue was declared. After their restart, its members are empty.
// chronik verify examples/findings/rabbitmq-names.ts -e rabbitmq
import {setTimeout as pause} from 'node:timers/promises'
import {lab} from 'chronik/lab'

/** Ra saves the names of its members twice a second, so a kill can come too late. */
const ATTEMPTS = 5
const SAVED_WITHIN_MS = 3_000

export default lab(
  {
    name: 'rabbitmq-names',
    proves: 'A queue that was declared just before a crash keeps its messages.',
    withinMs: 900_000,
  },
  async ({cluster, topics, check, step}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    const crash = async (topic: string, ageMs: number) => {
      await topics.create(topic, cluster.brokers[0])
      await topics.write(topic, {...within, records: 2, tracked: true})
      await pause(ageMs)
      await cluster.kill({role: 'all'})
      await cluster.start({role: 'all'})
      return check.history('the queue keeps its messages', await topics.readBack(topic, within)).result
    }
    await step('all nodes killed some seconds after a declaration', () => crash('old', SAVED_WITHIN_MS))
    await step('all nodes killed at once after a declaration', async () => {
      for (let attempt = 1; attempt <= ATTEMPTS; attempt++) if ((await crash(`new-${attempt}`, 0)) !== 'pass') break
    })
  },
)
