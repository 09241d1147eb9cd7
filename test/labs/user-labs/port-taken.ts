// Another program takes the port of a node that is down. That the node cannot come back is no fault of the broker.
import {once} from 'node:events'
import {createServer} from 'node:net'
import {lab} from 'chronik/lab'

export default lab({name: 'port-taken', steps: 1, proves: 'Nothing.'}, async ({cluster, step}) => {
  await step('a node is started while its port is taken', async () => {
    const [node] = cluster.nodes
    const address = await cluster.until(s => s.snapshot.nodes[0].raft, {withinMs: 5_000})
    await node.kill()
    const other = createServer(socket => socket.destroy()).listen(address)
    await once(other, 'listening')
    await node.start()
  })
})
