import {randomBytes} from 'node:crypto'
import {copyFileSync, mkdirSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Fact} from '../../../base/contracts/fact.ts'
import type {NodeReading} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {type GroupName, METADATA_GROUP, type NodeId} from '../../../base/ids.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {syncPath} from '../../../base/io/node/sync-path.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {encodeGroupsLine, readGroupsLog} from '../../../engines/wal/groups-log.ts'
import {logsOnDisk} from '../../../engines/wal/node.ts'
import {ASIDE} from '../faults/damage-file.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

const FILE = 'groups.log'
const POLL_MS = 50

export interface ListingContext {
  dir: string
  journal: Journal
  nodes: readonly NodeHandle[]
  /** The time limit (ms) for the other nodes to have a leader. */
  leaderWithinMs: number
}

/** What the other nodes know of the groups that a damaged groups.log may have listed. */
interface PeerKnowledge {
  /** Groups that other nodes hold with this one as a voter. */
  shared: ReadonlySet<GroupName>
  topics: ReadonlySet<string>
}

/**
 * Rewrites a damaged groups.log from its valid lines, the logs on the disk, and the groups in which other nodes list
 * this one as a voter. A group that is missing here may have voted, so it is listed, and will be refused and rebuilt.
 * Only the listing changes, and the damaged file is kept.
 * Damage at the end of the file looks like a torn line. If the lost line recorded the deletion of a topic, the file
 * lists groups that exist nowhere; they are removed.
 */
export async function repairListing(n: NodeHandle, w: ListingContext): Promise<Fact[]> {
  const {node, dataDir} = n.config
  const path = join(dataDir, FILE)
  const read = readGroupsLog(nodeFiles, path, {skipDamage: true})
  if (!read) return []
  const {damage, listed, removed} = read
  const onDisk = logsOnDisk(nodeFiles, dataDir)
  if (!damage && [...listed.keys()].every(group => onDisk.has(group))) return []
  const elsewhere = await askOthers(n, w)
  if ('why' in elsewhere) {
    if (!damage) return []
    const what = 'Rebuilding its groups.log requires all other nodes'
    const message = `n${node} cannot be repaired: ${elsewhere.why}. ${what}`
    throw new ChronikError('CHRONIK_NO_REPAIR', EXIT.labState, message, {next: 'chronik start'})
  }
  const {shared, topics} = elsewhere
  const exists = (group: GroupName): boolean =>
    group === METADATA_GROUP || onDisk.has(group) || shared.has(group) || topics.has(topicOf(group))
  const deleted = [...listed.keys()].filter(group => !exists(group))
  if (!damage && deleted.length === 0) return []
  const repaired = new Map([...listed].filter(([group]) => exists(group)))
  for (const [group, logId] of onDisk)
    if (!repaired.has(group) && (shared.has(group) || !removed.has(group))) repaired.set(group, logId)
  const lost = [...shared].filter(group => !repaired.has(group))
  for (const group of lost) repaired.set(group, randomBytes(8))
  const aside = keep(w, n, path, damage?.at ?? 0)
  const fresh = `${path}.tmp`
  writeFileSync(fresh, Buffer.concat([...repaired].map(([group, logId]) => encodeGroupsLine('+', logId, group))), {
    mode: 0o600,
  })
  syncPath(fresh)
  // An atomic rename: without this file, a node would consider itself new, and vote again.
  renameSync(fresh, path)
  syncPath(dataDir)
  const why = damage ? `was damaged at byte ${damage.at}` : `listed ${deleted.length} groups of deleted topics`
  const what = `${repaired.size} groups, ${lost.length} of them lost`
  w.journal.add('healed', `n${node} groups.log ${why} and was rewritten: ${what}`, {node, data: {...damage, aside}})
  if (!damage) return [{fact: 'deleted groups unlisted', node, groups: deleted, kept: aside}]
  const {at, why: found} = damage
  return [{fact: 'listing renewed', node, at, why: found, groups: repaired.size, lost: lost.length, kept: aside}]
}

const topicOf = (group: GroupName): string => group.slice(0, group.lastIndexOf('/'))

async function askOthers(n: NodeHandle, w: ListingContext): Promise<PeerKnowledge | {why: string}> {
  const {node} = n.config
  let why = ''
  const found = await timeoutClock.until(
    async () => {
      const others = w.nodes.filter(other => other.config.node !== node)
      const known = knownBy(await Promise.all(others.map(other => other.ask())))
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
): {topics: Set<string>; voters: Map<GroupName, NodeId[]>} | {why: string} {
  const topics = new Set<string>()
  const voters = new Map<GroupName, NodeId[]>()
  let isLed = false
  for (const {live, node} of readings) {
    if (!live) return {why: `n${node} is not running`}
    for (const {name} of live.topics) topics.add(name)
    for (const state of live.groups) {
      voters.set(state.group, [...(voters.get(state.group) ?? []), ...state.voters])
      if (state.group === METADATA_GROUP && state.serving) isLed = true
    }
  }
  return isLed ? {topics, voters} : {why: `${METADATA_GROUP} has no leader`}
}

function keep({dir, journal}: ListingContext, n: NodeHandle, path: string, at: number): string {
  const folder = join(dir, ASIDE)
  mkdirSync(folder, {recursive: true, mode: 0o700})
  const aside = join(folder, `n${n.config.node}-${journal.number + 1}-${FILE}@${at}`)
  copyFileSync(path, aside)
  syncPath(aside)
  syncPath(folder)
  return aside
}
