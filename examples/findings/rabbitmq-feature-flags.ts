// RabbitMQ rewrites its list of feature flags in place, and does not fsync it. After a power loss soon after its first
// start, the node cannot boot.
// chronik verify examples/findings/rabbitmq-feature-flags.ts -e rabbitmq
import {lab} from 'chronik/lab'

export default lab(
  {name: 'rabbitmq-feature-flags', proves: 'A new node starts after a power loss.', cluster: {nodes: 1, disk: 'lossy'}},
  ({cluster, check, step}) =>
    step('power loss on a new node', async () => {
      await cluster.kill({role: 'all'}, {losesAll: true})
      await cluster.start({role: 'all'})
      await check('no-unexpected-exit')
    }),
)
