import {checkClients, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 10_000}

export default lab('restart', async context => {
  const {check, cluster, load, topics} = context
  const [node] = cluster.nodes
  check.that('created', await topics.create('tracked', node))
  check.equal('first offset', await topics.write('tracked', {records: 60, tracked: true, ...WITHIN}), 0)
  await startWithBackground(context, {rate: 100, acks: 'mixed', partitions: 2, groups: 1, transactions: 1})
  await load.acknowledged(30, WITHIN)
  await node.kill()
  await node.start()
  await load.acknowledged(40, WITHIN)
  check.that('read from one node', (await (await load.readerOf(node)).read(WITHIN)).startsWith('high watermark'))
  check.history('tracked records', await topics.readBack('tracked', WITHIN))
  await checkClients(context)
})
