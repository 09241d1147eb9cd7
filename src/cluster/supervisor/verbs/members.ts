import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {ChronikError, EXIT, UsageError} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {invariant} from '../../../base/invariant.ts'
import {contractOf} from '../../../engines/index.ts'
import type {RemoveAction, ReplaceAction} from '../../faults/kinds/members.ts'
import type {MembersContext, MembershipChange} from '../members/change.ts'
import {EngineMembers} from '../members/engine-members.ts'
import {AutomaticReconfiguration} from '../members/reconfiguration.ts'
import {startOne} from './start.ts'
import {stopOne} from './stop.ts'
import type {ActionContext, Cluster, Verb} from './verb.ts'

/** The time limit for each phase of a change with `reconfiguration`. */
const RECONFIGURATION_MS = 30_000
/** The same with `membership`, in failover timeouts. */
const FAILOVERS = 4
const POLL_MS = 200

/** The clusters with a change in progress. */
const changing = new WeakSet<Cluster>()

/** With `membership`, replicas are copied for long, and other faults may be injected meanwhile. */
const waits = (_action: unknown, cluster: Cluster): boolean => cluster.membership !== undefined

export const add: Verb<'add'> = {
  waits,
  run: ({rebalance}, cluster, context) => exclusively(cluster, context, change => change.add(rebalance)),
}

/** Moves a node's replicas to other nodes, then removes it. */
export const remove: Verb<'remove'> = {
  waits,
  run: (action, cluster, context) =>
    exclusively(cluster, context, async change => change.remove(await targetOf(action, cluster))),
}

/** Gives a node an empty disk, and rebuilds its replicas. */
export const replace: Verb<'replace'> = {
  waits,
  run: (action, cluster, context) =>
    exclusively(cluster, context, async change => change.replace(await targetOf(action, cluster))),
}

async function targetOf(action: RemoveAction | ReplaceAction, cluster: Cluster): Promise<NodeId> {
  const selected = action.who ? (await cluster.chosen(action.who)).map(n => n.config.node) : []
  const nodes = action.node === undefined ? selected : [action.node, ...selected]
  if (nodes.length !== 1) throw new UsageError(`cluster ${action.do} takes exactly one node.`)
  return nodes[0]
}

async function exclusively(
  cluster: Cluster,
  context: ActionContext,
  run: (change: MembershipChange) => Promise<ActionOutcome>,
): Promise<ActionOutcome> {
  if (changing.has(cluster)) {
    const message = 'Another node is being added, removed or replaced.'
    throw new ChronikError('CHRONIK_BUSY', EXIT.labState, message, {next: 'chronik events'})
  }
  changing.add(cluster)
  return run(changeOf(cluster, context)).finally(() => changing.delete(cluster))
}

function changeOf(cluster: Cluster, {by, report, signal}: ActionContext): MembershipChange {
  const {spec, dir, journal, membership, nodes, reconfiguration} = cluster
  const context: MembersContext = {
    spec,
    dir,
    journal,
    nodes,
    withinMs: RECONFIGURATION_MS,
    changed: () => cluster.membersChanged(),
    start: n => startOne(n, cluster, by, 0),
    stop: n => stopOne(n, cluster, by),
    hasLostQuorum: () => cluster.hasLostQuorum,
    leaderless: () => cluster.leaderless(),
    report,
  }
  if (reconfiguration) return new AutomaticReconfiguration({...context, reconfiguration}, by)
  invariant(membership !== undefined, 'an engine that can change its nodes has a membership', {engine: spec.engine})
  return new EngineMembers(
    {
      ...context,
      membership,
      losses: cluster.losses,
      everyMs: POLL_MS,
      withinMs: FAILOVERS * contractOf(spec).rules.leaderWithinMs,
      changed: () => cluster.inTurn(context.changed),
      start: n => cluster.inTurn(() => context.start(n)),
      stop: n => cluster.inTurn(() => context.stop(n)),
      leader: () => cluster.leader(cluster.metadataGroup)?.node,
      isCancelled: () => signal.aborted || cluster.isOver,
      waitingFor: (what, work) => cluster.waitingFor(what, work),
    },
    by,
  )
}
