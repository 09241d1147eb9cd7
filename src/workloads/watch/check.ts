import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import type {WatchAnomaly} from './anomaly.ts'
import {Events, type WatchedRange} from './events.ts'
import {LANES, lanePrefix, type WatchCall} from './keys.ts'
import {Losses} from './losses.ts'
import {checkRead, type Read} from './reads.ts'
import {reusedRevisions} from './revisions.ts'
import {compactionsOf, StoreHistory} from './store-history.ts'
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
    ...events.gaps(compactionsOf(calls)),
    ...reused,
    ...stalled(watches, faults),
  ]
  const losses = new Losses(history.steps, events, reused, faults)
  const isWritten = history.steps.some(({call}) => call.result === 'ok')
  const isWatched = events.ranges.some(range => range.calls.some(call => !call.final))
  return {
    anomalies: found.map(anomaly => withLoss(anomaly, losses)),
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
    if (step?.call === call) {
      const first = calls.find(({f, request, value}) =>
        f === 'grantLease' ? value?.lease === lease : f === 'write' && request.lease === lease,
      )
      const text = `lease ${lease} is gone, although nothing revoked it`
      return {kind: 'lost', text, calls: [call], conditions: [{lost: first && [{call: first}]}]}
    }
    if (step && !step.proof && marker) Object.assign(step, {by: marker.after, proof: call})
    return []
  })
}

export function stalled(watches: readonly Watch[], faults: FaultEffects): WatchAnomaly[] {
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

function withLoss(anomaly: WatchAnomaly, losses: Losses): Anomaly {
  const {kind, text, calls} = anomaly
  const {node} = calls[calls.length - 1]
  return {kind, text, calls, nodes: node === undefined ? [] : [node], lost: losses.explaining(anomaly)}
}

/** Each write must have been covered at the end, by a watcher that began before all of them or by a read. */
function whyUnknown({marker}: StoreHistory, {ranges}: Events, reads: readonly Read[]): string | undefined {
  if (!marker) return 'the final write failed'
  const {bucket} = marker.call.request
  const finalReads = reads.filter(read => read.number > marker.call.number)
  const isReplay = ({number, request}: Watch): boolean => number > marker.call.number && request.mirror === undefined
  const isReplayed = ranges.some(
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

function summary({steps}: StoreHistory, {ranges}: Events, calls: readonly WatchCall[]): string {
  const eventsIn = (some: readonly WatchedRange[]): number => some.reduce((sum, {seen}) => sum + seen.size, 0)
  const mirrored = ranges.filter(({calls: [first]}) => first?.request.mirror !== undefined)
  return [
    count(steps.filter(step => step.proof).length, 'write'),
    ...succeeded(calls, 'transact', 'transaction'),
    ...succeeded(calls, 'revokeLease', 'revocation'),
    count(eventsIn(ranges), 'event'),
    ...(mirrored.length > 0 ? [`${formatCount(eventsIn(mirrored))} of them from a mirror`] : []),
    ...succeeded(calls, 'read', 'read'),
    ...succeeded(calls, 'compact', 'compaction'),
    ...succeeded(calls, 'defragment', 'defragmentation'),
  ].join(', ')
}

/** The number of acknowledged calls of a method in words, unless it is 0. */
export function succeeded(calls: readonly WatchCall[], f: WatchCall['f'], noun: string): string[] {
  const times = calls.filter(call => call.f === f && call.result === 'ok').length
  return times > 0 ? [count(times, noun)] : []
}
