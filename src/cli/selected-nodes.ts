// Resolves a selector for a command that only reads, such as `logs` or `wal dump`.

import type {Selector} from '../base/contracts/action.ts'
import {brokersOf, controllersOf} from '../base/contracts/layout.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import type {ClusterSpec} from '../cluster/supervisor/files/spec.ts'

/** `connect` is called only for a role that depends on the cluster's state, so the others work while it is down. */
export async function selectedNodes(
  who: Selector,
  spec: ClusterSpec,
  connect: () => Promise<SupervisorClient>,
): Promise<NodeId[]> {
  if ('nodes' in who) return [...who.nodes]
  const layout = {...spec, nodes: spec.nodes.map(({id}) => id)}
  if (who.role === 'all') return layout.nodes
  if (who.role === 'brokers') return brokersOf(layout)
  if (who.role === 'controllers') return controllersOf(layout)
  const client = await connect()
  try {
    const nodes = await client.select(who)
    if (nodes.length > 0) return nodes
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `--${who.role} selects no node.`, {
      next: 'chronik status',
    })
  } finally {
    client.close()
  }
}
