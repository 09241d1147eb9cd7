import {type Requester, shortName} from '../../../base/contracts/action.ts'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {shutdownOrder} from '../brokers.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {startAgainAfter} from './start-again.ts'
import {type Cluster, type Effect, onEach, unchanged, type Verb} from './verb.ts'

/** SIGTERM, then SIGKILL after the grace period. */
export const stop: Verb<'stop'> = {
  async run({who: selector, forMs}, cluster, {by}) {
    const who = await cluster.chosen(selector)
    startAgainAfter(forMs, 'stop', who, cluster, by)
    const done: ActionOutcome[] = []
    for (const nodes of shutdownOrder(who)) done.push(await onEach(nodes, n => stopOne(n, cluster, by)))
    return {did: done.flatMap(d => d.did), facts: done.flatMap(d => d.facts)}
  },
}

export async function stopOne(n: NodeHandle, cluster: Cluster, by: Requester): Promise<Effect> {
  const {journal, metadataGroup} = cluster
  const {node} = n.config
  if (!n.running) return unchanged(n)
  const pid = n.id && {pid: n.id.pid}
  const was = n.group(metadataGroup)?.role
  const text = `n${node} stop SIGTERM ${n.label} by ${by.name} (pid ${by.pid})`
  const event = journal.add('fault', text, {node, data: {action: 'stop', ...pid}})
  const begunMs = performance.now()
  const {forced} = await cluster.waitingFor(`n${node} to exit after SIGTERM`, n.stop(shortName(by)))
  await n.confirmGone()
  await n.filesFetched
  const afterMs = performance.now() - begunMs
  return {
    effect: {node, outcome: 'applied', effect: n.state, ...pid, afterMs, was, event: event.number},
    facts: [{fact: 'stopped', node, afterMs, forced}],
  }
}
