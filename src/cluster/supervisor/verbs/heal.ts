import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {undoDamages} from '../faults/damage.ts'
import type {Fault} from '../faults/list.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {awaitUpOrDown, startOne} from './start.ts'
import {type ActionContext, allDone, type Cluster, onEach, type Verb} from './verb.ts'

/**
 * Heals the named faults, those on the selected nodes, or all. A killed or stopped node is started only if its fault is
 * named, or with `start`.
 */
export const heal: Verb<'heal'> = {
  waits: ({faults, start}, cluster) => !start && !!faults?.every(name => skipsProbes(cluster.faults.named(name))),
  async run(action, cluster, context) {
    const {by} = context
    const done: ActionOutcome = {did: [], facts: []}
    const failed: unknown[] = []
    // One failed heal does not prevent the others.
    const take = async (work: Promise<ActionOutcome>): Promise<void> => {
      try {
        const {did, facts} = await work
        done.did.push(...did)
        done.facts.push(...facts)
      } catch (error) {
        failed.push(error)
      }
    }
    const on = action.who && cluster.namedOr(action.who, () => false).map(n => n.config.node)
    const faults = action.faults
      ? action.faults.map(name => faultNamed(name, cluster)).filter(f => f !== undefined)
      : cluster.faults.all().filter(f => !on || f.nodes.some(n => on.includes(n)))
    for (const fault of faults.sort((a, b) => healRank(a) - healRank(b))) {
      // Dead nodes stay dead unless that fault is named.
      if ((fault.kind === 'kill' || fault.kind === 'stop') && !action.faults) continue
      await take(healOne(fault, cluster, context))
    }
    if (!action.faults) {
      const stopped = cluster.namedOr(action.who, n => !n.running)
      await take((async () => ({did: [], facts: undoDamages(stopped, by, cluster)}))())
    }
    if (action.start)
      await take(
        onEach(
          cluster.namedOr(action.who, n => !n.running),
          n => requireDown(n, cluster).then(() => startOne(n, cluster, by)),
        ),
      )
    if (failed.length > 0) throw failed[0]
    if (done.facts.length === 0) done.facts.push({fact: 'nothing to heal'})
    const down = action.faults ? [] : cluster.nodes.filter(n => !n.running && (!on || on.includes(n.config.node)))
    if (down.length > 0) done.facts.push({fact: 'still down', nodes: down.map(n => n.config.node)})
    return done
  },
}

/** Timers and cleanups heal without being asked, so a heal never starts a node that may still be running. */
function requireDown(n: NodeHandle, cluster: Cluster): Promise<void> {
  return awaitUpOrDown(n, cluster, {startsIfUnsure: false})
}

function skipsProbes(fault: Fault | undefined): boolean {
  return fault !== undefined && 'release' in fault.undo && fault.undo.release.skipsProbes === true
}

/** The order of healing: a paused node cannot reset its clock, and a held request needs an open link. */
function healRank({kind, undo}: Fault): number {
  return kind === 'pause' ? 0 : 'disarm' in undo ? 2 : 1
}

async function healOne(fault: Fault, cluster: Cluster, context: ActionContext): Promise<ActionOutcome> {
  const {undo} = fault
  if ('act' in undo) {
    const toStart = undo.act.do === 'start' ? cluster.nodes.filter(n => fault.nodes.includes(n.config.node)) : []
    await allDone(toStart.map(n => requireDown(n, cluster)))
    const done = await cluster.alsoDo(undo.act, context)
    cluster.faults.healed(fault, `by ${context.by.name}`)
    return done
  }
  const did = fault.nodes.map(node => ({node, outcome: 'applied' as const, effect: 'healed', event: fault.event}))
  if ('disarm' in undo) return {did, facts: [await cluster.network.requests.heal(fault)]}
  const how =
    'release' in undo
      ? await cluster.network.heal(fault, undo.release)
      : await cluster.inside.heal(fault, undo.inside.call)
  return {did, facts: [how]}
}

/** Undefined: it has already been healed. */
function faultNamed(name: string, {faults, journal}: Cluster): Fault | undefined {
  const fault = faults.named(name)
  if (fault || Number(name.slice(1)) <= journal.number) return fault
  throw new ChronikError('CHRONIK_NO_FAULT', EXIT.labState, `Fault ${name} is not active.`, {next: 'chronik fault ls'})
}
