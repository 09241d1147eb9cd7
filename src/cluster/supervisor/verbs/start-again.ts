import type {Requester} from '../../../base/contracts/action.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {formatDuration} from '../../../base/units.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import type {Cluster} from './verb.ts'

/** Registers a kill or stop with a duration as a fault, whose expiry starts the nodes. */
export function startAgainAfter(
  forMs: number | undefined,
  kind: 'kill' | 'stop',
  who: readonly NodeHandle[],
  {faults}: Cluster,
  by: Requester,
): void {
  if (forMs === undefined) return
  const nodes = who.map(n => n.config.node)
  const what = `${nodeNames(nodes)} will restart in ${formatDuration(forMs)}`
  faults.begin({kind, what, nodes, forMs}, by, () => ({act: {do: 'start', who: {nodes}}}))
}
