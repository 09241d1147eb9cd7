// A new RabbitMQ node does not fsync the directories that hold its data. Where only POSIX is guaranteed, a power loss
// removes them with all that they hold.
// chronik verify examples/findings/rabbitmq-directories.ts -e rabbitmq --file-system posix
import {lab} from 'chronik/lab'

const TOPIC = 'first'

export default lab(
  {
    name: 'rabbitmq-directories',
    proves: 'The data of a new node survives a power loss.',
    cluster: {nodes: 1, disk: 'lossy'},
  },
  ({cluster, topics, check, step}) =>
    step('power loss on a new node', async () => {
      const within = {withinMs: cluster.failoverTimeoutMs}
      await topics.create(TOPIC, cluster.nodes[0])
      await topics.write(TOPIC, {...within, records: 10, tracked: true})
      await cluster.kill({role: 'all'}, {losesAll: true})
      await cluster.start({role: 'all'})
      // A queue that is gone cannot be read. Declaring one that exists changes nothing.
      await topics.create(TOPIC, cluster.nodes[0])
      check.history('acknowledged writes survive', await topics.readBack(TOPIC, within))
    }),
)
