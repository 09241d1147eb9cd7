// A Kafka broker that replays the deletion and the recreation of a topic keeps a setting of the deleted one.
//   chronik verify examples/stale-setting.ts --engine kafka@4.4.0 -n 1
import {lab} from 'chronik/lab'

const RESTARTS = 6

export default lab(
  {name: 'stale-setting', needs: ['administration'], withinMs: 600_000},
  async ({cluster, load, check, step}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    await load.start({partitions: 1, rate: 10, workloads: ['administration']})
    await step('restarts after topics were recreated', async () => {
      for (let n = 0; n < RESTARTS; n++) {
        await load.afterCall('administration.delete', async () => {}, within)
        await load.afterCall('administration.create', () => cluster.kill({role: 'all'}), within)
        await cluster.start()
        await load.readWorkloads()
        if (check.workloads().some(({result}) => result === 'fail')) break
      }
    })
  },
)
