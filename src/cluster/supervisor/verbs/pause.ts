import type {Requester} from '../../../base/contracts/action.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {type Cluster, type Effect, onEach, processOf, unchanged, type Verb} from './verb.ts'

/** SIGSTOP, or the user's command for an attached node. */
export const pause: Verb<'pause'> = {
  run: async ({who, forMs}, cluster, {by}) => onEach(await cluster.chosen(who), n => pauseOne(n, forMs, cluster, by)),
}

/** The fault is confirmed once the node is observed to be stopped. */
async function pauseOne(n: NodeHandle, forMs: number | undefined, {faults}: Cluster, by: Requester): Promise<Effect> {
  const {node} = n.config
  if (!n.running || n.paused) return unchanged(n)
  const {id, label} = n
  const process = processOf(n)
  const what = id ? `SIGSTOP ${label}` : 'by its command'
  const fault = faults.begin({kind: 'pause', what: `n${node} ${what}`, nodes: [node], forMs}, by, () => ({
    act: {do: 'resume', who: {nodes: [node]}},
  }))
  let paused = false
  try {
    paused = await n.pause()
  } finally {
    if (!paused) faults.healed(fault, 'it was not paused')
  }
  if (!paused) return unchanged(n)
  const proof = await n.confirmPaused().catch(async (error: unknown) => {
    await n.resume()
    faults.healed(fault, 'its server was not paused')
    throw error
  })
  faults.proven(fault, proof, `${label} resumed`)
  const outcome = proof === undefined ? 'unconfirmed' : 'applied'
  return {
    effect: {node, outcome, effect: 'paused', ...(id ? {pid: id.pid} : {}), event: fault.event},
    facts: [{fact: 'paused', node, ...process}],
  }
}
