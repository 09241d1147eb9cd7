import {count} from '../../base/plural.ts'
import type {About} from '../../checks/evidence.ts'
import type {Placement} from '../../checks/promise/lost-write.ts'
import {OBSERVATION_LAG_MS} from '../../checks/promise/timeline.ts'
import {valueWords} from '../../checks/words.ts'
import type {Anomaly, CallOf, FaultEffects, Findings} from '../calls/definition.ts'
import {isInNone, lastFinalRead, replicasRead, type WholeRead, wholeReads} from '../calls/whole-reads.ts'
import type {MembershipCalls, ReplicaSet} from './client.ts'
import {prematureCompletions} from './completion.ts'
import {type Call, type Change, isChange, isReached} from './target.ts'

type Append = CallOf<MembershipCalls, 'append'>

/** What is wrong with the final replicas of a topic, after these calls for it. */
export function problemOf(calls: readonly Call[], seen: ReplicaSet | null): Pick<Anomaly, 'kind' | 'text'> | undefined {
  if (!seen) return {kind: 'missing', text: 'does not exist, but was created'}
  const has = `has the replicas ${seen.replicas.join(' ')}`
  if (seen.isChanging) return {kind: 'unfinished', text: `${has}, and its change does not complete`}
  if (!permittedChanges(calls).some(change => isKept(change, calls, seen)))
    return {kind: 'misassigned', text: `${has}, which is not what was acknowledged`}
  const behind = seen.replicas.filter(node => !seen.inSync.includes(node))
  return behind.length === 0 ? undefined : {kind: 'under-replicated', text: `${has}; not in sync: ${behind.join(' ')}`}
}

/** The last acknowledged change, and those that may take effect at any later time. `replace` keeps the count. */
function permittedChanges(calls: readonly Call[]): Change[] {
  const changes = calls.filter(isChange).filter(call => call.f !== 'replace')
  const made = changes.filter(call => call.result === 'ok' && call.f !== 'create')
  const last = made.at(-1) ?? changes.find(call => call.f === 'create')
  return changes.filter(call => call === last || (call.result === 'info' && call.f !== 'create'))
}

/** After an assignment has been reached, the replacement of a replica or a node may move it again. */
function isKept(change: Change, calls: readonly Call[], seen: ReplicaSet): boolean {
  if (isReached(change, seen)) return true
  if (change.f !== 'assign' || change.request.nodes.length !== seen.replicas.length) return false
  return calls.some(call => call.number > change.number && call.f === 'describe' && isReached(change, call.value))
}

export function checkMembership(
  calls: readonly Call[],
  {engine}: Pick<About, 'engine'>,
  faults: FaultEffects,
): Findings {
  const final = lastFinalRead(calls)
  const history = calls.filter(call => call.number <= final[final.length - 1].number)
  const anomalies: Anomaly[] = []
  const allCopies: WholeRead[] = []
  let unread: string | undefined
  for (const topic of new Set(history.map(call => call.request.topic))) {
    const own = history.filter(call => call.request.topic === topic)
    const appends = own.filter(call => call.f === 'append')
    const last = final.filter(call => call.f === 'describe').findLast(call => call.request.topic === topic)
    const placements = placementsOf(own, engine?.rules.acksFromIsr === true)
    const copies = wholeReads(
      final.filter(call => call.f === 'read'),
      topic,
    )
    allCopies.push(...copies)
    const found = [
      ...copies.flatMap(read => recordAnomalies(appends, read, copies, placements)),
      ...prematureCompletions(own, faults),
      ...(last?.result === 'ok' ? replicaAnomalies(own, last, faults) : []),
    ]
    anomalies.push(...found.map(one => ({...one, text: `${topic} ${one.text}`})))
    // A missing topic is an anomaly of its own, and has nothing to read.
    if (copies.length === 0 && last?.value !== null) unread = `${topic} was not read to its end`
  }
  const acknowledged = history.filter(call => call.result === 'ok')
  const changes = acknowledged.filter(call => isChange(call) && call.f !== 'create').length
  const records = acknowledged.filter(call => call.f === 'append').length
  const seen = `${count(changes, 'change')} of replicas, ${count(records, 'record')}, ${replicasRead(allCopies)}`
  const insufficient = changes === 0 || records === 0 ? 'too little was acknowledged' : undefined
  return {anomalies, seen, unknown: unread, insufficient}
}

function replicaAnomalies(
  calls: readonly Call[],
  last: CallOf<MembershipCalls, 'describe'>,
  faults: FaultEffects,
): Anomaly[] {
  const seen = last.value ?? null
  const problem = problemOf(calls, seen)
  if (!problem) return []
  const changes = calls.filter(isChange)
  const anomaly = {...problem, calls: [...changes.slice(-3), last]}
  if (seen && problem.kind !== 'misassigned') {
    const behind = seen.replicas.filter(node => !seen.inSync.includes(node))
    return behind.length > 0 && behind.every(node => faults.mayStayBehind(node, last)) ? [] : [anomaly]
  }
  const kept = changes.findLastIndex(
    change => change.f !== 'replace' && change.result !== 'fail' && isReached(change, seen),
  )
  const undone = seen && kept < 0 ? [] : changes.slice(kept + 1).filter(call => call.result === 'ok')
  return [{...anomaly, lost: undone.map(write => ({of: 'metadata', write, missedBy: last}))}]
}

function recordAnomalies(
  appends: readonly Append[],
  {records = [], node, last}: WholeRead,
  copies: readonly WholeRead[],
  placements: readonly Placement[],
): Anomaly[] {
  const where = node === undefined ? '' : `on n${node} `
  const nodes = node === undefined ? [] : [node]
  const anomalies: Anomaly[] = []
  const stored = new Map(records.map(({offset, value}) => [offset, value]))
  const absent = appends.filter(call => call.result === 'ok' && stored.get(call.value.offset) !== call.request.value)
  if (absent.length > 0) {
    const text = `${where}lacks ${count(absent.length, 'acknowledged record')}, the first at offset ${absent[0].value?.offset}`
    const lost = absent.map(write => {
      const reuse = appends.find(call => call.number > write.number && call.value?.offset === write.value?.offset)
      return {topic: write.request.topic, write, missedBy: reuse ?? last, placements}
    })
    const isLoss = absent.every(call => isInNone(copies, call.request.value))
    anomalies.push({kind: 'lost', text, calls: [absent[0], last], nodes, lost: isLoss ? lost : []})
  }
  const unseen = new Set(appends.flatMap(call => (call.result === 'fail' ? [] : call.request.value)))
  const surplus = records.find(({value}) => !unseen.delete(value))
  if (surplus) {
    const text = `${where}has ${valueWords(surplus.value)} at offset ${surplus.offset}, more often than it was written`
    anomalies.push({kind: 'unexpected', text, calls: [last], nodes})
  }
  return anomalies
}

/**
 * Where the copies of a topic were, by the calls for it. A description may have held from the one before it until the
 * one after it. An assignment may have been reached without any description showing it.
 */
function placementsOf(calls: readonly Call[], hasIsr: boolean): Placement[] {
  const placements: Placement[] = []
  let described: Placement | undefined
  let assigned: Placement[] = []
  let previousMs = -Infinity
  for (const call of calls) {
    if (call.f === 'assign' && call.result !== 'fail') {
      const placement = {nodes: call.request.nodes, fromMs: call.invokedAtMs, toMs: Infinity, copiedByMs: Infinity}
      assigned.push(placement)
      placements.push(placement)
    }
    if (call.f !== 'describe' || !call.value) continue
    const {inSync, isChanging, replicas} = call.value
    const nodes = (hasIsr ? inSync : replicas).toSorted((a, b) => a - b)
    if (nodes.length === 0) continue
    if (!described || `${described.nodes}` !== `${nodes}`) {
      if (described) described.toMs = call.endedAtMs
      described = {nodes, fromMs: previousMs - OBSERVATION_LAG_MS, toMs: Infinity, copiedByMs: Infinity}
      placements.push(described)
    }
    if (nodes.every(node => inSync.includes(node)))
      described.copiedByMs = Math.min(described.copiedByMs, call.endedAtMs)
    previousMs = call.invokedAtMs
    if (isChanging) continue
    for (const placement of assigned) placement.toMs = call.endedAtMs
    assigned = []
  }
  return placements
}
