// An isolated leader of PySyncObj has a write that it cannot replicate. When it begins to receive a snapshot from its
// successor, it takes over the successor's commit index, and acknowledges that write.
// node examples/programs/run.mjs pysyncobj-snapshot-commit
import {randomBytes} from 'node:crypto'
import {lab, type NodeHandle} from 'chronik/lab'
import {get, put} from './engine.ts'

/** The successor compacts its log during these writes, and its snapshot is too large to arrive at once. */
const FILLER = {writes: 60, randomBytes: 30_000}

export default lab(
  {
    name: 'pysyncobj-snapshot-commit',
    proves: 'An acknowledged write can be read.',
    needs: ['links'],
    skipsIdleTime: true,
  },
  ({cluster, check, step}) =>
    step('an isolated leader receives a snapshot', async () => {
      const addressOf = ({id}: NodeHandle) => cluster.snapshot().nodes.find(node => node.id === id)!.kafka
      const leader = await cluster.leader()
      const cut = await leader.isolate()
      const pendingWrite = put(addressOf(leader), 'key', 'value')

      const successor = await cluster.leader(undefined, [leader])
      for (let nth = 0; nth < FILLER.writes; nth++)
        await put(addressOf(successor), `filler${nth}`, randomBytes(FILLER.randomBytes).toString('base64'))
      await cut.undo()

      const isAcknowledged = !(await pendingWrite).error
      const {error, value} = await get(addressOf(successor), 'key')
      check.that('an acknowledged write can be read', error ? undefined : !isAcknowledged || value === 'value', {
        expected: 'the value, if its write was acknowledged',
        seen: `the write was ${isAcknowledged ? 'acknowledged' : 'not acknowledged'}, and a read gives ${error ?? value}`,
      })
    }),
)
