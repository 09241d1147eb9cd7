import {mkdirSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeEffect, Requester} from '../../../base/contracts/action.ts'
import {describeFact} from '../../../base/contracts/describe-facts.ts'
import type {Fact} from '../../../base/contracts/fact.ts'
import type {GroupState} from '../../../base/contracts/node-state.ts'
import type {Rebuild} from '../../../base/contracts/rebuild.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {type GroupName, type NodeId, splitGroupName} from '../../../base/ids.ts'
import {unusedPath} from '../../../base/io/node/make-folder.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {oneLine} from '../../../base/one-line.ts'
import {withoutDeleted} from '../deleted-topics.ts'
import {ASIDE} from '../faults/damage-file.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {knownBy, type ListingContext, repairListing} from './group-list.ts'
import {requireRoom, requireUnused} from './preconditions.ts'

const POLL_MS = 50

export interface RepairContext extends ListingContext {
  stop(n: NodeHandle): Promise<unknown>
  start(n: NodeHandle): Promise<unknown>
  /** The time limit (ms) for the rebuilt replicas to catch up. */
  caughtUpWithinMs: number
}

/** Repairs a node's list of groups, moves its damaged groups aside, and has them rebuilt from the other replicas. */
export async function repairNode(
  n: NodeHandle,
  by: Requester,
  w: RepairContext,
): Promise<{effect: NodeEffect; facts: Fact[]}> {
  const {node} = n.config
  if (n.running) await n.ask()
  const refused = n.running ? (n.live?.refused ?? []) : []
  const told = refused.map(r => r.group)
  if (n.running && told.length === 0)
    return {
      effect: {node, outcome: 'unchanged', effect: 'nothing to repair'},
      facts: [{fact: 'nothing to repair', node, running: true}],
    }
  // The node must be down, so that its files do not change, and it sends nothing after the others have been read.
  if (n.running) await w.stop(n)
  let facts: Fact[]
  try {
    await requireUnused(n, w.leaderWithinMs)
    facts = await repairListing(n, w)
  } catch (error) {
    // Nothing was changed, so the node is started again.
    if (told.length > 0) await w.start(n)
    throw error
  }
  const damaged = w.files.findDamage(n.config)
  const damagedFiles = [...refused, ...damaged].map(({file}) => file)
  const metadataFirst = (a: GroupName, b: GroupName): number =>
    Number(b === w.metadataGroup) - Number(a === w.metadataGroup) || (a < b ? -1 : 1)
  const groups = [...new Set([...told, ...damaged.map(({group}) => group)])].sort(metadataFirst)
  if (groups.length === 0) {
    await w.start(n)
    if (facts.length > 0)
      return {
        effect: {node, outcome: 'applied', effect: 'repaired'},
        facts: [...facts, {fact: 'started after repair', node}],
      }
    return {
      effect: {node, outcome: 'unchanged', effect: 'nothing to repair'},
      facts: [{fact: 'nothing to repair', node, running: false}],
    }
  }
  let rebuilds: Rebuild[]
  try {
    const found = await Promise.all(groups.map(group => rebuildFor(group, node, w)))
    rebuilds = found.filter(rebuild => rebuild !== 'deleted')
    requireRoom(
      n,
      rebuilds.reduce((sum, {group}) => sum + w.files.bytesOf(n.config, group), 0),
    )
  } catch (error) {
    // Nothing was changed, so the node is started again.
    if (told.length > 0) await w.start(n)
    throw error
  }
  const begun = performance.now()
  for (const rebuild of rebuilds) {
    const found = damaged.find(g => g.group === rebuild.group)
    const {topic, partition} = splitGroupName(rebuild.group)
    // A repair that has failed may have left the originals under the same name.
    const aside = unusedPath(join(w.dir, ASIDE, `n${node}-${w.journal.number + 1}-${topic}-${partition}`))
    mkdirSync(aside, {recursive: true, mode: 0o700})
    w.files.reset(n.config, rebuild, {backupDir: aside, damagedFiles})
    const damage = found && {file: found.file, at: found.at, why: found.why}
    facts.push({fact: 'moved aside', node, group: rebuild.group, damage, to: aside})
    w.journal.add(
      'healed',
      `n${node} repair of ${rebuild.group}: backed up, to be rebuilt from the other replicas, by ${by.name} (pid ${by.pid})`,
      {node, data: {...rebuild, aside}},
    )
  }
  await w.start(n)
  const ordered = rebuilds.map(o => o.group)
  const {rebuilt, left} = await caughtUp(n, ordered, w)
  const afterMs = Math.round(performance.now() - begun)
  if (rebuilt.length === 0)
    return {
      effect: {node, outcome: 'applied', effect: 'repaired'},
      facts: [...facts, {fact: 'started after repair', node}],
    }
  const ends = rebuilt.map((group): Fact => {
    const {synced = 0, term = 0} = n.group(group) ?? {}
    if (left.includes(group)) return {fact: 'still rebuilding', node, group, afterMs}
    return {fact: 'rebuilt', node, group, synced, term}
  })
  const event = w.journal.add('healed', ends.flatMap(describeFact).join('; '), {node})
  const effect = left.length > 0 ? 'rebuilding' : 'repaired'
  const outcome = left.length > 0 ? 'unconfirmed' : 'applied'
  return {effect: {node, outcome, effect, afterMs, event: event.number}, facts: [...facts, ...ends]}
}

/**
 * Reads the highest term, its leader and that leader's last index from all other voters, while this node is down. All
 * must respond: any one may hold a vote of this node, or an entry that it acknowledged. The group of a deleted topic
 * needs no rebuild, because the node moves it aside when it learns of the deletion.
 */
async function rebuildFor(group: GroupName, node: NodeId, w: RepairContext): Promise<Rebuild | 'deleted'> {
  let why = ''
  const rebuild = await timeoutClock.until(
    async () => {
      const found = await others(group, node, w)
      if ('order' in found) return found.order
      why = found.why
      return undefined
    },
    {withinMs: w.leaderWithinMs, everyMs: POLL_MS},
  )
  if (rebuild) return rebuild
  throw new ChronikError(
    'CHRONIK_NO_REPAIR',
    EXIT.labState,
    `n${node} cannot be repaired: ${why}. Rebuilding ${oneLine(group)} requires all its other replicas`,
    {next: 'chronik start'},
  )
}

async function others(
  group: GroupName,
  node: NodeId,
  w: RepairContext,
): Promise<{order: Rebuild | 'deleted'} | {why: string}> {
  const readings = await Promise.all(w.nodes.filter(n => n.config.node !== node).map(n => n.ask()))
  const states = new Map<NodeId, GroupState>()
  for (const r of readings) {
    const state = r.live?.groups.find(g => g.group === group)
    if (state) states.set(r.node, state)
  }
  const voters = new Set([...states.values()].flatMap(s => s.voters))
  voters.delete(node)
  if (voters.size === 0) {
    const elsewhere = knownBy(readings, w.metadataGroup)
    if ('topics' in elsewhere && !elsewhere.topics.has(splitGroupName(group).topic)) return {order: 'deleted'}
    return {why: 'no other running node has this group'}
  }
  for (const voter of voters) {
    const state = states.get(voter)
    if (!state) return {why: `n${voter} is ${w.nodes.find(n => n.config.node === voter)?.state ?? 'unknown'}`}
    if (state.rebuilding) return {why: `n${voter} is also being rebuilt`}
  }
  const term = Math.max(...[...states.values()].map(s => s.term))
  const leader = [...states].find(([, s]) => s.role === 'leader' && s.term === term && s.serving)
  if (!leader) return {why: `there is no leader at term ${term}`}
  return {order: {group, term, vote: leader[0], until: leader[1].lastIndex}}
}

/** `rebuilt`: those of these groups that still exist. `left`: those of them that did not catch up in time. */
async function caughtUp(
  n: NodeHandle,
  groups: GroupName[],
  w: RepairContext,
): Promise<Record<'rebuilt' | 'left', GroupName[]>> {
  let rebuilt = groups
  let left: GroupName[] = []
  await timeoutClock.until(
    async () => {
      const asked = w.nodes.filter(other => other === n || other.group(w.metadataGroup)?.serving)
      const readings = await Promise.all(asked.map(other => other.ask()))
      const live = readings.find(r => r.node === n.config.node)?.live
      rebuilt = withoutDeleted(rebuilt, readings, w.metadataGroup)
      left = rebuilt.filter(name => {
        const state = live?.groups.find(g => g.group === name)
        return !state || (state.rebuilding && !state.former)
      })
      return left.length === 0 || !n.running
    },
    {withinMs: w.caughtUpWithinMs, everyMs: POLL_MS},
  )
  return {rebuilt, left}
}
