// Times three restarts of a whole cluster, for bench-crash-states.mjs.
import {lab} from 'chronik/lab'

export default lab({name: 'restart', proves: 'A cluster restarts.', withinMs: 600_000}, async t => {
  const {cluster, load, check, time} = t
  const within = {withinMs: 2 * cluster.failoverTimeoutMs}
  await load.start({partitions: 1, rate: 100})
  await load.acknowledged(1, within)
  for (let n = 0; n < 3; n++) {
    await cluster.kill({role: 'all'})
    const beganMs = performance.now()
    await cluster.start()
    await load.acknowledged(1, within)
    time(`restart${n}`, performance.now() - beganMs)
  }
  await check('writes-go-on')
})
