import {type HardStateFound, type Place, votesDiffer} from '../../base/contracts/disk-reading.ts'
import type {Index, NodeId, Term} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, describeAnomaly, type FactsOf, type KindName, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {wasDamaged} from '../damage.ts'
import {
  type About,
  type Cite,
  type DiskReading,
  type Evidence,
  type GroupReading,
  hasOpaqueTopics,
  metadataGroupOf,
  readsItemsOnly,
} from '../evidence.ts'
import {wasReplaced} from '../node-changes.ts'
import {Permissions} from '../promise/permissions.ts'
import {isChangedByWorkload, wasDeleted} from '../topic-orders.ts'
import {fail, type Judgement, pass, unknown, type VerdictLine} from '../verdict.ts'
import {changeCite, nodeWords, placeCite, seeCommand} from '../words.ts'

interface Found {
  anomaly: KnownAnomaly
  node: NodeId
  dir: string
  /** The evidence, if it is a location in the copy. */
  place?: Place
  /** The evidence, if it is a report of a node. */
  cite?: Cite
  /** chronik cannot decode it, which does not make it wrong. */
  unsupported?: true
}

/** An anomaly of one log in a copy. */
function inLog<Name extends KindName>(
  {node, dir, copiedAtMs}: DiskReading,
  kind: Name,
  facts: FactsOf<Name> & {place?: Place},
): Found {
  const place = facts.place && placeOf(facts.place)
  return {anomaly: anomaly(kind, {nodes: [node], atMs: copiedAtMs}, {...facts, place}), node, dir, place}
}

/** Without the other fields of what was found there. */
export function placeOf({file, at, bytes}: Place): Place {
  return {file, at, bytes}
}

/** Checks every group on every disk, and combines what is wrong into one verdict. */
function judgeGroups(
  disks: readonly DiskReading[],
  expected: string,
  sound: (groups: GroupReading[]) => string,
  occasionsIn: (examined: GroupReading[]) => number,
  look: Look,
): Judgement {
  const groups = disks.flatMap(d => d.groups)
  if (groups.length === 0)
    return unknown({
      reason: 'no evidence',
      expected,
      seen: 'no groups in the disk copies',
      because: 'the disk copies contain no log',
    })
  const looks = disks.flatMap(d => d.groups.map(g => look(d, g)))
  const all = looks.flatMap(one => one ?? [])
  const found = all.filter(f => !f.unsupported)
  if (found.length === 0 && all.length > 0) {
    const seen = some(all.map(f => describeAnomaly(f.anomaly)))
    return unknown({reason: 'unreadable', expected, seen, because: 'the disk reader cannot decode these files'})
  }
  const without = distinct(disks.flatMap(d => (d.groups.length === 0 ? [d.node] : [])))
  if (found.length === 0 && without.length > 0)
    return unknown({
      reason: 'no evidence',
      expected,
      seen: `no log of ${nodeWords(without)}`,
      because: 'every node should have a log',
      nodes: without,
    })
  if (found.length === 0)
    return pass({expected, seen: sound(groups), occasions: occasionsIn(groups.filter((_, at) => looks[at]))})
  return fail({
    expected,
    anomalies: found.map(f => f.anomaly),
    lines: found
      .slice(0, 1)
      .flatMap((f): VerdictLine[] => (f.place ? [{label: 'see', text: seeCommand(f.dir, f.place)}] : [])),
    cites: found.flatMap((f): Cite[] =>
      f.place ? [placeCite(f.node, f.dir, f.place, describeAnomaly(f.anomaly))] : f.cite ? [f.cite] : [],
    ),
  })
}

/** The logs that Raft writes. Of other logs, only the frames are known. */
export function raftLogs(disks: readonly DiskReading[], about: About): DiskReading[] {
  if (!hasOpaqueTopics(about)) return [...disks]
  const metadata = metadataGroupOf(about)
  return withLogs(disks, g => g.group === metadata || (readsItemsOnly(about) && g.hardState !== undefined))
}

function withLogs(disks: readonly DiskReading[], isKept: (log: GroupReading) => boolean): DiskReading[] {
  return disks.map(disk => ({...disk, groups: disk.groups.filter(isKept)}))
}

/** Without the logs of which the reader gives no entries. */
export function withEntries(disks: readonly DiskReading[]): DiskReading[] {
  return withLogs(disks, log => !log.hasNoEntryList)
}

/** Undefined: this log is not examined. */
type Look = (disk: DiskReading, group: GroupReading) => Found[] | undefined

/** Leaves out the logs that injected faults may have broken. What undecoded bytes may explain is undecided. */
function unlessExplained(evidence: Evidence, about: About, look: Look): Look {
  const permissions = new Permissions(evidence, about)
  return (disk, group) => {
    if (permissions.mayHaveBrokenLog(disk.node, group.group, disk.copiedAtMs)) return undefined
    const isUndecided = group.damage.length > 0 && group.damage.every(d => d.undecided)
    return look(disk, group)?.map(found => (isUndecided ? {...found, unsupported: true} : found))
  }
}

/** Without the logs that a workload recreates: two copies of one name may belong to different Raft groups. */
export function lastingRaftLogs({disks, topicOrders}: Evidence, about: About): DiskReading[] {
  const isLasting = ({group}: GroupReading): boolean => !isChangedByWorkload(group, topicOrders)
  return withLogs(raftLogs(disks, about), isLasting)
}

/** The newest copy of each node. */
export function newestCopies(disks: readonly DiskReading[]): DiskReading[] {
  return [...new Map(disks.map(d => [d.node, d])).values()].sort((a, b) => a.node - b.node)
}

export function termAt({terms}: GroupReading, index: Index): Term | undefined {
  return terms.findLast(run => run.from <= index)?.term
}

function total(groups: readonly GroupReading[], of: (g: GroupReading) => number): number {
  return groups.reduce((sum, g) => sum + of(g), 0)
}

export const recordsValid = defineCheck({
  name: 'records-valid',
  title: 'every record on disk is framed and checksummed',
  description:
    "Every record has a valid frame and checksum. Torn data appears only where a crash can leave it; after a power loss on Kafka, that is anywhere past a partition's recovery point.",
  source: 'disk contents',
  needs: ['disk-reader', 'disk-contents'],
  evidence: ['disks'],
  judge: (e, about) =>
    judgeGroups(
      e.disks,
      'no corruption; torn writes only where a crash can leave them',
      groups => {
        const torn = groups.flatMap(g => [...g.torn, ...g.damage.filter(d => d.unflushed)])
        const tail =
          torn.length === 0 ? 'no torn tail' : `${torn.reduce((n, t) => n + t.bytes, 0)} torn bytes at the end`
        return `${count(
          total(groups, g => g.records),
          'record',
        )} in ${count(groups.length, 'log')}, ${tail}`
      },
      groups => total(groups, g => g.records),
      unlessExplained(e, about, (disk, group) =>
        group.damage
          .filter(d => !(about.losesUnsynced && d.unflushed))
          .map(d => ({
            ...inLog(disk, 'invalid-record', {group: group.group, place: d, why: d.why}),
            unsupported: d.undecided,
          })),
      ),
    ),
})

export const payloadsDecode = defineCheck({
  name: 'payloads-decode',
  title: 'every payload matches its record type',
  description: 'Every payload decodes as its declared kind and encodes to the same bytes.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-details'],
  evidence: ['disks'],
  judge: ({disks}, about) =>
    judgeGroups(
      raftLogs(disks, about),
      'each payload decodes as its declared type and re-encodes to the same bytes; no entry has term 0',
      groups =>
        `${count(
          total(groups, g => g.records),
          'record',
        )} decoded`,
      groups => total(groups, g => g.records),
      (disk, group) => [
        ...group.undecodable.map(u => ({
          ...inLog(disk, 'invalid-record', {group: group.group, place: u as Place, why: u.why}),
          unsupported: u.unsupported,
        })),
        ...group.terms
          .filter(t => t.term === 0)
          .map(t => inLog(disk, 'entry-without-term', {group: group.group, index: t.from})),
      ],
    ),
})

export const logWithoutHoles = defineCheck({
  name: 'log-without-holes',
  title: 'the log has no gaps and its terms never decrease',
  description: 'Indexes have no gap, and terms never decrease.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries'],
  evidence: ['disks'],
  judge: (e, about) =>
    judgeGroups(
      withEntries(raftLogs(e.disks, about)),
      'contiguous indexes, non-decreasing terms, and all earlier segments present and sealed',
      groups =>
        `${count(
          total(groups, g => g.entries),
          'entry',
          'entries',
        )} in ${count(groups.length, 'log')}`,
      groups => total(groups, g => g.entries),
      unlessExplained(e, about, (disk, group) => {
        const log = {group: group.group}
        const found = group.holes.map(({from, to}) => inLog(disk, 'gap-in-log', {...log, from, to}))
        for (const damage of group.damage)
          if (damage.chain) found.push(inLog(disk, 'broken-chain', {...log, place: damage, why: damage.why}))
        let term: Term = 0
        for (const [at, run] of group.terms.entries()) {
          // Kafka keeps entries that a snapshot covers, and those may have older terms.
          // After a power loss, its whole log may end before the snapshot; it is then discarded at the next start.
          const reachesSnapshot = (group.terms[at + 1]?.from ?? group.lastIndex + 1) > group.snapshot.index
          if (reachesSnapshot) term = Math.max(term, group.snapshot.term)
          if (run.term < term)
            found.push(inLog(disk, 'entry-terms-decrease', {...log, from: term, to: run.term, index: run.from}))
          term = run.term
        }
        const kept = group.entries + group.holes.reduce((sum, h) => sum + h.to - h.from + 1, 0)
        if (group.lastIndex - group.firstIndex + 1 !== kept)
          found.push(
            inLog(disk, 'wrong-entry-count', {
              ...log,
              entries: group.entries,
              from: group.firstIndex,
              to: group.lastIndex,
            }),
          )
        return found
      }),
    ),
})

export const hardStateFitsLog = defineCheck({
  name: 'hard-state-fits-log',
  title: 'the last HardState is consistent with the log',
  description:
    "The last HardState's term and commit index are consistent with the log and snapshot. With an engine's `disk` function, the commit index may lag behind the snapshot, and so may a term on which the node has not acted.",
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries'],
  evidence: ['disks'],
  judge: (e, about) =>
    judgeGroups(
      withEntries(raftLogs(e.disks, about)),
      'its term is at least that of every entry, and its commit index is between the snapshot index and the last index',
      groups => `${count(groups.length, 'HardState')} consistent`,
      groups => groups.filter(g => g.hardState).length,
      unlessExplained(e, about, (disk, group) => {
        const {hardState} = group
        // Raft does not say in which order a program writes these, or how soon it stores a commit index.
        const isAnyOrder = readsItemsOnly(about)
        if (!hardState) {
          const found = inLog(disk, 'no-hard-state', {group: group.group, entries: group.entries})
          return group.entries > 0 ? [{...found, unsupported: isAnyOrder || undefined}] : []
        }
        const newest = group.terms.reduce((most, t) => Math.max(most, t.term), group.snapshot.term)
        const log: Record<string, number> = {}
        const isTermDue = !isAnyOrder || mayHaveActedAfter(hardState.term, disk, group, e)
        if (hardState.term < newest && isTermDue) log['entries of term'] = newest
        const {commit} = hardState
        if (commit !== undefined && commit > group.lastIndex) log['last index'] = group.lastIndex
        if (commit !== undefined && commit < group.snapshot.index && !isAnyOrder)
          log['snapshot index'] = group.snapshot.index
        const facts = {group: group.group, place: hardState, hardState: valuesOf(hardState), log}
        return Object.keys(log).length === 0 ? [] : [inLog(disk, 'hard-state-conflict', facts)]
      }),
    ),
})

/** Without its place. */
export function valuesOf({term, vote, voteId, commit}: HardStateFound): Omit<HardStateFound, keyof Place> {
  return {term, vote, voteId, commit}
}

/** False if the node's reports show no action in a later term. A crash may then have come before that was stored. */
function mayHaveActedAfter(term: Term, {node, copiedAtMs}: DiskReading, {group}: GroupReading, e: Evidence): boolean {
  const reports = e.changes.filter(c => c.node === node && c.group === group && c.atMs <= copiedAtMs)
  return reports.length === 0 || reports.some(c => (c.actedTerm ?? c.term) > term)
}

/** Compares the votes on disk with the voters that new leaders reported. */
export const oneVotePerTerm = defineCheck({
  name: 'one-vote-per-term',
  title: 'each node votes at most once per term and persists its vote',
  description:
    "No node ever stored two votes for one term, and every vote that a leader counted is on the voter's disk.",
  source: 'disk contents',
  needs: ['disk-reader'],
  evidence: ['disks'],
  judge: (e, about) => {
    const permissions = new Permissions(e, about)
    const elections = e.changes.filter(c => c.votes)
    let given = 0
    return judgeGroups(
      lastingRaftLogs(e, about),
      'at most one vote per node and term, across all HardStates and all votes counted by leaders; terms never decrease',
      groups => {
        const records = count(
          total(groups, g => g.votes.length),
          'vote record',
        )
        const reported = given > 0 ? `; ${count(given, 'vote')} counted by a leader, each persisted` : ''
        return `${records} in ${count(groups.length, 'log')}${reported}`
      },
      groups => given + total(groups, g => Math.max(0, g.votes.length - 1)),
      (disk, group) => {
        const counted = votesGiven({...e, changes: elections}, disk, group)
        given += counted.length
        const hasLed = (term: Term): boolean =>
          e.changes.some(c => c.node === disk.node && c.group === group.group && c.term === term && c.role === 'leader')
        const isPreVote = ({term, vote}: {term: Term; vote: NodeId}): boolean =>
          permissions.isPreVote(disk.node, vote, hasLed(term))
        return [...votesKept(disk, group, isPreVote), ...counted.flatMap(c => (c.kept ? [] : [c.found]))]
      },
    )
  },
})

function votesKept(
  disk: DiskReading,
  group: GroupReading,
  isPreVote: (state: GroupReading['votes'][number]) => boolean,
): Found[] {
  const found: Found[] = []
  const voted = new Map<Term, HardStateFound>()
  const name = ({vote, voteId}: HardStateFound): string | NodeId => voteId ?? vote
  let term: Term = 0
  for (const v of group.votes) {
    const at = {group: group.group, place: v, term: v.term}
    const before = voted.get(v.term)
    if (v.vote !== 0 && before !== undefined && votesDiffer(before, v) && !isPreVote(v))
      found.push(inLog(disk, 'stored-two-votes', {...at, votes: [name(before), name(v)]}))
    if (v.vote === 0 && before !== undefined && v.term === term)
      found.push(inLog(disk, 'stored-vote-lost', {...at, vote: name(before)}))
    if (v.term < term)
      found.push(inLog(disk, 'stored-term-decreased', {group: group.group, place: v, from: term, to: v.term}))
    if (v.vote !== 0 && before === undefined) voted.set(v.term, v)
    term = Math.max(term, v.term)
  }
  return found
}

/** The votes of this node that new leaders counted before this copy was taken; `kept`: is the vote in this log? */
function votesGiven(
  {changes, readings, topicOrders, ...faults}: Evidence,
  {node, dir, copiedAtMs}: DiskReading,
  group: GroupReading,
): Array<{kept: boolean; found: Found}> {
  // What followed damaged bytes is unknown, and a recreated log has no older votes.
  if (group.damage.length > 0 || wasDeleted(group.group, topicOrders)) return []
  const born = readings.findLast(
    r => r.node === node && r.live?.groups.some(g => g.group === group.group && g.recovery?.born),
  )
  const bornMs = readings.find(r => r.incarnation === born?.incarnation)?.monotonicMs ?? 0
  return changes
    .filter(
      c =>
        c.role === 'leader' &&
        c.votes?.includes(node) &&
        c.group === group.group &&
        c.atMs < copiedAtMs &&
        c.atMs >= bornMs &&
        !wasDamaged(faults, node, {fromMs: c.atMs, toMs: copiedAtMs}) &&
        !wasReplaced(faults, node, {fromMs: c.atMs, toMs: copiedAtMs}) &&
        // Votes from before the first HardState that is left were removed with their segment.
        c.term > (group.votes[0]?.term ?? Number.POSITIVE_INFINITY),
    )
    .map(leader => {
      const facts = {group: group.group, term: leader.term, vote: leader.node}
      const kept = group.votes.some(v => v.term === leader.term && !votesDiffer(v, {vote: leader.node}))
      return {
        kept,
        found: {
          anomaly: anomaly('vote-not-stored', {nodes: [node], atMs: leader.atMs}, facts),
          node,
          dir,
          cite: changeCite(leader),
        },
      }
    })
}
