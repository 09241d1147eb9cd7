import {BLOCK, blockSum} from '../../base/block-sum.ts'
import type {LogSums} from '../../base/contracts/disk-reading.ts'
import {brokersOf} from '../../base/contracts/layout.ts'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, type Index, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {majorityOf} from '../../base/majority.ts'
import {count} from '../../base/plural.ts'
import {anomaly, describeAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {
  type Cite,
  type DiskReading,
  type GroupReading,
  type Operation,
  type PushedChange,
  readsItemsOnly,
} from '../evidence.ts'
import {Permissions} from '../promise/permissions.ts'
import {replicasOf} from '../replicas.ts'
import {fail, notApplicable, notTested, pass, unknown} from '../verdict.ts'
import {nodeWords, placeCite} from '../words.ts'
import {lastingRaftLogs, newestCopies, termAt} from './disk.ts'
import {deathsOf, withoutQuorum} from './downtime.ts'
import {noCommonIndex} from './no-common-index.ts'

interface OneLog {
  node: NodeId
  dir: string
  reading: GroupReading
  sums: LogSums
  /** The commit index that its node knew: from its HardState, or from its last report before it exited. */
  commit: Index
}

/**
 * The highest index that a process reported as both committed and synced. Those entries are durable, although the
 * HardState on disk may have a lower commit index. Only for brokers that report terms: others may define "synced"
 * differently.
 */
function reportedCommitted(changes: readonly PushedChange[], {after, copiedAtMs}: DiskReading): Map<GroupName, Index> {
  const reported = new Map<GroupName, Index>()
  for (const {atMs, commit, group, incarnation, lastTerm, synced} of changes)
    if (incarnation === after && atMs < copiedAtMs && lastTerm !== undefined)
      reported.set(group, Math.max(reported.get(group) ?? 0, Math.min(commit, synced)))
  return reported
}

function sumAt({sums}: OneLog, index: number): number | undefined {
  return sums.crc32[index - sums.from]
}

/** The checksum of the block that begins at `from`: as read, or computed from its entries. */
function sumOfBlock(log: OneLog, from: number): number | undefined {
  const {blocks} = log.sums
  return blocks?.crc32[(from - blocks.from) / BLOCK] ?? blockSum(index => sumAt(log, index), from)
}

/**
 * Where two logs differ although they must be equal: up to the last index at which both have an entry of the same term
 * (log matching), and up to what both know to be committed (state-machine safety). `to` is the end of that range; `at`
 * undefined: no difference. For old entries, checksums of whole blocks are compared, and `at` is the first index of a
 * block.
 */
function difference(a: OneLog, b: OneLog): {to: number; at?: number} {
  const from = firstInBoth(a, b)
  const common = Math.min(a.reading.lastIndex, b.reading.lastIndex)
  let to = common
  while (to >= from && termAt(a.reading, to) !== termAt(b.reading, to)) to--
  const committed = Math.min(common, a.commit, b.commit)
  to = Math.max(to, committed)
  // The terms can only begin to differ where a term begins in one of the logs.
  const begins = [from, ...[a, b].flatMap(log => log.reading.terms.map(run => run.from))].sort((x, y) => x - y)
  const other = begins.find(
    index => index >= from && index <= to && termAt(a.reading, index) !== termAt(b.reading, index),
  )
  const single = Math.max(from, a.sums.from, b.sums.from)
  for (
    let block = Math.ceil((from - 1) / BLOCK) * BLOCK + 1;
    block < single && block + BLOCK - 1 <= to;
    block += BLOCK
  ) {
    const [ofA, ofB] = [sumOfBlock(a, block), sumOfBlock(b, block)]
    if (ofA !== undefined && ofB !== undefined && ofA !== ofB) return {to, at: Math.min(block, other ?? block)}
  }
  for (let index = single; index <= to && index < (other ?? Number.POSITIVE_INFINITY); index++)
    if (sumAt(a, index) !== sumAt(b, index)) return {to, at: index}
  return other === undefined ? {to} : {to, at: other}
}

/**
 * Records that both have deleted are no part of either log. A Kafka leader forgets their epochs
 * (LeaderEpochFileCache.truncateFromStart), so a returning follower does not truncate an uncommitted one among them.
 */
function firstInBoth({reading: a}: OneLog, {reading: b}: OneLog): Index {
  return Math.max(a.firstIndex, b.firstIndex, Math.min(a.logStart ?? 0, b.logStart ?? 0))
}

/** Was the whole log readable? Contradictions within it show in the comparison. */
function isWhole({damage, holes}: GroupReading): boolean {
  return damage.every(d => d.fold) && holes.length === 0
}

function isRecreated(a: GroupReading, b: GroupReading): boolean {
  return a.logId !== undefined && b.logId !== undefined && a.logId !== b.logId
}

export const logsMatch = defineCheck({
  name: 'logs-match',
  title: 'logs match up to any entry with the same index and term',
  description:
    'Logs that share an index and term, or a committed index, are identical up to it. Kafka replicas are compared by offset, leader epoch and checkpointed high watermark, unless compacted.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries', 'peers'],
  evidence: ['disks'],
  judge: (e, about) => {
    const {changes, disks} = e
    const permissions = new Permissions(e, about)
    const expected =
      'if two nodes have an entry with the same index and term, or both have committed it, all earlier entries are byte-identical'
    const logs = new Map<GroupName, OneLog[]>()
    let hasBrokenLogs = false
    for (const copy of newestCopies(readsItemsOnly(about) ? lastingRaftLogs(e, about) : disks)) {
      const {node, dir, groups} = copy
      const reported = reportedCommitted(changes, copy)
      for (const reading of groups) {
        const mayHaveBrokenLog = permissions.mayHaveBrokenLog(node, reading.group, copy.copiedAtMs)
        hasBrokenLogs ||= mayHaveBrokenLog
        if (!reading.sums || !isWhole(reading) || mayHaveBrokenLog) continue
        // After a permitted loss, a replica that was down still has the old records below its high watermark.
        const {group, highWatermark = 0} = reading
        const isVoid =
          highWatermark > 0 && permissions.whyCopiesAreGone(group, {fromMs: 0, toMs: copy.copiedAtMs}, Infinity)
        // Kafka's first entry has the index 0.
        const commit = Math.max(
          reading.hardState?.commit ?? (isVoid ? -1 : highWatermark - 1),
          reported.get(reading.group) ?? -1,
          reading.committed ?? -1,
        )
        const log = {node, dir, reading, sums: {...reading.sums}, commit}
        logs.set(reading.group, [...(logs.get(reading.group) ?? []), log])
      }
    }
    const wrong: Array<{a: OneLog; b: OneLog; at: number}> = []
    let pairs = 0
    let entries = 0
    for (const replicas of logs.values())
      for (const [i, a] of replicas.entries())
        for (const b of replicas.slice(i + 1)) {
          if (isRecreated(a.reading, b.reading)) continue
          const {to, at} = difference(a, b)
          pairs++
          entries += Math.max(0, to - firstInBoth(a, b) + 1)
          if (at !== undefined) wrong.push({a, b, at})
        }
    const compared = [...logs.values()].flat()
    if (pairs > 0 && entries === 0 && readsItemsOnly(about) && compared.some(log => log.reading.snapshot.index > 0))
      return notApplicable('snapshots have replaced all entries that two logs had in common')
    if (entries === 0 && hasBrokenLogs)
      return notApplicable('the injected faults may have removed any part of these logs')
    if (pairs === 0 || entries === 0)
      return unknown({
        reason: 'no evidence',
        expected,
        seen: `${count(pairs, 'pair')} of logs without an entry in common`,
        because: 'there is nothing to compare',
      })
    if (wrong.length === 0 && compared.some(log => log.sums.lacksContent))
      return notTested({
        id: 'entry-contents',
        what: 'contents of entries',
        why: "The terms of the logs match, but the engine's `disk` function returns entries without `content`.",
      })
    if (wrong.length === 0)
      return pass({
        expected,
        seen: `${count(entries, 'entry', 'entries')} in ${count(pairs, 'pair')} of logs, all identical`,
        occasions: entries,
      })
    const anomalies = wrong.map(({a, b, at}) => {
      const terms = [termAt(a.reading, at), termAt(b.reading, at)]
      return anomaly('logs-differ', {nodes: [a.node, b.node]}, {group: a.reading.group, index: at, terms})
    })
    const [{a, b, at}] = wrong
    return fail({
      expected,
      anomalies,
      because: 'two logs have diverged in a way that Raft cannot detect',
      entries: [a, b].map(({node}) => ({
        group: a.reading.group,
        node,
        indexes: {from: at, to: at},
        note: `differs at ${at}`,
      })),
      cites: wrong
        .slice(0, 5)
        .flatMap(({a, b}): Cite[] =>
          [a, b].flatMap(log => (log.reading.hardState ? [placeCite(log.node, log.dir, log.reading.hardState)] : [])),
        ),
    })
  },
})

export const sameState = defineCheck({
  name: 'same-state',
  title: 'nodes that applied the same entries have the same state',
  description: 'Nodes with the same applied index have the same state. So has a node before and after its restart.',
  source: 'Raft state',
  needs: ['state-hash'],
  evidence: ['readings'],
  judge: (evidence, about) => {
    const expected = 'nodes with the same applied index have the same state hash'
    const known = new Map<string, {hash: string; reading: NodeReading}>()
    const wrong: Array<{group: GroupName; applied: number; a: NodeReading; b: NodeReading}> = []
    const twice = new Set<string>()
    for (const reading of evidence.readings)
      for (const g of reading.live?.groups ?? [])
        for (const {applied, stateHash} of [...(g.replayed ?? []), g]) {
          if (stateHash === undefined) continue
          const key = `${g.group} ${g.topicId} ${applied}`
          const before = known.get(key)
          if (!before) known.set(key, {hash: stateHash, reading})
          else if (before.hash !== stateHash) wrong.push({group: g.group, applied, a: before.reading, b: reading})
          // Every process is in the same state before its first entry.
          else if (applied > 0 && before.reading.incarnation !== reading.incarnation) twice.add(key)
        }
    if (wrong.length > 0) {
      return fail({
        expected,
        anomalies: wrong.map(({group, applied, a, b}) =>
          anomaly('states-differ', {nodes: [a.node, b.node], atMs: b.monotonicMs}, {group, index: applied}),
        ),
        because: 'the same entries produced different states',
        cites: wrong.slice(0, 3).flatMap(w => [readingCite(w.a), readingCite(w.b)]),
      })
    }
    const compared = [...twice].filter(key => key.startsWith(METADATA_GROUP)).length
    if (twice.size === 0) return noCommonIndex(expected, evidence, about)
    return pass({
      expected,
      seen: `${count(twice.size, 'index', 'indexes')} observed ${about.nodes.length === 1 ? 'before and after a restart' : 'on two or more nodes'}, ${compared} of them in ${METADATA_GROUP}`,
      occasions: twice.size,
    })
  },
})

function readingCite(r: NodeReading): Cite {
  return {kind: 'reading', node: r.node, incarnation: r.incarnation, source: r.source, pushed: r.pushed}
}

/**
 * Counts the replicas of each partition: the cluster may have a quorum when a topic has none, and the other way round.
 */
export const nothingWithoutQuorum = defineCheck({
  name: 'nothing-without-quorum',
  title: 'no acks=all write is acknowledged without a quorum',
  description: "No `acks=all` write is sent and acknowledged while a majority of the partition's replicas is down.",
  source: 'client history',
  needs: [],
  evidence: ['faults', 'history'],
  judge: ({changes, faults, starts, history, readings}, about) => {
    const expected = 'no acks=all write is sent and acknowledged while its partition has no quorum'
    const deaths = deathsOf({faults, starts, changes, readings})
    const quorum = majorityOf(about.replicas)
    const windowsOf = (partition: GroupName): ReturnType<typeof withoutQuorum> => {
      const replicas = replicasOf(readings, partition)
      // The replicas are not known, but so few nodes were alive that they cannot have been a quorum.
      if (!replicas) return withoutQuorum(deaths, brokersOf(about), quorum)
      return withoutQuorum(deaths, replicas, majorityOf(replicas.length))
    }
    const writes = history.filter(o => o.do === 'send' && (o.acks ?? -1) === -1)
    const windows = new Map(distinct(writes.map(partitionOf)).map(partition => [partition, windowsOf(partition)]))
    const without = [...windows.values()].flat()
    if (without.length === 0 && withoutQuorum(deaths, brokersOf(about), quorum).length === 0)
      return unknown({
        reason: 'not exercised',
        expected,
        seen: 'quorum was never lost',
        because: 'the fault did not happen',
      })
    const then = (o: Operation): ReturnType<typeof withoutQuorum> =>
      (windows.get(partitionOf(o)) ?? []).filter(w => o.invokedAtMs >= w.fromMs && o.invokedAtMs < w.toMs)
    const tried = writes.filter(o => then(o).length > 0)
    if (tried.length === 0)
      return unknown({
        reason: 'not exercised',
        expected,
        seen: 'no write was sent without a quorum',
        because: 'no workload ran',
      })
    const taken = tried.filter(o => o.result === 'ok' && then(o).some(w => (o.endedAtMs ?? 0) < w.toMs))
    if (taken.length === 0)
      return pass({
        expected,
        seen: `${count(tried.length, 'write')} sent while ${some(distinct(without.map(w => nodeWords(w.dead))))} were down, none acknowledged`,
        occasions: tried.length,
      })
    const [first] = taken
    const facts = {group: partitionOf(first), value: first.value, offset: first.offset}
    const found = anomaly('acknowledged-without-quorum', {atMs: first.endedAtMs}, facts)
    return fail({
      expected,
      anomalies: [found],
      seen: `${count(taken.length, 'write')}: ${describeAnomaly(found)}`,
      because: 'data stored only on a minority can be lost',
      cites: taken.slice(0, 20).map(o => ({kind: 'operation', operation: o.number})),
    })
  },
})

const partitionOf = ({topic, partition}: Operation): GroupName => `${topic}/${partition}`
