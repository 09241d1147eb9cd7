// On NATS, a message that `max_msgs_per_subject` has removed returns after a kill, if a later one of its subject was
// removed too: see docs/findings.md. The workload draws its keys at random, so not every run shows it.
import {lab} from 'chronik/lab'

export default lab('a message that a limit removed stays removed after a kill', async ({check, cluster, load}) => {
  const withinMs = 2 * cluster.failoverTimeoutMs
  await load.start({rate: 10, workloads: ['removal']})
  // The topic `keyed` has the limit. Its first rollup follows deletions and purges of single keys.
  const killed = await load.afterCall('removal.rollup', () => cluster.kill({role: 'all'}), {
    withinMs,
    when: ({request}) => (request as {topic: string}).topic.endsWith('keyed'),
  })
  check.that('all nodes are killed after a rollup', killed || undefined)
  await cluster.start({role: 'all'})
  await load.acknowledged(10, {withinMs})
  await load.stop()
  check.workloads()
})
