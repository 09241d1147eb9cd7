import {lab} from 'chronik/lab'
import tally from './tally.ts'

export default lab('a tally survives a kill', async ({cluster, load, step}) => {
  await load.start({workloads: [tally], partitions: 1, rate: 20})
  await step('kill after an addition', async () => {
    await load.afterCall(`${tally.name}.add`, () => cluster.node(1).kill(), {withinMs: 10_000})
    await cluster.start()
    await load.stop()
  })
})
