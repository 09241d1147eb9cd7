import {basename} from 'node:path'
import type {NodeId} from '../ids.ts'
import {nodeNames} from '../node-names.ts'
import {oneLine} from '../one-line.ts'
import {formatCount, formatDuration} from '../units.ts'
import type {Damaged} from './damage.ts'
import type {Fact, Loss, MembersFact, PowerLost, RepairFact, Started} from './fact.ts'
import type {HardStateSeen, NodeRecovery} from './node-recovery.ts'
import {describePossibility} from './power-loss.ts'

/** A node may lead hundreds of partitions. */
const GROUPS_NAMED = 6

export function describeFact(f: Fact): string[] {
  switch (f.fact) {
    case 'marked':
      return [`marked: ${f.text}`]
    case 'waiting':
      return [`waiting for ${f.for} (${Math.round(f.afterMs / 1_000)} s)`]
    case 'round':
      return [`${f.number} of ${f.of}`]
    case 'already':
      return [`n${f.node} is already ${f.state}`]
    case 'was leader': {
      const named = f.leadsToo.slice(0, GROUPS_NAMED).join(' ')
      const unnamed = f.leadsToo.length - GROUPS_NAMED
      const more = named === '' ? '' : ` (and of ${named}${unnamed > 0 ? ` and ${unnamed} more` : ''})`
      return [`n${f.node} was leader of ${f.label ?? f.group} at term ${f.term}${more}`]
    }
    case 'gone':
      return [
        `${f.pid === undefined ? `n${f.node} at` : `${f.signal} to`} ${processOf(f)}: exited after ${ms(f.afterMs)}`,
      ]
    case 'new leader':
      return [`n${f.node} leads term ${f.term} after ${ms(f.afterMs)}${quorumOf(f)}`]
    case 'no new leader':
      return [`no new leader of ${f.label ?? f.group} for ${f.forMs / 1_000} s${quorumOf(f)}`]
    case 'no quorum':
      return [`${f.running} of ${f.nodes} nodes running: no quorum (needs ${f.quorum})`]
    case 'condition holds':
      return [`${f.when} is true on ${nodeNames(f.nodes)}`]
    case 'died at point':
      return [
        `n${f.node} ${f.wasStarted ? 'was started and ' : ''}died at ${f.point} after ${formatDuration(f.afterMs)}`,
        ...(f.operation ? [`  ${f.operation}`] : []),
      ]
    case 'power lost':
      return powerLost(f.node, f, f.drawnBy === 'all' ? 'all unsynced data' : `seed ${f.drawnBy.seed}`)
    case 'stopped':
      return [`n${f.node} stopped after ${ms(f.afterMs)}${f.forced ? ' (SIGKILL after the grace period)' : ''}`]
    case 'started':
      return started(f.node, f)
    case 'paused':
    case 'resumed':
      return [`n${f.node} ${f.fact} (${processOf(f)})`]
    case 'not paused':
      return [`n${f.node} is not paused`]
    case 'fault':
      return [begunFault(f)]
    case 'proof':
      return [`confirmed: ${f.seen}`]
    case 'no proof':
      return [`NOT confirmed: ${f.seen}`]
    case 'healed':
      return [`${f.name} healed: ${f.how}`]
    case 'released':
      return [`${f.name} released; ${f.how}`]
    case 'nothing to heal':
      return ['nothing to heal']
    case 'still down':
      return [`${nodeNames(f.nodes)} ${f.nodes.length === 1 ? 'is' : 'are'} down: chronik start`]
    case 'loss':
      return [`  ${describeLoss(f)}`]
    case 'unserved':
      return [withoutLeader(f.groups)]
    case 'busy':
      return [f.words]
    case 'damaged':
      return damaged(f.node, f.damage)
    case 'damage undone': {
      const {how, file, at, kept} = f.damage
      const place = `n${f.node} ${oneLine(basename(file))}@${at}`
      if (f.changed === undefined) return [`${place} restored (${how} undone)`]
      return [`${place} not restored: ${f.changed}; the original bytes are in ${kept}`]
    }
    default:
      return ofRepair(f)
  }
}

function ofRepair(f: RepairFact | MembersFact): string[] {
  switch (f.fact) {
    case 'nothing to repair':
      return [
        f.running
          ? `n${f.node} reports no corrupt logs: nothing to repair`
          : `n${f.node} has no damaged group: started`,
      ]
    case 'listing renewed':
      return [
        `n${f.node} groups.log@${f.at} ${f.why}: rewritten with ${f.groups} groups, ${f.lost} of them lost`,
        `  kept as ${f.kept}`,
      ]
    case 'deleted groups unlisted':
      return [
        `n${f.node} groups.log listed ${f.groups.map(oneLine).join(', ')}, whose topic was deleted: rewritten`,
        `  kept as ${f.kept}`,
      ]
    case 'started after repair':
      return [`n${f.node} started`]
    case 'moved aside': {
      const why = f.damage ? `${basename(f.damage.file)}@${f.damage.at} ${f.damage.why}` : 'refused'
      return [`n${f.node} ${oneLine(f.group)}: ${oneLine(why)}`, `  moved to ${oneLine(f.to)}`]
    }
    case 'rebuilt':
      return [`n${f.node} ${oneLine(f.group)}: rebuilt up to index ${f.synced} at term ${f.term}, voting again`]
    case 'still rebuilding':
      return [`n${f.node} ${oneLine(f.group)}: not caught up after ${f.afterMs} ms, not voting yet`]
    default:
      return ofMembers(f)
  }
}

function ofMembers(f: MembersFact): string[] {
  const n = `n${f.node}`
  switch (f.fact) {
    case 'member started':
      return [`${n} started: clients ${f.kafka}${f.raft ? `, raft ${f.raft}` : ''}, pid ${f.pid}`]
    case 'leader leaves':
      return [`${n} leads ${f.group}: a new leader will be elected`]
    case 'hands over':
      return [`${n} transfers leadership of ${someOf(f.groups)}${f.to ? ` to n${f.to}` : ''}`]
    case 'not handed over':
      return [`${n}: ${f.why}`]
    case 'replicas moved':
      return [`${n}: its replicas of ${someOf(f.groups)} moved to other nodes`]
    case 'replicas received':
      return [`${n} has complete replicas of ${someOf(f.groups)}`]
    case 'in no group':
      return [`${n} has left all groups (${someOf(f.groups)})`]
    case 'data put aside':
      return [`${n}: ${f.replaced ? 'its previous data is' : 'its data is'} in ${oneLine(f.to)}`]
    case 'empty disk':
      return [`${n} up with an empty disk, directory ${f.directoryId.slice(0, 8)}`]
    case 'observer of':
      return [`${n} is an observer of ${f.group}`]
    case 'voter of':
      return [`${n} is a voter of ${someOf(f.groups)}`]
    case 'members changed':
      return [
        `${n} ${f.how} after ${f.afterMs} ms: voters of ${f.group} are ${nodeNames(f.voters)}, quorum ${f.quorum} of ${f.nodes}`,
      ]
  }
}

/** `f12 partition n1 | n2 n3, for 3000 ms`, `f13 n2 syncs 20 ms late, for 3.0 s` */
function begunFault({name, kind, what, forMs}: Extract<Fact, {fact: 'fault'}>): string {
  if (kind !== 'partition' && kind !== 'link')
    return `${name} ${what}${forMs === undefined ? '' : `, for ${formatDuration(forMs)}`}`
  const time = (forMs ?? 0) < 10_000 ? `${forMs} ms` : `${((forMs ?? 0) / 1_000).toFixed(1)} s`
  return `${name} ${kind} ${what}${forMs === undefined ? '' : `, for ${time}`}`
}

/** Several facts in one short line: `n3 was leader of G; killed; n2 leads term 4 after 161 ms`. */
export function summariseFacts(facts: readonly Fact[]): string {
  const parts = facts.flatMap(f => {
    if (f.fact === 'was leader') return [`n${f.node} was leader of ${f.label ?? f.group}`]
    if (f.fact === 'gone' && f.signal === 'SIGKILL') return ['killed']
    if (f.fact === 'new leader') return [`n${f.node} leads term ${f.term} after ${ms(f.afterMs)}`]
    return describeFact(f).map(line => line.trim())
  })
  return parts.filter((word, i) => word !== parts[i - 1]).join('; ')
}

const ms = (time: number): string => `${Math.round(time)} ms`
const quorumOf = ({quorum, nodes}: {quorum: number; nodes: number}): string => `        quorum ${quorum} of ${nodes}`
const processOf = ({pid, address}: {pid?: number; address?: string}): string =>
  pid === undefined ? (address ?? '') : `pid ${pid}`

export const withoutLeader = (groups: readonly string[]): string => `No leader yet: ${someOf(groups)}`

/** At most five names, and the number of the others. */
export function someOf(groups: readonly string[]): string {
  const shown = groups.slice(0, 5).map(oneLine).join(' ')
  return groups.length > 5 ? `${shown} and ${groups.length - 5} more` : shown
}

export function describeLoss(loss: Loss): string {
  if (loss.lost === 'term') {
    if (!loss.vote) return `n${loss.node} has LOST its persisted state for term ${loss.term}`
    return `n${loss.node} has LOST its vote for n${loss.vote} in term ${loss.term}: it could vote twice in that term`
  }
  const entries = `committed metadata entries ${loss.from} to ${loss.to}`
  return loss.lost === 'entries'
    ? `n${loss.node} restarted without the ${entries}`
    : `LOST: the ${entries} are missing because n${loss.node} was elected without them`
}

function started(node: NodeId, fact: Started): string[] {
  const {upMs, is, recovered} = fact
  const up = `n${node} up after ${upMs} ms`
  return recovered ? [describeProgress(), `  ${describeRecovery(fact)}`] : [describeProgress()]

  function describeProgress(): string {
    if (is.now === 'gone') return `${up}, then ${is.state} (${is.why ?? ''})`
    if (is.now === 'another disk') return `${up} with a different disk: its peers reject it`
    if (is.now === 'refused') return `n${node} refuses to open ${is.why ?? 'a group'}`
    if (is.role === undefined && is.caughtUp) return up
    const progress = is.caughtUp
      ? `caught up (0 behind) after ${is.afterMs} ms`
      : `not caught up yet${is.noQuorum ? ': it cannot reach a quorum' : ''}`
    return `${up}, ${is.role ? `${is.role} at term ${is.term ?? '?'}, ` : ''}${progress}`
  }
}

/** `recovered term 3 vote 1 commit 31, matches its disk (wal_0_0.log@3496)` */
export function describeRecovery({recovered = {}, onDisk, match, diskError}: NodeRecovery): string {
  const state = `recovered ${hardState(recovered)}`
  if (!onDisk || !match) return diskError ? `${state}; its disk could not be read: ${oneLine(diskError)}` : state
  const place = `${oneLine(basename(onDisk.file))}@${onDisk.at}`
  if (match.result === 'same') return `${state}, matches its disk (${[place, match.why].filter(Boolean).join('; ')})`
  const stored = `${hardState(onDisk)} (${place})`
  if (match.result === 'differs') return `${state} DIFFERS from its disk: ${stored}; ${match.why}`
  return `first seen at ${hardState(recovered)}; its disk had ${stored}; not exact: ${match.why}`
}

/** `term 3 vote 1 commit 31`, without unknown fields. */
function hardState(s: HardStateSeen): string {
  const shown = {term: s.term, vote: s.voteId === undefined ? s.vote : oneLine(s.voteId), commit: s.commit}
  return Object.entries(shown)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name} ${value}`))
    .join(' ')
}

/**
 * `n2 tear: wal_0_0.log@3180, 121 bytes gone, in HardState term 1 vote 2 commit 22 (wal_0_0.log@3152)` and where the
 * old bytes are.
 */
function damaged(node: NodeId, d: Damaged): string[] {
  const name = oneLine(basename(d.file))
  const what = {
    tear: `${name}@${d.at} truncated: ${d.bytes} bytes removed`,
    flip: `${name}@${d.at} one bit flipped`,
    zero: `${name}@${d.at} zeroed: ${d.bytes} bytes`,
    'drop-file': `${name}@0 removed: ${d.bytes} bytes`,
  }[d.how]
  const hit = d.hit
    ? `${d.how === 'drop-file' ? ', last ' : ', in '}${d.hit.kind} at ${name}@${d.hit.at}: ${d.hit.words}`
    : ''
  return [`n${node} ${what}${hit}`, `  original bytes saved in ${oneLine(d.kept)}`]
}

/** `n2 lost power (seed 7f3a91): 512 of 1,040 unsynced bytes, 0 of 1 unsynced names`, and a line for each file. */
function powerLost(node: NodeId, loss: PowerLost, how: string): string[] {
  const {unsyncedBytes, unsyncedNames, lost} = loss
  if (unsyncedBytes === 0 && unsyncedNames === 0 && lost.length === 0)
    return [`n${node} lost power: all writes were fsynced, nothing was lost`]
  const changedNames = lost.filter(l => l.what === 'name' || l.what === 'removal' || l.what === 'replacement').length
  const bytes = lost.reduce((sum, l) => sum + (l.what === 'bytes' ? l.bytes : 0), 0)
  const ofNames =
    unsyncedNames > 0
      ? `, ${formatCount(changedNames)} of ${formatCount(unsyncedNames)} unsynced directory entries`
      : ''
  const possibility = lost.length > 0 && describePossibility([loss])
  return [
    `n${node} lost power (${how}): ${formatCount(bytes)} of ${formatCount(unsyncedBytes)} unsynced bytes${ofNames}`,
    ...lost.map(
      l =>
        `  ${oneLine(l.path)}${describeFileLoss(l)}${l.preallocated ? `, and ${formatCount(l.preallocated)} preallocated bytes` : ''}`,
    ),
    ...(possibility ? [`  ${possibility}`] : []),
  ]
}

function describeFileLoss({what, at, bytes}: PowerLost['lost'][number]): string {
  switch (what) {
    case 'bytes':
      return `@${at}  ${formatCount(bytes)} bytes lost`
    case 'truncation':
      return `@${at}  truncation reverted`
    case 'name':
      return `  file lost (${formatCount(bytes)} bytes)`
    case 'removal':
      return '  deletion reverted'
    case 'replacement':
      return '  reverted to the previous file'
  }
}
