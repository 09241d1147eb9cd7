import {type Terms, termsOf} from '../../base/contracts/terms.ts'
import type {GroupName, NodeId, Offset} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {anomaly, describeAnomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import type {Operation, ReplicaReading, ReplicaSource} from '../evidence.ts'
import {promised} from '../history/columns.ts'
import {storeKeyAt} from '../history/store-keys.ts'
import {permittedLoss} from '../promise/assess.ts'
import {Permissions} from '../promise/permissions.ts'
import {fail, type Judgement, notApplicable, pass, unknown} from '../verdict.ts'
import {nodeWords} from '../words.ts'

const LINES_MAX = 6

const SOURCES: Readonly<Record<ReplicaSource, string>> = {
  node: 'read from the node',
  disk: 'read from disk',
  leader: 'read as leader',
  client: 'read through the node, which may forward reads',
}

/** The first offset at which a replica is wrong. */
interface Divergence {
  reading: ReplicaReading
  offset: Offset
  value: string | undefined
  expected: string | undefined
  /** The replicas that have the expected value. */
  others: NodeId[]
  /** The acknowledged write of the expected value. */
  send: Operation | undefined
}

export const replicasAgree = defineCheck({
  name: 'replicas-agree',
  title: 'every replica has the same records',
  titleWithoutLog: ({item}) => `every replica has the same ${item}s`,
  description:
    'Every replica has the acknowledged records and the same records as the others, up to the end of the final read.',
  source: 'client history',
  needs: ['peers', 'repeatable-reads'],
  evidence: ['replicas'],
  judge: (evidence, about) => {
    const {history} = evidence
    const terms = termsOf(about.lacks)
    const expected = expectation(terms)
    const permissions = new Permissions(evidence, about)
    const replicas = evidence.replicas.map(reading => withoutPermittedLag(reading, permissions))
    const read = replicas.filter(r => r.source !== undefined)
    const divergences = distinct(read.filter(r => r.differences.length > 0).map(r => r.group)).flatMap(group =>
      divergencesOf(
        read.filter(r => r.group === group),
        sendsByOffset(history, group),
      ),
    )
    const decisions = divergences.map(({reading, offset}) =>
      permissions.decideDivergence(reading.group, {
        fromMs: firstSeenMs(history, reading.group, offset) ?? reading.atMs,
        toMs: reading.atMs,
      }),
    )
    const violations = divergences.filter((_, at) => decisions[at].is === 'violation')
    if (violations.length > 0) return diverged(violations, history, terms)
    const stuck = replicas.filter(r => r.failedAsLeader || (r.isDown && !permissions.mayStayBehind(r.node, r.atMs)))
    if (stuck.length > 0)
      return unknown({
        reason: 'unreadable',
        expected,
        seen: some(stuck.map(r => `n${r.node} ${r.group}: ${r.unread}`)),
        because: stuck.some(r => r.failedAsLeader)
          ? `a replica that led its ${terms.part} could not be read`
          : 'a node with intact files is down, so its replicas could not be read',
        nodes: distinct(stuck.map(r => r.node)),
      })
    if (divergences.length > 0) {
      const why = distinct(decisions.flatMap(decision => ('why' in decision ? decision.why : []))).join('; ')
      if (decisions.some(({is}) => is === 'undecided'))
        return {...diverged(divergences, history, terms), result: 'unknown', reason: 'undecided', because: why}
      const nodes = nodeWords(distinct(divergences.map(d => d.reading.node)))
      const loss = permittedLoss(`${terms.item}s on ${nodes}, so the replicas differ`, why)
      return {...diverged(divergences, history, terms), result: 'not applicable', because: loss.summary, loss}
    }
    const seen = coverage(replicas, terms)
    const compared = read.filter(a => read.some(b => a.group === b.group && a.node !== b.node))
    if (compared.length === 0) return notApplicable(seen)
    const occasions = compared.filter(({from, end}) => end > from).length
    return pass({expected, seen, nodes: distinct(read.map(r => r.node)), occasions})
  },
})

/** A replica that may stay behind, and does, counts as unread. A leader may refuse reads but not omit records. */
function withoutPermittedLag(reading: ReplicaReading, permissions: Permissions): ReplicaReading {
  const {source, failedAsLeader, isBehind, ...rest} = reading
  const lags = failedAsLeader || (isBehind && source !== 'leader')
  if (!lags || !permissions.mayStayBehind(reading.node, reading.atMs)) return reading
  return {...rest, differences: [], differing: 0, unread: 'was damaged by the lab'}
}

/** The final read may itself come from the wrong replica, so an acknowledgement decides, and then the majority. */
function divergencesOf(readings: readonly ReplicaReading[], sends: ReadonlyMap<Offset, Operation>): Divergence[] {
  const finals = new Map(readings.flatMap(r => r.differences.map(d => [d.offset, d.final] as const)))
  const first = new Map<NodeId, Divergence>()
  for (const [offset, final] of [...finals].sort(([a], [b]) => a - b)) {
    const held = readings.flatMap(reading => {
      const {differences, differing} = reading
      // Only the first differences of a replica are kept.
      if (differing > differences.length && offset > differences[differences.length - 1].offset) return []
      const difference = differences.find(d => d.offset === offset)
      return {reading, value: difference ? difference.value : final}
    })
    const values = held.map(h => h.value)
    const votes = (value: string | undefined): number => values.filter(v => v === value).length
    const send = [final, ...values].includes(sends.get(offset)?.value) ? sends.get(offset) : undefined
    const majority = values.reduce((best, value) => (votes(value) > votes(best) ? value : best), final)
    const expected = send?.value ?? (votes(values[0]) === values.length ? final : majority)
    const others = held.flatMap(h => (h.value === expected ? h.reading.node : []))
    for (const {reading, value} of held)
      if (value !== expected && !first.has(reading.node))
        first.set(reading.node, {reading, offset, value, expected, others, send})
  }
  return [...first.values()]
}

function sendsByOffset(history: readonly Operation[], group: GroupName): Map<Offset, Operation> {
  const sends = history.filter(o => o.do === 'send' && promised(o) && `${o.topic}/${o.partition}` === group)
  return new Map(sends.map(o => [o.offset ?? -1, o]))
}

/** When a client first saw a record at this offset or after it. */
function firstSeenMs(history: readonly Operation[], group: GroupName, offset: Offset): number | undefined {
  const reaches = (o: Operation): boolean => ((o.do === 'send' ? o.offset : o.records?.at(-1)?.offset) ?? -1) >= offset
  return history.find(o => o.result === 'ok' && `${o.topic}/${o.partition}` === group && reaches(o))?.endedAtMs
}

function expectation({item}: Terms): string {
  return `every replica has the acknowledged ${item}s, and the same ${item}s as the other replicas`
}

function diverged(divergences: readonly Divergence[], history: readonly Operation[], terms: Terms): Judgement {
  const {container, item} = terms
  const describe = (d: Divergence): string => describeAnomaly(anomalyOf(d, history, terms))
  const first = divergences.find(({send}) => send) ?? divergences[0]
  const more = divergences.length > 1 ? ` (${divergences.length} replicas differ)` : ''
  return fail({
    expected: expectation(terms),
    anomalies: [first, ...divergences].map(d => anomalyOf(d, history, terms)),
    seen: `${describe(first)}${more}`,
    because: `a replica has diverged, and clients get its ${item}s if it serves reads or becomes the leader`,
    nodes: distinct(divergences.map(d => d.reading.node)),
    entries: divergences.map(({reading: {group, node}, offset}) => ({
      group,
      node,
      offset,
      note: container === 'topic' ? `offset ${offset} differs` : `a ${item} differs`,
    })),
    lines: divergences.slice(0, LINES_MAX).map(d => ({
      label: `n${d.reading.node}`,
      text: `${describe(d)}${acknowledgedAt(d)} (${SOURCES[d.reading.source ?? 'node']})`,
    })),
    cites: divergences.flatMap(({send}) => (send ? {kind: 'operation' as const, operation: send.number} : [])),
  })
}

function anomalyOf(d: Divergence, history: readonly Operation[], {container, item}: Terms): KnownAnomaly {
  const {reading, offset, value, expected, others, send} = d
  const {node, group} = reading
  const key = container === 'store' ? storeKeyAt(history, {group, offset}, [expected, value]) : undefined
  const facts = {container, item, group, offset, key, value, expected, holders: others}
  return anomaly('replica-differs', {nodes: [node], atMs: send?.endedAtMs}, facts)
}

function acknowledgedAt({send}: Divergence): string {
  return send?.endedAtMs === undefined ? '' : `, acknowledged at ${(send.endedAtMs / 1_000).toFixed(3)} s`
}

/** `9 of 9 replicas of 3 partitions compared (3 read from the node, 6 read from disk)` */
function coverage(replicas: readonly ReplicaReading[], {part}: Terms): string {
  const read = replicas.filter(r => r.source !== undefined)
  const partitions = count(distinct(replicas.map(r => r.group)).length, part)
  const sources = Object.entries(SOURCES).flatMap(([source, words]) => {
    const {length} = read.filter(r => r.source === source)
    return length === 0 ? [] : `${length === read.length ? 'each' : formatCount(length)} ${words}`
  })
  const unread = distinct(replicas.flatMap(r => (r.unread === undefined ? [] : `n${r.node} ${r.unread}`)))
  return [
    `${formatCount(read.length)} of ${count(replicas.length, 'replica')} of ${partitions} compared`,
    sources.length > 0 ? ` (${sources.join('; ')})` : '',
    unread.length > 0 ? `; ${some(unread)}` : '',
  ].join('')
}
