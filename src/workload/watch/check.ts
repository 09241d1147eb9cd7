import {formatCount} from '../../base/units.ts'
import type {LostWrite} from '../../judge/promise/lost-write.ts'
import {count} from '../../judge/words.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import type {WatchAnomaly} from './anomaly.ts'
import {Events, type Stretch} from './events.ts'
import type {Group} from './group.ts'
import {LANES, lanePrefix, type WatchCall} from './keys.ts'
import {checkRead, type Read} from './reads.ts'
import {reusedRevisions} from './revisions.ts'
import {StoreHistory} from './store-history.ts'
import {nextRequest, type Watch} from './subscription.ts'

export function checkWatches(calls: readonly WatchCall[], _about: unknown, faults: FaultEffects): Findings {
  const history = new StoreHistory(calls)
  const watches = calls.filter(call => call.f === 'watch')
  const reads = calls.filter((call): call is Read => call.f === 'read' && call.result === 'ok')
  // Events and reads show which writes were committed. The checks after them use that.
  const events = new Events(history, watches)
  const leases = missingLeases(history, calls)
  const wrongReads = reads.flatMap(read => checkRead(history, read))
  const reused = reusedRevisions([...history.steps, ...(history.marker ? [history.marker] : [])], calls)
  const found = [
    ...wrongReads,
    ...leases,
    ...events.anomalies,
    ...events.gaps(),
    ...reused,
    ...stalled(watches, faults),
  ]
  const witnesses = new Map(reused.map(({group, calls: [first]}) => [group, first]))
  const isWritten = history.steps.some(({call}) => call.result === 'ok')
  const isWatched = events.stretches.some(stretch => stretch.calls.some(call => !call.final))
  return {
    anomalies: found.map(anomaly => withLoss(anomaly, witnesses, faults)),
    seen: summary(history, events, calls),
    unknown: whyUnknown(history, events, reads),
    insufficient: !isWritten ? 'no write was acknowledged' : isWatched ? undefined : 'no watcher received an event',
  }
}

/** Only an earlier attempt may have revoked a lease. Its keys are then gone before the marker is written. */
function missingLeases({steps, marker}: StoreHistory, calls: readonly WatchCall[]): WatchAnomaly[] {
  return calls.flatMap((call): WatchAnomaly | [] => {
    if (call.f !== 'revokeLease' || call.result !== 'ok' || call.value.revision !== undefined) return []
    const {lease} = call.request
    const step = steps.find(({call: {f, request}}) => f === 'revokeLease' && request.lease === lease)
    if (step?.call === call)
      return {
        kind: 'lost',
        text: `lease ${lease} is gone, although nothing revoked it`,
        calls: [call],
        group: step.group,
      }
    if (step && !step.proof && marker) Object.assign(step, {by: marker.after, proof: call})
    return []
  })
}

function stalled(watches: readonly Watch[], faults: FaultEffects): WatchAnomaly[] {
  return watches.flatMap((call): WatchAnomaly | [] => {
    const {watcher, after, isOverdue} = call.request
    if (!isOverdue || call.result !== 'ok' || nextRequest(call).after > after) return []
    if (call.node !== undefined && faults.mayStayBehind(call.node, call)) return []
    return {
      kind: 'stalled',
      text: `${watcher} receives nothing after revision ${after}, on a healed cluster`,
      calls: [call],
    }
  })
}

/**
 * A permitted loss explains an anomaly if it can have hit a write to the same group, or a write whose revision that
 * group has used again. `witnesses`: the calls that had returned such revisions.
 */
function withLoss(
  {kind, text, calls, group}: WatchAnomaly,
  witnesses: ReadonlyMap<Group | undefined, WatchCall>,
  faults: FaultEffects,
): Anomaly {
  const {node, request} = calls[calls.length - 1]
  const missedBy = {endedAtMs: Math.max(...calls.map(call => call.endedAtMs))}
  // A write with an unknown outcome may have been stored as soon as it was sent.
  const ofGroup = group?.steps.map(({call}) => (call.result === 'ok' ? call : {endedAtMs: call.invokedAtMs})) ?? []
  const writes = kind === 'reused' ? [calls[0]] : [...ofGroup, witnesses.get(group)]
  const topics = 'mirror' in request && request.mirror ? [request.bucket, request.mirror] : [request.bucket]
  const lost = writes
    .flatMap((write): LostWrite[] => (write ? topics.map(topic => ({topic, write, missedBy})) : []))
    .filter(loss => loss.write.endedAtMs < missedBy.endedAtMs && faults.lossPeriods(loss).length > 0)
  return {kind, text, calls, nodes: node === undefined ? [] : [node], lost}
}

/** Each write must have been covered at the end, by a watcher that began before all of them or by a read. */
function whyUnknown({marker}: StoreHistory, {stretches}: Events, reads: readonly Read[]): string | undefined {
  if (!marker) return 'the final write failed'
  const {bucket} = marker.call.request
  const finalReads = reads.filter(read => read.number > marker.call.number)
  const isReplay = ({number, request}: Watch): boolean => number > marker.call.number && request.mirror === undefined
  const isReplayed = stretches.some(
    ({prefix, from, to, calls}) => prefix === `${bucket}.` && from === 0 && to >= marker.by && isReplay(calls[0]),
  )
  const isRead = LANES.every(lane =>
    finalReads.some(({request, value}) => request.prefix === lanePrefix(bucket, lane) && value.revision >= marker.by),
  )
  if (!isReplayed && !isRead) return 'no node returned the whole history, or all keys'
  const behind = [...new Map(finalReads.map(read => [read.node, read])).values()].find(
    read => read.value.revision < marker.by,
  )
  return behind && `the reads of n${behind.node} stay at revision ${behind.value.revision}`
}

function summary({steps}: StoreHistory, {stretches}: Events, calls: readonly WatchCall[]): string {
  const succeeded = (f: WatchCall['f'], noun: string): string[] => {
    const times = calls.filter(call => call.f === f && call.result === 'ok').length
    return times > 0 ? [count(times, noun)] : []
  }
  const eventsIn = (some: readonly Stretch[]): number => some.reduce((sum, {seen}) => sum + seen.size, 0)
  const mirrored = stretches.filter(({calls: [first]}) => first?.request.mirror !== undefined)
  return [
    count(steps.filter(step => step.proof).length, 'write'),
    ...succeeded('transact', 'transaction'),
    ...succeeded('revokeLease', 'revocation'),
    count(eventsIn(stretches), 'event'),
    ...(mirrored.length > 0 ? [`${formatCount(eventsIn(mirrored))} of them from a mirror`] : []),
    ...succeeded('read', 'read'),
    ...succeeded('compact', 'compaction'),
    ...succeeded('defragment', 'defragmentation'),
  ].join(', ')
}
