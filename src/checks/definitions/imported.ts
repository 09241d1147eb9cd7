import {votesDiffer} from '../../base/contracts/disk-reading.ts'
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, describeAnomaly, type FactsOf, type KindName, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {sinceLastDamage} from '../damage.ts'
import {
  type About,
  type Cite,
  type DiskReading,
  type EvidenceSet,
  type GroupReading,
  metadataGroupOf,
  type Place,
} from '../evidence.ts'
import {Permissions} from '../promise/permissions.ts'
import {wasDeleted} from '../topic-orders.ts'
import {fail, pass, unknown, type VerdictLine} from '../verdict.ts'
import {nodeWords, placeCite, placeWords, seeCommand} from '../words.ts'
import {placeOf, raftLogs, valuesOf} from './disk.ts'
import {committedRecordsGone} from './topic-replicas.ts'

interface Lost {
  disk: DiskReading
  anomaly: KnownAnomaly
  /** Where it was in the earlier copy, and where it is in the later one. */
  was?: Place
  is?: Place
}

/** Compares two copies of the same disks, from before and after a restart. */
export const persistedStateKept = defineCheck({
  name: 'persisted-state-kept',
  title: 'persisted state survives the restart',
  description:
    'Between two copies of a disk, term, vote and commit index do not regress, and no committed entry changes or disappears. For Kafka topics, this applies below the checkpointed high watermark.',
  source: 'disk contents',
  needs: ['disk-reader'],
  evidence: ['disks'],
  judge: (evidence, about) => {
    const e = {...evidence, disks: sinceLastDamage(evidence)}
    const expected =
      'no term, vote or commit index is rolled back, no committed entry is lost or changed, and no node votes twice in a term'
    const disks = raftLogs(e.disks, about)
    const permissions = new Permissions(e, about)
    const pairs = distinct(disks.map(d => d.node)).map(node => {
      const [first, ...later] = disks.filter(d => d.node === node)
      const after = later.at(-1)
      const before = {...first, groups: first.groups.filter(g => !after || !isGone(g, after, e.topicOrders))}
      return {before, after}
    })
    const alone = pairs.filter(p => !p.after).map(p => p.before.node)
    const first = pairs.map(p => p.before)
    const lost = pairs.flatMap(({before, after}) =>
      after
        ? before.groups.flatMap(g => takenBack(before, after, g, keptFrom(e, before, g, first, about), permissions))
        : [],
    )
    const unmatched: string[] = []
    /** The replicas with committed records that are no Raft logs. */
    let partitions = 0
    for (const node of distinct(e.disks.map(d => d.node))) {
      const [disk, ...later] = e.disks.filter(d => d.node === node)
      const after = later.at(-1)
      if (!after) continue
      lost.push(...committedRecordsGone(disk, after, e, about).map(gone => ({disk, anomaly: gone})))
      for (const g of disk.groups) {
        if (!g.highWatermark || isGone(g, after, e.topicOrders)) continue
        if (!after.groups.some(now => now.group === g.group)) unmatched.push(`n${node} ${g.group}`)
        else if (!g.hardState) partitions++
      }
    }
    if (lost.length > 0)
      return fail({
        expected,
        anomalies: lost.map(l => l.anomaly),
        lines: [...lost.slice(0, 6).map(lineOf), ...seeLines(lost)],
        cites: lost.flatMap((l): Cite[] =>
          l.was ? [placeCite(l.disk.node, l.disk.dir, l.was, describeAnomaly(l.anomaly))] : [],
        ),
      })
    if (alone.length > 0 || pairs.length === 0)
      return unknown({
        reason: 'no evidence',
        expected,
        seen: alone.length > 0 ? `no later copy of ${nodeWords(alone)}` : 'no earlier copy',
        because: 'two copies of each disk are needed',
        nodes: alone,
      })
    const aside = pairs.flatMap(({before, after}) =>
      before.groups.flatMap(g => (after && isPutAside(g, after) ? [`n${before.node} ${g.group}`] : [])),
    )
    if (aside.length > 0)
      return unknown({
        reason: 'undecided',
        expected,
        seen: `marked as deleted: ${some(aside)}`,
        because: 'the copies do not show whether a client deleted these topics',
      })
    if (unmatched.length > 0)
      return unknown({
        reason: 'undecided',
        expected,
        seen: `missing from the later copy: ${some(unmatched)}`,
        because: 'the copies do not show whether these partitions were deleted or reassigned',
      })
    const groups = pairs.flatMap(p => p.before.groups)
    if (groups.length === 0)
      return unknown({
        reason: 'no evidence',
        expected,
        seen: 'no logs in the disk copies',
        because: 'the disk copies contain no log',
      })
    return pass({
      expected,
      seen: `${count(groups.length, 'log')} of ${nodeWords(distinct(pairs.map(p => p.before.node)))}, ${count(
        groups.reduce((n, g) => n + g.entries, 0),
        'entry',
        'entries',
      )}`,
      nodes: distinct(pairs.map(p => p.before.node)),
      occasions: groups.filter(g => g.hardState || g.records > 0).length + partitions,
    })
  },
})

/** Its topic has been deleted, so none of it is required, and another topic may have its name. */
function isGone({group, topicId}: GroupReading, after: DiskReading, topicOrders: EvidenceSet['topicOrders']): boolean {
  if (after.groups.some(g => g.group === group && g.topicId === topicId)) return false
  // Groups of earlier topics are called NAME/0@ID.
  const [name] = group.split('@')
  return wasDeleted(group, topicOrders) || (topicId !== undefined && after.groups.some(g => g.group === name))
}

function isPutAside({group, topicId = ''}: GroupReading, {groups, putAside = []}: DiskReading): boolean {
  return putAside.includes(topicId) && !groups.some(g => g.group === group)
}

function lineOf(l: Lost): VerdictLine {
  const is = l.is ? ` → ${placeWords(l.is)}` : ''
  return {label: `n${l.disk.node}`, text: `${describeAnomaly(l.anomaly)}${is}`}
}

function seeLines(lost: readonly Lost[]): VerdictLine[] {
  const shown = lost.find(l => l.was)
  return shown?.was ? [{label: 'see', text: seeCommand(shown.disk.dir, shown.was)}] : []
}

/** The index up to which entries must survive, and the reason. */
interface Kept {
  index: Index
  /** Otherwise they were stored on a quorum in its latest term. */
  wasCommitted: boolean
}

function keptFrom(
  e: EvidenceSet,
  disk: DiskReading,
  g: GroupReading,
  first: readonly DiskReading[],
  about: About,
): Kept {
  // No commit depends on the metadata log of a broker without a vote, and Kafka does not fsync it.
  const isObserved = about.controllers?.includes(disk.node) === false && g.group === metadataGroupOf(about)
  const committed = isObserved ? 0 : committedBefore(e, disk, g)
  const reported = g.hardState?.commit !== undefined
  const held = about.oneMoment && !reported ? heldByQuorum(first, g.group, about.quorum) : 0
  if (held > committed) return {index: held, wasCommitted: false}
  return {index: committed, wasCommitted: true}
}

/**
 * For disks that do not record a commit. A new leader needs a vote from a node of every quorum, and its log may not end
 * before that node's. So it has the entries of the newest term that a quorum has, and all before them (Raft, 5.4.1).
 */
function heldByQuorum(first: readonly DiskReading[], group: GroupName, quorum: number): Index {
  const logs = first.flatMap(d => d.groups.filter(g => g.group === group))
  const newest = Math.max(0, ...logs.map(g => g.terms.at(-1)?.term ?? 0))
  const ends = logs.filter(g => g.terms.at(-1)?.term === newest).map(g => g.lastIndex)
  return newest === 0 ? 0 : (ends.sort((a, b) => b - a)[quorum - 1] ?? 0)
}

/**
 * The commit index on the disk; if it does not record one, what any node reported of this disk's log before the copy.
 */
function committedBefore({readings}: EvidenceSet, disk: DiskReading, g: GroupReading): Index {
  if (g.hardState?.commit !== undefined) return g.hardState.commit
  const reported = readings
    .filter(r => r.monotonicMs <= disk.copiedAtMs)
    .flatMap(r => r.live?.groups.filter(live => live.group === g.group).map(live => live.commit) ?? [])
  return Math.max(0, ...reported)
}

function takenBack(
  before: DiskReading,
  after: DiskReading,
  g: GroupReading,
  kept: Kept,
  permissions: Permissions,
): Lost[] {
  const now = after.groups.find(other => other.group === g.group)
  const where = {nodes: [before.node], atMs: after.copiedAtMs}
  const of: Say = (kind, facts, was, is) => {
    const all = {...facts, group: g.group, place: was && placeOf(was)} as FactsOf<typeof kind>
    return {disk: before, anomaly: anomaly(kind, where, all), was, is}
  }
  if (!now && isPutAside(g, after)) return []
  if (!now) return g.records > 0 ? [of('log-deleted', {records: g.records})] : []
  return [
    ...hardStateWentBack(g, now, before.node, permissions, of),
    ...votesTwice(g, now, of),
    ...entriesGone(g, now, kept, of),
  ]
}

type Say = <Name extends KindName>(kind: Name, facts: Omit<FactsOf<Name>, 'group'>, was?: Place, is?: Place) => Lost

function hardStateWentBack(
  g: GroupReading,
  now: GroupReading,
  node: NodeId,
  permissions: Permissions,
  of: Say,
): Lost[] {
  const was = g.hardState
  const is = now.hardState
  if (!was) return []
  if (!is) return [of('hard-state-rolled-back', {before: valuesOf(was)}, was)]
  if (is.term < was.term || (is.commit ?? 0) < (was.commit ?? 0))
    return [of('hard-state-rolled-back', {before: valuesOf(was), after: valuesOf(is)}, was, is)]
  // A follower in Kafka 3 stores the leader in place of its vote (FollowerState.election), and grants no further vote.
  const isDecided = was.vote === node || (g.termLeader === undefined && now.termLeader !== undefined)
  if (is.term === was.term && was.vote !== 0 && is.vote === 0 && !permissions.mayClearVote(isDecided))
    return [of('stored-vote-lost', {term: was.term, vote: was.vote}, was, is)]
  return []
}

/** The later log may have been rewritten. Its votes alone then do not show a second vote in the same term. */
function votesTwice(g: GroupReading, now: GroupReading, of: Say): Lost[] {
  return g.votes.flatMap(v => {
    const other = now.votes.find(w => w.term === v.term && w.vote !== 0 && votesDiffer(w, v))
    return v.vote !== 0 && other ? [of('stored-two-votes', {term: v.term, votes: [v.vote, other.vote]}, v, other)] : []
  })
}

/**
 * What was committed has to be unchanged, unless a snapshot contains it now. Later entries may be replaced by a new
 * leader.
 */
function entriesGone(g: GroupReading, now: GroupReading, {index: until, wasCommitted}: Kept, of: Say): Lost[] {
  const committed = Math.min(until, g.lastIndex)
  if (g.hasNoEntryList) return []
  const says = g.hardState?.commit === undefined ? undefined : g.hardState
  const from = Math.max(g.firstIndex, now.snapshot.index + 1)
  if (committed < from) return []
  if (now.lastIndex < committed)
    return [of('entries-missing', {from: Math.max(from, now.lastIndex + 1), to: committed, wasCommitted}, g.hardState)]
  if (now.firstIndex > from) return [of('entries-missing', {from, to: now.firstIndex - 1, wasCommitted}, says)]
  for (let index = from; index <= committed; index = nextChange(g, now, index)) {
    const [was, is] = [termAt(g, index), termAt(now, index)]
    if (was !== is) return [of('entry-replaced', {index, from: was, to: is, wasCommitted}, says)]
  }
  return []
}

function termAt(g: GroupReading, index: number): number | undefined {
  return g.terms.findLast(t => t.from <= index)?.term
}

/** The next index at which the term changes in one of the logs. */
function nextChange(a: GroupReading, b: GroupReading, index: number): number {
  const next = [...a.terms, ...b.terms].map(t => t.from).filter(from => from > index)
  return next.length > 0 ? Math.min(...next) : Number.POSITIVE_INFINITY
}

/** Uses only log files: what a node logged after its recovery, and how long it kept logging. */
export const leaderInLogs = defineCheck({
  name: 'leader-in-logs',
  title: 'a leader is elected after the restart',
  description:
    "As `leader-elected`, from log output: after recovery, a node reports leadership in a term that a quorum's disks had not passed.",
  source: 'disk contents',
  needs: ['disk-reader', 'recovered-state'],
  evidence: ['disks', 'readings'],
  judge: ({disks, readings}, about) => {
    const logs = readings.flatMap(r => (r.told ? [{node: r.node, told: r.told}] : []))
    const metadata = metadataGroupOf(about)
    const term = quorumTerm(disks, about.quorum, metadata)
    const expected = `after recovery, a node logs that it leads ${metadata} in term ${term} (persisted by a quorum) or later`
    if (logs.length === 0)
      return unknown({
        reason: 'no evidence',
        expected,
        seen: 'no log',
        because: "this check needs the nodes' log files",
      })
    const led = logs.flatMap(l => l.told.leaderships.map(line => ({node: l.node as NodeId, file: l.told.file, line})))
    const cites = led.map(
      ({node, file, line}): Cite => ({
        kind: 'place',
        node,
        file,
        at: line.at,
        bytes: line.bytes,
        note: `source: log, leader at term ${line.term}`,
      }),
    )
    const sound = led.find(l => l.line.term >= term)
    if (sound)
      return pass({
        expected,
        seen: `n${sound.node} reports leading term ${sound.line.term} (${placeWords({file: sound.file, ...sound.line})})`,
        nodes: [sound.node],
        cites,
        occasions: 1,
      })
    if (led.length > 0)
      return fail({
        expected,
        anomalies: led.map(l => anomaly('leader-in-old-term', {nodes: [l.node]}, {term: l.line.term, knownTerm: term})),
        because: `a quorum had already persisted term ${term}`,
        lines: led.slice(0, 3).map(l => ({
          label: `n${l.node}`,
          text: `leader at term ${l.line.term}   ${placeWords({file: l.file, ...l.line})}`,
        })),
        cites,
      })
    const wentOnMs = Math.min(
      ...logs.map(({told}) => (told.ended?.wallMs ?? Number.NaN) - (told.began.wallMs ?? Number.NaN)),
    )
    if (wentOnMs >= about.leaderWithinMs && logs.length === about.nodes.length)
      return fail({
        expected,
        anomalies: [anomaly('no-leader', {}, {withinMs: wentOnMs})],
        because: 'the logs continue, but no node reports becoming leader',
        nodes: logs.map(l => l.node),
      })
    return unknown({
      reason: 'no evidence',
      expected,
      seen:
        Number.isNaN(wentOnMs) || wentOnMs < 1_000
          ? 'the logs end with the recovery'
          : `the logs continue for ${(wentOnMs / 1_000).toFixed(1)} s without a leader`,
      because: 'the logs end too early',
      cites: logs.map(
        ({node, told}): Cite => ({kind: 'place', node, file: told.file, at: told.bytes, bytes: 0, note: 'ends here'}),
      ),
    })
  },
})

/**
 * The highest term that some node of every quorum had reached. A new leader needs that node's vote, so its term is not
 * lower.
 */
function quorumTerm(disks: readonly DiskReading[], quorum: number, metadata: GroupName): number {
  const terms = disks
    .filter(d => d.after !== '')
    .map(d => d.groups.find(g => g.group === metadata)?.hardState?.term ?? 0)
    .sort((a, b) => a - b)
  return terms[Math.min(quorum, terms.length) - 1] ?? 0
}
