import {join} from 'node:path'
import type {Fact} from '../../../base/contracts/fact.ts'
import type {NodeReading} from '../../../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import type {EngineRepair} from '../../../engines/engine.ts'
import {ASIDE} from '../faults/damage-file.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

const POLL_MS = 50

export interface ListingContext {
  dir: string
  journal: Journal
  nodes: readonly NodeHandle[]
  metadataGroup: GroupName
  files: EngineRepair
  /** The time limit (ms) for the other nodes to have a leader. */
  leaderWithinMs: number
}

/** What the other nodes know of the groups that a damaged listing may have named. */
interface PeerKnowledge {
  /** Groups that other nodes hold with this one as a voter. */
  shared: ReadonlySet<GroupName>
  topics: ReadonlySet<string>
}

/** Has the engine repair the file in which a node lists its groups, if it has one. */
export async function repairListing(n: NodeHandle, w: ListingContext): Promise<Fact[]> {
  const {node} = n.config
  const backupPrefix = join(w.dir, ASIDE, `n${node}-${w.journal.number + 1}-`)
  const relisted = await w.files.listing(n.config, {backupPrefix, askOthers: () => askOthers(n, w)})
  if (!relisted) return []
  const {backup: kept, damage, deleted, groups, lost} = relisted
  const why = damage ? `was damaged at byte ${damage.at}` : `listed ${deleted.length} groups of deleted topics`
  const text = `n${node} groups.log ${why} and was rewritten: ${groups} groups, ${lost} of them lost`
  w.journal.add('healed', text, {node, data: {...damage, aside: kept}})
  if (!damage) return [{fact: 'deleted groups unlisted', node, groups: deleted, kept}]
  return [{fact: 'listing renewed', node, at: damage.at, why: damage.why, groups, lost, kept}]
}

async function askOthers(n: NodeHandle, w: ListingContext): Promise<PeerKnowledge | {why: string}> {
  const {node} = n.config
  let why = ''
  const found = await timeoutClock.until(
    async () => {
      const others = w.nodes.filter(other => other.config.node !== node)
      const known = knownBy(await Promise.all(others.map(other => other.ask())), w.metadataGroup)
      if ('why' in known) {
        why = known.why
        return undefined
      }
      const shared = [...known.voters].filter(([, voters]) => voters.includes(node)).map(([group]) => group)
      return {topics: known.topics, shared: new Set(shared)}
    },
    {withinMs: w.leaderWithinMs, everyMs: POLL_MS},
  )
  return found ?? {why}
}

/** All topics, and the voters of every group. Only the metadata leader is certain to know all topics. */
export function knownBy(
  readings: readonly NodeReading[],
  metadataGroup: GroupName,
): {topics: Set<string>; voters: Map<GroupName, NodeId[]>} | {why: string} {
  const topics = new Set<string>()
  const voters = new Map<GroupName, NodeId[]>()
  let isLed = false
  for (const {live, node} of readings) {
    if (!live) return {why: `n${node} is not running`}
    for (const {name} of live.topics) topics.add(name)
    for (const state of live.groups) {
      voters.set(state.group, [...(voters.get(state.group) ?? []), ...state.voters])
      if (state.group === metadataGroup && state.serving) isLed = true
    }
  }
  return isLed ? {topics, voters} : {why: `${metadataGroup} has no leader`}
}
