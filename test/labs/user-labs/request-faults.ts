import {lab} from 'chronik/lab'

export default lab('request faults', async ({cluster, check, step, topics}) => {
  await topics.create('t', cluster.node(1))
  await step('matched', async () => {
    const fault = await cluster.request({how: 'delay', api: 'Produce', response: true, byMs: 10})
    await cluster.request({how: 'fail', api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', topic: 't', count: 1})
    await topics.write('t', {records: 1, withinMs: 30_000})
    check.equal('triggered', await fault.triggered({withinMs: 30_000}), true)
    await check('fault-happened')
  })
  await step('not matched', async () => {
    const fault = await cluster.request({how: 'drop', api: 'EndTxn'})
    await fault.undo()
    check.equal('triggered', await fault.triggered({withinMs: 30_000}), false)
    await check('fault-happened')
  })
})
