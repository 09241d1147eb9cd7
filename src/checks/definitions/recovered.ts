import type {RecoveryMatch} from '../../base/contracts/node-recovery.ts'
import type {LoggedState, RefusedGroup} from '../../base/contracts/node-state.ts'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {fieldWords} from '../anomalies/disks.ts'
import {anomaly, type FactsOf, type KindName, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck, withNeeds} from '../check.ts'
import {wasDamaged} from '../damage.ts'
import {
  type About,
  type Cite,
  type DiskReading,
  type Evidence,
  type GroupReading,
  metadataGroupOf,
  readsItemsOnly,
} from '../evidence.ts'
import {Permissions} from '../promise/permissions.ts'
import {matchWithDisk, type RecoveredState, recoveredStateOf} from '../recovered-state.ts'
import {replicasOf} from '../replicas.ts'
import {wasDeleted} from '../topic-orders.ts'
import {lacksTopicOf, wasSeenDeleted} from '../topics-gone.ts'
import {type FaultyEntries, fail, type Judgement, notApplicable, pass, unknown, type VerdictLine} from '../verdict.ts'
import {hardStateWords, isMetadata, nodeWords, placeCite, placeWords, seeCommand} from '../words.ts'
import {lastingRaftLogs, valuesOf} from './disk.ts'
import {
  entriesCause,
  entriesLines,
  FOUND_NO_HARD_STATE,
  hardStateCause,
  hardStateLines,
  logCites,
  phantomCites,
  type WrongRecovery,
} from './recovered-in-log.ts'

/**
 * One group on one node: what was on its disk while it was dead, and what its next process reported of its recovery.
 */
export interface Pair {
  disk: DiskReading
  onDisk: GroupReading
  reading: NodeReading
  /** Fields that were not reported are absent: a log file has fewer fields than a status response. */
  report?: RecoveredState
  log?: LoggedState
  refused?: RefusedGroup
  /** The next process was seen to run completely, so a group that it has not opened by then will not be opened. */
  settled: boolean
}

/** The metadata comes first, because everything else depends on it. */
function metadataFirst(groups: readonly GroupReading[], about: About): GroupReading[] {
  const first = metadataGroupOf(about)
  return [...groups].sort((a, b) => Number(b.group === first) - Number(a.group === first))
}

type Needed = Evidence & {about: About}

/**
 * Pairs each disk copy with the recovery report of the next process, and lists the copies without one. A process
 * reports its recovery for as long as it runs, and opens topic groups some time after its first response, so any
 * response that has the group is used.
 */
export function pairCopies(evidence: Needed): {
  pairs: Pair[]
  silent: Array<{node: NodeId; why: string}>
  /** How many logs are compared only in a later copy: the node was killed again before it had opened them. */
  postponed: number
} {
  const {readings, starts, topicOrders, about, exits} = evidence
  const found: Pair[] = []
  let postponed = 0
  const silent: Array<{node: NodeId; why: string}> = []
  const disks = lastingRaftLogs(evidence, about)
  for (const disk of disks) {
    if (disk.after === '') continue
    const start = starts.find(s => s.node === disk.node && s.previous === disk.after)
    // The node starts from other files than those of the copy.
    if (wasDamaged(evidence, disk.node, {fromMs: disk.copiedAtMs, toMs: start?.orderedAtMs})) continue
    if (!start) {
      silent.push({node: disk.node, why: 'it was not restarted after its disk was copied'})
      continue
    }
    const incarnation = readings.filter(r => r.node === disk.node && incarnationOf(r) === start.incarnation)
    if (incarnation.length === 0 && exits.some(e => e.incarnation === start.incarnation && e.afterDamage)) continue
    const next = disks.find(d => d.node === disk.node && d.after === start.incarnation)
    if (incarnation.length === 0 && next && disk.groups.every(onDisk => keepsHardState(next, onDisk))) {
      postponed += disk.groups.length
      continue
    }
    if (incarnation.length === 0) {
      const why = readings.find(r => r.incarnation === start.incarnation && r.source === 'log')?.why
      silent.push({node: disk.node, why: why ?? 'it never responded after the restart'})
      continue
    }
    for (const onDisk of metadataFirst(disk.groups, about)) {
      const speaks =
        // A node that was queried during its start had not logged its recovery yet.
        incarnation.find(r => r.told?.group === onDisk.group && r.told.hardState?.vote !== undefined) ??
        incarnation.find(r => r.told?.group === onDisk.group && r.told.hardState) ??
        incarnation.find(r => r.told?.group === onDisk.group) ??
        incarnation.find(
          r =>
            r.live?.groups.some(g => g.group === onDisk.group) || r.live?.refused.some(g => g.group === onDisk.group),
        )
      // The group was deleted while the node was dead, or moved to another one, so it must not be opened.
      const isGone = (): boolean => wasDeleted(onDisk.group, topicOrders) || wasSeenDeleted(onDisk, readings)
      if (!speaks && (isGone() || isOnOtherNodes(readings, onDisk.group, disk.node))) continue
      const reading = speaks ?? incarnation[incarnation.length - 1]
      // Over the Kafka protocol a broker does not report which logs it has opened.
      const settled = start.caughtUpAtMs !== undefined && about.lacking === undefined
      if (!speaks && settled && reading.live && lacksTopicOf(reading.live, onDisk)) {
        const why = `${onDisk.group} is no longer in its metadata, and it is not known whether a client deleted it`
        silent.push({node: disk.node, why})
        continue
      }
      // The node was killed again before it had opened this log: what it recovers at its next start is compared.
      if (!speaks && !settled && next && keepsCommitted(next, onDisk)) {
        postponed++
        continue
      }
      if (!speaks && !settled && onDisk.entries > 0 && isReported(onDisk, about))
        silent.push({node: disk.node, why: `it did not report ${onDisk.group} after the restart`})
      const log = reading.told?.group === onDisk.group ? reading.told : undefined
      const group = reading.live?.groups.find(g => g.group === onDisk.group)
      const report = recoveredStateOf(group, log)
      if (group?.firstObserved && !onDisk.hardState)
        silent.push({node: disk.node, why: "the engine's disk reader found no HardState"})
      if (group && !report)
        silent.push({node: disk.node, why: `it did not report what it recovered for ${onDisk.group}`})
      found.push({
        disk,
        onDisk,
        reading,
        log,
        report,
        refused: reading.live?.refused.find(r => r.group === onDisk.group),
        settled: settled && !group && !log && isReported(onDisk, about),
      })
    }
  }
  return {pairs: found, silent, postponed}
}

/** An engine's `partitions` need not report every Raft group on its disks, such as those of NATS's consumers. */
function isReported({group}: GroupReading, about: About): boolean {
  return !readsItemsOnly(about) || group === metadataGroupOf(about)
}

/** Does a later copy have this log, with at least as much committed? */
function keepsCommitted(later: DiskReading, {group, hardState}: GroupReading): boolean {
  return later.groups.some(g => g.group === group && (g.hardState?.commit ?? 0) >= (hardState?.commit ?? 0))
}

/** Does a later copy also have the same term and vote? Then what the node recovers from that says as much. */
function keepsHardState(later: DiskReading, log: GroupReading): boolean {
  const kept = later.groups.find(g => g.group === log.group)?.hardState
  return keepsCommitted(later, log) && kept?.term === log.hardState?.term && kept?.vote === log.hardState?.vote
}

function isOnOtherNodes(readings: readonly NodeReading[], group: GroupName, node: NodeId): boolean {
  return replicasOf(readings, group)?.includes(node) === false
}

/** The id of the process that responded, or that wrote the log. */
function incarnationOf(r: NodeReading): string | undefined {
  return r.live?.incarnation ?? (r.told && r.incarnation)
}

interface Difference {
  pair: Pair
  anomaly: KnownAnomaly
  /** The two sides, for a table. */
  disk: string
  node: string
  cause?: string
  place?: {file: string; at: number; bytes: number}
}

/** How a check handles recoveries that are only reported in a log. */
interface OfLogs {
  /** The phrase that the log lacks; undefined when it is there. */
  missing(log: LoggedState): string | undefined
  lines(all: readonly WrongRecovery[]): VerdictLine[]
  cause(all: readonly WrongRecovery[]): string | undefined
  cites(p: WrongRecovery): Cite[]
}

function verdict(
  e: Needed,
  expected: string,
  differs: (p: Pair) => Difference | undefined,
  isCompared: (p: Pair) => boolean,
  sound: (p: Pair[]) => string,
  ofLogs: OfLogs,
  whyNotCompared: (all: Pair[]) => string | undefined = () => undefined,
): Judgement {
  const {pairs: all, silent, postponed} = pairCopies(e)
  for (const {disk, log} of all) {
    const why = log && ofLogs.missing(log)
    if (why) silent.push({node: disk.node, why})
  }
  const differences = all.map(p => notOpened(p) ?? differs(p)).filter(d => d !== undefined)
  if (differences.length > 0) {
    const first = differences[0]
    const anomalies = differences.map(d => d.anomaly)
    const entries = differences.filter(d => d.pair.onDisk.group === first.pair.onDisk.group).map(unrecovered)
    const wrong = differences.map(d => d.pair).filter(isSaid)
    if (wrong.length === differences.length)
      return fail({
        expected,
        anomalies,
        because: ofLogs.cause(wrong) ?? "the node's log output contradicts its disk",
        entries,
        lines: ofLogs.lines(wrong),
        cites: wrong.flatMap(ofLogs.cites),
      })
    return fail({
      expected,
      anomalies,
      because: first.cause ?? "the node's reported state differs from its disk",
      entries,
      lines: [...linesOf(first, differences), ...differences.slice(1, 6).map(otherLine)],
      cites: differences.flatMap((d): Cite[] => [
        ...(d.place ? [placeCite(d.pair.disk.node, d.pair.disk.dir, d.place)] : []),
        readingCite(d.pair.reading),
      ]),
    })
  }
  if (all.length === 0 || silent.length > 0) {
    const judgement = unknown({
      reason: 'no evidence',
      expected,
      seen: silent.length > 0 ? some(silent.map(s => `n${s.node}: ${s.why}`)) : 'no disk copy of a stopped node',
      because: 'the node must report what it recovered',
      nodes: silent.map(s => s.node),
    })
    return withNeeds(judgement, e.about, ['disks', 'told'])
  }
  const notCompared = whyNotCompared(all)
  if (notCompared !== undefined) return notApplicable(notCompared)
  return pass({
    expected,
    seen: postponed === 0 ? sound(all) : `${sound(all)}; ${count(postponed, 'log')} not opened before the next kill`,
    nodes: distinct(all.map(p => p.disk.node)),
    cites: distinct(all.map(p => p.reading)).map(readingCite),
    occasions: all.filter(isCompared).length,
  })
}

function unrecovered({pair: {disk, onDisk, report}}: Difference): FaultyEntries {
  const indexes = {from: (report?.lastIndex ?? onDisk.lastIndex) + 1, to: onDisk.lastIndex}
  return {group: onDisk.group, node: disk.node, ...(indexes.from <= indexes.to && {indexes, note: 'not recovered'})}
}

function linesOf(d: Difference, all: readonly Difference[]): VerdictLine[] {
  const {disk, onDisk} = d.pair
  const checked = d.pair.report?.polled ? '' : ` (${d.place?.bytes} bytes, crc ok)`
  const where = d.place ? `   ${placeWords(d.place)}${checked}` : ''
  const node = distinct(all.map(other => other.pair.disk.node)).length > 1 ? `n${disk.node}  ` : ''
  const who = `${node}${isMetadata(onDisk.group) ? '' : `${onDisk.group}  `}`
  const lines: VerdictLine[] = [
    {label: 'disk', text: `${who}${d.disk}${where}`},
    {label: 'node', text: `${who}${d.node}   reported after the restart`},
  ]
  if (d.cause) lines.push({label: 'cause', text: d.cause})
  if (d.place && !d.pair.report?.polled) lines.push({label: 'see', text: seeCommand(disk.dir, d.place)})
  return lines
}

function otherLine(d: Difference): VerdictLine {
  return {label: `n${d.pair.disk.node}`, text: `${d.pair.onDisk.group}  disk ${d.disk}   node ${d.node}`}
}

function isSaid(p: Pair): p is Pair & WrongRecovery {
  return p.log !== undefined
}

function readingCite(r: NodeReading): Cite {
  return {kind: 'reading', node: r.node, incarnation: r.incarnation, source: r.source, pushed: r.pushed}
}

function differenceOf<Name extends KindName>(
  pair: Pair,
  kind: Name,
  facts: Omit<FactsOf<Name>, 'group'>,
): Pick<Difference, 'pair' | 'anomaly'> {
  const where = {nodes: [pair.disk.node], atMs: pair.reading.monotonicMs}
  return {pair, anomaly: anomaly(kind, where, {...facts, group: pair.onDisk.group} as FactsOf<Name>)}
}

/** A group that is on the disk, but not among those that the node opened. */
function notOpened(p: Pair): Difference | undefined {
  const {onDisk, refused, report} = p
  const ignored = (isRecreated: boolean): Difference => ({
    ...differenceOf(p, 'log-not-recovered', {disk: onDisk.hardState && valuesOf(onDisk.hardState), isRecreated}),
    disk: inWords(onDisk),
    node: isRecreated ? 'recreated empty, ignoring the existing log' : 'the group was not opened',
  })
  // A group that groups.log does not list was never created. If it holds no state, the node may create it again.
  const unborn = onDisk.records === 0 && onDisk.damage.length === 0
  if (report) return report.born && !unborn ? ignored(true) : undefined
  if (!refused) return onDisk.entries > 0 && p.settled ? ignored(false) : undefined
  if (onDisk.damage.length > 0 || onDisk.holes.length > 0) return undefined
  const facts = {refusedAt: `${refused.file}@${refused.at}`, why: refused.why}
  return {
    ...differenceOf(p, 'valid-log-refused', facts),
    disk: 'valid',
    node: `rejected at ${facts.refusedAt}: ${facts.why}`,
  }
}

function inWords(g: GroupReading): string {
  return g.hardState ? hardStateWords(g.hardState) : 'no HardState'
}

function hardStateMatch({disk, onDisk, report}: Pair, {engine}: About): RecoveryMatch | undefined {
  // A rebuilt replica starts in the term that its peers reported.
  if (report?.term === undefined || (report.born && onDisk.rebuilding)) return undefined
  const stored = onDisk.hardState ?? {term: 0, vote: 0, commit: 0}
  return matchWithDisk(disk.node, stored, {...report, term: report.term}, Permissions.ofRules(engine))
}

function hardStateDifference(p: Pair, about: About): Difference | undefined {
  const {report, onDisk} = p
  const match = hardStateMatch(p, about)
  if (report?.term === undefined || match?.result !== 'differs') return undefined
  const node = {term: report.term, vote: report.vote, commit: report.commit}
  return {
    ...differenceOf(p, 'wrong-hard-state-recovered', {disk: onDisk.hardState && valuesOf(onDisk.hardState), node}),
    disk: inWords(onDisk),
    node: hardStateWords({...report, ...node}),
    cause: cause(p, report) ?? match.why,
    place: onDisk.hardState,
  }
}

export const hardStateRecovered = defineCheck({
  name: 'hard-state-recovered',
  title: 'the recovered HardState matches the disk',
  description:
    'The recovered term, vote and commit index match the disk copy. A polled state may have a later term, a first vote or another commit index. If the node was killed again before opening a log, the next copy is used.',
  source: 'disk contents',
  needs: ['disk-reader', 'recovered-state'],
  evidence: ['disks', 'readings', 'starts'],
  judge: (e, about) =>
    verdict(
      {...e, about},
      'the recovered term, vote and commit index match the disk copy taken while the node was down',
      p => hardStateDifference(p, about),
      p => hardStateMatch(p, about) !== undefined,
      all =>
        `${count(all.length, 'log')} of ${nodeWords(distinct(all.map(p => p.disk.node)))}: ${all.some(p => hardStateMatch(p, about)?.result === 'not exact') ? 'the first state that was seen is not behind the disk' : 'disk and node agree'}`,
      {
        missing: log => (log.hardState ? undefined : 'it did not log which HardState it recovered'),
        lines: hardStateLines,
        cause: hardStateCause,
        cites: ofOne => [
          ...(ofOne.onDisk.hardState ? [placeCite(ofOne.disk.node, ofOne.disk.dir, ofOne.onDisk.hardState)] : []),
          ...logCites(ofOne),
        ],
      },
    ),
})

/** Why the HardState may differ, as far as the disk and the response show it. */
function cause({onDisk}: Pair, report: RecoveredState): string | undefined {
  const disk = onDisk.hardState
  if (!disk) return 'the node reports a HardState that is not on its disk'
  if (report.term === 0 && report.vote === 0 && report.commit === 0 && report.lastIndex === onDisk.lastIndex)
    return `${FOUND_NO_HARD_STATE}${onDisk.alsoReadsAs ? `; its bytes can be mistaken for ${onDisk.alsoReadsAs}` : ''}`
  const sameVote = report.term === disk.term && report.vote === disk.vote
  if (sameVote && (report.lastIndex ?? onDisk.lastIndex) < onDisk.lastIndex && report.commit === report.lastIndex)
    return `the recovered log ends at ${report.lastIndex} but the disk has entries up to ${onDisk.lastIndex}: its newest entries were dropped`
  // A HardState that is misread as an entry may replace the last entry. Then the log is as long as before, and only a
  // HardState that cannot be misread was recovered.
  if (onDisk.alsoReadsAs && (report.lastIndex !== onDisk.lastIndex || (report.commit === 0 && (disk.commit ?? 0) > 0)))
    return `the bytes of the HardState can be mistaken for ${onDisk.alsoReadsAs}, and the node has recovered them as an entry`
  const older = onDisk.votes.findLast(v => v.term === report.term && v.vote === report.vote && v.at !== disk.at)
  if (older && !sameVote) return `an older HardState was recovered: ${placeWords(older)}`
  return sameVote ? 'the commit index differs' : undefined
}

/** The last entry that a node must have in its first polled state. A leader may have replaced uncommitted ones. */
function requiredIndex({onDisk, report}: Pair): Index {
  const committed = Math.max(onDisk.hardState?.commit ?? 0, onDisk.committed ?? 0)
  const index = report?.polled === 'after peers' ? Math.min(onDisk.lastIndex, committed) : onDisk.lastIndex
  // A library's last index need not count its snapshot, as `last_log_index` of hashicorp/raft does not.
  return index > onDisk.snapshot.index ? index : 0
}

/** A polled node may have appended entries since its recovery. */
function hasRequiredEntries(p: Pair): boolean {
  return p.report?.polled !== undefined && (p.report.lastIndex ?? Infinity) >= requiredIndex(p)
}

function comparesEntries(p: Pair): boolean {
  if (p.onDisk.hasNoEntryList) return false
  const isPolled = p.report?.polled !== undefined
  return p.refused !== undefined || (p.report?.lastIndex !== undefined && (!isPolled || requiredIndex(p) > 0))
}

function mayRecoverOtherEntries({disk, onDisk}: Pair, e: Needed): boolean {
  const {about} = e
  // A node may refuse or truncate a damaged log, and a reader of items does not show where.
  const mayBeDamaged =
    onDisk.damage.length > 0 || new Permissions(e, about).mayHaveBrokenLog(disk.node, onDisk.group, disk.copiedAtMs)
  if (readsItemsOnly(about) && mayBeDamaged) return true
  // For such an engine, `damage-refused` reports what it did about damage.
  return onDisk.damage.length > 0 && Boolean(about.engine.rules.cutsAndFetchesAgain)
}

function entriesDifference(p: Pair, e: Needed): Difference | undefined {
  const {report, onDisk} = p
  if (!report || report.born || onDisk.hasNoEntryList || mayRecoverOtherEntries(p, e)) return undefined
  const cutBytes = report.cuts?.reduce((sum, c) => sum + c.bytes, 0)
  const tornBytes = onDisk.torn.reduce((sum, t) => sum + t.bytes, 0)
  const facts: Array<[string, number, number | undefined]> = [
    ['snapshot', onDisk.snapshot.index, report.snapshotIndex],
    ['snapshot term', onDisk.snapshot.term, report.snapshotTerm],
    ['first', onDisk.firstIndex, report.firstIndex],
    ['last', onDisk.lastIndex, hasRequiredEntries(p) ? undefined : report.lastIndex],
    ['entries', onDisk.entries, report.entries],
    ['records', onDisk.records, report.records],
    ['torn bytes', tornBytes, cutBytes],
  ]
  const wrong = facts.filter(([, onDiskN, reported]) => reported !== undefined && onDiskN !== reported)
  if (wrong.length === 0) return undefined
  const {entries = onDisk.entries, lastIndex = onDisk.lastIndex} = report
  const dropped = (entries < onDisk.entries || report.polled) && lastIndex < onDisk.lastIndex
  const disk = Object.fromEntries(wrong.map(([what, n]) => [what, n]))
  const node = Object.fromEntries(wrong.map(([what, , n = 0]) => [what, n]))
  return {
    ...differenceOf(p, 'wrong-entries-recovered', {disk, node}),
    disk: fieldWords(disk),
    node: fieldWords(node),
    cause: dropped
      ? `entries ${lastIndex + 1} to ${onDisk.lastIndex} are valid on disk but were not recovered`
      : undefined,
    place: entries === onDisk.entries && !report.polled ? onDisk.torn[0] : undefined,
  }
}

/** The result of both checks for one log. Undefined if the disk or the node has no HardState. */
export function recoveryMatch(p: Pair, e: Needed): RecoveryMatch | undefined {
  const match = hardStateMatch(p, e.about)
  if (match?.result === 'differs') return match
  const other = notOpened(p) ?? (e.about.lacks?.['disk-entries'] ? undefined : entriesDifference(p, e))
  if (other) return {result: 'differs', why: `disk ${other.disk}, node ${other.node}`}
  return p.onDisk.hardState && match
}

export const entriesRecovered = defineCheck({
  name: 'entries-recovered',
  title: 'the recovered entries match the disk',
  description:
    'The recovered index range, entry and record counts, snapshot and truncated bytes match the disk copy, as far as the node reports them. A state that was polled before the node heard from a peer has every entry on the disk, and a later one every committed entry.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries', 'recovered-state'],
  evidence: ['disks', 'readings', 'starts'],
  judge: (e, about) =>
    verdict(
      {...e, about},
      'the first and last index, entry and record counts, snapshot index and term, and truncated bytes match the disk copy',
      p => entriesDifference(p, {...e, about}),
      p => comparesEntries(p) && !mayRecoverOtherEntries(p, {...e, about}),
      all =>
        `${count(
          all.filter(comparesEntries).reduce((n, p) => n + p.onDisk.entries, 0),
          'entry',
          'entries',
        )} in ${count(all.filter(comparesEntries).length, 'log')} of ${nodeWords(distinct(all.map(p => p.disk.node)))}`,
      {
        missing: log =>
          log.entries || readsItemsOnly(about) ? undefined : 'it did not log how many entries it recovered',
        lines: entriesLines,
        cause: all => all.map(entriesCause).find(cause => cause !== undefined),
        cites: ofOne => [...phantomCites(ofOne), ...logCites(ofOne)],
      },
      all => {
        if (all.some(comparesEntries)) return undefined
        return all.some(p => p.report?.lastIndex !== undefined)
          ? 'the nodes had heard from a peer before they reported their state, or had no entry after their snapshot'
          : "the engine's `state` returns no `lastIndex`"
      },
    ),
})
