// Each property of a topic is a register. It holds the last acknowledged value, or that of any call with an unknown
// outcome, because such a call may take effect at any later time.
import {isDeepStrictEqual} from 'node:util'
import {count} from '../../base/plural.ts'
import type {About} from '../../checks/evidence.ts'
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import {valueWords} from '../../checks/words.ts'
import type {Anomaly, CallOf, FaultEffects, Findings} from '../calls/definition.ts'
import {isInNone, lastFinalRead, replicasRead, type WholeRead, wholeReads} from '../calls/whole-reads.ts'
import type {AdministrationClient, TopicDescription, TopicSettings} from './client.ts'

type Call = CallOf<AdministrationClient>
export type Change = Exclude<Call, {f: 'describe' | 'read'}>
type Describe = CallOf<AdministrationClient, 'describe'>
type Append = CallOf<AdministrationClient, 'append'>
type Problem = Pick<Anomaly, 'kind' | 'text'>

export const CONSUMERS = ['a', 'b'] as const

/** The states in which a topic may be. */
export interface Expected {
  mayExist: boolean
  mayBeAbsent: boolean
  replicas: number | undefined
  settings: TopicSettings[]
  /** By name. `undefined`: the consumer does not exist. */
  consumers: Record<string, Array<number | undefined>>
  requiredRecords: Append[]
  permittedValues: Set<string>
}

export function changesByTopic(calls: readonly Call[]): Map<string, Change[]> {
  const changes = new Map<string, Change[]>()
  for (const call of calls) {
    if (call.f === 'describe' || call.f === 'read') continue
    const {topic} = call.request
    if (!changes.has(topic)) changes.set(topic, [])
    changes.get(topic)?.push(call)
  }
  return changes
}

/** `changes`: those of one topic, in order. They do not overlap, unless their outcome is unknown. */
export function expectedAfter(changes: readonly Change[]): Expected {
  const acknowledged = changes.filter(call => call.result === 'ok')
  const indeterminate = changes.filter(call => call.result === 'info')
  const begin = acknowledged.findLastIndex(({f}) => f === 'create' || f === 'delete')
  const current = acknowledged.slice(Math.max(begin, 0))
  const wasCreated = acknowledged[begin]?.f === 'create'
  const mayBeAbsent = !wasCreated || indeterminate.some(({f}) => f === 'delete')
  const lateCreations = mayBeAbsent ? indeterminate.filter(call => call.f === 'create') : []
  const settings = [
    ...current.filter(call => call.f === 'create' || call.f === 'configure').slice(-1),
    ...indeterminate.filter(call => call.f === 'configure'),
    ...lateCreations,
  ]
  const valuesOf = (consumer: string): Array<number | undefined> => {
    const isWrite = ({request}: Change): boolean => 'consumer' in request && request.consumer === consumer
    const writes = [current.findLast(isWrite), ...indeterminate.filter(isWrite), ...lateCreations]
    return writes.map(call => (call?.f === 'putConsumer' ? call.request.setting : undefined))
  }
  const appends = [...current, ...indeterminate].filter(call => call.f === 'append')
  return {
    mayExist: wasCreated || lateCreations.length > 0,
    mayBeAbsent,
    replicas: changes.find(call => call.f === 'create')?.request.replicas,
    settings: settings.map(call => call.request.settings),
    consumers: Object.fromEntries(CONSUMERS.map(name => [name, valuesOf(name)])),
    requiredRecords: lateCreations.length > 0 ? [] : appends.filter(call => call.result === 'ok'),
    permittedValues: new Set(appends.map(call => call.request.value)),
  }
}

/** What is wrong with a description. `absentNodes`: so many replicas may be out of sync. */
export function problemOf(expected: Expected, seen: TopicDescription | null, absentNodes = 0): Problem | undefined {
  if (!seen) return expected.mayBeAbsent ? undefined : {kind: 'missing', text: 'does not exist, but was created'}
  if (!expected.mayExist) return {kind: 'resurrected', text: 'exists, but was deleted or never created'}
  if (!expected.settings.some(settings => isDeepStrictEqual(settings, seen.settings))) {
    const [is, wanted] = [seen.settings, expected.settings[0]].map(settings => JSON.stringify(settings))
    return {kind: 'misconfigured', text: `has the settings ${is}, not ${wanted}`}
  }
  for (const [name, permitted] of Object.entries(expected.consumers)) {
    const setting: number | undefined = seen.consumers[name]
    if (permitted.includes(setting)) continue
    if (setting === undefined) return {kind: 'missing', text: `lacks its consumer ${name}`}
    if (permitted[0] === undefined) return {kind: 'resurrected', text: `has the consumer ${name}, which was deleted`}
    return {kind: 'misconfigured', text: `has the consumer ${name} with the setting ${setting}, not ${permitted[0]}`}
  }
  if (seen.outOfSync.length > absentNodes)
    return {kind: 'under-replicated', text: `has replicas that are not in sync: ${seen.outOfSync.join(', ')}`}
  // A replica that is being moved exists twice.
  if (seen.replicas >= (expected.replicas ?? 0)) return undefined
  return {kind: 'under-replicated', text: `has ${count(seen.replicas, 'replica')}, not ${expected.replicas}`}
}

export function allAgree(descriptions: ReadonlyArray<TopicDescription | null>): boolean {
  const states = descriptions.map(seen => seen && [seen.settings, seen.consumers])
  return states.every(state => isDeepStrictEqual(state, states[0]))
}

export function checkAdministration(
  calls: readonly Call[],
  {nodes}: Pick<About, 'nodes'>,
  faults: FaultEffects,
): Findings {
  const final = lastFinalRead(calls)
  const topics = changesByTopic(calls.filter(call => call.number < final[0].number))
  const reads = final.filter(call => call.f === 'read')
  const anomalies: Anomaly[] = []
  const allCopies: WholeRead[] = []
  let unread: string | undefined
  for (const [topic, changes] of topics) {
    const attempts = final.filter(call => call.f === 'describe').filter(call => call.request.topic === topic)
    const describes = [...new Map(attempts.map(call => [call.node, call])).values()]
    const copies = wholeReads(reads, topic)
    allCopies.push(...copies)
    const damaged = nodes.filter(node => faults.mayStayBehind(node, final[0]))
    const found = topicAnomalies(changes, {describes, copies, absentNodes: damaged.length}, faults)
    const cited = changes.filter(call => call.f !== 'append').slice(-4)
    anomalies.push(...found.map(one => ({...one, text: `${topic} ${one.text}`, calls: [...cited, ...one.calls]})))
    const isRead = describes.every(({value}) => value === null || (value && copies.length > 0))
    if (describes.length === 0 || !isRead) unread = `${topic} was not read from every node`
  }
  const acknowledged = [...topics.values()].flat().filter(call => call.result === 'ok' && call.f !== 'append')
  const deletions = acknowledged.filter(call => call.f === 'delete')
  const seen = [
    `${count(acknowledged.length, 'change')} of ${count(topics.size, 'topic')}`,
    count(deletions.length, 'deletion'),
    replicasRead(allCopies),
  ].join(', ')
  return {
    anomalies,
    seen,
    unknown: unread,
    insufficient: acknowledged.length === 0 ? 'no change was acknowledged' : undefined,
  }
}

/** What the final read found of one topic. */
interface FinalState {
  describes: readonly Describe[]
  copies: readonly WholeRead[]
  /** So many replicas may be out of sync. */
  absentNodes: number
}

/** A loss explains the anomalies if none is left once the changes that may be lost count as indeterminate. */
function topicAnomalies(changes: readonly Change[], state: FinalState, faults: FaultEffects): Anomaly[] {
  const {copies, describes} = state
  const anomaliesAfter = (these: readonly Change[]): Anomaly[] => {
    const expected = expectedAfter(these)
    return [...describeAnomalies(expected, state), ...copies.flatMap(read => recordAnomaly(expected, read) ?? [])]
  }
  const anomalies = anomaliesAfter(changes)
  if (anomalies.length === 0) return []
  const lost: LostWrite[] = []
  const weakened = changes.map((write): Change => {
    if (write.result !== 'ok' || (write.f === 'append' && !isInNone(copies, write.request.value))) return write
    const of = write.f === 'append' ? undefined : 'consumer' in write.request ? 'consumer' : 'metadata'
    const loss: LostWrite = {topic: write.request.topic, of, write, missedBy: describes[0] ?? copies[0].last}
    // An append to the topic shows that its creation has survived until then.
    const append =
      write.f === 'create' ? changes.findLast(({f, result}) => f === 'append' && result === 'ok') : undefined
    if (faults.lossPeriods(loss).every(({toMs}) => append && toMs < append.invokedAtMs)) return write
    lost.push(loss)
    return {...write, result: 'info', value: undefined, error: ''}
  })
  const unexplained = anomaliesAfter(weakened)
  return unexplained.length > 0 ? unexplained : anomalies.map(anomaly => ({...anomaly, lost}))
}

/** A call without a node was made while the cluster was not healed, so replicas may be out of sync. */
function describeAnomalies(expected: Expected, {describes, absentNodes}: FinalState): Anomaly[] {
  const responses = describes.filter(call => call.result === 'ok')
  const wrong = responses.flatMap((call): Anomaly[] => {
    const {node, value} = call
    const problem = problemOf(expected, value, node === undefined ? Infinity : absentNodes)
    if (!problem) return []
    if (node === undefined) return [{...problem, calls: [call]}]
    return [{...problem, text: `on n${node} ${problem.text}`, calls: [call], nodes: [node]}]
  })
  if (wrong.length > 0 || allAgree(responses.map(call => call.value))) return wrong
  return [{kind: 'divergent', text: 'differs between the nodes', calls: responses}]
}

function recordAnomaly(expected: Expected, {records, node, last}: WholeRead): Anomaly | undefined {
  const where = node === undefined ? '' : `on n${node} `
  const nodes = node === undefined ? [] : [node]
  if (!records)
    return expected.mayBeAbsent ? undefined : {kind: 'missing', text: `${where}cannot be found`, calls: [last], nodes}
  const stale = records.find(({value}) => !expected.permittedValues.has(value))
  if (stale) {
    const text = `${where}has the record ${valueWords(stale.value)}, which was not written since the topic was created`
    return {kind: 'resurrected', text, calls: [last], nodes}
  }
  const lost = expected.requiredRecords.find(call => !records.some(({value}) => value === call.request.value))
  return lost && {kind: 'lost', text: `${where}lacks the record ${lost.request.value}`, calls: [lost, last], nodes}
}
