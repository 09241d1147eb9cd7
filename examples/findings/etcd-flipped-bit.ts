// A bit of a value is flipped in the database of a stopped etcd member. The member starts, and serves the changed
// value.
// chronik verify examples/findings/etcd-flipped-bit.ts -e etcd@3.7.5
import {lab} from 'chronik/lab'

const TOPIC = 'flipped'
const DATABASE = 'data/member/snap/db'

export default lab(
  {
    name: 'etcd-flipped-bit',
    proves: 'A member does not serve a damaged value.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  async ({cluster, topics, check, step}) => {
    const [node] = cluster.nodes
    const within = {withinMs: cluster.failoverTimeoutMs}
    await topics.create(TOPIC, node)
    await topics.write(TOPIC, {...within, records: 10, tracked: true})
    await step('bit flip in a value', async () => {
      await node.stop()
      const value = topics.acknowledged(TOPIC)[5]
      // Free pages hold old copies of the value, so each copy is damaged.
      for (let at = node.files.indexOf(DATABASE, value); at >= 0; at = node.files.indexOf(DATABASE, value))
        await node.files.flip(DATABASE, at)
      await node.start()
      check.history('every value is served unchanged', await topics.readBack(TOPIC, within))
    })
  },
)
