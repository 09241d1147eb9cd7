// An etcd member waits for a paused peer during its start. Its periodic compaction begins meanwhile, and it panics.
// chronik verify examples/findings/etcd-early-compaction.ts -e etcd@3.7.5 --set auto-compaction-retention=1s --set feature-gates=InitialCorruptCheck=true
import {lab} from 'chronik/lab'

export default lab(
  {name: 'etcd-early-compaction', proves: 'A member starts although a peer does not respond.', skipsIdleTime: true},
  async ({cluster, load, check, step}) => {
    const [restarted, paused] = cluster.nodes
    await load.start({rate: 50})
    await load.acknowledged(20, {withinMs: cluster.failoverTimeoutMs})
    await load.stop()
    await step('restart while a peer is paused', async () => {
      await restarted.stop()
      await paused.pause()
      await restarted.start()
      await check('no-unexpected-exit')
    })
  },
)
