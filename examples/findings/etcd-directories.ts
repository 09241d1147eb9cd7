// A new etcd member does not fsync its directories. Where only POSIX is guaranteed, a power loss removes them with all
// that they hold.
// chronik verify examples/findings/etcd-directories.ts -e etcd@3.7.5 --file-system posix
import {lab} from 'chronik/lab'

const TOPIC = 'first'

export default lab(
  {
    name: 'etcd-directories',
    proves: 'The data of a new member survives a power loss.',
    cluster: {nodes: 1, disk: 'lossy'},
    skipsIdleTime: true,
  },
  ({cluster, topics, check, step}) =>
    step('power loss on a new member', async () => {
      const within = {withinMs: cluster.failoverTimeoutMs}
      await topics.create(TOPIC, cluster.nodes[0])
      await topics.write(TOPIC, {...within, records: 10, tracked: true})
      await cluster.kill({role: 'all'}, {losesAll: true})
      await cluster.start({role: 'all'})
      check.history('acknowledged writes survive', await topics.readBack(TOPIC, within))
    }),
)
