import {unmetNeed} from '../../base/contracts/capabilities.ts'
import {brokersOf} from '../../base/contracts/layout.ts'
import type {MembersInForce} from '../../base/contracts/node-state.ts'
import {termsWithoutLog} from '../../base/contracts/terms.ts'
import {formatMembers} from '../../base/format-members.ts'
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import {some} from '../../base/lists.ts'
import {majorityOf} from '../../base/majority.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {anomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {wasDamaged} from '../damage.ts'
import type {About, DiskReading, Evidence, EvidenceSet, GroupReading, Operation, PushedChange} from '../evidence.ts'
import {hasOpaqueTopics, readsItemsOnly} from '../evidence.ts'
import {mayHaveMoved} from '../node-changes.ts'
import {permittedLoss} from '../promise/assess.ts'
import {Permissions} from '../promise/permissions.ts'
import {replicasOf} from '../replicas.ts'
import {wasDeleted} from '../topic-orders.ts'
import {wasSeenDeleted} from '../topics-gone.ts'
import {fail, type Judgement, notApplicable, notOffered, pass, unknown} from '../verdict.ts'
import {changeCite, nodeWords} from '../words.ts'
import {lastingRaftLogs, newestCopies, termAt, withEntries} from './disk.ts'

export const acknowledgedOnQuorum = defineCheck({
  name: 'acknowledged-on-quorum',
  title: 'acknowledged records and committed entries are on a quorum of disks',
  titleWithoutLog: () => 'committed entries are on a quorum of disks',
  description:
    'Every acknowledged record, and every entry reported as committed, is in the files of a quorum. Only a power loss tests whether it was fsynced. If the reader gives no records, only the entries are checked.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-contents'],
  evidence: ['disks', 'history'],
  judge: (e, about) => {
    const ofEntries = committedOnQuorum(e, about)
    if (ofEntries?.result === 'fail') return ofEntries
    const noRecords = unmetNeed(about.lacks, ['disk-records'])
    if (!noRecords) return onDisks(e, about, -1, ofEntries !== undefined)
    return ofEntries ?? notOffered(unmetNeed(about.lacks, ['commit-index']) ?? noRecords)
  },
})

/**
 * Looks for an entry that a node reported as committed before the disks were copied, but that no quorum of voters
 * holds. Undefined: no such report can be checked.
 */
function committedOnQuorum(evidence: Evidence, about: About): Judgement | undefined {
  const {disks, readings, topicOrders} = evidence
  const isPolled = readsItemsOnly(about)
  if (hasOpaqueTopics(about) && (!isPolled || about.lacks?.['disk-entries'])) return undefined
  const permissions = new Permissions(evidence, about)
  // A leader may count its own copy while it is still writing that, as etcd 3.5 does. It applies the entry afterwards.
  const changes = isPolled
    ? evidence.changes.map(c => ({...c, commit: Math.min(c.commit, c.applied)}))
    : evidence.changes
  const copies = newestCopies(isPolled ? withEntries(lastingRaftLogs(evidence, about)) : disks)
  const checked: string[] = []
  const cutMs = Math.min(...copies.map(c => c.copiedAtMs))
  const reported = new Map<GroupName, PushedChange>()
  for (const c of changes)
    if (c.atMs < cutMs && c.commit > (reported.get(c.group)?.commit ?? 0)) reported.set(c.group, c)
  const short: Array<{change: PushedChange; term?: Term; on: NodeId[]; voters: NodeId[]}> = []
  const seen = membersSeen(readings)
  for (const [group, change] of reported) {
    const [members, ...others] = seen.get(group)?.values() ?? []
    // After a membership change the required quorum is unknown, and a recreated log has no earlier entries.
    if (!members || others.length > 0 || members.votersOutgoing?.length || wasDeleted(group, topicOrders)) continue
    const {voters} = members
    const logs = copies.map(c => ({node: c.node, log: c.groups.find(g => g.group === group)}))
    const there = logs.find(l => l.log !== undefined)?.log
    if (!there) continue
    // A polled state does not show whether its leader has committed an entry of its own term.
    const term = isPolled ? undefined : termOfCommitted(change, changes)
    const has = ({log}: (typeof logs)[number]): boolean => log !== undefined && holds(log, change.commit, term)
    const on = logs.filter(l => voters.includes(l.node) && has(l)).map(l => l.node)
    // Entries may have been lost in damaged bytes, or be on a disk that was not copied.
    const isBroken = ({log, node}: (typeof logs)[number]): boolean =>
      (log?.damage.length ?? 0) > 0 ||
      log?.rebuilding === true ||
      wasDamaged(evidence, node, {fromMs: change.atMs}) ||
      permissions.mayHaveBrokenLog(node, group, Infinity) ||
      (isPolled && mayHaveMoved(evidence, {fromMs: change.atMs, toMs: Infinity}))
    const lacking = logs.filter(l => voters.includes(l.node) && !has(l) && !isBroken(l))
    // If a user deleted the topic, a node that was down at the time still has its log.
    if (voters.length - lacking.length < majorityOf(voters.length) && !wasSeenDeleted(there, readings))
      short.push({change, term, on, voters})
    else if (on.length >= majorityOf(voters.length)) checked.push(`${group} up to entry ${change.commit}`)
  }
  const expected = 'every entry reported as committed before the disks were copied is stored on a quorum of voters'
  if (short.length === 0) {
    const limit = termsWithoutLog(about.lacks) ? '' : '; records are not decoded'
    return checked.length === 0
      ? undefined
      : pass({expected, seen: `${some(checked)}${limit}`, occasions: checked.length})
  }
  const anomalies = short.map(({change: {atMs, commit, group, node, term}, term: entryTerm, on, voters}) =>
    anomaly(
      'commit-without-quorum',
      {nodes: [node], atMs},
      {group, index: commit, term, entryTerm, holders: on, voters},
    ),
  )
  return fail({
    expected,
    anomalies,
    because: 'committed entries can be lost',
    entries: short.slice(0, 1).map(({change: {group, node}}) => ({group, node})),
    cites: short
      .slice(0, 3)
      .map(({change: c}) => changeCite(c, `n${c.node} reported commit ${c.commit} of ${c.group} at term ${c.term}`)),
  })
}

/**
 * The term of the last entry that this node reported as committed. A serving leader has committed an entry of its own
 * term, so every later commit in that term is of that term. Undefined: no such leader was observed.
 */
function termOfCommitted({group, term, commit}: PushedChange, changes: readonly PushedChange[]): Term | undefined {
  const served = changes.some(
    c => c.group === group && c.term === term && c.role === 'leader' && c.serving && c.commit > 0 && c.commit <= commit,
  )
  return served ? term : undefined
}

/** Is this entry in the log, or in the snapshot before it? Both index and term must match. */
function holds(log: GroupReading, index: Index, term: Term | undefined): boolean {
  if (log.lastIndex < index) return false
  return term === undefined || index < log.firstIndex || termAt(log, index) === term
}

/** The different configurations that nodes reported for each group. */
function membersSeen(readings: EvidenceSet['readings']): Map<GroupName, Map<string, MembersInForce>> {
  const seen = new Map<GroupName, Map<string, MembersInForce>>()
  for (const {live} of readings)
    for (const g of live?.groups ?? []) {
      const all = seen.get(g.group) ?? new Map<string, MembersInForce>()
      seen.set(g.group, all.set(formatMembers(g), g))
    }
  return seen
}

/** For a leader that was never replaced. With acks=1, records may be lost if the leader never returns. */
export const acknowledgedByLeaderOnDisk = defineCheck({
  name: 'acknowledged-by-leader-on-disk',
  title: 'records acknowledged with acks=1 are on at least one disk',
  description:
    'Every record acknowledged with `acks=1` is on at least one disk. After a leader change, a missing one is unknown.',
  source: 'disk contents',
  // Only a client of Kafka's protocol can ask for acks=1.
  needs: ['disk-reader', 'disk-records', 'kafka-protocol'],
  evidence: ['disks', 'history'],
  judge: (e, about) => onDisks(e, about, 1),
})

/** The offset below which records may be missing because a client requested their deletion. */
function deletedBelow(history: EvidenceSet['history']): Map<string, number> {
  const below = new Map<string, number>()
  for (const {do: what, offset = 0, partition, topic} of history) {
    const key = `${topic}/${partition}`
    if (what === 'delete') below.set(key, Math.max(below.get(key) ?? 0, offset))
  }
  return below
}

/** On how many disks the records of a partition have to be, and which nodes may have them. */
interface Holders {
  wanted: number
  replicas: readonly NodeId[]
  /** A new leader may have truncated records that only the old one had. */
  mayBeTruncated: boolean
}

/**
 * For each record, the nodes that have it, per entry (index and term). A producer may have resent it after its first
 * leader died, so a log can still have the first, unacknowledged entry with the same record at the same offset.
 */
function entriesWith(copies: readonly DiskReading[]): Map<string, Map<string, Set<NodeId>>> {
  const found = new Map<string, Map<string, Set<NodeId>>>()
  for (const {groups, node, records} of copies) {
    const logs = new Map(groups.map(g => [g.group, g]))
    for (const {group, index, offset, value} of records) {
      const key = `${group} ${offset} ${value}`
      const log = logs.get(group)
      const entry = `${index} ${log && termAt(log, index)}`
      const entries = found.get(key) ?? new Map<string, Set<NodeId>>()
      found.set(key, entries.set(entry, (entries.get(entry) ?? new Set()).add(node)))
    }
  }
  return found
}

/**
 * The replicas whose records are a state machine, which has not been applied as far as this one. Their Raft log may
 * hold it: the partition's own, or the only one of an engine without partition leaders.
 */
function stillToApply(copies: readonly DiskReading[], o: Operation, about: About): NodeId[] {
  if (!readsItemsOnly(about)) return []
  const hasOneLog = about.lacks?.['partition-leaders'] !== undefined
  const isRaft = (log?: GroupReading): boolean =>
    log !== undefined && (log.lastIndex > 0 || log.hardState !== undefined)
  return copies.flatMap(({node, groups}) => {
    const log = groups.find(({group}) => group === `${o.topic}/${o.partition}`)
    const isApplied = isRaft(log) || (hasOneLog && isRaft(groups[0]))
    return isApplied && (log?.recordsEnd ?? 0) <= (o.offset ?? 0) ? node : []
  })
}

/** Why this copy cannot show whether its node has the record; undefined: it can. */
function whyNoProof(copy: DiskReading | undefined, o: Operation, about: About): string | undefined {
  const group = `${o.topic}/${o.partition}`
  const log = copy?.groups.find(g => g.group === group)
  if (!copy || log?.rebuilding) return 'too few disks were copied or contain a complete log'
  // A broker that the lab did not start may have more than one log directory.
  if (!log && about.lacking) return `the directory of n${copy.node} has no log of ${group}`
  if (log && readsItemsOnly(about) && log.recordsEnd === undefined)
    return `the disk reader gives no \`records\` of ${group}`
  const undecided = log?.damage.find(d => d.undecided)
  if (undecided) return `files of n${copy.node} could not be decoded: ${undecided.why}`
  const offset = o.offset ?? 0
  const undecoded = copy.undecoded?.find(
    ({batch}) => !batch || (batch.group === group && batch.from <= offset && offset <= batch.to),
  )
  return undecoded && `records of n${copy.node} could not be decoded: ${undecoded.why}`
}

/** A busy machine can cause that without any fault. */
function hasChangedLeader(group: GroupName, {disks, readings}: Evidence): boolean {
  const states = readings.flatMap(r => r.live?.partitions.filter(p => `${p.topic}/${p.partition}` === group) ?? [])
  const leaders = new Set(states.map(p => p.leader).filter(Boolean))
  return leaders.size > 1 || disks.some(disk => disk.groups.some(g => g.group === group && g.terms.length > 1))
}

function onDisks(evidence: Evidence, about: About, acks: -1 | 1, areEntriesOnQuorum = false): Judgement {
  const {disks, history, readings, topicOrders} = evidence
  const permissions = new Permissions(evidence, about)
  const quorumOf = (replicas: number): number => (acks === 1 ? 1 : permissions.requiredCopies(replicas))
  const copies = newestCopies(disks)
  const usual = quorumOf(about.replicas)
  const expected = `each record acknowledged (acks=${acks === -1 ? 'all' : 1}) before the disks were copied is stored on ${usual} of ${about.replicas} nodes`
  const cutMs = Math.min(...copies.map(c => c.copiedAtMs))
  const gone = deletedBelow(history)
  const sends = history.filter(
    o =>
      o.do === 'send' &&
      !o.table &&
      o.result === 'ok' &&
      o.acks === acks &&
      o.endedAtMs !== undefined &&
      o.endedAtMs < cutMs &&
      (o.offset ?? 0) >= (gone.get(`${o.topic}/${o.partition}`) ?? 0) &&
      !wasDeleted(`${o.topic}/${o.partition}`, topicOrders),
  )
  if (sends.length === 0 && acks === -1 && about.engine.rules.loadAcks === '1')
    return notApplicable("this engine's workload uses acks=1, which does not guarantee a quorum")
  if (sends.length === 0)
    return unknown({
      reason: 'not exercised',
      expected,
      seen: 'no write was acknowledged before the disks were copied',
      because: 'no workload had run yet',
    })
  const found = entriesWith(copies)
  const storedOn = (o: Operation): ReadonlySet<NodeId> =>
    [...(found.get(`${o.topic}/${o.partition} ${o.offset} ${o.value}`)?.values() ?? [])].reduce(
      (a, b) => (b.size > a.size ? b : a),
      new Set<NodeId>(),
    )
  const holdersOf = (o: Operation): ReadonlySet<NodeId> => new Set([...storedOn(o), ...stillToApply(copies, o, about)])
  const partitions = new Map<GroupName, Holders>()
  const partitionOf = ({topic, partition}: Operation): Holders => {
    const group = `${topic}/${partition}`
    const known = partitions.get(group)
    if (known) return known
    // If no node reports the partition's replicas, any node may be one.
    const replicas = replicasOf(readings, group)
    const of = {
      wanted: quorumOf(replicas?.length ?? about.replicas),
      replicas: replicas ?? brokersOf(about),
      mayBeTruncated: acks === 1 && hasChangedLeader(group, evidence),
    }
    partitions.set(group, of)
    return of
  }
  const unapplied = sends.filter(o => storedOn(o).size < partitionOf(o).wanted)
  const short = unapplied.filter(o => holdersOf(o).size < partitionOf(o).wanted)
  const copyOf = new Map(copies.map(c => [c.node, c]))
  const lacking: Operation[] = []
  const gonePermitted: Operation[] = []
  const reasons = new Set<string>()
  let unproven: string | undefined
  for (const o of short) {
    const group = `${o.topic}/${o.partition}`
    const holders = holdersOf(o)
    const {replicas, wanted, mayBeTruncated} = partitionOf(o)
    const sinceAck = {fromMs: o.endedAtMs ?? 0, toMs: cutMs}
    const destroyed = permissions.withoutCopy(group, sinceAck)
    const others = replicas.filter(n => !holders.has(n))
    const noProof = others.map(n => whyNoProof(copyOf.get(n), o, about))
    const excused = others.filter((n, i) => destroyed.includes(n) || noProof[i] !== undefined)
    const whyUnproven = mayBeTruncated ? `the leader of ${group} changed` : noProof.find(why => why !== undefined)
    const whyGone = permissions.whyCopiesAreGone(group, sinceAck)
    if (whyGone === undefined && !mayBeTruncated && holders.size + excused.length < wanted) lacking.push(o)
    else if (whyUnproven !== undefined) unproven ??= whyUnproven
    else if (holders.size > 0) continue
    else if (whyGone === undefined) lacking.push(o)
    else {
      gonePermitted.push(o)
      reasons.add(whyGone)
    }
  }
  const limit = about.losesUnsynced ? '' : ' (the page cache survives a kill, so this does not test fsync)'
  if (short.length === 0 && unapplied.length > 0 && !areEntriesOnQuorum)
    return notApplicable('too few replicas have applied the newest records, and their Raft logs could not be checked')
  const inLogs =
    unapplied.length > 0 ? `; for the newest ${unapplied.length}, committed Raft entries count instead` : ''
  if (short.length === 0)
    return pass({
      expected,
      seen: `all ${sends.length} on ${usual} or more of ${copies.length} disks${inLogs}${limit}`,
      occasions: sends.length,
    })
  const seen = (few: readonly Operation[]): string =>
    `${count(few.length, 'acknowledged record')} of ${sends.length.toLocaleString('en')} on fewer disks`
  if (lacking.length === 0 && unproven !== undefined)
    return unknown({
      reason: 'unreadable',
      expected,
      seen: `copies of ${nodeWords(copies.map(c => c.node))}`,
      because: unproven,
    })
  if (lacking.length === 0) {
    const what = `${formatCount(gonePermitted.length)} of ${formatCount(sends.length)}`
    const loss = gonePermitted.length > 0 ? permittedLoss(what, [...reasons].join('; ')) : undefined
    const because = loss?.summary ?? `${seen(short)}: injected faults destroyed some of their copies`
    return {...notApplicable(because), expected, seen: seen(short), loss}
  }
  const [first] = lacking
  const {endedAtMs: atMs, offset, value} = first
  const facts = {group: `${first.topic}/${first.partition}`, value, offset, holders: [...holdersOf(first)]}
  return fail({
    expected,
    anomalies: [anomaly('write-without-quorum', {atMs}, facts)],
    seen: seen(lacking),
    because: 'a write was acknowledged without being stored on a quorum',
    cites: lacking.slice(0, 20).map(o => ({kind: 'operation', operation: o.number})),
  })
}
