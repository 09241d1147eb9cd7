import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {About} from '../../checks/evidence.ts'
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import type {RemovalCall} from './expected-log.ts'
import {checkersOf, isRead, type Read, type RemovalAnomaly, sourceOf, type TopicChecker} from './topic-checker.ts'

const REMOVALS: ReadonlySet<string> = new Set(['purge', 'purgeKey', 'keepLast', 'deleteRecord', 'rollup'])

export function checkRemoval(
  calls: readonly RemovalCall[],
  {nodes}: Pick<About, 'nodes'>,
  faults: FaultEffects,
): Findings {
  const checkers = checkersOf(calls, faults.recordOverheadBytes)
  const anomalies: Anomaly[] = []
  let permitted = 0
  let unknown: string | undefined
  for (const checker of checkers) {
    const {topic} = checker
    const violations = [...checker.anomalies.values()].filter(anomaly => !isPermitted(anomaly, checker, faults))
    permitted += checker.anomalies.size - violations.length
    const changes = calls.filter(call => call.f === 'configure' && call.result === 'ok' && call.request.topic === topic)
    for (const {id, record, ...anomaly} of violations)
      anomalies.push({...anomaly, lost: lostChange(anomaly, changes, faults) ?? anomaly.lost})
    for (const read of overdueReads(calls, checker, faults)) {
      const text = `a replica of ${topic} stays at offset ${read.value?.end} on a healed cluster (read through n${read.node})`
      // Any replica may have served the read.
      const damaged = nodes.find(node => faults.mayStayBehind(node, read))
      if (damaged !== undefined) unknown = `${text}, which may be that of the damaged n${damaged}`
      else anomalies.push({kind: 'behind', text, calls: [read], nodes: read.node === undefined ? [] : [read.node]})
    }
    const finalReads = calls.filter(isRead).filter(read => read.final && read.request.topic === topic)
    if (endsInDoubt(finalReads, checker)) unknown = `the reads of a replica of ${topic} kept changing`
    const last = finalReads.findLast(read => read.f === 'read')
    if (last?.result !== 'ok' || checker.isInDoubt(last)) unknown = `${topic} could not be read`
    else if (checker.isBehind(last)) {
      const text = `${topic} ends at offset ${last.value.end}, before its last acknowledged record`
      anomalies.push({kind: 'truncated', text, calls: [last], nodes: last.node === undefined ? [] : [last.node]})
    }
  }
  const acknowledged = calls.filter(call => call.result === 'ok' && !call.final)
  const appends = acknowledged.filter(call => call.f === 'append').length
  const reconfigured = acknowledged.filter(call => call.f === 'configure').length
  const seen = [
    count(appends, 'record'),
    count(acknowledged.filter(call => REMOVALS.has(call.f)).length, 'removal'),
    ...(reconfigured > 0 ? [count(reconfigured, 'reconfiguration')] : []),
    `${formatCount(checkers.reduce((sum, {removedByLimits}) => sum + removedByLimits.size, 0))} seen removed by limits`,
    ...(permitted > 0 ? [`${formatCount(permitted)} returned or expired early, as the faults permit`] : []),
  ].join(', ')
  return {anomalies, seen, unknown, insufficient: appends === 0 ? 'no record was acknowledged' : undefined}
}

/** Says whether a reader has stopped while it was seeing an unconfirmed anomaly on a replica that had caught up. */
function endsInDoubt(reads: readonly Read[], checker: TopicChecker): boolean {
  const lastOfEachReader = new Map(reads.map(read => [sourceOf(read), read]))
  return [...lastOfEachReader.values()].some(
    read => read.result === 'ok' && !checker.isBehind(read) && checker.isInDoubt(read),
  )
}

/** The reads that still lack the last record after the time to catch up, apart from those through a damaged node. */
function overdueReads(calls: readonly RemovalCall[], checker: TopicChecker, faults: FaultEffects): Read[] {
  return calls.flatMap(call => {
    if (call.f !== 'readReplica' || call.request.topic !== checker.topic || !call.request.isOverdue) return []
    if (!call.value || !checker.lacksLastRecord(call)) return []
    if (call.node !== undefined && faults.mayStayBehind(call.node, call)) return []
    return call.value.records.length === 0 && mayExpireEarly(checker, call, faults) ? [] : call
  })
}

/**
 * Finds the change of limits whose loss would explain an anomaly. A topic that has lost a change applies its earlier
 * limits.
 */
function lostChange(
  {kind, calls}: Pick<RemovalAnomaly, 'kind' | 'calls'>,
  changes: readonly RemovalCall[],
  faults: FaultEffects,
): LostWrite[] | undefined {
  if (kind !== 'lost' && kind !== 'over a limit') return undefined
  const missedBy = calls[calls.length - 1]
  const loss = changes
    .filter(change => change.number < missedBy.number)
    .map((write): LostWrite => ({write, missedBy, of: 'metadata'}))
    .find(one => faults.lossPeriods(one).length > 0)
  return loss && [loss]
}

function isPermitted({kind, record, calls}: RemovalAnomaly, checker: TopicChecker, faults: FaultEffects): boolean {
  const read = calls[calls.length - 1]
  const address = {topic: checker.topic, partition: 0}
  if (kind === 'lost') return mayExpireEarly(checker, read, faults)
  if (kind !== 'returned' || !record?.removedBy) return false
  const {removedBy, removedAt = Infinity, mayBeRemoved, mayBePurged} = record
  if (!isRead(removedBy)) return removedBy.f === 'purge' && faults.mayForgetLogStart(address, removedBy, read)
  if (mayBeRemoved) return false
  // The purge that this read seemed to show need not have taken effect.
  if (mayExpireEarly(checker, removedBy, faults)) return true
  const nextAppend = checker.log.at(removedAt)?.append ?? read
  return (
    mayBePurged === true &&
    (faults.mayForgetLogStart(address, removedBy, read) || faults.mayUndoDeletion(address, removedBy, nextAppend))
  )
}

function mayExpireEarly({topic, log}: TopicChecker, read: RemovalCall, faults: FaultEffects): boolean {
  return log.retention?.limits.maxAgeMs !== undefined && faults.mayExpireEarly({topic, partition: 0}, read)
}
